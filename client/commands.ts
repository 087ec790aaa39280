/** Registers the commands behind the palette, code lenses, hover links and fixes. */
import * as vscode from "vscode";
import {
  type ApplyFixParams,
  applyFixCommand,
  type CopyParams,
  connectCommand,
  copyCommand,
  menuCommand,
  openLiveObjectCommand,
  previewMoveCommand,
  refreshCommand,
  type VerifyParams,
  verifyCommand,
} from "../shared/messages.ts";
import { previewApplyCommand } from "../shared/protocol/preview.ts";
import { createComparison } from "./comparison.ts";
import type { Connections } from "./connections.ts";
import { isServed } from "./documents.ts";
import { explainWrite } from "./explainWrite.ts";
import type { LiveObjects } from "./liveObjects.ts";
import { showMenu } from "./menu.ts";
import { createMigrations } from "./migration.ts";
import { askForManifest, confirm, escapeUiText, notify } from "./plainText.ts";
import type { DiffView } from "./preview/diffView.ts";
import type { Server } from "./server.ts";

export interface CommandOptions {
  readonly log: vscode.LogOutputChannel;
  readonly connections: Connections;
  readonly liveObjects: LiveObjects;
  readonly diffView: DiffView;
  /** Undefined until the first manifest was opened. */
  readonly server: () => Server | undefined;
}

export function registerCommands({ log, connections, liveObjects, diffView, server }: CommandOptions): vscode.Disposable {
  const { registerCommand } = vscode.commands;
  const confirmedClusters = new Set<string>();
  const comparison = createComparison(diffView);
  const migrations = createMigrations(comparison);
  /** `from`: the Explorer selection or an object's position. Defaults to the cursor. */
  const preview = async (from: VerifyParams | vscode.Uri | undefined, chosen: readonly vscode.Uri[] = []): Promise<void> => {
    const runningServer = server();
    if (runningServer === undefined) return askForManifest();
    if (from instanceof vscode.Uri) await migrations.previewAll(runningServer, chosen.length > 0 ? chosen : [from]);
    else await migrations.preview(runningServer, from ?? getParamsAtCursor());
  };
  return vscode.Disposable.from(
    registerCommand(connectCommand, (link?: VerifyParams) => connect(server(), connections, link)),
    registerCommand("fieldOwnership.disconnect", () => disconnect(connections)),
    registerCommand(openLiveObjectCommand, (link?: VerifyParams) =>
      liveObjects.open(link ?? (isInManifest() ? getParamsAtCursor() : undefined)),
    ),
    comparison,
    migrations,
    registerCommand(previewMoveCommand, preview),
    registerCommand("fieldOwnership.explainWrite", () => explainWrite(server(), getParamsAtCursor(), comparison)),
    registerCommand(verifyCommand, (lens?: VerifyParams) => verify(server(), confirmedClusters, lens)),
    registerCommand(menuCommand, (lens?: VerifyParams) => openMenu(server(), connections, lens)),
    registerCommand(refreshCommand, () => server()?.refresh()),
    registerCommand("fieldOwnership.showLog", () => log.show()),
    registerCommand(applyFixCommand, (params: ApplyFixParams) => applyFix(server(), params)),
    registerCommand(copyCommand, copyText),
  );
}

async function openMenu(server: Server | undefined, connections: Connections, lens: VerifyParams | undefined): Promise<void> {
  const location = lens ?? getParamsAtCursor();
  if (location === undefined || server === undefined) return void askForManifest();
  await showMenu({ server, connections, place: location });
}

/** "Connect to Cluster": shows which programs, files and hosts are involved before connecting. */
async function connect(server: Server | undefined, connections: Connections, link: VerifyParams | undefined): Promise<void> {
  // A hover link belongs to the editor under the mouse, which may not be the active one. When invoked from the walkthrough, no
  // editor is active.
  const editor = vscode.window.activeTextEditor ?? vscode.window.visibleTextEditors[0];
  const uri = link === undefined ? editor?.document.uri : vscode.Uri.parse(link.uri);
  const target = await (uri && server?.getTarget(uri));
  if (target === undefined) void askForManifest();
  else if ("problem" in target) void notify(`Cannot connect: ${target.problem}.`);
  else if (target.connected) void notify(`Already connected to context ${target.context} (${target.server}).`);
  else if (await confirm(target.question, target.detail, "Connect")) await connections.add(target);
}

async function disconnect(connections: Connections): Promise<void> {
  const items = connections
    .list()
    .map((connection) => ({ label: escapeUiText(connection.context), description: escapeUiText(connection.server), connection }));
  if (items.length === 0) return void notify("You are not connected to any cluster.");
  const picked = await vscode.window.showQuickPick(items, { placeHolder: "Stop reading live objects from" });
  if (picked) await connections.remove(picked.connection);
}

/** "Try a Dry Run" for the object of a lens or at the cursor. Asks for confirmation once per cluster and editor session. */
async function verify(server: Server | undefined, confirmedClusters: Set<string>, params: VerifyParams | undefined): Promise<void> {
  const location = params ?? getParamsAtCursor();
  if (location === undefined || server === undefined) return void askForManifest();
  const plan = await server.planDryRun(location);
  if ("problem" in plan) return void notify(`Can't try a dry run: ${plan.problem}.`);
  const cluster = JSON.stringify([plan.plan.context, plan.plan.server]);
  if (!confirmedClusters.has(cluster) && !(await confirm(plan.question, plan.detail, "Send"))) return;
  confirmedClusters.add(cluster);
  const before = vscode.window.activeTextEditor?.selection;
  const { summary, severity } = await server.sendDryRun({ ...location, agreed: plan.plan });
  const isCursorUnmoved = before !== undefined && vscode.window.activeTextEditor?.selection.isEqual(before) === true;
  // Don't take focus if the user has switched to another file.
  if (isCursorUnmoved) await vscode.commands.executeCommand(previewApplyCommand, location);
  if (!isCursorUnmoved || severity === "warning") void notify(summary, { warns: severity === "warning" });
}

function isInManifest(): boolean {
  const document = vscode.window.activeTextEditor?.document;
  return document !== undefined && isServed(document);
}

function getParamsAtCursor(): VerifyParams | undefined {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return undefined;
  const { line, character } = editor.selection.active;
  return { uri: editor.document.uri.toString(), position: { line, character } };
}

/** Handles a fix link in a hover. The server applies the edits if the fix is still valid. */
async function applyFix(server: Server | undefined, params: ApplyFixParams): Promise<void> {
  const problem = await server?.applyFix(params);
  if (problem) void notify(`${problem}.`);
}

/** Copies a fix's command to the clipboard without running it. */
async function copyText({ text }: CopyParams): Promise<void> {
  await vscode.env.clipboard.writeText(text);
  vscode.window.setStatusBarMessage("Copied. Review it, then run it in your terminal", 10_000);
}
