apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
      uid: b7b78058-309a-4024-9096-bb5b7a3d5b1f
      resourceVersion: "221"
      generation: 3
      creationTimestamp: "2026-12-29T05:03:44Z"
      managedFields:
        - manager: ci
          operation: Apply
          apiVersion: apps/v1
          time: "2026-12-29T05:03:44Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:selector: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"web"}:
                      ".": {}
                      f:image: {}
                      f:name: {}
        - manager: kube-controller-manager
          operation: Update
          apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:replicas: {}
          subresource: scale
        - manager: kubectl-set
          operation: Update
          apiVersion: apps/v1
          time: "2026-12-29T05:03:45Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"web"}:
                      f:resources:
                        f:limits:
                          f:memory: {}
    spec:
      replicas: 5
      selector:
        matchLabels:
          app: web
      template:
        metadata:
          labels:
            app: web
        spec:
          containers:
            - name: web
              image: registry.example.com/web:1.4
              resources:
                limits:
                  memory: 1Gi
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              imagePullPolicy: IfNotPresent
          restartPolicy: Always
          terminationGracePeriodSeconds: 30
          dnsPolicy: ClusterFirst
          securityContext: {}
          schedulerName: default-scheduler
      strategy:
        type: RollingUpdate
        rollingUpdate:
          maxUnavailable: 25%
          maxSurge: 25%
      revisionHistoryLimit: 10
      progressDeadlineSeconds: 600
    status: {}
