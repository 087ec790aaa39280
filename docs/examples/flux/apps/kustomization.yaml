namespace: shop
resources:
  - settings.yaml
  - web.yaml
