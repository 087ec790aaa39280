image: registry.example.com/web:1.0.0
replicaCount: 2
resources:
  requests:
    cpu: 100m
    memory: 128Mi
tolerations:
  - key: dedicated
    operator: Equal
    value: shop
    effect: NoSchedule
