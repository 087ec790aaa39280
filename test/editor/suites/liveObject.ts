import assert from "node:assert/strict";
import * as vscode from "vscode";
import {
  hover,
  inTheme,
  open,
  openHover,
  openLiveObject,
  pictures,
  putCaret,
  row,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, hides, picture, press, shows, textsOf, type } from "./page.ts";
import { eventually, suite } from "./suite.ts";

export const run: () => Promise<void> = suite({
  "Open Live Object shows the whole object with its owners, at the cursor's field": async () => {
    const document = await openLiveObject("shop/storefront.yaml", "replicas:");
    assert.equal(document.languageId, "kubernetes-live-object");
    const line = vscode.window.activeTextEditor?.selection.active.line ?? 0;
    assert.match(document.lineAt(line).text, /^ {2}replicas: 5 +# the HPA$/);
    // Our grammar sets the name apart from the rest of the comment.
    await shows(".view-line span span:not(:has(span))", "the HPA");
    assert.ok((await textsOf(".view-line span span")).includes("the\u00a0HPA"));
    await hides(".view-line", "availableReplicas");
    await vscode.commands.executeCommand("workbench.action.closeSidebar");
    await pictures("live-object");
  },

  "the live object view is read-only": async () => {
    const document = await openLiveObject("shop/storefront.yaml", "replicas:");
    const before = document.getText();
    await vscode.commands.executeCommand("type", { text: "x" });
    assert.equal(document.getText(), before);
  },

  "the view follows the live object, even after its manifest is closed": async () => {
    const document = await openLiveObject("shop/storefront.yaml", "replicas:");
    const saved = new TextDecoder().decode(await vscode.workspace.fs.readFile(workspaceFile("live/deployment.yaml")));
    const says = (replicas: number) => () => document.getText().includes(`\n  replicas: ${replicas} `);
    await writeFile("live/deployment.yaml", saved.replace("  replicas: 5\n", "  replicas: 7\n"));
    await eventually("the new number", says(7));
    await vscode.commands.executeCommand("workbench.action.closeOtherEditors");
    await writeFile("live/deployment.yaml", saved);
    await eventually("the old number", says(5));
  },

  "an open saved live object gives the same view": async () => {
    const document = await openLiveObject("live/webhook.yaml", "kind:");
    assert.match(document.getText(), / # cert-manager$/m);
  },

  "the migration to server-side apply is shown as a diff": async () => {
    const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: moved\n  namespace: shop\ndata:\n";
    const annotation = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
    const fieldsV1 = {
      "f:metadata": { "f:annotations": { "f:kubectl.kubernetes.io/last-applied-configuration": {} } },
      "f:data": { "f:kept": {}, "f:dropped": {} },
    };
    const record = {
      manager: "kubectl-client-side-apply",
      operation: "Update",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1,
    };
    const metadata = { name: "moved", namespace: "shop", annotations: annotation, managedFields: [record] };
    const live = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { kept: "a", dropped: "b" } };
    await writeFile("live/moved.yaml", JSON.stringify(live));
    await writeFile("shop/moved.yaml", `${manifest}  kept: a\n`);
    // Once the saved object was read: before, a message would wait for a click.
    await hover(await open("shop/moved.yaml"), "kept:", "kubectl-client-side-apply");
    void vscode.commands.executeCommand("fieldOwnership.previewMove");
    await click(row, "The object at the cursor");
    const shown = await eventually("the diff", () => {
      const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      return input instanceof vscode.TabInputTextDiff && input;
    });
    const [before, after] = await Promise.all(
      [shown.original, shown.modified].map((uri) => vscode.workspace.openTextDocument(uri)),
    );
    assert.match(before?.getText() ?? "", /^ {2}dropped: b$/m);
    assert.match(after?.getText() ?? "", /^# The first server-side apply will delete data\.dropped \(live "b"\)\n/);
    await pictures("move");
    await vscode.commands.executeCommand("workbench.action.closeActiveEditor");
    for (const file of ["shop/moved.yaml", "live/moved.yaml"]) await vscode.workspace.fs.delete(workspaceFile(file));
  },

  "the effect of a write is shown as a diff": async () => {
    const document = await open("shop/storefront.yaml");
    putCaret(document, "replicas:");
    void vscode.commands.executeCommand("fieldOwnership.explainWrite");
    await click(row, "Scale to a number of replicas");
    await shows(".quick-input-title", "How many replicas?");
    await type("2");
    await press("Enter");
    await shows(".quick-input-title", "Who writes it?");
    await press("Enter");
    const shown = await eventually("the diff", () => {
      const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      return input instanceof vscode.TabInputTextDiff && input;
    });
    const after = await vscode.workspace.openTextDocument(shown.modified);
    assert.match(after.getText(), /^# Patch of the scale will change 1 field in Deployment shop\/storefront\n/);
    assert.match(after.getText(), /set by "my-autoscaler".*\n {2}replicas: 2$/m);
    await pictures("write");
    await vscode.commands.executeCommand("workbench.action.closeActiveEditor");
  },

  "a missing live object gives a reason": async () => {
    await writeFile(
      "shop/new.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: new\n  namespace: shop\ndata:\n  a: b\n",
    );
    await open("shop/new.yaml");
    void vscode.commands.executeCommand("fieldOwnership.openLiveObject");
    await shows(".notification-toast", "was not asked");
    await pictures("live-object-missing");
    await vscode.commands.executeCommand("notifications.clearAll");
    await vscode.workspace.fs.delete(workspaceFile("shop/new.yaml"));
  },

  "the hover in a live object says where a value comes from, and links to its line": async () => {
    const printLive = (manager: string, operation: string, marks: string): string => `apiVersion: v1
kind: ConfigMap
data:
  level: info
metadata:
  name: traced
  namespace: shop
  uid: "1"
  ${marks}
  managedFields:
    - {manager: ${manager}, operation: ${operation}, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:level": {}}}}
`;
    const addonMarks =
      'annotations: {objectset.rio.cattle.io/owner-gvk: "k3s.cattle.io/v1, Kind=Addon", objectset.rio.cattle.io/owner-name: local-storage}';
    const fluxMarks =
      "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}";
    await writeFile("live/addon.yaml", printLive("deploy@node-1", "Update", addonMarks));
    await writeFile("live/flux.yaml", printLive("kustomize-controller", "Apply", fluxMarks));
    await writeFile(
      "apps/traced.yaml",
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: traced\n  namespace: shop\ndata:\n  level: info\n",
    );
    await writeFile(
      "flux.yaml",
      `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: flux-system}
spec: {interval: 10m, path: ./apps, prune: true, sourceRef: {kind: GitRepository, name: flux-system}}
`,
    );
    for (const [name, link] of [
      ["addon", "How to change it"],
      ["flux", "apps/traced.yaml:7"],
    ] as const) {
      const document = await open(`live/${name}.yaml`);
      await hover(document, "level:", link);
      for (const shade of ["light", "dark"] as const) {
        await inTheme(shade);
        await openHover(document, "level:", link);
        await picture(`hover-${name}-${shade}`);
      }
    }
    await click(".monaco-hover a", "apps/traced.yaml:7");
    await eventually("the source line", () => {
      const editor = vscode.window.activeTextEditor;
      assert.deepEqual(
        [editor?.document.uri.path, editor?.selection.active.line],
        [workspaceFile("apps/traced.yaml").path, 6],
      );
    });
  },
});
