# demo.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ownership-demo
spec:
  selector:
    matchLabels: {app: ownership-demo}
  template:
    metadata:
      labels: {app: ownership-demo}
    spec:
      containers:
        - name: web
          image: nginx:1.27
