apiVersion: v1
kind: ConfigMap
metadata:
  name: flags
  namespace: shop
data:
  mode: fast
  region: eu
