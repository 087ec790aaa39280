/** Registers the commands behind the palette, code lenses, hover links and fixes. */

import * as vscode from "vscode";
import type { ChooseRoleParams } from "../shared/messages.ts";
import {
  type ApplyFixParams,
  applyFixCommand,
  applyFixRequest,
  type CopyToClipboardParams,
  chooseRoleCommand,
  connectCommand,
  copyToClipboardCommand,
  type DocumentPositionParams,
  dryRunCommand,
  dryRunPlanRequest,
  dryRunRequest,
  explainRefusalCommand,
  openLiveObjectCommand,
  openMachineSettingCommand,
  refreshCommand,
  type StatusMenuParams,
  showStatusMenuCommand,
  type UseProposalParams,
  useProposalCommand,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import { connect } from "./connect.ts";
import type { ConnectionStore } from "./connections.ts";
import { getParamsAtCursor, isSyncedWithServer } from "./documents.ts";
import { showWriteExplanation } from "./explainWrite.ts";
import { type FeatureHost, runAtObject } from "./feature.ts";
import { revealAndSaveEdits } from "./fixes/editedFiles.ts";
import type { LiveObjectViewer } from "./liveObjects.ts";
import { showMenu } from "./menu.ts";
import { confirm, escapeUiText, notify } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import { useProposal } from "./proposals.ts";
import { chooseRole } from "./roles.ts";

export function registerCommands(host: FeatureHost, liveObjects: LiveObjectViewer, diffView: DiffView): void {
  const { registerCommand } = vscode.commands;
  const confirmedClusters = new Set<string>();
  const publishConnection = (): void =>
    void vscode.commands.executeCommand("setContext", "fieldOwnership.isConnected", host.connections.list().length > 0);
  publishConnection();
  host.register(
    host.connections.onChange(publishConnection),
    registerCommand(connectCommand, (link?: DocumentPositionParams) => connect(host, link)),
    registerCommand("fieldOwnership.disconnect", () => disconnect(host.connections)),
    registerCommand(openLiveObjectCommand, (link?: DocumentPositionParams) =>
      liveObjects.open(link ?? (isActiveEditorSynced() ? getParamsAtCursor() : undefined)),
    ),
    registerCommand("fieldOwnership.explainWrite", () =>
      runAtObject(host, undefined, (location) => showWriteExplanation(host, location, diffView)),
    ),
    registerCommand(dryRunCommand, (lens) =>
      runAtObject(host, lens, (location) => tryDryRun(host, confirmedClusters, location)),
    ),
    registerCommand(showStatusMenuCommand, (lens?: StatusMenuParams) => showMenu(host, lens ?? getParamsAtCursor())),
    registerCommand(refreshCommand, host.refreshServer),
    registerCommand("fieldOwnership.showLog", () => host.log.show()),
    registerCommand(applyFixCommand, (params: ApplyFixParams) => applyFix(host, params)),
    registerCommand(copyToClipboardCommand, copyFixCommand),
    registerCommand(chooseRoleCommand, (params: ChooseRoleParams) => chooseRole(host, params)),
    registerCommand(useProposalCommand, (params: UseProposalParams) => useProposal(host, params)),
    registerCommand(openMachineSettingCommand, openMachineSetting),
    registerCommand(explainRefusalCommand, (reason: string) => void notify(`${reason}.`)),
  );
}

/** In a remote window, such a setting has no effect in the user's own settings, and is not even listed there. */
async function openMachineSetting(name: string): Promise<void> {
  const command = vscode.env.remoteName === undefined ? "openGlobalSettings" : "openRemoteSettings";
  await vscode.commands.executeCommand(`workbench.action.${command}`, { query: `@id:fieldOwnership.${name}` });
}

async function disconnect(connections: ConnectionStore): Promise<void> {
  const items = connections.list().map((connection) => ({
    label: escapeUiText(connection.context),
    description: escapeUiText(connection.server),
    connection,
  }));
  if (items.length === 0) return void notify("You are not connected to any cluster.");
  const pickedItem = await vscode.window.showQuickPick(items, { placeHolder: "Stop reading live objects from" });
  if (pickedItem) await connections.remove(pickedItem.connection);
}

/**
 * "Try a Dry Run" for the object of a lens or at the cursor. Asks for confirmation once per cluster and editor session.
 */
async function tryDryRun(
  host: FeatureHost,
  confirmedClusters: Set<string>,
  location: DocumentPositionParams,
): Promise<void> {
  const dryRunProposal = await host.request(dryRunPlanRequest, location);
  if ("problem" in dryRunProposal) return void notify(`Can't try a dry run: ${dryRunProposal.problem}.`);
  const clusterKey = JSON.stringify([dryRunProposal.plan.context, dryRunProposal.plan.server]);
  if (!confirmedClusters.has(clusterKey) && !(await confirm(dryRunProposal.question, dryRunProposal.detail, "Send")))
    return;
  confirmedClusters.add(clusterKey);
  const initialSelection = vscode.window.activeTextEditor?.selection;
  const { summary, severity } = await host.request(dryRunRequest, { ...location, agreed: dryRunProposal.plan });
  const isCursorUnmoved =
    initialSelection !== undefined && vscode.window.activeTextEditor?.selection.isEqual(initialSelection) === true;
  // Don't take focus if the user has switched to another file.
  if (isCursorUnmoved) await vscode.commands.executeCommand(previewApplyCommand, location);
  if (!isCursorUnmoved || severity === "warning") void notify(summary, { isWarning: severity === "warning" });
}

function isActiveEditorSynced(): boolean {
  const document = vscode.window.activeTextEditor?.document;
  return document !== undefined && isSyncedWithServer(document);
}

/** Handles a fix link in a hover. The server applies the edits if the fix is still valid. */
async function applyFix(host: FeatureHost, params: ApplyFixParams): Promise<void> {
  const problem = host.isServerStarted() && (await host.request(applyFixRequest, params));
  if (problem) void notify(`${problem}.`);
}

/** Copies a fix's command to the clipboard without running it. */
async function copyFixCommand({ text, preview, editedUris = [] }: CopyToClipboardParams): Promise<void> {
  await revealAndSaveEdits(editedUris);
  const detail = preview?.sentences.map((sentence) => `${sentence}.`).join("\n\n");
  if (preview !== undefined && !(await confirm(preview.title, detail ?? "", "Copy Command"))) return;
  await vscode.env.clipboard.writeText(text);
  vscode.window.setStatusBarMessage("Copied. Review it, then run it in your terminal", 10_000);
}
