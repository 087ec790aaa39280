/**
 * An Argo CD repository as platform teams write it: a bootstrap chart holds an ApplicationSet, which gives each folder
 * of values an Application of one local chart. Notes lie beside the manifests.
 */

const repoUrl = "https://git.example.test/platform.git";

export function createArgoRepository(serviceCount: number): Record<string, string> {
  const services = Array.from({ length: serviceCount }, (_, index) => [
    [`platform/services/service${index}/values.yaml`, `tag: "1.${index}"\n`],
    [`platform/notes/service${index}/design.md`, `# Service ${index}\n`],
  ]);
  return {
    "platform/root.yaml": `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: root, namespace: argocd}
spec:
  project: default
  source: {repoURL: "${repoUrl}", targetRevision: HEAD, path: platform/bootstrap}
  destination: {server: "https://kubernetes.default.svc", namespace: argocd}
`,
    "platform/bootstrap/Chart.yaml": printChartFile("bootstrap"),
    "platform/bootstrap/values.yaml": `repoURL: ${repoUrl}\n`,
    "platform/bootstrap/templates/services.yaml": applicationSetTemplate,
    "platform/charts/service/Chart.yaml": printChartFile("service"),
    "platform/charts/service/values.yaml": "tag: latest\nport: 8080\n",
    "platform/charts/service/templates/workload.yaml": workloadTemplate,
    ...Object.fromEntries(services.flat()),
  };
}

function printChartFile(name: string): string {
  return `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`;
}

const applicationSetTemplate = `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: services, namespace: argocd}
spec:
  goTemplate: true
  generators:
    - git:
        repoURL: {{ .Values.repoURL }}
        revision: HEAD
        directories: [{path: platform/services/*}]
  template:
    metadata:
      name: '{{ "{{ .path.basename }}" }}'
    spec:
      project: default
      source:
        repoURL: {{ .Values.repoURL }}
        targetRevision: HEAD
        path: platform/charts/service
        helm:
          valueFiles: ['/{{ "{{ .path.path }}" }}/values.yaml']
      destination: {server: "https://kubernetes.default.svc", namespace: default}
      syncPolicy: {automated: {prune: true}}
`;

const workloadTemplate = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
    spec:
      containers:
        - name: main
          image: registry.example.test/{{ .Release.Name }}:{{ .Values.tag }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - port: {{ .Values.port }}
`;
