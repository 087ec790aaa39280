/** The user's Git changes: first without a cluster and without an open file, then with saved live objects. */
import assert from "node:assert/strict";
import * as vscode from "vscode";
import { findings, open, pictures, replace, squiggles, statusItem, workspaceFile } from "./editor.ts";
import { click, shows, standsStill, statusBar, textsOf } from "./page.ts";
import { eventually, suite } from "./suite.ts";

const treeRow = ".sidebar .monaco-list-row";
const lens = ".codelens-decoration";
const { executeCommand } = vscode.commands;

async function rename(from: string, to: string): Promise<void> {
  const edit = new vscode.WorkspaceEdit();
  edit.renameFile(workspaceFile(from), workspaceFile(to));
  assert.ok(await vscode.workspace.applyEdit(edit));
}

/** At its default width, the side bar cuts the descriptions of the rows that the manual's picture shows. */
async function widenSideBar(): Promise<void> {
  await executeCommand("workbench.action.focusSideBar");
  for (let step = 0; step < 3; step++) await executeCommand("workbench.action.increaseViewSize");
  await executeCommand("workbench.action.focusActiveEditorGroup");
  await standsStill();
}

export const run: () => Promise<void> = suite({
  "renaming a listed file with no file open fails the sync, and the status bar leads to the view": async () => {
    await vscode.workspace
      .getConfiguration()
      .update("workbench.activityBar.location", "default", vscode.ConfigurationTarget.Global);
    await rename("wiki/claim.yaml", "wiki/pvc.yaml");
    await eventually("the failure", async () => assert.equal(await statusBar(), "wiki: apply will fail"));
    await click(statusItem, "will fail");
    await shows(treeRow, "claim.yaml is not there");
    await shows(".activitybar .badge-content", "1");
    await pictures("changes-rename");
    await rename("wiki/pvc.yaml", "wiki/claim.yaml");
    await shows(treeRow, "No changes");
  },

  "without a cluster, an unsaved namespace shows its data loss at that line, in the lens, the status bar and the view":
    async () => {
      const document = await open("apps/wiki.yaml");
      await replace(document, "namespace: wiki", "namespace: docs");
      await eventually("the status", async () =>
        assert.equal(await statusBar(), "data loss: PVC wiki/wiki-data · origin/main · not saved"),
      );
      await eventually("the squiggle", () => assert.match(squiggles(document).join(), /^16: /));
      await shows(lens, "Data loss: PVC wiki/wiki-data · Preview");
      assert.equal((await textsOf(lens)).length, 1);
      await shows(".sidebar .message", "since origin/main · no cluster");
      await shows(treeRow, "Connect to Cluster");
      await widenSideBar();
      await pictures("changes");
      await click(treeRow, "wiki/wiki-dataPersistentVolumeClaim");
      await shows(".monaco-diff-editor", "would delete it");
      await pictures("changes-preview");
      await executeCommand("workbench.action.closeActiveEditor");
      await replace(await open("apps/wiki.yaml"), "namespace: docs", "namespace: wiki");
      await shows(treeRow, "No changes");
      await document.save();
    },

  "a renamed Application may lose its claim, and a note says why it may stay OutOfSync": async () => {
    const document = await open("apps/wiki.yaml");
    await replace(document, "name: wiki", "name: handbook");
    await shows(lens, "Possible data loss: PVC wiki/wiki-data");
    await eventually("the note", () =>
      assert.ok(findings(document).some(({ message }) => message.includes("handbook may stay OutOfSync: "))),
    );
    await pictures("changes-renamed-application");
    await replace(document, "name: handbook", "name: wiki");
    await shows(treeRow, "No changes");
    await document.save();
  },

  "an edited object that was not checked opens its diff against the base": async () => {
    const document = await open("orders.yaml");
    await replace(document, "/v1", "/v2");
    await click(treeRow, "shop/orders");
    await shows(".monaco-diff-editor", "The result is unknown");
    await pictures("changes-not-checked");
    await executeCommand("workbench.action.closeActiveEditor");
    await replace(await open("orders.yaml"), "/v2", "/v1");
    await shows(treeRow, "No changes");
    await document.save();
  },

  "with live objects, deleting a file loses its claim": async () => {
    await vscode.workspace
      .getConfiguration()
      .update("fieldOwnership.live.files", ["live.json"], vscode.ConfigurationTarget.Workspace);
    const edit = new vscode.WorkspaceEdit();
    edit.deleteFile(workspaceFile("files/claim.yaml"));
    assert.ok(await vscode.workspace.applyEdit(edit));
    await eventually("the status", async () =>
      assert.equal(await statusBar(), "data loss: PVC files/uploads · live.json"),
    );
    await shows(treeRow, "files/uploadsPersistentVolumeClaim");
    await pictures("changes-delete");
  },

  "one view has an object's managers, and the units of the open files folded below": async () => {
    await click(`${treeRow}:has-text("files/uploads") .monaco-tl-twistie.collapsible`, "");
    await shows(treeRow, "field");
    await shows(".sidebar .title", "Field Ownership: Changes");
    await open("wiki/deployment.yaml");
    await click(treeRow, "Open files");
    await shows(treeRow, "2 unchanged");
    await pictures("changes-managers");
  },
});
