/** Finds the workspace's Git repositories whose changes are planned. */
import * as vscode from "vscode";
import { findChangeBase } from "../../shared/changeBase.ts";
import { notify, promptToOpenSettings, promptToTrust } from "../plainText.ts";
import { changesDeploymentFiles } from "./changedFiles.ts";
import { findRepositories, type VersionedFolder } from "./git.ts";

export function getChangesSettings(): vscode.WorkspaceConfiguration {
  return vscode.workspace.getConfiguration("fieldOwnership.changes");
}

/** Lists the workspace's Git repositories. Empty if the workspace is untrusted, so that git never reads its config. */
export function listRepositories(): readonly VersionedFolder[] {
  if (!vscode.workspace.isTrusted || getChangesSettings().get("enabled") === false) return [];
  const folders = vscode.workspace.workspaceFolders ?? [];
  return findRepositories(folders.filter(({ uri }) => uri.scheme === "file").map(({ uri }) => uri.fsPath));
}

export async function hasChangedDeploymentFiles(): Promise<boolean> {
  const chosenBase = getChangesSettings().get("base", "");
  for (const repository of listRepositories()) if (await changesDeploymentFiles(repository, chosenBase)) return true;
  return false;
}

/** Lists the repositories that have a commit. If there is none, it tells the user why, and offers the next step. */
export async function requireRepositories(): Promise<readonly VersionedFolder[]> {
  const repositories = listRepositories();
  const bases = await Promise.all(repositories.map(({ git }) => findChangeBase(git)));
  const committed = repositories.filter((_, index) => bases[index] !== undefined);
  if (committed.length === 0) void explainMissingRepository();
  return committed;
}

async function explainMissingRepository(): Promise<void> {
  if (!vscode.workspace.isTrusted)
    return void (await promptToTrust("Trust this workspace to see what your changes will do."));
  if (getChangesSettings().get("enabled") === false)
    return promptToOpenSettings("Changes are switched off.", "changes.enabled");
  const hasFolder = vscode.workspace.workspaceFolders !== undefined;
  const button = hasFolder ? "Check Workspace" : "Open Folder…";
  const command = hasFolder ? "fieldOwnership.checkWorkspace" : "vscode.openFolder";
  if (await notify("Changes need git, and a folder in a Git repository with a commit.", { button }))
    await vscode.commands.executeCommand(command);
}
