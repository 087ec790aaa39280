apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: ownership-demo
      namespace: shop
      uid: 18996d3a-60ef-47b1-a554-e4fef6c8b57f
      resourceVersion: "233"
      generation: 2
      creationTimestamp: "2027-01-02T08:05:44Z"
      managedFields:
        - manager: kubectl
          operation: Apply
          apiVersion: apps/v1
          time: "2027-01-02T08:05:44Z"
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
                      f:name: {}
        - manager: kubectl-set
          operation: Update
          apiVersion: apps/v1
          time: "2027-01-02T08:05:45Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"web"}:
                      f:image: {}
    spec:
      replicas: 1
      selector:
        matchLabels:
          app: ownership-demo
      template:
        metadata:
          labels:
            app: ownership-demo
        spec:
          containers:
            - name: web
              image: nginx:1.28
              resources: {}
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
