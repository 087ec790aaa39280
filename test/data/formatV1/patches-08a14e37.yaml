# Kustomize patches that post-render.sh applies to the chart's output.
patches:
- target:
    kind: ConfigMap
    name: relay
  patch: |-
    # Keeps a change by kubectl-patch, since 2027-01-05.
    # Digest of the chart's own value: 3bb5de5a
    - op: replace
      path: /data/relay.ini
      value: |
        [server]
        workers = 2
        port = 2525
        [queue]
        path = /data
        retry = 50
    # This line keeps the line break above.
