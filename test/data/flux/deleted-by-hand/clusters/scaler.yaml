apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: scaler
  namespace: flux-system
spec:
  interval: 10h
  url: https://git.example.com/team/r78.git
  ref: {branch: main}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: scaler
  namespace: flux-system
spec:
  interval: 10h
  prune: true
  path: ./apps
  sourceRef: {kind: GitRepository, name: scaler}
