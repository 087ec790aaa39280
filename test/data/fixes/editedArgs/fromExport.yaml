apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app: api
  name: api
  namespace: shop
spec:
  # Wait for the cache.
  minReadySeconds: 10
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      containers:
      - args:
        - --port=8080
        - --log=debug
        env:
        - name: MODE
          value: normal
        - name: DEBUG
          value: "1"
        image: example.test/api:1.0
        name: app
        resources:
          limits:
            memory: 512Mi
      tolerations:
      - effect: NoSchedule
        key: pool
        value: apps
      - key: spot
        operator: Exists
