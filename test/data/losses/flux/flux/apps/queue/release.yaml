apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: queue
  namespace: queue
spec:
  interval: 10m
  releaseName: queue
  chart:
    spec:
      chart: ./charts/queue
      reconcileStrategy: Revision
      sourceRef:
        kind: GitRepository
        name: flux-system
        namespace: flux-system
  values:
    replicas: 2
