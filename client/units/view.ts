/**
 * Shows the apply units that belong to the open files or that the "Check Workspace" command found. The units appear as
 * rows in the Changes view, and their findings in the Problems panel.
 */
import * as vscode from "vscode";
import { previewApplyCommand } from "../../shared/protocol/preview.ts";
import {
  type ApplyUnitDiagnostic,
  checkWorkspaceRequest,
  type OpenFilesParams,
  type OwnershipTreeNode,
  unitCountsRequest,
  unitProblemsRequest,
} from "../../shared/protocol/units.ts";
import { debounce } from "../debounce.ts";
import { isSyncedWithServer, revealSource, toRange } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import type { LiveObjectViewer } from "../liveObjects.ts";
import type { ApplyPreviews } from "../preview/previews.ts";
import { checkWorkspace } from "./checkWorkspace.ts";
import { revealNodeCommand } from "./treeItems.ts";
import { createTreeModel, type TreeModel } from "./treeModel.ts";

const debounceMs = 300;

interface WorkspaceCheck {
  isRunning: boolean;
  /** Words the heading of the finished check. */
  formatHeading?: (counts: string) => string;
}

export function registerUnits(host: FeatureHost, previews: ApplyPreviews, liveObjects: LiveObjectViewer): TreeModel {
  const diagnosticCollection = host.register(vscode.languages.createDiagnosticCollection("field-ownership-units"));
  const listOpenFiles = (): OpenFilesParams => ({
    tabs: listTabUris(),
    previewed: previews.list().map(({ target }) => target.uri),
  });
  /** Identifies the check whose results are shown or awaited. */
  let workspaceCheck: WorkspaceCheck | undefined;

  const model = createTreeModel(host, listOpenFiles);

  async function refresh(isCurrent: () => boolean): Promise<void> {
    if (!host.isServerStarted()) return;
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
    const unitProblems = await host.request(unitProblemsRequest, listOpenFiles());
    if (isCurrent()) showProblems(diagnosticCollection, unitProblems);
    await model.update();
    const check = workspaceCheck;
    const counts = check?.formatHeading && (await host.request(unitCountsRequest, listOpenFiles()));
    if (counts && isCurrent() && check === workspaceCheck) showCheckSummary(check?.formatHeading?.(counts));
  }
  const debouncedRefresh = debounce(host, debounceMs, refresh);

  /**
   * Removes a file's entries from Problems once the language client has diagnostics for it, so that none is shown
   * twice.
   */
  function handOverProblems(uri: vscode.Uri): void {
    if (!diagnosticCollection.get(uri)?.length) return;
    diagnosticCollection.delete(uri);
    debouncedRefresh.schedule();
  }

  async function showUnits(): Promise<void> {
    model.revealUnits();
    await vscode.commands.executeCommand("setContext", "fieldOwnership.isActive", true);
    await vscode.commands.executeCommand("fieldOwnership.changes.focus");
  }

  function showCheckSummary(summary: string | undefined): void {
    model.setCheckSummary(summary);
    void vscode.commands.executeCommand("setContext", "fieldOwnership.hasWorkspaceCheck", summary !== undefined);
  }

  async function runWorkspaceCheck(): Promise<void> {
    if (workspaceCheck?.isRunning) return;
    const startedCheck: WorkspaceCheck = { isRunning: true };
    workspaceCheck = startedCheck;
    try {
      showCheckSummary("checking…");
      await showUnits();
      const summary = await checkWorkspace(host, debouncedRefresh.schedule);
      const time = new Date().toLocaleTimeString([], { timeStyle: "short" });
      // The rows of closed files are from that time, which comes first, where no narrow view cuts it.
      if (summary) startedCheck.formatHeading = (counts) => `as of ${time}: ${counts}${summary.remark}`;
      if (workspaceCheck === startedCheck)
        showCheckSummary(summary ? startedCheck.formatHeading?.(summary.counts) : "cancelled");
    } catch (error) {
      if (workspaceCheck === startedCheck) showCheckSummary("not checked");
      throw error;
    } finally {
      startedCheck.isRunning = false;
      debouncedRefresh.schedule();
    }
  }

  /** Discards the workspace check, whose results would mislead after a change of cluster or settings. */
  async function clearWorkspaceCheck(): Promise<void> {
    if (workspaceCheck === undefined) return;
    workspaceCheck = undefined;
    showCheckSummary(undefined);
    await host.request(checkWorkspaceRequest, { uris: [] });
    debouncedRefresh.schedule();
  }

  async function revealNode({ source, target, livePath }: OwnershipTreeNode): Promise<void> {
    // Pin the active editor tab. The view lists only the units of open files, so replacing a preview tab would remove
    // this node.
    if (workspaceCheck === undefined) await vscode.commands.executeCommand("workbench.action.keepEditor");
    if (source !== undefined) await revealSource(source);
    else if (target !== undefined) await liveObjects.openFromPlan({ ...target, path: livePath ?? [] });
  }

  const { registerCommand } = vscode.commands;
  host.register(
    // Keep the focus command of the former units view, because users may have bound a key to it.
    registerCommand("fieldOwnership.units.focus", showUnits),
    registerCommand("fieldOwnership.checkWorkspace", runWorkspaceCheck),
    registerCommand("fieldOwnership.clearWorkspaceCheck", clearWorkspaceCheck),
    registerCommand(
      "fieldOwnership.previewNode",
      (node?: OwnershipTreeNode) => node && vscode.commands.executeCommand(previewApplyCommand, node.target),
    ),
    registerCommand(revealNodeCommand, revealNode),
    host.pulledDiagnostics.event(handOverProblems),
    host.serverResults.event(debouncedRefresh.schedule),
    host.connections.onChange(clearWorkspaceCheck),
    host.connections.onContextChange(clearWorkspaceCheck),
    vscode.workspace.onDidChangeConfiguration(
      (event) => event.affectsConfiguration("fieldOwnership") && clearWorkspaceCheck(),
    ),
    vscode.window.tabGroups.onDidChangeTabs(
      ({ opened, closed }) => opened.length + closed.length > 0 && debouncedRefresh.schedule(),
    ),
    vscode.window.onDidChangeVisibleTextEditors(debouncedRefresh.schedule),
    vscode.workspace.onDidOpenTextDocument(debouncedRefresh.scheduleFor),
    vscode.workspace.onDidChangeTextDocument(({ document }) => debouncedRefresh.scheduleFor(document)),
  );
  return model;
}

function listTabUris(): readonly string[] {
  const tabInputs = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ input }) => input));
  const uris: string[] = [];
  for (const input of tabInputs) {
    if (input instanceof vscode.TabInputTextDiff) uris.push(input.modified.toString());
    else if (input instanceof vscode.TabInputText) uris.push(input.uri.toString());
  }
  // The API does not list the files of a multi-file diff, but their editors are visible and get their own diagnostics.
  uris.push(...vscode.window.visibleTextEditors.map(({ document }) => document.uri.toString()));
  return vscode.workspace.textDocuments
    .filter(isSyncedWithServer)
    .map(({ uri }) => uri.toString())
    .filter((uri) => uris.includes(uri));
}

const vscodeSeverityNames = { error: "Error", warning: "Warning", information: "Information", hint: "Hint" } as const;

/**
 * Shows the findings of whole apply units in the Problems panel. The language client itself shows diagnostics only for
 * files open in a tab.
 */
function showProblems(collection: vscode.DiagnosticCollection, problems: readonly ApplyUnitDiagnostic[]): void {
  // One call replaces everything, so the panel does not flicker: an entry without diagnostics clears its file.
  const entries: [vscode.Uri, vscode.Diagnostic[] | undefined][] = [...collection].map(([uri]) => [uri, undefined]);
  for (const { uri, range, message, severity, code, page, related = [] } of problems) {
    const diagnostic = new vscode.Diagnostic(
      toRange(range),
      message,
      vscode.DiagnosticSeverity[vscodeSeverityNames[severity]],
    );
    diagnostic.source = "field-ownership";
    diagnostic.code = page === undefined ? code : { value: code, target: vscode.Uri.parse(page) };
    diagnostic.relatedInformation = related.map(
      (note) =>
        new vscode.DiagnosticRelatedInformation(
          new vscode.Location(vscode.Uri.parse(note.uri), toRange(note.range)),
          note.message,
        ),
    );
    entries.push([vscode.Uri.parse(uri), [diagnostic]]);
  }
  collection.set(entries);
}
