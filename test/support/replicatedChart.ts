/** A Deployment as a plain manifest, and as a chart whose replicas and tag are values. */

export function printDeployment(name: string, replicas = "2", tag = "1.0", metadata = ""): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}${metadata}
spec:
  replicas: ${replicas}
  selector:
    matchLabels: {app: ${name}}
  template:
    metadata:
      labels: {app: ${name}}
    spec:
      containers:
        - name: app
          image: example.org/app:${tag}
          env:
            - name: POOL
              value: "10"
`;
}

/** The files of a chart in a folder of its name. */
export function createReplicatedChart(name: string): Record<string, string> {
  const label = `\n  labels: {helm.sh/chart: ${name}-1.0.0}`;
  return {
    [`${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
    [`${name}/values.yaml`]: 'replicas: 1\ntag: "0.1"\n',
    [`${name}/templates/app.yaml`]: printDeployment(name, "{{ .Values.replicas }}", "{{ .Values.tag }}", label),
  };
}
