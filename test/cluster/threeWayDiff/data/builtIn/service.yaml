# No node ports: the server picks them at random, so a history would not repeat.
apiVersion: v1
kind: Service
metadata:
  name: app
  labels:
    app: app
  annotations:
    lb.example.test/timeout: "60"
    lb.example.test/scheme: internal
spec:
  selector:
    app: app
  ports:
  - name: http
    port: 80
    targetPort: http
  - name: https
    port: 443
    targetPort: 8443
  - name: metrics
    port: 9090
    targetPort: metrics
    protocol: TCP
  sessionAffinity: None
