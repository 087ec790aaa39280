apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: queue
      namespace: shop
      uid: c84419ff-cd42-4bcf-91ac-af0c5259e459
      resourceVersion: "222"
      generation: 3
      creationTimestamp: "2027-01-05T12:25:00Z"
      labels:
        app.kubernetes.io/managed-by: Helm
      annotations:
        meta.helm.sh/release-name: queue
        meta.helm.sh/release-namespace: shop
      managedFields:
        - manager: helm
          operation: Apply
          apiVersion: apps/v1
          time: "2027-01-05T12:25:00Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:meta.helm.sh/release-name: {}
                f:meta.helm.sh/release-namespace: {}
              f:labels:
                f:app.kubernetes.io/managed-by: {}
            f:spec:
              f:replicas: {}
              f:selector: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"queue"}:
                      ".": {}
                      f:name: {}
        - manager: kubectl-set
          operation: Update
          apiVersion: apps/v1
          time: "2027-01-05T12:25:01Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"queue"}:
                      f:image: {}
                      f:resources:
                        f:limits:
                          f:memory: {}
    spec:
      replicas: 1
      selector:
        matchLabels:
          app: queue
      template:
        metadata:
          labels:
            app: queue
        spec:
          containers:
            - name: queue
              image: registry.example.com/queue:2.1.1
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
  - apiVersion: v1
    kind: Secret
    metadata:
      name: sh.helm.release.v1.queue.v1
      namespace: shop
      uid: acbda408-bd75-4859-a314-d3d0603f718d
      resourceVersion: "220"
      creationTimestamp: "2027-01-05T12:25:00Z"
      labels:
        modifiedAt: "1799151900"
        name: queue
        owner: helm
        status: deployed
        version: "1"
      managedFields:
        - manager: Helm
          operation: Update
          apiVersion: v1
          time: "2027-01-05T12:25:00Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              ".": {}
              f:release: {}
            f:metadata:
              f:labels:
                ".": {}
                f:modifiedAt: {}
                f:name: {}
                f:owner: {}
                f:status: {}
                f:version: {}
            f:type: {}
