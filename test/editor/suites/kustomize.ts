/** Bases, overlays and patches in the editor, beside a cluster to which the real kubectl applied them. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { agreeToConnect, applyFix, findings, hover, open, openHover, squiggles, writeFile } from "./editor.ts";
import { picture, statusBar } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ledger, namespace: argocd}
spec:
  project: default
  source: {repoURL: "https://git.example.com/acme/fleet.git", path: ledger}
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  syncPolicy: {automated: {}, syncOptions: [ServerSideApply=true]}
`;

const statefulSet = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers: [{name: db, image: "db:17"}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
`;

export const run: () => Promise<void> = suite({
  "a finding is located at its source in the base": async () => {
    const document = await open("base/store.yaml");
    await eventually("the offer", async () => assert.match(await statusBar(), /^not connected/));
    void vscode.commands.executeCommand("fieldOwnership.connect");
    await agreeToConnect("admin");
    await eventually("the image", () => assert.deepEqual(squiggles(document), ["46: image"]));
    assert.match(
      findings(document)[0]?.message ?? "",
      /^Apply will fail: kubectl set changed image to 8 \(overlays\/prod\)$/,
    );
    await hover(document, "replicas:", "overlays/prod sets 6 instead");
    await picture("kustomize-base");
  },

  "a finding is located in a patch": async () => {
    const document = await open("overlays/prod/bigger.yaml");
    await eventually("the replicas", () => assert.deepEqual(squiggles(document), ["6: replicas"]));
    await hover(document, "replicas:", "kube-controller-manager");
    await picture("kustomize-patch");
    await applyFix(document, "replicas:", "Remove replicas");
    await eventually("no finding", () => assert.deepEqual(squiggles(document), []));
    assert.match(document.getText(), /^ {2}replicas: null$/m);
  },

  "a finding is located in the kustomization": async () => {
    const document = await open("overlays/prod/kustomization.yaml");
    await eventually("the label", () => assert.deepEqual(squiggles(document), ["18: stage"]));
    await hover(document, "stage:", "Compare");
    await picture("kustomize-overlay");
  },

  "a Flux prune is reported when the resource's line is removed, and cleared when it is restored": async () => {
    const document = await open("orders/kustomization.yaml");
    await eventually("the answer", async () => assert.match(await statusBar(), /^no change/));
    const edit = new vscode.WorkspaceEdit();
    edit.delete(document.uri, document.lineAt(3).rangeIncludingLineBreak);
    await vscode.workspace.applyEdit(edit);
    await eventually("the warning", () => assert.deepEqual(squiggles(document), ["2: resources"]));
    await eventually("the status", async () => assert.match(await statusBar(), /^data loss: PVC shop\/orders/));
    await openHover(document, "resources:", "PersistentVolumeClaim shop/orders");
    await picture("kustomize-prune");
    await vscode.commands.executeCommand("workbench.action.files.revert");
    await eventually("no finding", () => assert.deepEqual(squiggles(document), []));
  },

  "an Application that would stay OutOfSync has a warning at the field, and a fix that ends it": async () => {
    await writeFile("argocd/ledger.yaml", application);
    await writeFile("ledger/db.yaml", statefulSet);
    const document = await open("ledger/db.yaml");
    await eventually("the warning", () => assert.deepEqual(squiggles(document), ["11: volumeClaimTemplates"]));
    await eventually("the verdict", async () => assert.match(await statusBar(), /stays OutOfSync/));
    await openHover(document, "volumeClaimTemplates:", "Application ledger will stay OutOfSync");
    await picture("argo-out-of-sync");
    await applyFix(document, "volumeClaimTemplates:", "Add the defaults of volumeClaimTemplates to the file");
    await eventually("no finding", () => assert.deepEqual(squiggles(document), []));
    await eventually("the status", async () =>
      assert.match(await statusBar(), /^ledger: 1 to create · admin(?: · not saved)?$/),
    );
  },
});
