/** The "Connect to Cluster" command: shows which programs, files and hosts are involved before connecting. */
import * as vscode from "vscode";
import { type DocumentPositionParams, type TargetCluster, targetClusterRequest } from "../shared/messages.ts";
import { isManifestDocument, isSyncedWithServer } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { openByNameCommand } from "./liveObjects.ts";
import { confirm, notify, promptToOpenSettings, promptToTrust } from "./plainText.ts";
import { completeWalkthroughStep } from "./walkthrough.ts";

/**
 * The connect command that is waiting for the user to trust the workspace. A later invocation replaces the waiting
 * command, so that the user is asked to connect only once.
 */
let waitingCommand: vscode.Disposable | undefined;

/**
 * Runs the "Connect to Cluster" command. `link` is the position of the hover link that was clicked, if any. Its file
 * takes precedence, because the editor under the mouse may not be the active editor.
 */
export async function connect(host: FeatureHost, link: DocumentPositionParams | undefined): Promise<void> {
  const uri = link?.uri ?? (await findSubjectUri());
  const run = async (): Promise<void> => {
    const newConnection = await askToConnect(host, uri);
    // Notify only if nothing else shows the new connection: a hover or a visible manifest updates by itself.
    if (newConnection !== undefined && link === undefined && !isManifestVisible())
      void announceConnection(newConnection);
  };
  if (vscode.workspace.isTrusted) await run();
  else void runOnceTrusted(host, run);
}

/** Offers to trust the workspace, and continues once it is trusted. Dismissing the offer cancels the command. */
async function runOnceTrusted(host: FeatureHost, run: () => Promise<void>): Promise<void> {
  waitingCommand?.dispose();
  const listener = host.register(vscode.workspace.onDidGrantWorkspaceTrust(() => run().catch(host.logError)));
  waitingCommand = listener;
  if (!(await promptToTrust("Trust this workspace to connect. Until then, no kubeconfig is read."))) listener.dispose();
}

/** Returns the cluster if the user has now agreed to it. */
async function askToConnect(host: FeatureHost, uri: string): Promise<TargetCluster | undefined> {
  const target = await host.request(targetClusterRequest, { uri });
  if ("problem" in target) {
    void promptToOpenSettings(`Cannot connect: ${target.problem}.`, "cluster");
    return undefined;
  }
  if (target.connected && !target.needsReleaseConsent) {
    void notify(`Already connected to context ${target.context} (${target.server}).`);
    completeWalkthroughStep("connect");
    return undefined;
  }
  if (!(await confirm(target.question, target.detail, "Connect"))) return undefined;
  await host.connections.add({ ...target, readsReleases: true });
  completeWalkthroughStep("connect");
  return target;
}

function isManifestVisible(): boolean {
  return vscode.window.visibleTextEditors.some(({ document }) => isManifestDocument(document));
}

async function announceConnection({ context }: TargetCluster): Promise<void> {
  const hasFolder = vscode.workspace.workspaceFolders !== undefined;
  const button = hasFolder ? "Check Workspace" : "Open Live Object…";
  const command = hasFolder ? "fieldOwnership.checkWorkspace" : openByNameCommand;
  const hint = vscode.window.activeTextEditor === undefined ? " Open a manifest to see what its apply will do." : "";
  if (await notify(`Connected to context ${context}.${hint}`, { button }))
    await vscode.commands.executeCommand(command);
}

/**
 * Returns the URI whose settings choose the cluster: a visible file, else a YAML file in a tab, else the first
 * workspace folder. An empty string selects the window's settings.
 */
async function findSubjectUri(): Promise<string> {
  const { activeTextEditor, visibleTextEditors, tabGroups } = vscode.window;
  const visibleDocuments = [activeTextEditor, ...visibleTextEditors].flatMap((editor) => editor?.document ?? []);
  const tabUri = tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) => (input instanceof vscode.TabInputText ? input.uri : []))
    .findLast(({ scheme, path }) => scheme === "file" && /\.ya?ml$/.test(path));
  // The server knows only the documents that VS Code has loaded. A background tab may not be loaded yet, so load it.
  const document =
    visibleDocuments.find(isSyncedWithServer) ??
    (tabUri && (await vscode.workspace.openTextDocument(tabUri).then(undefined, () => undefined)));
  return (document?.uri ?? vscode.workspace.workspaceFolders?.[0]?.uri)?.toString() ?? "";
}
