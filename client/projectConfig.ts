/** Saves a choice in `.field-ownership.yaml`. */

import path from "node:path";
import * as vscode from "vscode";
import type { ProjectConfigChoice } from "../shared/messages.ts";
import { projectConfigEditsRequest } from "../shared/messages.ts";
import { toRange } from "./documents.ts";
import type { FeatureHost } from "./feature.ts";
import { notify } from "./plainText.ts";

/**
 * Edits the project config, opens it in an editor beside the manifest, and saves it, since only the saved file takes
 * effect.
 */
export async function saveInProjectConfig(
  host: FeatureHost,
  configFile: vscode.Uri,
  pattern: string,
  choice: ProjectConfigChoice,
): Promise<void> {
  // Check the disk first: VS Code caches a deleted file for a while, and its old text must not be restored.
  const existingDocument = await vscode.workspace.fs
    .stat(configFile)
    .then(() => vscode.workspace.openTextDocument(configFile))
    .then(undefined, () => undefined);
  const edits = await host.request(projectConfigEditsRequest, {
    text: existingDocument?.getText() ?? "",
    path: pattern,
    chosen: choice,
  });
  const besideOptions = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
  if (edits === null) {
    void notify(".field-ownership.yaml can't be read: fix it first.");
    await vscode.window.showTextDocument(configFile, besideOptions);
    return;
  }
  const edit = new vscode.WorkspaceEdit();
  if (existingDocument === undefined) edit.createFile(configFile, { ignoreIfExists: true });
  for (const { start, end, newText } of edits) edit.replace(configFile, toRange({ start, end }), newText);
  if (!(await vscode.workspace.applyEdit(edit))) return;
  const document = await vscode.workspace.openTextDocument(configFile);
  const [firstEdit] = edits;
  const selection = firstEdit && toRange({ start: firstEdit.start, end: firstEdit.start });
  await vscode.window.showTextDocument(document, { ...besideOptions, ...(selection && { selection }) });
  await document.save();
}

/**
 * Returns the URI of the project config to edit. That is `existingPath` if a config already applies, and otherwise
 * `.field-ownership.yaml` in the workspace folder.
 */
export function locateProjectConfig(folder: vscode.WorkspaceFolder, existingPath: string | undefined): vscode.Uri {
  return existingPath === undefined
    ? vscode.Uri.joinPath(folder.uri, ".field-ownership.yaml")
    : vscode.Uri.file(existingPath);
}

export function toProjectConfigPath(configFile: vscode.Uri, file: string): string {
  return path.relative(path.dirname(configFile.fsPath), file).replaceAll("\\", "/") || ".";
}
