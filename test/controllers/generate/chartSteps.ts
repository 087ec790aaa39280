/** The steps for an application that is a chart, whether Helm or helm-controller installs it. */
import { merge } from "../manifest.ts";
import { defineChange, defineSetup, findObject, type Step } from "./draft.ts";
import { createManifest } from "./objects.ts";

const hookAnnotations = { "helm.sh/hook": "pre-install,pre-upgrade" };

function printConfigMap(name: string, labels: string, data: string): string {
  return `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  labels:\n${labels}\ndata:\n  ${data}\n`;
}

const instanceLabel = "    app.kubernetes.io/instance: {{ .Release.Name }}";

function addTemplate(name: string, needs: readonly string[], ...texts: readonly string[]): Step {
  return defineChange(name, { needs }, (draft, random) => {
    draft.chart.templates[`${name}.yaml`] = random.pick(texts).replaceAll("NAMESPACE", draft.namespace);
  });
}

export const chartSteps: readonly Step[] = [
  defineSetup("hook", 10, (draft) => {
    const account = createManifest("v1", "ServiceAccount", "installer");
    merge(account, { metadata: { annotations: hookAnnotations } });
    draft.objects.push(account);
  }),
  defineSetup(
    "claim-kept",
    15,
    (draft) =>
      merge(findObject(draft, "PersistentVolumeClaim"), {
        metadata: { annotations: { "helm.sh/resource-policy": "keep" } },
      }),
    ["claim"],
  ),
  defineSetup("chart-label", 40, (draft) => {
    const label = '    helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}';
    draft.chart.templates["about.yaml"] = printConfigMap(
      "about",
      `${instanceLabel}\n${label}`,
      "level: {{ .Values.level | quote }}",
    );
  }),
  defineSetup("random-value", 3, (draft) => {
    draft.chart.templates["random.yaml"] = printConfigMap("node", instanceLabel, "id: {{ randAlphaNum 12 | quote }}");
  }),
  defineSetup("switch", 10, (draft) => {
    draft.defaults.metrics = { enabled: true };
    draft.chart.templates["metrics.yaml"] =
      `{{- if .Values.metrics.enabled }}\n${printConfigMap("metrics", instanceLabel, "path: /metrics")}{{- end }}\n`;
  }),
  defineChange("switch-off", { needs: ["switch"] }, (draft) => merge(draft.overrides, { metrics: { enabled: false } })),
  defineChange("change-default", {}, (draft) => merge(draft.defaults, { replicas: 4, level: "warn" })),
  defineChange("hook-becomes-object", { needs: ["hook"] }, (draft) =>
    merge(findObject(draft, "ServiceAccount"), { metadata: { annotations: null } }),
  ),
  defineChange(
    "definition-becomes-template",
    { needs: ["widget"] },
    (draft) => void draft.objects.push(...draft.definitions.splice(0)),
  ),
  defineChange("rename-chart", {}, (draft) => {
    draft.chart.name = "store";
  }),
  addTemplate("repeat-key", [], printConfigMap("twice", `${instanceLabel}\n${instanceLabel}`, "mode: plain")),
  addTemplate(
    "broken-template",
    [],
    printConfigMap("broken", instanceLabel, 'host: {{ required "host is required" .Values.host }}'),
    printConfigMap("broken", instanceLabel, "host: {{ .Values.ingres.host }}"),
    printConfigMap("broken", instanceLabel, 'host: {{ include "shop.hots" . }}'),
  ),
  addTemplate(
    "lookup-guard",
    [],
    ...["web", "legacy"].map(
      (name) =>
        `{{- if lookup "apps/v1" "Deployment" "NAMESPACE" "${name}" }}\n{{- fail "Migrate the data first" }}\n{{- end }}\n`,
    ),
  ),
];
