# What is in the cluster before anybody applies one of these repositories: kinds of the deployers and operators, much shortened.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: certificates.cert-manager.io}
spec:
  group: cert-manager.io
  scope: Namespaced
  names: {kind: Certificate, plural: certificates}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [issuerRef, secretName]
              properties:
                secretName: {type: string}
                duration: {type: string}
                dnsNames: {type: array, items: {type: string}, x-kubernetes-list-type: atomic}
                issuerRef:
                  type: object
                  properties: {name: {type: string}, kind: {type: string}, group: {type: string}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: clusterissuers.cert-manager.io}
spec:
  group: cert-manager.io
  scope: Cluster
  names: {kind: ClusterIssuer, plural: clusterissuers}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                ca: {type: object, properties: {secretName: {type: string}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applications.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: Application, plural: applications}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                project: {type: string}
                source:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties: {repoURL: {type: string}, targetRevision: {type: string}, path: {type: string}}
                destination:
                  type: object
                  properties: {name: {type: string}, server: {type: string}, namespace: {type: string}}
                syncPolicy:
                  type: object
                  properties:
                    automated: {type: object, properties: {prune: {type: boolean}, selfHeal: {type: boolean}}}
                    syncOptions: {type: array, items: {type: string}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: kustomizations.kustomize.toolkit.fluxcd.io}
spec:
  group: kustomize.toolkit.fluxcd.io
  scope: Namespaced
  names: {kind: Kustomization, plural: kustomizations}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [interval, prune, sourceRef]
              properties:
                interval: {type: string, pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$"}
                path: {type: string}
                prune: {type: boolean}
                wait: {type: boolean}
                force: {type: boolean, default: false}
                dependsOn:
                  type: array
                  items: {type: object, required: [name], properties: {name: {type: string}, namespace: {type: string}}}
                sourceRef:
                  type: object
                  properties: {kind: {type: string}, name: {type: string}, namespace: {type: string}}
                postBuild:
                  type: object
                  properties: {substitute: {type: object, additionalProperties: {type: string}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gitrepositories.source.toolkit.fluxcd.io}
spec:
  group: source.toolkit.fluxcd.io
  scope: Namespaced
  names: {kind: GitRepository, plural: gitrepositories}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [interval, url]
              properties:
                interval: {type: string}
                timeout: {type: string, default: 60s}
                url: {type: string}
                ref: {type: object, properties: {branch: {type: string}, tag: {type: string}}}
                secretRef: {type: object, properties: {name: {type: string}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: Namespace
metadata: {name: flux-system}
---
apiVersion: v1
kind: Namespace
metadata: {name: argocd}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: expandable}
provisioner: example.test/disk
allowVolumeExpansion: true
