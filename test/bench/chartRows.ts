/** The command line on an untouched and on a contested release, against `helm upgrade --dry-run=server`. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { type Row, readFlags } from "./figures.ts";
import { printLargeCrd } from "./fluxRepository.ts";
import { type Bench, cli, measureInTurns, ratioRow } from "./plans.ts";

/**
 * Measures each chart in the folder of `--charts`, or else a generated one. `NAME.yaml` beside a chart holds its
 * values.
 */
export async function chartRows({ root, time, write }: Bench): Promise<readonly Row[]> {
  const { charts } = readFlags();
  if (charts === undefined) write(createOperatorChart("charts/operator"));
  const folder = path.resolve(charts ?? path.join(root, "charts"));
  const rows: Row[] = [];
  for (const name of readdirSync(folder).filter((entry) => existsSync(path.join(folder, entry, "Chart.yaml")))) {
    const chart = path.join(folder, name);
    const flags = ["-n", name, ...(existsSync(`${chart}.yaml`) ? ["--values", `${chart}.yaml`] : [])];
    await time(".", ["helm", "install", name, chart, ...flags, "--create-namespace", "--no-hooks"], /deployed/);
    const [ours = 0, helm = 0] = await measureInTurns(
      3,
      () => time(".", [...cli, "check", "--helm", chart, "--release", name, ...flags], /\b\d+ unchanged/),
      () => time(".", ["helm", "upgrade", name, chart, ...flags, "--dry-run=server"], /pending-upgrade/),
    );
    rows.push(ratioRow(`the untouched chart ${name} / helm upgrade --dry-run=server`, ours, helm, 0.7));
  }
  return charts === undefined ? [...rows, ...(await contestedChartRows(time, path.join(folder, "operator")))] : rows;
}

/** Measures the installed chart after four edits by hand. */
async function contestedChartRows(time: Bench["time"], chart: string): Promise<readonly Row[]> {
  const flags = ["-n", "operator", "--reset-values"];
  for (const edit of [
    "set image deploy/operator-controller main=mirror.example.org/controller:1.0.0",
    "set resources deploy/operator-controller --requests=cpu=50m",
    "scale deploy/operator-webhook --replicas=3",
    "scale deploy/operator-injector --replicas=2",
  ])
    await time(".", ["kubectl", ...edit.split(" "), "-n", "operator"], /deployment/);
  const inputs = ["--helm", chart, "--release", "operator", ...flags];
  const [check = 0, resolve = 0, helm = 0] = await measureInTurns(
    3,
    () => time(".", [...cli, "check", ...inputs], /4 errors/),
    () => time(".", [...cli, "resolve", ...inputs], /4 open fields/),
    () => time(".", ["helm", "upgrade", "operator", chart, ...flags, "--dry-run=server"], /pending-upgrade/),
  );
  return [
    ratioRow("check with four contested fields / helm upgrade --dry-run=server", check, helm, 2.5),
    ratioRow("resolve with four contested fields / helm upgrade --dry-run=server", resolve, helm, 5),
  ];
}

/**
 * A chart as operators have them: large CRDs among the templates, helpers, a values schema, and three workloads with
 * many roles.
 */
function createOperatorChart(folder: string): Record<string, string> {
  const parts = ["controller", "webhook", "injector"];
  const partSchema = { type: "object", properties: { replicas: { type: "integer" }, image: { type: "string" } } };
  const files = {
    "Chart.yaml": "apiVersion: v2\nname: operator\nversion: 1.0.0\nappVersion: 1.0.0\n",
    "values.yaml": `crds: true\n${parts.map((part) => `${part}:\n  replicas: 1\n  image: ${part}\n  resources: {requests: {cpu: 10m}}\n`).join("")}`,
    "values.schema.json": JSON.stringify({
      type: "object",
      properties: Object.fromEntries(parts.map((part) => [part, partSchema])),
    }),
    "templates/_helpers.tpl": `{{- define "labels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end }}
`,
    ...Object.fromEntries(parts.map((part) => [`templates/${part}.yaml`, printWorkloadTemplate(part)])),
    ...Object.fromEntries(
      ["Issuer", "Order", "Challenge", "Store"].map((kind) => [
        `templates/crd-${kind}.yaml`,
        `{{- if .Values.crds }}\n${printLargeCrd(kind, "operator.example.org")}{{- end }}\n`,
      ]),
    ),
  };
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
}

function printWorkloadTemplate(part: string): string {
  const rbac = "rbac.authorization.k8s.io";
  const name = `{{ .Release.Name }}-${part}`;
  const header = (apiVersion: string, kind: string, suffix = ""): string => `---
apiVersion: ${apiVersion}
kind: ${kind}
metadata:
  name: ${name}${suffix}
  labels: {{- include "labels" . | nindent 4 }}
`;
  const roles = ["issuers", "orders", "challenges", "stores", "events"].map(
    (resource) => `${header(`${rbac}/v1`, "ClusterRole", `-${resource}`)}rules:
- {apiGroups: [operator.example.org], resources: [${resource}], verbs: [get, list, watch, update]}
${header(`${rbac}/v1`, "ClusterRoleBinding", `-${resource}`)}roleRef: {apiGroup: ${rbac}, kind: ClusterRole, name: "${name}-${resource}"}
subjects: [{kind: ServiceAccount, name: "${name}", namespace: "{{ .Release.Namespace }}"}]
`,
  );
  return `${header("v1", "ServiceAccount")}${roles.join("")}${header("v1", "Service")}spec:
  selector: {app: ${part}}
  ports: [{port: 443}]
${header("apps/v1", "Deployment")}spec:
  replicas: {{ .Values.${part}.replicas }}
  selector: {matchLabels: {app: ${part}}}
  template:
    metadata: {labels: {app: ${part}}}
    spec:
      serviceAccountName: ${name}
      containers:
      - name: main
        image: "{{ .Values.${part}.image }}:{{ .Chart.AppVersion }}"
        resources: {{- toYaml .Values.${part}.resources | nindent 10 }}
`;
}
