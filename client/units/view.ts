import * as vscode from "vscode";
import { previewApplyCommand } from "../../shared/protocol/preview.ts";
import {
  type ApplyUnitDiagnostic,
  checkWorkspaceRequest,
  type OpenFilesParams,
  type OwnershipTreeNode,
  unitProblemsRequest,
} from "../../shared/protocol/units.ts";
import { debounce } from "../debounce.ts";
import { isSyncedWithServer, revealSource, toRange } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import type { LiveObjectViewer } from "../liveObjects.ts";
import type { ManagerColorLookup } from "../owners/colors.ts";
import type { ApplyPreviews } from "../preview/previews.ts";
import { checkWorkspace } from "./checkWorkspace.ts";
import { revealNodeCommand, toTreeItem } from "./treeItems.ts";
import { createTreeModel } from "./treeModel.ts";

const viewId = "fieldOwnership.units";
const debounceMs = 300;

export function registerUnitView(
  host: FeatureHost,
  getManagerColor: ManagerColorLookup,
  previews: ApplyPreviews,
  liveObjects: LiveObjectViewer,
): void {
  const treeChangeEmitter = host.register(new vscode.EventEmitter<undefined>());
  const diagnosticCollection = host.register(vscode.languages.createDiagnosticCollection("field-ownership-units"));
  const listOpenFiles = (): OpenFilesParams => ({ tabs: listTabUris(), previewed: previews.list().map(({ target }) => target.uri) });
  /** Identifies the check whose results are shown or awaited. */
  let workspaceCheck: { isRunning: boolean } | undefined;

  const model = createTreeModel(host, listOpenFiles);
  const view = vscode.window.createTreeView<OwnershipTreeNode>(viewId, {
    treeDataProvider: {
      getChildren: model.getChildren,
      getTreeItem: (node) => toTreeItem(node, getManagerColor),
      onDidChangeTreeData: treeChangeEmitter.event,
    },
    showCollapseAll: true,
  });

  async function refreshTree(): Promise<void> {
    if (view.visible && host.isServerStarted() && (await model.update())) treeChangeEmitter.fire(undefined);
  }

  async function refresh(isCurrent: () => boolean): Promise<void> {
    if (!host.isServerStarted()) return;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
    const unitProblems = await host.request(unitProblemsRequest, listOpenFiles());
    if (isCurrent()) showProblems(diagnosticCollection, unitProblems);
    await refreshTree();
  }
  const debouncedRefresh = debounce(host, debounceMs, refresh);

  async function runWorkspaceCheck(): Promise<void> {
    if (workspaceCheck?.isRunning) return;
    const startedCheck = { isRunning: true };
    workspaceCheck = startedCheck;
    try {
      view.message = "";
      await vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
      await vscode.commands.executeCommand(`${viewId}.focus`);
      const summary = await checkWorkspace(host, debouncedRefresh.schedule);
      if (workspaceCheck === startedCheck)
        view.message = `Workspace check at ${new Date().toLocaleTimeString([], { timeStyle: "short" })}: ${summary}.`;
    } finally {
      startedCheck.isRunning = false;
      debouncedRefresh.schedule();
    }
  }

  /** Discards the workspace check, whose results would mislead after a change of cluster or settings. */
  async function clearWorkspaceCheck(): Promise<void> {
    if (workspaceCheck === undefined) return;
    workspaceCheck = undefined;
    view.message = "";
    await host.request(checkWorkspaceRequest, { uris: [] });
    debouncedRefresh.schedule();
  }

  async function revealNode({ source, target, livePath }: OwnershipTreeNode): Promise<void> {
    // Pin the active editor tab. The view lists only the units of open files, so replacing a preview tab would remove this node.
    if (workspaceCheck === undefined) await vscode.commands.executeCommand("workbench.action.keepEditor");
    if (source !== undefined) await revealSource(source);
    else if (target !== undefined) await liveObjects.openFromPlan({ ...target, path: livePath ?? [] });
  }

  const { registerCommand } = vscode.commands;
  host.register(
    view,
    registerCommand("fieldOwnership.checkWorkspace", runWorkspaceCheck),
    registerCommand("fieldOwnership.clearWorkspaceCheck", clearWorkspaceCheck),
    registerCommand(
      "fieldOwnership.previewNode",
      (node?: OwnershipTreeNode) => node && vscode.commands.executeCommand(previewApplyCommand, node.target),
    ),
    registerCommand(revealNodeCommand, revealNode),
    view.onDidChangeVisibility(() => refreshTree().catch(host.logError)),
    host.serverResults.event(debouncedRefresh.schedule),
    host.connections.onChange(clearWorkspaceCheck),
    host.connections.onContextChange(clearWorkspaceCheck),
    vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration("fieldOwnership") && clearWorkspaceCheck()),
    vscode.window.tabGroups.onDidChangeTabs(({ opened, closed }) => opened.length + closed.length > 0 && debouncedRefresh.schedule()),
    vscode.workspace.onDidOpenTextDocument(debouncedRefresh.scheduleFor),
    vscode.workspace.onDidChangeTextDocument(({ document }) => debouncedRefresh.scheduleFor(document)),
  );
}

function listTabUris(): readonly string[] {
  const tabInputs = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ input }) => input));
  const uris = tabInputs.flatMap((input) => {
    if (input instanceof vscode.TabInputTextDiff) return [input.modified.toString()];
    return input instanceof vscode.TabInputText ? [input.uri.toString()] : [];
  });
  return vscode.workspace.textDocuments
    .filter(isSyncedWithServer)
    .map(({ uri }) => uri.toString())
    .filter((uri) => uris.includes(uri));
}

const vscodeSeverityNames = { error: "Error", warning: "Warning", information: "Information", hint: "Hint" } as const;

/**
 * Shows the findings of whole apply units in the Problems panel. The language client itself shows diagnostics only for files open in a tab.
 */
function showProblems(collection: vscode.DiagnosticCollection, problems: readonly ApplyUnitDiagnostic[]): void {
  // One call replaces everything, so the panel does not flicker: an entry without diagnostics clears its file.
  const entries: [vscode.Uri, vscode.Diagnostic[] | undefined][] = [...collection].map(([uri]) => [uri, undefined]);
  for (const { uri, range, message, severity, code, page, related = [] } of problems) {
    const diagnostic = new vscode.Diagnostic(toRange(range), message, vscode.DiagnosticSeverity[vscodeSeverityNames[severity]]);
    diagnostic.source = "field-ownership";
    diagnostic.code = page === undefined ? code : { value: code, target: vscode.Uri.parse(page) };
    diagnostic.relatedInformation = related.map(
      (note) => new vscode.DiagnosticRelatedInformation(new vscode.Location(vscode.Uri.parse(note.uri), toRange(note.range)), note.message),
    );
    entries.push([vscode.Uri.parse(uri), [diagnostic]]);
  }
  collection.set(entries);
}
