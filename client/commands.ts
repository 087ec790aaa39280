/** Registers the commands behind the palette, code lenses, hover links and fixes. */

import * as vscode from "vscode";
import {
  type ApplyFixParams,
  applyFixCommand,
  applyFixRequest,
  type CopyToClipboardParams,
  connectCommand,
  copyToClipboardCommand,
  type DocumentPositionParams,
  dryRunCommand,
  dryRunPlanRequest,
  dryRunRequest,
  explainRefusalCommand,
  openLiveObjectCommand,
  previewMigrationCommand,
  refreshCommand,
  showStatusMenuCommand,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import { createBeforeAfterView } from "./comparison.ts";
import type { ConnectionStore } from "./connections.ts";
import { getParamsAtCursor, isSyncedWithServer } from "./documents.ts";
import { explainWrite } from "./explainWrite.ts";
import type { FetchConsent } from "./fetchConsent.ts";
import type { LiveObjectViewer } from "./liveObjects.ts";
import { showStatusMenu } from "./menu.ts";
import { createMigrationPreviews } from "./migration.ts";
import { confirm, escapeUiText, notify, promptToOpenManifest } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import type { LanguageServerProxy } from "./server.ts";

export interface CommandOptions {
  readonly log: vscode.LogOutputChannel;
  readonly connections: ConnectionStore;
  readonly fetchConsent: FetchConsent;
  readonly liveObjects: LiveObjectViewer;
  readonly diffView: DiffView;
  /** Returns the language server, or undefined until the first manifest is opened and starts it. */
  readonly getServer: () => LanguageServerProxy | undefined;
}

export function registerCommands({ log, connections, fetchConsent, liveObjects, diffView, getServer }: CommandOptions): vscode.Disposable {
  const { registerCommand } = vscode.commands;
  const confirmedClusters = new Set<string>();
  const comparison = createBeforeAfterView(diffView);
  const migrations = createMigrationPreviews(comparison);
  /** Previews the migration to server-side apply. `origin` is the Explorer item or an object's position, and defaults to the cursor. */
  const previewMigration = async (
    origin: DocumentPositionParams | vscode.Uri | undefined,
    selectedUris: readonly vscode.Uri[] = [],
  ): Promise<void> => {
    const runningServer = getServer();
    if (runningServer === undefined) return promptToOpenManifest();
    if (origin instanceof vscode.Uri) await migrations.previewAll(runningServer, selectedUris.length > 0 ? selectedUris : [origin]);
    else await migrations.preview(runningServer, origin ?? getParamsAtCursor());
  };
  return vscode.Disposable.from(
    registerCommand(connectCommand, (link?: DocumentPositionParams) => connect(getServer(), connections, link)),
    registerCommand("fieldOwnership.disconnect", () => disconnect(connections)),
    registerCommand(openLiveObjectCommand, (link?: DocumentPositionParams) =>
      liveObjects.open(link ?? (isActiveEditorSynced() ? getParamsAtCursor() : undefined)),
    ),
    comparison,
    migrations,
    registerCommand(previewMigrationCommand, previewMigration),
    registerCommand("fieldOwnership.explainWrite", () => explainWrite(getServer(), getParamsAtCursor(), comparison)),
    registerCommand(dryRunCommand, (lens?: DocumentPositionParams) => tryDryRun(getServer(), confirmedClusters, lens)),
    registerCommand(showStatusMenuCommand, (lens?: DocumentPositionParams) =>
      openStatusMenu(getServer(), { connections, fetchConsent }, lens),
    ),
    registerCommand(refreshCommand, () => getServer()?.refresh()),
    registerCommand("fieldOwnership.showLog", () => log.show()),
    registerCommand(applyFixCommand, (params: ApplyFixParams) => applyFix(getServer(), params)),
    registerCommand(copyToClipboardCommand, copyFixCommand),
    registerCommand(explainRefusalCommand, (reason: string) => void notify(`${reason}.`)),
  );
}

async function openStatusMenu(
  server: LanguageServerProxy | undefined,
  consents: Pick<CommandOptions, "connections" | "fetchConsent">,
  lensLocation: DocumentPositionParams | undefined,
): Promise<void> {
  const location = lensLocation ?? getParamsAtCursor();
  if (location === undefined || server === undefined) return void promptToOpenManifest();
  await showStatusMenu({ server, ...consents, location });
}

/** "Connect to Cluster": shows which programs, files and hosts are involved before connecting. */
async function connect(
  server: LanguageServerProxy | undefined,
  connections: ConnectionStore,
  linkLocation: DocumentPositionParams | undefined,
): Promise<void> {
  // A hover link belongs to the editor under the mouse, which may not be the active one. When invoked from the walkthrough, no
  // editor is active.
  const editor = vscode.window.activeTextEditor ?? vscode.window.visibleTextEditors[0];
  const uri = linkLocation === undefined ? editor?.document.uri : vscode.Uri.parse(linkLocation.uri);
  const target = await (uri && server?.getTarget(uri));
  if (target === undefined) void promptToOpenManifest();
  else if ("problem" in target) void notify(`Cannot connect: ${target.problem}.`);
  else if (target.connected) void notify(`Already connected to context ${target.context} (${target.server}).`);
  else if (await confirm(target.question, target.detail, "Connect")) await connections.add(target);
}

async function disconnect(connections: ConnectionStore): Promise<void> {
  const items = connections
    .list()
    .map((connection) => ({ label: escapeUiText(connection.context), description: escapeUiText(connection.server), connection }));
  if (items.length === 0) return void notify("You are not connected to any cluster.");
  const pickedItem = await vscode.window.showQuickPick(items, { placeHolder: "Stop reading live objects from" });
  if (pickedItem) await connections.remove(pickedItem.connection);
}

/** "Try a Dry Run" for the object of a lens or at the cursor. Asks for confirmation once per cluster and editor session. */
async function tryDryRun(
  server: LanguageServerProxy | undefined,
  confirmedClusters: Set<string>,
  params: DocumentPositionParams | undefined,
): Promise<void> {
  const location = params ?? getParamsAtCursor();
  if (location === undefined || server === undefined) return void promptToOpenManifest();
  const dryRunProposal = await server.request(dryRunPlanRequest, location);
  if ("problem" in dryRunProposal) return void notify(`Can't try a dry run: ${dryRunProposal.problem}.`);
  const clusterKey = JSON.stringify([dryRunProposal.plan.context, dryRunProposal.plan.server]);
  if (!confirmedClusters.has(clusterKey) && !(await confirm(dryRunProposal.question, dryRunProposal.detail, "Send"))) return;
  confirmedClusters.add(clusterKey);
  const initialSelection = vscode.window.activeTextEditor?.selection;
  const { summary, severity } = await server.request(dryRunRequest, { ...location, agreed: dryRunProposal.plan });
  const isCursorUnmoved = initialSelection !== undefined && vscode.window.activeTextEditor?.selection.isEqual(initialSelection) === true;
  // Don't take focus if the user has switched to another file.
  if (isCursorUnmoved) await vscode.commands.executeCommand(previewApplyCommand, location);
  if (!isCursorUnmoved || severity === "warning") void notify(summary, { isWarning: severity === "warning" });
}

function isActiveEditorSynced(): boolean {
  const document = vscode.window.activeTextEditor?.document;
  return document !== undefined && isSyncedWithServer(document);
}

/** Handles a fix link in a hover. The server applies the edits if the fix is still valid. */
async function applyFix(server: LanguageServerProxy | undefined, params: ApplyFixParams): Promise<void> {
  const problem = await server?.request(applyFixRequest, params);
  if (problem) void notify(`${problem}.`);
}

/** Copies a fix's command to the clipboard without running it. */
async function copyFixCommand({ text, runsBeforeApply }: CopyToClipboardParams): Promise<void> {
  await vscode.env.clipboard.writeText(text);
  // A button makes VS Code show the whole text instead of its first line.
  const warning = "Run the copied command before the next apply. Otherwise that apply resets the removed field.";
  if (runsBeforeApply) void notify(warning, { button: "Close", isWarning: true });
  else vscode.window.setStatusBarMessage("Copied. Review it, then run it in your terminal", 10_000);
}
