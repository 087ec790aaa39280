paths:
- path: "**"
  manager: kustomize-controller
- path: charts/shop/**
  release: shop
  values: environments/prod.yaml
  context: prod-eu
- path: base/**
  overlay: overlays/prod
- path: shop/
  namespace: shop
  manager: team-cd
  applyWith: server-side
  force: false
  partial: false
  aliases:
    pool-operator: the node pool operator
  us: [team-cd-old, "deploy-*"]
  severities:
    edited-by-hand: warning
  ignores:
  - code: apply-conflict
    field: .spec.replicas
    reason: the autoscaler is being tried out
    until: "2027-03-31"
