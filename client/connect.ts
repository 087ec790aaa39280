/** The "Connect to Cluster" command: shows which programs, files and hosts are involved before connecting. */
import * as vscode from "vscode";
import { type DocumentPositionParams, targetClusterRequest } from "../shared/messages.ts";
import { isSyncedWithServer } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { confirm, notify, promptToOpenSettings, promptToTrust } from "./plainText.ts";
import { completeWalkthroughStep } from "./walkthrough.ts";

/** `link`: a hover link belongs to the editor under the mouse, which may not be the active one. */
export async function connect(host: FeatureHost, link: DocumentPositionParams | undefined): Promise<void> {
  if (!vscode.workspace.isTrusted) return void promptToTrust("Trust this workspace to connect. Until then, no kubeconfig is read.");
  const target = await host.request(targetClusterRequest, { uri: link?.uri ?? (await findSubjectUri()) });
  if ("problem" in target) return void promptToOpenSettings(`Cannot connect: ${target.problem}.`, "cluster");
  if (target.connected) void notify(`Already connected to context ${target.context} (${target.server}).`);
  else if (await confirm(target.question, target.detail, "Connect")) await host.connections.add(target);
  else return;
  completeWalkthroughStep("connect");
}

/** The file decides which cluster is meant. Without one in sight or in a tab, the folder's settings do, or else the window's. */
async function findSubjectUri(): Promise<string> {
  const { activeTextEditor, visibleTextEditors, tabGroups } = vscode.window;
  const visibleDocuments = [activeTextEditor, ...visibleTextEditors].flatMap((editor) => editor?.document ?? []);
  const tabUri = tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) => (input instanceof vscode.TabInputText ? input.uri : []))
    .findLast(({ scheme, path }) => scheme === "file" && /\.ya?ml$/.test(path));
  // A tab in the background may not be loaded, and the server knows only loaded files.
  const document =
    visibleDocuments.find(isSyncedWithServer) ??
    (tabUri && (await vscode.workspace.openTextDocument(tabUri).then(undefined, () => undefined)));
  return (document?.uri ?? vscode.workspace.workspaceFolders?.[0]?.uri)?.toString() ?? "";
}
