/**
 * Preview Apply, the owners and the units in the Changes view, for a plain file, overlays and a chart, by mouse and by
 * keyboard.
 */
import assert from "node:assert/strict";
import { env } from "node:process";
import * as vscode from "vscode";
import { type ClusterAddress, connect } from "../../cluster/connect.ts";
import { keepMine, remove, takeTheirs } from "../../support/intentLabels.ts";
import {
  agreeToConnect,
  open,
  pictures,
  placeOf,
  putCaret,
  readFromDisk,
  row,
  statusItem,
  typeInMenu,
  workspaceFile,
  writeFile,
} from "./editor.ts";
import { click, hides, picture, press, shows, standsStill, statusBar, textsOf, type } from "./page.ts";
import { clickLens, lens, openPreview, previewActiveFile, showsDecoration, showsInPreview } from "./preview.ts";
import { acceptReview, acceptReviewAndCopy, chooseInReview, closeReview, showsChosen, showsVerdict } from "./review.ts";
import { eventually, suite } from "./suite.ts";

const cluster = connect(JSON.parse(env.EDITOR_TEST_CLUSTER ?? "") as ClusterAddress);
const { executeCommand } = vscode.commands;
const node = ".customview-tree .monaco-list-row";
/**
 * Waits for the row's verdict. Before the live object is read the row cannot expand, and the same click would open its
 * source.
 */
async function expandFailingObject(name: string): Promise<void> {
  const twistie = `${node}:has-text("${name}"):has-text("will fail") .monaco-tl-twistie.collapsible`;
  await shows(twistie, "");
  // The rows still move while those of the previous file leave, and the click would then collapse another row.
  await standsStill();
  await click(twistie, "");
}
const titleButton = (name: string): string => `.title .action-label[aria-label^="${name}"]`;
const errorsIn = (file: string): number =>
  vscode.languages
    .getDiagnostics(workspaceFile(file))
    .filter(({ severity }) => severity === vscode.DiagnosticSeverity.Error).length;

function showsLine(pattern: RegExp): Promise<void> {
  return eventually(`the cursor at ${pattern}`, () => {
    const editor = vscode.window.activeTextEditor;
    assert.match(editor?.document.lineAt(editor.selection.active).text ?? "", pattern);
  });
}

export const run: () => Promise<void> = suite({
  "the sample's conflicts are resolved from the preview in one review, as one undo step": async () => {
    const document = await open("shop/storefront.yaml");
    const original = document.getText();
    await previewActiveFile("Apply will fail (4 apply conflicts)");
    await shows(lens, remove);
    await pictures("preview");
    await clickLens(remove);
    await showsChosen("replicas", remove);
    for (const field of ["tolerations", "image", "LOG_LEVEL"]) await chooseInReview(field, takeTheirs);
    await showsVerdict("will succeed");
    await picture("preview-resolved");
    assert.match(await acceptReviewAndCopy("Save storefront.yaml"), /^kubectl patch/);
    await closeReview();
    assert.doesNotMatch(readFromDisk("shop/storefront.yaml"), /replicas:/);
    await eventually("no conflict", () => assert.equal(errorsIn("shop/storefront.yaml"), 0));
    await open("shop/storefront.yaml");
    await executeCommand("undo");
    await eventually("the original text", () => assert.equal(document.getText(), original));
    await document.save();
  },

  "force copies what the apply needs, and changes no file": async () => {
    const document = await open("shop/network-policy.yaml");
    await previewActiveFile("Apply will fail");
    const { version } = document;
    await clickLens(keepMine);
    assert.match(await acceptReviewAndCopy("Copy the"), /--force-conflicts/);
    await picture("preview-force");
    assert.equal(document.version, version);
  },

  "the preview works by keyboard, and follows typing": async () => {
    const document = await open("shop/storefront.yaml");
    await executeCommand("workbench.action.quickOpen", ">Field Ownership: Preview Apply");
    await shows(`${row}.focused`, "Preview Apply");
    await press("Enter");
    await showsInPreview("(4 apply conflicts)");
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, placeOf(document, "  selector:"), "  minReadySeconds: 7\n");
    await vscode.workspace.applyEdit(edit);
    await showsInPreview("minReadySeconds: 7");
    // F8 is bound once the extension has heard of the tab, and the window has heard back.
    await eventually(
      "the preview's tab",
      () => vscode.window.tabGroups.activeTabGroup.activeTab?.label.startsWith("Preview Apply") === true,
    );
    await vscode.commands.getCommands();
    await press("F8");
    await shows(`${row}.focused`, "Remove replicas");
    await picture("preview-keyboard");
    await press("Enter");
    await showsChosen("replicas", remove);
  },

  "contested lines show their live value, a note names the current line's manager, and the toggle all": async () => {
    putCaret(await open("shop/storefront.yaml"), "replicas:");
    await showsDecoration(/"live: 5"/);
    await showsDecoration(/"live also has /);
    const settings = vscode.workspace.getConfiguration("fieldOwnership");
    await settings.update("owners.liveValues", false, vscode.ConfigurationTarget.Global);
    await showsDecoration(/^(?![\s\S]*live also has)[\s\S]*set by the HPA · live 5/);
    await settings.update("owners.liveValues", undefined, vscode.ConfigurationTarget.Global);
    await click(titleButton("Toggle Field Owners"), "");
    await showsDecoration(/this file[\s\S]*▎the HPA/);
    await pictures("owners");
    await executeCommand("fieldOwnership.toggleOwners");
    await showsDecoration(/^[^▎]*$/);
  },

  "the view leads to a field's source line by keyboard, and to the live object if the file lacks it": async () => {
    await open("shop/storefront.yaml");
    await executeCommand("fieldOwnership.units.focus");
    await expandFailingObject("Deployment storefront");
    await click(node, "the HPA");
    await shows(node, "replicas");
    await press("ArrowDown", "Enter");
    await showsLine(/replicas: 2/);
    await click(node, "(status update)");
    await shows(node, "not in the file");
    await pictures("view");
    await click(node, "not in the file");
    await eventually("the live object", () =>
      assert.equal(vscode.window.activeTextEditor?.document.languageId, "kubernetes-live-object"),
    );
  },

  "a live object opens by kind and name after consent, follows the cluster, and gives a manager's manifest":
    async () => {
      const activeText = (): string => vscode.window.activeTextEditor?.document.getText() ?? "";
      void executeCommand("fieldOwnership.openLiveObject");
      await shows(".quick-input-widget", "as for kubectl get");
      await type("kustomizations/orders -n shop");
      await press("Enter");
      await agreeToConnect("admin");
      await eventually("the live object", () => assert.match(activeText(), /^# Kustomization shop\/orders/));
      await cluster.kubectl(["label", "kustomizations/orders", "-n", "shop", "team=blue"]);
      await eventually("the new label", () => assert.match(activeText(), /team: blue/));
      await click(titleButton("Extract Manager"), "");
      await typeInMenu("kubectl-label");
      await eventually("the manifest", () =>
        assert.match(activeText(), /^apiVersion: [^#]*labels:\n {4}team: blue\n$/),
      );
      await picture("extracted");
      await executeCommand("workbench.action.revertAndCloseActiveEditor");
    },

  "an apply error in the clipboard leads to its line in an overlay's base, a chart or a plain file": async () => {
    const { stderr } = await cluster.kubectl([
      "apply",
      "--server-side",
      "--field-manager=ci",
      "-k",
      workspaceFile("prod").fsPath,
    ]);
    const others = ['"$(zap)[x](command:a)" using v1: .data.level', '"pool-operator": .spec.template.spec.tolerations'];
    await vscode.env.clipboard.writeText(
      [stderr, ...others.map((one) => `Apply failed with 1 conflict: conflict with ${one}`)].join("\n"),
    );
    void executeCommand("fieldOwnership.explainError");
    for (const place of ["base/api.yaml:6", "chart/values.yaml:1", "shop/storefront.yaml:23", "(zap)"])
      await shows(row, place);
    await picture("explain-list");
    await press("Enter");
    await showsLine(/replicas: 3/);
    await shows(".notification-toast", "owned by kubectl scale");
    await pictures("explain");
    await vscode.env.clipboard.writeText("connection refused");
    await executeCommand("fieldOwnership.explainError");
    await shows(".notification-toast", "No apply error was recognized");
    await executeCommand("notifications.clearAll");
  },

  "a base shows each overlay's verdict, and its preview follows the cluster": async () => {
    const document = await open("base/api.yaml");
    await eventually("both verdicts", async () =>
      assert.equal(await statusBar(), "prod: 1 apply conflict · dev: no change"),
    );
    await shows(lens, "Conflict with");
    await click(node, "will fail (1 error)");
    await showsLine(/replicas: 3/);
    putCaret(document, "replicas:");
    await showsDecoration(/"live: 5"/);
    await pictures("overlay-verdicts");
    await previewActiveFile("Apply of prod will fail");
    await cluster.kubectl(["scale", "deployment/api", "-n", "prod", "--replicas=6"]);
    await shows(".editor.original .view-line", "replicas: 6");
    await press("F8");
    await shows(row, "Go to the source line");
    await picture("overlay-preview");
    await typeInMenu("Go to the source line");
    await showsLine(/replicas: 3/);
  },

  "a conflict in one overlay is resolved in that overlay, from the preview": async () => {
    const base = await open("base/api.yaml");
    await previewActiveFile("Apply of prod will fail");
    const { version } = base;
    const overlay = readFromDisk("prod/kustomization.yaml");
    await clickLens(remove);
    await showsVerdict("the apply of prod will succeed");
    await picture("overlay-review");
    await acceptReview("Save kustomization.yaml");
    assert.notEqual(readFromDisk("prod/kustomization.yaml"), overlay);
    assert.equal(base.version, version);
    await hides(statusItem, "apply conflict");
    await writeFile("prod/kustomization.yaml", overlay);
    await shows(statusItem, "prod: 1 apply conflict");
  },

  "a unit of several objects opens the multi-file diff, with creations and deletions": async () => {
    await open("orders/kustomization.yaml");
    await openPreview("Data loss: PVC shop/orders", "Apply would delete it");
    await showsInPreview("Apply would create it");
    await shows(titleButton("Next Apply Conflict"), "");
    await pictures("preview-unit");
  },

  "a template's conflict is in Problems and the menu, a hostile name stays text, and a choice edits the values":
    async () => {
      const document = await open("chart/templates/config.yaml");
      await eventually("the template's finding", () => assert.equal(errorsIn("chart/templates/config.yaml"), 1));
      putCaret(document, "level:");
      await showsDecoration(/"live: debug"/);
      await shows(lens, "(zap)[x](command:a)");
      assert.deepEqual(await textsOf(".codicon-zap"), []);
      await expandFailingObject("ConfigMap blog");
      await shows(`${node} .label-name`, "(zap)");
      await click(statusItem, "1 apply conflict");
      await shows(row, "(zap)");
      await pictures("chart-menu");
      await click(row, "Preview apply");
      await showsInPreview("$(zap)");
      await shows(lens, takeTheirs);
      assert.deepEqual(await textsOf(".codicon-zap"), []);
      await picture("chart-preview");
      await clickLens(takeTheirs);
      await showsChosen("level", takeTheirs);
      await picture("chart-review");
      await acceptReview("Save values.yaml");
      assert.equal(readFromDisk("chart/values.yaml"), "level: debug\n");
      await hides(statusItem, "apply conflict");
      await writeFile("chart/values.yaml", "level: info\n");
      await shows(statusItem, "1 apply conflict");
    },

  "Check Workspace fills the view and Problems while no file is open": async () => {
    await executeCommand("fieldOwnership.checkWorkspace");
    const counts = (): number[] => ["shop/storefront.yaml", "base/api.yaml", "chart/values.yaml"].map(errorsIn);
    await eventually("the problems", () => assert.deepEqual(counts(), [4, 1, 1]));
    await executeCommand("workbench.actions.view.problems");
    await shows(node, "Deployment api");
    await pictures("workspace");
    const countsOnOpening: number[] = [];
    const listener = vscode.languages.onDidChangeDiagnostics(() => countsOnOpening.push(errorsIn("base/api.yaml")));
    await click(node, "Deployment api");
    await shows(lens, "Conflict with");
    await eventually("the file's own diagnostics", () => assert.ok(countsOnOpening.length > 0));
    listener.dispose();
    assert.deepEqual([...new Set(countsOnOpening)], [1]);
    await click(`${node}.selected .action-label[aria-label^="Preview Apply"]`, "");
    await showsInPreview("Apply of prod will fail");
    await eventually("no duplicates", () => assert.deepEqual(counts(), [4, 1, 1]));
    await executeCommand("workbench.action.closeAllEditors");
    await executeCommand("fieldOwnership.clearWorkspaceCheck");
    await hides(node, "Deployment api");
    await eventually("no problems", () => assert.deepEqual(counts(), [0, 0, 0]));
  },
});
