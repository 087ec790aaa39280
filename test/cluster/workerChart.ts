/** A chart with values in an image, a list and a probe, and a claim that one value switches on. */
import type { PackedChart } from "./packedRelease.ts";

const worker = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      containers:
        - name: app
          image: example.test/queue:{{ .Values.tag }}
          args: ["--level={{ .Values.level }}", "--token={{ .Values.token }}", "--fixed"]
          {{- if .Values.livenessProbe }}
          livenessProbe:
            httpGet: {path: /health, port: 80}
            {{- toYaml .Values.livenessProbe | nindent 12 }}
          {{- end }}
{{- if .Values.persist }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
{{- end }}
`;
export const chart: PackedChart = {
  templates: { "worker.yaml": worker },
  defaults: 'tag: "0.9"\nlevel: info\ntoken: none\npersist: false\nlivenessProbe:\n  periodSeconds: 20\n',
};
export const inputs = "--helm queue-1.0.0.tgz --release queue";
export const hotfix = "kubectl set image deploy/worker app=example.test/queue:1.1";
export const readImage = "kubectl get deploy/worker -o jsonpath={..image}";
