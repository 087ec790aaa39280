# Kustomize patches that post-render.sh applies to the chart's output.
patches:
- target:
    group: rbac.authorization.k8s.io
    kind: Role
    name: queue
  patch: |-
    # Keeps a change by kubectl-patch, since 2027-01-04.
    # Digest of the chart's own value: 4f53cda1
    - op: test
      path: /rules/0
      value:
        apiGroups:
          - ""
        resources:
          - configmaps
        verbs:
          - get
    - op: add
      path: /rules/0/verbs/-
      value: delete
- target:
    group: apps
    kind: Deployment
    name: worker
  patch: |-
    # Keeps a change by kubectl-set, since 2027-01-04.
    # Digest of the chart's own value: 3460cb46
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: worker
    spec:
      template:
        spec:
          containers:
            - name: app
              env:
                - name: MODE
                  value: fast
