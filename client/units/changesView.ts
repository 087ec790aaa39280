/**
 * The Changes view: what the user's Git changes will do. Its badge counts the failures and data losses that they cause.
 */
import * as vscode from "vscode";
import { connectCommand, refreshCommand } from "../../shared/messages.ts";
import { previewApplyCommand } from "../../shared/protocol/preview.ts";
import {
  type ChangesTree,
  changesTreeRequest,
  type OwnershipTreeNode,
  showChangesCommand,
} from "../../shared/protocol/units.ts";
import { chooseBaseCommand } from "../changes/chooseBase.ts";
import { requireRepositories } from "../changes/repositories.ts";
import { debounce } from "../debounce.ts";
import type { FeatureHost } from "../feature.ts";
import { allowFetchingCommand } from "../fetchConsent.ts";
import type { ManagerColorLookup } from "../owners/colors.ts";
import { runNodeCommand, toTreeItem } from "./treeItems.ts";
import type { TreeModel } from "./treeModel.ts";

const viewId = "fieldOwnership.changes";
const debounceMs = 50;

export function registerChangesView(host: FeatureHost, model: TreeModel, getManagerColor: ManagerColorLookup): void {
  let tree: ChangesTree | null = null;
  const view = vscode.window.createTreeView<OwnershipTreeNode>(viewId, {
    treeDataProvider: {
      getChildren: model.getChildren,
      getTreeItem: (node) => toTreeItem(node, getManagerColor),
      onDidChangeTreeData: model.onDidChange,
    },
    showCollapseAll: true,
  });

  async function refresh(isCurrent: () => boolean): Promise<void> {
    const nextTree = await host.request(changesTreeRequest, {});
    // Skip the reload if the tree is unchanged, since VS Code drops clicks during a reload.
    if (!isCurrent() || JSON.stringify(nextTree) === JSON.stringify(tree)) return;
    tree = nextTree;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.hasChanges", tree !== null);
    // Show the header as the view's message, since VS Code hides the description of a side bar's only view.
    view.message = tree?.header ?? "";
    view.badge = tree?.harmCount
      ? { value: tree.harmCount, tooltip: `Failures and data losses: ${tree.harmCount}` }
      : undefined;
    model.setChanges(tree);
  }
  const debouncedRefresh = debounce(host, debounceMs, refresh);

  async function showChanges(): Promise<void> {
    if (tree === null) {
      if ((await requireRepositories()).length === 0) return;
      // Show a placeholder, since the server may not have started yet, and has no tree until it finishes its first
      // plan.
      if (tree === null) view.message = "Checking…";
      await vscode.commands.executeCommand("setContext", "fieldOwnership.hasChanges", true);
    }
    await vscode.commands.executeCommand(`${viewId}.focus`);
    await refresh(() => true);
  }

  host.register(
    view,
    vscode.commands.registerCommand(showChangesCommand, showChanges),
    vscode.commands.registerCommand(runNodeCommand, runNode),
    view.onDidChangeVisibility(({ visible }) => model.setVisible(visible).catch(host.logError)),
    host.serverResults.event(debouncedRefresh.schedule),
  );
}

async function runNode({ runs, target, source }: OwnershipTreeNode): Promise<unknown> {
  const { executeCommand } = vscode.commands;
  if (runs === "preview") return executeCommand(previewApplyCommand, target);
  if (runs === "download") return executeCommand(allowFetchingCommand);
  if (runs === "refresh") return executeCommand(refreshCommand);
  if (runs === "chooseBase") return executeCommand(chooseBaseCommand);
  if (runs === "checkWorkspace") return executeCommand("fieldOwnership.checkWorkspace");
  if (source === undefined) return executeCommand(connectCommand);
  // Open the source file before connecting: its settings choose the cluster, and the server knows only open files.
  await vscode.workspace.openTextDocument(vscode.Uri.parse(source.uri));
  return executeCommand(connectCommand, { uri: source.uri, position: source.range.start });
}
