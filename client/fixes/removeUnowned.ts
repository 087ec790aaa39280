/** "Remove Fields I Don't Own": the diff, and below it the fields with a checkbox each. The list lives as long as its diff. */
import * as vscode from "vscode";
import { removeUnownedCommand, type UnownedPreview, type UnownedScope, unownedFieldsRequest } from "../../shared/protocol/fixes.ts";
import type { FeatureHost } from "../feature.ts";
import { askForManifest, escapeUiText, notify } from "../plainText.ts";
import { createFixPreviews, type FixPreview } from "./fixPreview.ts";
import { buildItems, type FieldItem } from "./unownedTree.ts";

const viewId = "fieldOwnership.unownedFields";
/** package.json shows the view while this context key is set. */
const contextKey = "fieldOwnership.choosesFields";

interface Choice {
  readonly scope: UnownedScope;
  readonly ticked: Set<string>;
  readonly preview: FixPreview;
}

export function registerFixes(host: FeatureHost): vscode.Disposable {
  const previews = createFixPreviews();
  const changed = new vscode.EventEmitter<void>();
  let items: readonly FieldItem[] = [];
  let choice: Choice | undefined;
  const view = vscode.window.createTreeView<FieldItem>(viewId, {
    manageCheckboxStateManually: true,
    treeDataProvider: {
      onDidChangeTreeData: changed.event,
      getTreeItem: (item) => item,
      getChildren: (item) => [...(item?.children ?? items)],
    },
  });

  function showFields({ fields, summary }: UnownedPreview): void {
    items = buildItems(fields);
    view.message = escapeUiText(`${summary} Ctrl/Cmd+Enter removes the ticked fields from the file.`);
    changed.fire();
  }

  async function start(scope: UnownedScope | undefined): Promise<void> {
    if (scope === undefined) return void askForManifest();
    const progress = { location: vscode.ProgressLocation.Window, title: "Reading field owners" };
    const answer = await vscode.window.withProgress(progress, () => host.request(unownedFieldsRequest, scope));
    if ("problem" in answer) return void notify(`${answer.problem}.`);
    await choice?.preview.close();
    const preview = await previews.open(answer, end);
    if (preview === undefined) return;
    choice = { scope, preview, ticked: new Set(answer.fields.flatMap(({ id, state }) => (state === "ticked" ? [id] : []))) };
    showFields(answer);
    await vscode.commands.executeCommand("setContext", contextKey, true);
    await vscode.commands.executeCommand(`${viewId}.focus`);
  }

  function end(): void {
    choice = undefined;
    // Left open without this view, the panel would start a terminal.
    if (view.visible) void vscode.commands.executeCommand("workbench.action.closePanel");
    void vscode.commands.executeCommand("setContext", contextKey, false);
  }

  function onCheckboxChange(event: vscode.TreeCheckboxChangeEvent<FieldItem>): void {
    if (choice === undefined) return;
    const { scope, ticked, preview } = choice;
    for (const [{ fieldIds }, state] of event.items) {
      for (const id of fieldIds) ticked[state === vscode.TreeItemCheckboxState.Checked ? "add" : "delete"](id);
    }
    const refresh = async (): Promise<UnownedPreview | undefined> => {
      const answer = await host.request(unownedFieldsRequest, { ...scope, ticked: [...ticked] });
      if ("problem" in answer) return void notify(`${answer.problem}.`);
      if (choice?.preview === preview) showFields(answer);
      return answer;
    };
    preview.update(refresh).catch(host.logError);
  }

  return vscode.Disposable.from(
    previews,
    changed,
    view,
    view.onDidChangeCheckboxState(onCheckboxChange),
    // An editor's context menu passes the URI of its file.
    vscode.commands.registerCommand(removeUnownedCommand, (from?: UnownedScope | vscode.Uri) => {
      const target = from ?? vscode.window.activeTextEditor?.document.uri;
      return start(target instanceof vscode.Uri ? { uri: target.toString() } : target);
    }),
    vscode.commands.registerCommand("fieldOwnership.removeUnownedFieldsOfObject", () => start(findObjectAtCursor())),
    vscode.commands.registerCommand("fieldOwnership.writeChosenFields", () => choice?.preview.write()),
    // The panel would print the key under the button's text if both had one command.
    vscode.commands.registerCommand("fieldOwnership.writeChosenFieldsByKey", () => choice?.preview.write()),
    vscode.commands.registerCommand("fieldOwnership.discardChosenFields", () => choice?.preview.close()),
  );
}

function findObjectAtCursor(): UnownedScope | undefined {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return undefined;
  const { line, character } = editor.selection.active;
  return { uri: editor.document.uri.toString(), position: { line, character } };
}
