apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata:
  name: shop
  namespace: argocd
spec:
  goTemplate: true
  generators:
    - list:
        elements:
          - env: prod
          - env: staging
  template:
    metadata:
      name: "shop-{{ .env }}"
    spec:
      project: default
      source: {repoURL: https://git.example.com/acme/fleet.git, path: apps}
      destination: {server: https://kubernetes.default.svc, namespace: "{{ .env }}"}
      syncPolicy:
        automated: {prune: true}
