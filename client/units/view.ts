/** The Field Ownership view (unit, object, manager, field) and the Problems of the same units. */
import * as vscode from "vscode";
import { previewApplyCommand } from "../../shared/protocol/preview.ts";
import { checkWorkspaceRequest, type OpenFilesParams, type TreeNode, unitProblemsRequest } from "../../shared/protocol/units.ts";
import type { Connections } from "../connections.ts";
import { debounce } from "../debounce.ts";
import { isServed, revealSource } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import type { LiveObjects } from "../liveObjects.ts";
import type { ManagerColors } from "../owners/colors.ts";
import type { Previews } from "../preview/previews.ts";
import { checkWorkspace } from "./checkWorkspace.ts";
import { showProblems } from "./problems.ts";
import { revealNodeCommand, toTreeItem } from "./treeItems.ts";
import { createTreeModel } from "./treeModel.ts";

const viewId = "fieldOwnership.units";
const delayMs = 300;

export interface UnitViewOptions {
  readonly colors: ManagerColors;
  readonly previews: Previews;
  readonly liveObjects: LiveObjects;
  readonly connections: Connections;
}

export function registerUnitView(host: FeatureHost, { colors, previews, liveObjects, connections }: UnitViewOptions): vscode.Disposable {
  const changed = new vscode.EventEmitter<undefined>();
  const problems = vscode.languages.createDiagnosticCollection("field-ownership-units");
  const listOpenFiles = (): OpenFilesParams => ({ tabs: listTabs(), previewed: previews.list().map(({ target }) => target.uri) });
  /** Identifies the check whose results are shown or awaited. */
  let check: { isRunning: boolean } | undefined;

  const model = createTreeModel(host);
  const view = vscode.window.createTreeView<TreeNode>(viewId, {
    treeDataProvider: {
      getChildren: model.getChildren,
      getTreeItem: (node) => toTreeItem(node, colors),
      onDidChangeTreeData: changed.event,
    },
    showCollapseAll: true,
  });

  async function refreshTree(): Promise<void> {
    if (view.visible && host.isStarted() && (await model.update(listOpenFiles()))) changed.fire(undefined);
  }

  async function refresh(isCurrent: () => boolean): Promise<void> {
    if (!host.isStarted()) return;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
    const unitProblems = await host.request(unitProblemsRequest, listOpenFiles());
    if (isCurrent()) showProblems(problems, unitProblems);
    await refreshTree();
  }
  const update = debounce(delayMs, refresh, host.logError);

  async function runCheck(): Promise<void> {
    if (check?.isRunning) return;
    const thisCheck = { isRunning: true };
    check = thisCheck;
    try {
      view.message = "";
      await vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
      await vscode.commands.executeCommand(`${viewId}.focus`);
      const summary = await checkWorkspace(host, update.schedule);
      if (check === thisCheck)
        view.message = `Workspace check at ${new Date().toLocaleTimeString([], { timeStyle: "short" })}: ${summary}.`;
    } finally {
      thisCheck.isRunning = false;
      update.schedule();
    }
  }

  /** Discards the workspace check, whose results would mislead after a change of cluster or settings. */
  async function clearCheck(): Promise<void> {
    if (check === undefined) return;
    check = undefined;
    view.message = "";
    await host.request(checkWorkspaceRequest, { uris: [] });
    update.schedule();
  }

  async function reveal({ source, target, livePath }: TreeNode): Promise<void> {
    // The view lists the units of open files, so the tab that brought this node must stay open.
    if (check === undefined) await vscode.commands.executeCommand("workbench.action.keepEditor");
    if (source !== undefined) await revealSource(source);
    else if (target !== undefined) await liveObjects.openPlanned({ ...target, path: livePath ?? [] });
  }

  const { registerCommand } = vscode.commands;
  const updateFor = (document: vscode.TextDocument): void => (isServed(document) ? update.schedule() : undefined);
  return vscode.Disposable.from(
    changed,
    problems,
    view,
    update,
    registerCommand("fieldOwnership.checkWorkspace", runCheck),
    registerCommand("fieldOwnership.clearWorkspaceCheck", clearCheck),
    registerCommand(
      "fieldOwnership.previewNode",
      (node?: TreeNode) => node && vscode.commands.executeCommand(previewApplyCommand, node.target),
    ),
    registerCommand(revealNodeCommand, reveal),
    view.onDidChangeVisibility(() => refreshTree().catch(host.logError)),
    host.onDidChangeAnswers(update.schedule),
    connections.onChange(clearCheck),
    connections.onChoose(clearCheck),
    vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration("fieldOwnership") && clearCheck()),
    vscode.window.tabGroups.onDidChangeTabs(({ opened, closed }) => opened.length + closed.length > 0 && update.schedule()),
    vscode.workspace.onDidOpenTextDocument(updateFor),
    vscode.workspace.onDidChangeTextDocument(({ document }) => updateFor(document)),
  );
}

function listTabs(): readonly string[] {
  const inputs = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ input }) => input));
  const uris = inputs.flatMap((input) => {
    if (input instanceof vscode.TabInputTextDiff) return [input.modified.toString()];
    return input instanceof vscode.TabInputText ? [input.uri.toString()] : [];
  });
  return vscode.workspace.textDocuments
    .filter(isServed)
    .map(({ uri }) => uri.toString())
    .filter((uri) => uris.includes(uri));
}
