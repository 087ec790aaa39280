/**
 * What starts the server, and the first commands. The server starts once per window, so the window is reloaded between
 * the parts.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { env } from "node:process";
import * as vscode from "vscode";
import {
  agreeToConnect,
  extensionId,
  git,
  open,
  placeOf,
  row,
  squiggles,
  typeInMenu,
  workspaceFile,
} from "./editor.ts";
import { click, hides, picture, shows, statusBar, textsOf } from "./page.ts";
import { eventually, suite, type Tests } from "./suite.ts";

const { executeCommand } = vscode.commands;
const kustomization = "flux/apps/ledger/prod/kustomization.yaml";
const entry = "  - backups.yaml\n";
const treeRow = ".sidebar .monaco-list-row";
const dialog = ".monaco-dialog-box";

const showsLoss = (): Promise<void> =>
  eventually("the loss", async () => assert.match(await statusBar(), /data loss: PVC ledger\/ledger-backups/));

const withoutChanges: Tests = {
  "the palette has six commands and the sample, and the menu has the others": async () => {
    await executeCommand("workbench.action.quickOpen", ">Field Ownership: ");
    const titles = [
      "Connect to Cluster",
      "Open Sample",
      "Preview Apply",
      "Remove Fields I Don't Own",
      "Show Changes",
      "Show Menu",
      "Toggle Field Owners",
    ];
    await eventually("the commands", async () => {
      const labels = await textsOf(`${row} .label-name`);
      assert.deepEqual(labels.flatMap((label) => label.split("Field Ownership: ")[1] ?? []).sort(), titles);
    });
    await click(row, "Show Menu");
    await shows(row, "Explain an apply error");
    await picture("start-menu");
  },

  "the first Show Changes opens the view": async () => {
    await executeCommand("fieldOwnership.showChanges");
    await shows(treeRow, "No changes");
    await hides(".sidebar .message", "Checking…");
  },

  "the walkthrough connects without a manifest in front, and only then ticks its step": async () => {
    const tick = '.gettingStartedContainer .complete[data-done-step-id$="#connect"]';
    await executeCommand("workbench.action.openWalkthrough", `${extensionId}#start`);
    await click(".gettingStartedContainer .step-title", "Connect to your cluster");
    await click(".gettingStartedContainer .monaco-button", "Connect to Cluster");
    await click(`${dialog} .monaco-button`, "Cancel");
    await hides(dialog, "");
    assert.deepEqual(await textsOf(tick), []);
    await open("flux/apps/ledger/base/claim.yaml");
    await executeCommand("workbench.action.previousEditor");
    await click(".gettingStartedContainer .monaco-button", "Connect to Cluster");
    await agreeToConnect("shop");
    await shows(".notifications-toasts", "Connected to context shop");
    await shows(tick, "");
    // The palette lists the commands that are enabled when it opens.
    await executeCommand("workbench.action.quickOpen", ">Field Ownership: ");
    for (const title of ["Disconnect from Cluster", "Refresh"]) await shows(row, title);
    await executeCommand("workbench.action.closeQuickOpen");
  },
};

const withCommittedChange: Tests = {
  "a committed change shows its loss while no file is open": showsLoss,

  "the user chooses the base": async () => {
    await executeCommand("fieldOwnership.showChanges");
    void executeCommand("fieldOwnership.chooseBase");
    await shows(row, "origin/main");
    await picture("start-base");
    await typeInMenu("HEAD");
    await shows(".sidebar", "since HEAD");
    await hides(treeRow, "Data loss");
  },
};

const withBareKustomization: Tests = {
  "a kustomization without a kind starts the plan, and an unreachable cluster hides no loss": async () => {
    const document = await open(kustomization);
    const edit = new vscode.WorkspaceEdit();
    const start = placeOf(document, entry);
    edit.delete(document.uri, new vscode.Range(start, start.translate(1)));
    await vscode.workspace.applyEdit(edit);
    await showsLoss();
    await eventually("the squiggle", () => squiggles(document).length > 0);
    await picture("start-unreachable");
  },
};

function commitLoss(): void {
  const file = workspaceFile(kustomization).fsPath;
  git("switch", "--quiet", "--create", "work");
  writeFileSync(file, readFileSync(file, "utf8").replace(entry, ""));
  git("commit", "--quiet", "--all", "--message=Drop the backups");
}

/** The part that edits a document is the last, since a reload may restore the backup of an edit even after its save. */
const parts: readonly { readonly tests: Tests; readonly prepare?: () => void }[] = [
  { tests: withoutChanges },
  { tests: withCommittedChange, prepare: commitLoss },
  { tests: withBareKustomization, prepare: () => git("switch", "--quiet", "-") },
];

export async function run(): Promise<void> {
  const progressFile = env.EDITOR_TEST_PROGRESS ?? "";
  const index = Number(readFileSync(progressFile, "utf8"));
  await suite(parts[index]?.tests ?? {})();
  if (index + 1 === parts.length) return;
  writeFileSync(progressFile, String(index + 1));
  await executeCommand("workbench.action.closeAllEditors");
  parts[index + 1]?.prepare?.();
  void executeCommand("workbench.action.reloadWindow");
  await new Promise(() => undefined);
}
