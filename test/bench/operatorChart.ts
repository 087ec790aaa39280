/**
 * A chart with the traits that make public ones costly: large CRDs among the templates, long values with a schema,
 * helpers, optional objects, a `lookup` with a random fallback, and three workloads with many roles.
 */
import { printLargeCrd } from "./fluxRepository.ts";

const parts = ["controller", "webhook", "injector"];

/** The user's values. */
export const operatorValues = "logLevel: 3\nwebhook:\n  replicaCount: 2\n";

const helpers = `{{- define "labels" -}}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- with .Values.commonLabels }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
{{- define "image" -}}
{{- $image := index . 0 -}}
{{ $image.registry }}/{{ $image.repository }}:{{ $image.tag | default (index . 1) }}{{ with $image.digest }}@{{ . }}{{ end }}
{{- end }}
{{- define "scheduling" -}}
{{- range $key, $value := pick . "nodeSelector" "affinity" "tolerations" }}
{{- with $value }}{{ dict $key . | toYaml | nindent 0 }}{{ end }}
{{- end }}
{{- end }}
`;

const configTemplate = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  {{- range $name, $feature := .Values.features }}
  {{- if $feature.enabled }}
  {{ $name }}: {{ $feature.interval | quote }}
  {{- end }}
  {{- end }}
`;

const secretTemplate = `{{- $old := lookup "v1" "Secret" .Release.Namespace .Release.Name }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
data:
  token: {{ if $old }}{{ $old.data.token }}{{ else }}{{ randAlphaNum 20 | b64enc }}{{ end }}
`;

export function createOperatorChart(folder: string): Record<string, string> {
  const partSchema = { type: "object", properties: { replicaCount: { type: "integer" }, image: { type: "object" } } };
  const files = {
    "Chart.yaml": "apiVersion: v2\nname: operator\nversion: 1.0.0\nappVersion: 1.0.0\n",
    "values.yaml": printDefaults(),
    "values.schema.json": JSON.stringify({
      type: "object",
      properties: Object.fromEntries(parts.map((part) => [part, partSchema])),
    }),
    "templates/_helpers.tpl": helpers,
    "templates/config.yaml": configTemplate,
    "templates/secret.yaml": secretTemplate,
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

function printDefaults(): string {
  const features = Array.from(
    { length: 150 },
    (_, index) => `  # Whether feature ${index} runs, and how often.
  feature${index}:
    enabled: ${index % 10 === 0}
    interval: ${index + 1}m
    labels: {}
`,
  );
  const printPart = (part: string): string => `${part}:
  replicaCount: 1
  image:
    registry: registry.example.org
    repository: operator/${part}
    # Defaults to the chart's appVersion.
    tag: ""
    digest: ""
  extraArgs: []
  extraEnv: []
  podAnnotations: {}
  resources: {requests: {cpu: 10m, memory: 32Mi}}
  livenessProbe: {httpGet: {path: /healthz, port: 8080}, timeoutSeconds: 1}
  securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  nodeSelector: {kubernetes.io/os: linux}
  affinity: {}
  tolerations: []
  autoscaling: {enabled: false, maxReplicas: 5}
  disruptionBudget: {enabled: false, minAvailable: 1}
`;
  return `crds: true\nlogLevel: 2\ncommonLabels: {}\n${parts.map(printPart).join("")}features:\n${features.join("")}`;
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
  return `{{- $values := .Values.${part} }}
${header("v1", "ServiceAccount")}${roles.join("")}${header("v1", "Service")}spec:
  selector: {app: ${part}}
  ports: [{port: 443}]
${header("apps/v1", "Deployment")}spec:
  {{- if not $values.autoscaling.enabled }}
  replicas: {{ $values.replicaCount }}
  {{- end }}
  selector: {matchLabels: {app: ${part}}}
  template:
    metadata:
      labels: {app: ${part}}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
        {{- with $values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: ${name}
      {{- include "scheduling" $values | nindent 6 }}
      containers:
      - name: main
        image: {{ include "image" (list $values.image .Chart.AppVersion) | quote }}
        args:
        - --v={{ .Values.logLevel }}
        - --namespace={{ .Release.Namespace }}
        {{- with $values.extraArgs }}{{ toYaml . | nindent 8 }}{{ end }}
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        {{- with $values.extraEnv }}{{ tpl (toYaml .) $ | nindent 8 }}{{ end }}
        livenessProbe: {{- toYaml $values.livenessProbe | nindent 10 }}
        securityContext: {{- toYaml $values.securityContext | nindent 10 }}
        {{- with $values.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
{{- if and $values.autoscaling.enabled (.Capabilities.APIVersions.Has "autoscaling/v2") }}
${header("autoscaling/v2", "HorizontalPodAutoscaler")}spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: "${name}"}
  maxReplicas: {{ $values.autoscaling.maxReplicas }}
{{- end }}
{{- if $values.disruptionBudget.enabled }}
${header("policy/v1", "PodDisruptionBudget")}spec:
  selector: {matchLabels: {app: ${part}}}
  minAvailable: {{ $values.disruptionBudget.minAvailable }}
{{- end }}
`;
}
