/** The files of the ten situations: a shop's services as plain manifests, and one chart. */

export function printService(name: string): string {
  const labels = (indent: number): string =>
    [`app.kubernetes.io/name: ${name}`, "app.kubernetes.io/part-of: shop"].join(`\n${" ".repeat(indent)}`);
  const route = (path: string): string => `- path: ${path}
            pathType: Prefix
            backend:
              service:
                name: ${name}
                port:
                  number: 80`;
  return `apiVersion: v1
kind: ConfigMap
metadata:
  name: ${name}-config
  namespace: shop
  labels:
    ${labels(4)}
data:
  app.properties: |
    server.port=8080
    server.shutdown=graceful
    db.url=jdbc:postgresql://postgres.shop.svc/${name}
    db.pool.size=10
    db.pool.timeout=30s
    cache.enabled=true
    cache.ttl=60
    queue.name=${name}
    queue.prefetch=20
    tracing.sample=0.05
  region: eu-west-1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  namespace: shop
  labels:
    ${labels(4)}
spec:
  replicas: 2
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: ${name}
  template:
    metadata:
      labels:
        ${labels(8)}
    spec:
      securityContext:
        runAsNonRoot: true
      tolerations:
        - key: pool
          operator: Exists
      containers:
        - name: api
          image: registry.example.com/shop/${name}:2.14.0
          ports:
            - name: http
              containerPort: 8080
          env:
            - name: LOG_LEVEL
              value: info
            - name: CONFIG_DIR
              value: /etc/${name}
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              memory: 512Mi
          readinessProbe:
            httpGet:
              path: /ready
              port: http
          volumeMounts:
            - name: config
              mountPath: /etc/${name}
      volumes:
        - name: config
          configMap:
            name: ${name}-config
---
apiVersion: v1
kind: Service
metadata:
  name: ${name}
  namespace: shop
  labels:
    ${labels(4)}
spec:
  selector:
    app.kubernetes.io/name: ${name}
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ${name}
  namespace: shop
  labels:
    ${labels(4)}
spec:
  ingressClassName: nginx
  rules:
    - host: ${name}.example.com
      http:
        paths:
          ${route("/api")}
          ${route("/status")}
`;
}

const printComponent = (name: string): string => `${name}:
  # Whether to deploy the ${name}.
  enabled: false
  replicaCount: 1
  image:
    repository: registry.example.com/shop/${name}
    tag: "1.8.2"
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      memory: 256Mi
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
`;

export const chartFiles: Readonly<Record<string, string>> = {
  "charts/checkout/Chart.yaml": "apiVersion: v2\nname: checkout\nversion: 1.4.0\n",
  "charts/checkout/values.yaml": `replicaCount: 3

image:
  repository: registry.example.com/shop/checkout
  tag: "3.2.0"
  pullPolicy: IfNotPresent

resources:
  requests:
    cpu: 250m
    memory: 256Mi
  limits:
    memory: 512Mi

podAnnotations: {}
nodeSelector: {}

${["worker", "scheduler", "mailer", "exporter", "importer"].map(printComponent).join("\n")}`,
  "charts/checkout/templates/deployment.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Chart.Name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ .Chart.Name }}
    spec:
      containers:
        - name: web
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
`,
};
