/** With `Replace=true` Argo CD writes the file over the whole object. */
import { test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

test("replace deletes other managers' fields, and leaves nothing behind", () =>
  checkDiagnostics(`
//- manifest manager=argocd-controller with=replace
kind: Deployment
metadata: { name: web, namespace: shop, annotations: { argocd.argoproj.io/sync-options: Replace=true } }
                                        ^^^^^^^^^^^ hint removes-field deployment.kubernetes.io/revision
spec:
^^^^ warning removes-field 💡 cut replicas from 5 to 1, the default … Replace=true leaves only what the file has
  minReadySeconds: 3
  ^^^^^^^^^^^^^^^ warning edited-by-hand 💡 undo kubectl edit
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: "web:1" }] }
//- live
metadata:
  name: web
  namespace: shop
  annotations:
    argocd.argoproj.io/sync-options: Replace=true   # @argocd-application-controller=Update
    argocd.argoproj.io/tracking-id: shop:apps/Deployment:shop/web   # @argocd-application-controller=Update
    deployment.kubernetes.io/revision: "4"          # @kube-controller-manager=Update
spec:
  replicas: 5                # @kube-controller-manager=Update/scale
  minReadySeconds: 7         # @kubectl-edit=Update
  selector:                  # @argocd-application-controller=Update
    matchLabels: { app: web }
  template:
    metadata:
      labels:
        app: web             # @argocd-application-controller=Update
    spec:
      containers:
        - name: web          # @argocd-application-controller=Update
          image: "web:1"     # @argocd-application-controller=Update
          imagePullPolicy: IfNotPresent  # @argocd-application-controller=Update
`));

test("replace is not subject to the annotation size limit", () =>
  checkDiagnostics(`
//- manifest manager=argocd-controller with=replace
kind: ConfigMap
data:
  a: <300 kB of text>
`));

test("replace cannot leave out the volume of a bound claim", () =>
  checkDiagnostics(`
//- manifest manager=argocd-controller with=replace
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data, namespace: shop }
spec:
^^^^ error immutable-field volumeName can't change
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Gi } }
//- live
metadata: { name: data, namespace: shop }
spec:
  accessModes: [ReadWriteOnce]  # @argocd-application-controller=Update
  resources:
    requests:
      storage: 1Gi              # @argocd-application-controller=Update
  volumeName: volume-1          # @kube-controller-manager=Update
`));

test("replace cannot leave out the selector that the server generated for a Job", () =>
  checkDiagnostics(`
//- manifest manager=argocd-controller with=replace
apiVersion: batch/v1
kind: Job
metadata: { name: migrate, namespace: shop }
spec:
^^^^ error immutable-field selector can't change
  template: { spec: { restartPolicy: Never, containers: [{ name: m, image: "m:1" }] } }
//- live
metadata: { name: migrate, namespace: shop }
spec:
  selector: { matchLabels: { batch.kubernetes.io/controller-uid: "1" } }
  template:
    spec:
      restartPolicy: Never  # @argocd-application-controller=Update
      containers:
        - name: m           # @argocd-application-controller=Update
          image: "m:1"      # @argocd-application-controller=Update
`));
