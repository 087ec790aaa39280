# Applied by the delivery pipeline: kubectl apply --server-side --field-manager=team-cd -f examples/shop
apiVersion: apps/v1
kind: Deployment
metadata:
  name: storefront
  namespace: shop
  labels:
    app.kubernetes.io/name: storefront
    app.kubernetes.io/part-of: shop
spec:
  replicas: 2 # before the HPA came
  selector:
    matchLabels:
      app.kubernetes.io/name: storefront
  template:
    metadata:
      labels:
        app.kubernetes.io/name: storefront
        app.kubernetes.io/part-of: shop
    spec:
      securityContext:
        runAsNonRoot: true
      tolerations:
        # spot nodes are fine for the web tier
        - key: example.dev/spot
          operator: Exists
          effect: NoSchedule
      containers:
        - name: web
          image: registry.example.test/shop/storefront:1.5.0
          env:
            - name: LOG_LEVEL
              value: info
            - name: CATALOG_URL
              value: http://catalog.shop.svc:8080
          envFrom:
            - configMapRef:
                name: storefront
          ports:
            - name: http
              containerPort: 8080
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 256Mi }
          readinessProbe:
            httpGet:
              path: /healthz
              port: http
        - name: metrics
          image: registry.example.test/shop/metrics-exporter:0.9.2
          ports:
            - name: metrics
              containerPort: 9102
---
apiVersion: v1
kind: Service
metadata:
  name: storefront
  namespace: shop
  labels:
    app.kubernetes.io/name: storefront
    app.kubernetes.io/part-of: shop
spec:
  selector:
    app.kubernetes.io/name: storefront
  ports:
    - name: http
      port: 80
      targetPort: http
    - name: metrics
      port: 9102
      targetPort: metrics
