apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
  namespace: orders
  annotations:
    argocd.argoproj.io/sync-wave: "2"
spec:
  selector: {matchLabels: {app: orders}}
  strategy: {type: Recreate}
  template:
    metadata:
      labels: {app: orders}
      annotations:
        checksum/config: 7d865e959b2466918c9863afca942d0fb89d7c9ac0c99bafc3749504ded97730
    spec:
      hostAliases:
        - {ip: 10.9.8.7, hostnames: [legacy.example.test]}
      imagePullSecrets: [{name: registry}]
      containers:
        - name: orders
          image: registry.example.test/orders:7.0.1
          envFrom: [{configMapRef: {name: orders}}]
          ports: [{containerPort: 8080}]
          resources: {requests: {cpu: 1, memory: 1024M}, limits: {cpu: 2500m, memory: 1.5Gi}}
          livenessProbe: {exec: {command: [cat, /tmp/alive]}, failureThreshold: 5}
          volumeMounts:
            - {name: work, mountPath: /work, subPath: orders}
      volumes:
        - name: work
          persistentVolumeClaim: {claimName: work}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: work, namespace: orders}
spec:
  storageClassName: expandable
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 5120Mi}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: orders, namespace: orders}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: orders}
  minReplicas: 3
  maxReplicas: 30
  metrics:
    - type: External
      external:
        metric: {name: queue_depth, selector: {matchLabels: {queue: orders}}}
        target: {type: AverageValue, averageValue: "0.5"}
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: orders, namespace: orders}
data:
  application.yaml: |-
    queue:
      name: orders
      prefetch: 16
  JAVA_OPTS: "-Xmx1g"
---
apiVersion: v1
kind: Service
metadata: {name: orders, namespace: orders}
spec:
  selector: {app: orders}
  internalTrafficPolicy: Cluster
  ipFamilyPolicy: SingleStack
  ports: [{port: 8080, appProtocol: http}]
---
apiVersion: v1
kind: Secret
metadata: {name: orders, namespace: orders}
type: Opaque
data:
  token: "dG9rZW4="
  empty: ""
