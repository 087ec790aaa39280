namespace: shop
resources:
  - claim.yaml
  - web.yaml
