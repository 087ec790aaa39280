/** Generates the histories of a Helm release, and the chart that they deploy. */
import * as fc from "fast-check";

export interface Upgrade {
  /** Helm 3 cannot be told a method, so `method` and `forcesConflicts` count only for Helm 4. */
  readonly helm: "helm3" | "helm4";
  readonly chartVersion: 1 | 2;
  readonly method: "auto" | "true" | "false";
  readonly forcesConflicts: boolean;
  readonly valuesPolicy: "" | "reset-values" | "reuse-values" | "reset-then-reuse-values";
  readonly assignments: readonly string[];
}

export type Step =
  | ({ readonly act: "upgrade" } & Upgrade)
  | { readonly act: "rollback" | "uninstall"; readonly helm: Upgrade["helm"] }
  | { readonly act: "hotfix"; readonly field: "image" | "level" };

export interface History {
  readonly install: Upgrade;
  readonly steps: readonly Step[];
  /** The upgrade that is predicted. */
  readonly last: Upgrade;
}

const helm = fc.constantFrom("helm3", "helm4", "helm4");

// The server refuses port 0, so that upgrade fails after it has applied the other objects.
const assignment = fc.constantFrom(
  ...["replicas=3", "replicas=4", "replicas=null", "tag=b", "tag=c", "settings.level=debug", "settings.level=null"],
  ...["settings.extra=on", "settings.extra=null", "port=0", "port=81"],
);

function drawUpgrade(assignments: fc.Arbitrary<readonly string[]>): fc.Arbitrary<Upgrade> {
  return fc.record({
    helm,
    chartVersion: fc.constantFrom(1, 2),
    method: fc.constantFrom("auto", "auto", "true", "false"),
    forcesConflicts: fc.constantFrom(false, false, false, true),
    valuesPolicy: fc.constantFrom("", "reset-values", "reuse-values", "reset-then-reuse-values"),
    assignments,
  });
}

const assignments = fc.uniqueArray(assignment, { maxLength: 3, selector: (text) => text.split("=")[0] });
const upgrade = drawUpgrade(assignments);
const failingUpgrade = drawUpgrade(assignments.map((texts) => [...texts, "port=0"]));

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: upgrade.map((fields) => ({ act: "upgrade" as const, ...fields })) },
  { weight: 2, arbitrary: failingUpgrade.map((fields) => ({ act: "upgrade" as const, ...fields })) },
  { weight: 3, arbitrary: fc.record({ act: fc.constant("hotfix"), field: fc.constantFrom("image", "level") }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("rollback"), helm }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constant("uninstall"), helm }) },
);

export function drawHistories(count: number): Promise<readonly History[]> {
  const history = fc.record({ install: upgrade, steps: fc.array(step, { maxLength: 4, size: "max" }), last: upgrade });
  return fc.sample(fc.noBias(history), { numRuns: count, seed: Number(process.env.PROPERTY_SEED ?? 1) });
}

export function toUpgradeArguments(upgrade: Upgrade): string {
  const { chartVersion, method, forcesConflicts, valuesPolicy } = upgrade;
  const isHelm4 = upgrade.helm === "helm4";
  return [
    `upgrade --install web ./v${chartVersion}`,
    isHelm4 && method !== "auto" && `--server-side=${method}`,
    isHelm4 && forcesConflicts && "--force-conflicts",
    valuesPolicy && `--${valuesPolicy}`,
    ...upgrade.assignments.map((text) => `--set ${text}`),
  ]
    .filter(Boolean)
    .join(" ");
}

const templates = `apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  revision: "{{ .Release.Revision }}"
  {{- range $key, $value := .Values.settings }}
  {{ $key }}: "{{ $value }}"
  {{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: None
  ports: [{name: web, port: {{ .Values.port }}, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas | default 1 }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:{{ .Values.tag }}"}]
`;

/** The second version has other defaults, and a new one. */
export const chartFiles: Readonly<Record<string, string>> = {
  "v1/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "v1/values.yaml": "replicas: 2\ntag: a\nport: 80\nsettings: {level: info, theme: dark}\n",
  "v1/templates/all.yaml": templates,
  "v2/Chart.yaml": "apiVersion: v2\nname: web\nversion: 2.0.0\n",
  "v2/values.yaml": "replicas: 5\ntag: z\nport: 80\nsettings: {level: warn, cache: small}\n",
  "v2/templates/all.yaml": templates,
};
