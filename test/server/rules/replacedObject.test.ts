/** With `Replace=true` Argo CD writes the file over the whole object. */
import { test } from "vitest";
import { checkDiagnostics } from "../../support/check.ts";

test("replace deletes other managers' fields, and leaves nothing behind", () =>
  checkDiagnostics(`
//- manifest manager=argocd-controller with=replace
kind: Deployment
metadata: { name: web, namespace: shop, annotations: { argocd.argoproj.io/sync-options: Replace=true } }
spec:
^^^^ warning removes-field cut replicas from 5 to 1, the default … Replace=true leaves only what the file has
  minReadySeconds: 3
  ^^^^^^^^^^^^^^^ information edited-by-hand 💡 undo a change … kubectl edit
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
