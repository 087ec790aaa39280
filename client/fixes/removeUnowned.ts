/**
 * The "Remove Fields I Don't Own" command: opens a diff and, in the panel below, a checkbox list of the fields. The list closes with the
 * diff.
 */

import * as vscode from "vscode";
import {
  removeUnownedFieldsCommand,
  type UnitChoice,
  type UnownedFieldsPreview,
  type UnownedFieldsScope,
  unownedFieldsRequest,
  type VerdictAfterEdits,
} from "../../shared/protocol/fixes.ts";
import { getParamsAtCursor } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { escapeUiText, notify, promptToOpenManifest } from "../plainText.ts";
import { type FixPreview, registerFixPreviews } from "./fixPreview.ts";
import { buildFieldItems, listTickedIds, type UnownedFieldItem, updateItems } from "./unownedTree.ts";

const viewId = "fieldOwnership.unownedFields";
/** package.json shows the view while this context key is set. */
const contextKey = "fieldOwnership.choosesFields";
const symbolsByOutcome: Readonly<Record<VerdictAfterEdits["outcome"], string>> = {
  succeeds: "✓",
  losesData: "⚠",
  fails: "✗",
  notChecked: "?",
};

interface FieldRemovalSelection {
  readonly scope: UnownedFieldsScope;
  checkedFieldIds: Set<string>;
  /** Counts the user's ticks, so that the answer to an earlier one does not undo a later one. */
  changeCount: number;
  readonly preview: FixPreview;
}

export function registerFixCommands(host: FeatureHost): void {
  const openPreview = registerFixPreviews(host);
  const treeChangeEmitter = host.register(new vscode.EventEmitter<UnownedFieldItem[] | undefined>());
  let items: readonly UnownedFieldItem[] = [];
  let selection: FieldRemovalSelection | undefined;
  const view = vscode.window.createTreeView<UnownedFieldItem>(viewId, {
    manageCheckboxStateManually: true,
    treeDataProvider: {
      onDidChangeTreeData: treeChangeEmitter.event,
      getTreeItem: (item) => item,
      getChildren: (item) => [...(item?.children ?? items)],
    },
  });

  function showFields(answer: UnownedFieldsPreview): void {
    const { verdict, verdictNow, summary, resolutions } = answer;
    const resolvedIds = new Set(resolutions.flatMap(({ state, fieldId }) => (state === "ticked" ? fieldId : [])));
    const hasOpenChoice = resolutions.some(({ state, fieldId }) => state === "unticked" && !resolvedIds.has(fieldId));
    const hint = verdict.outcome === "fails" && hasOpenChoice ? " Tick a row for each conflict." : "";
    const now = verdictNow === undefined ? "" : `${verdictNow}. `;
    view.message = escapeUiText(`${now}${symbolsByOutcome[verdict.outcome]} ${verdict.text}.${hint} ${summary}`);
    // VS Code drops a click while it reloads the whole tree, so only the rows that differ are reloaded if possible.
    const newItems = buildFieldItems(answer);
    const changedItems = updateItems(items, newItems);
    if (changedItems === undefined) items = newItems;
    if (changedItems?.length !== 0) treeChangeEmitter.fire(changedItems);
  }

  async function askForUnit(scope: UnownedFieldsScope, choices: readonly UnitChoice[]): Promise<void> {
    const picked = await vscode.window.showQuickPick(
      choices.map(({ unit, name, description }) => ({ unit, label: escapeUiText(name), description: escapeUiText(description) })),
      {
        title: "Remove Fields I Don't Own",
        placeHolder: "This file is part of several overlays or releases. Which one do you want to fix?",
      },
    );
    if (picked !== undefined) await startFieldSelection({ ...scope, unit: picked.unit });
  }

  async function startFieldSelection(scope: UnownedFieldsScope | undefined): Promise<void> {
    if (scope === undefined) return void promptToOpenManifest();
    const progressOptions = { location: vscode.ProgressLocation.Window, title: "Reading field owners" };
    const answer = await vscode.window.withProgress(progressOptions, () => host.request(unownedFieldsRequest, scope));
    if ("problem" in answer) return answer.choices ? askForUnit(scope, answer.choices) : void notify(`${answer.problem}.`);
    await selection?.preview.close();
    const preview = await openPreview(answer, endFieldSelection);
    if (preview === undefined) return;
    selection = { scope: { ...scope, unit: answer.unit }, preview, checkedFieldIds: new Set(listTickedIds(answer)), changeCount: 0 };
    items = [];
    showFields(answer);
    await vscode.commands.executeCommand("setContext", contextKey, true);
    await vscode.commands.executeCommand(`${viewId}.focus`);
  }

  function endFieldSelection(): void {
    selection = undefined;
    // Close the panel: if it stayed open after this view is hidden, VS Code would start a terminal in it.
    if (view.visible) void vscode.commands.executeCommand("workbench.action.closePanel");
    void vscode.commands.executeCommand("setContext", contextKey, false);
  }

  function onCheckboxChange(event: vscode.TreeCheckboxChangeEvent<UnownedFieldItem>): void {
    if (selection === undefined) return;
    const current = selection;
    const { scope, checkedFieldIds, preview } = current;
    for (const [item, state] of event.items) {
      const { fieldIds, excludedIds = [] } = item;
      item.checkboxState = state;
      const isChecked = state === vscode.TreeItemCheckboxState.Checked;
      for (const id of fieldIds) checkedFieldIds[isChecked ? "add" : "delete"](id);
      for (const id of isChecked ? excludedIds : []) checkedFieldIds.delete(id);
    }
    const changeCount = ++current.changeCount;
    view.message = "Checking the apply…";
    const refresh = async (): Promise<UnownedFieldsPreview | undefined> => {
      const answer = await host.request(unownedFieldsRequest, { ...scope, ticked: [...checkedFieldIds] });
      if ("problem" in answer) return void notify(`${answer.problem}.`);
      if (selection === current && current.changeCount === changeCount) {
        current.checkedFieldIds = new Set(listTickedIds(answer));
        showFields(answer);
      }
      return answer;
    };
    preview.update(refresh).catch(host.logError);
  }

  host.register(
    view,
    view.onDidChangeCheckboxState(onCheckboxChange),
    // An editor's context menu passes the URI of its file.
    vscode.commands.registerCommand(removeUnownedFieldsCommand, (origin?: UnownedFieldsScope | vscode.Uri) => {
      const target = origin ?? vscode.window.activeTextEditor?.document.uri;
      return startFieldSelection(target instanceof vscode.Uri ? { uri: target.toString() } : target);
    }),
    vscode.commands.registerCommand("fieldOwnership.removeUnownedFieldsOfObject", () => startFieldSelection(getParamsAtCursor())),
    vscode.commands.registerCommand("fieldOwnership.writeChosenFields", () => selection?.preview.write()),
    // The keybinding has a separate command. If it shared the button's command, the panel would print the shortcut under the button's
    // label.
    vscode.commands.registerCommand("fieldOwnership.writeChosenFieldsByKey", () => selection?.preview.write()),
    vscode.commands.registerCommand("fieldOwnership.discardChosenFields", () => selection?.preview.close()),
  );
}
