apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
      uid: 27dc8e5a-12ef-4c78-b413-ed4043366e7b
      resourceVersion: "266"
      generation: 1
      creationTimestamp: "2027-01-02T07:33:39Z"
      labels:
        app.kubernetes.io/managed-by: Helm
      annotations:
        meta.helm.sh/release-name: web
        meta.helm.sh/release-namespace: shop
      managedFields:
        - manager: helm
          operation: Apply
          apiVersion: apps/v1
          time: "2027-01-02T07:33:39Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:meta.helm.sh/release-name: {}
                f:meta.helm.sh/release-namespace: {}
              f:labels:
                f:app.kubernetes.io/managed-by: {}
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
                      f:env:
                        k:{"name":"DEBUG"}:
                          ".": {}
                          f:name: {}
                          f:value: {}
                        k:{"name":"REGION"}:
                          ".": {}
                          f:name: {}
                          f:value: {}
                      f:image: {}
                      f:name: {}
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
              env:
                - name: REGION
                  value: eu
                - name: DEBUG
                  value: "1"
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
