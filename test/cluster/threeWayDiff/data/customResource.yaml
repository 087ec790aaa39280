apiVersion: ledger.example.test/v1
kind: Proxy
metadata:
  name: app
  labels: {app: app}
spec:
  replicas: 2
  args: [--log=json, --drain=30s]
  zones: [east, west]
  headers: {x-frame-options: deny, x-team: storefront}
  selector: {app: app, tier: edge}
  plugins:
    cache: {size: 64, paths: [/static, /images]}
  tls: {issuer: internal}
  upstreams:
    - {host: a.example.test}
    - {host: b.example.test, port: 8080}
  routes:
    - {name: shop, prefix: /, methods: [GET, POST]}
    - {name: admin, prefix: /admin, weight: 10}
