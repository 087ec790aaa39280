apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
      uid: 8091d977-0569-4c78-b511-89a3e6585272
      resourceVersion: "288"
      generation: 5
      creationTimestamp: "2026-12-29T05:05:26Z"
      labels:
        team: checkout
      managedFields:
        - manager: platform
          operation: Apply
          apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:labels:
                f:team: {}
        - manager: ci
          operation: Apply
          apiVersion: apps/v1
          time: "2026-12-29T05:05:49Z"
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
                  f:tolerations: {}
        - manager: pool-operator
          operation: Update
          apiVersion: apps/v1
          time: "2026-12-29T05:05:42Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:tolerations: {}
    spec:
      replicas: 1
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
              resources: {}
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              imagePullPolicy: IfNotPresent
          restartPolicy: Always
          terminationGracePeriodSeconds: 30
          dnsPolicy: ClusterFirst
          securityContext: {}
          schedulerName: default-scheduler
          tolerations:
            - key: spot
              operator: Exists
            - key: dedicated
              operator: Exists
      strategy:
        type: RollingUpdate
        rollingUpdate:
          maxUnavailable: 25%
          maxSurge: 25%
      revisionHistoryLimit: 10
      progressDeadlineSeconds: 600
    status: {}
