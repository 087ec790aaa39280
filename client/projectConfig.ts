/** Saves a choice in `.field-ownership.yaml`. */
import * as vscode from "vscode";
import type { FileChoice } from "../shared/messages.ts";
import { toRange } from "./documents.ts";
import { notify } from "./plainText.ts";
import type { Server } from "./server.ts";

/** Edits the project config beside the manifest and saves it, since only the saved file takes effect. */
export async function saveInProjectConfig(server: Server, configFile: vscode.Uri, pattern: string, chosen: FileChoice): Promise<void> {
  // Check the disk first: VS Code caches a deleted file for a while, and its old text must not be restored.
  const existing = await vscode.workspace.fs
    .stat(configFile)
    .then(() => vscode.workspace.openTextDocument(configFile))
    .then(
      (document) => document,
      () => undefined,
    );
  const edits = await server.ruleEdits({ text: existing?.getText() ?? "", path: pattern, chosen });
  const beside = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
  if (edits === null) {
    void notify(".field-ownership.yaml can't be read: fix it first.");
    await vscode.window.showTextDocument(configFile, beside);
    return;
  }
  const edit = new vscode.WorkspaceEdit();
  if (existing === undefined) edit.createFile(configFile, { ignoreIfExists: true });
  for (const { start, end, newText } of edits) edit.replace(configFile, toRange({ start, end }), newText);
  if (!(await vscode.workspace.applyEdit(edit))) return;
  const document = await vscode.workspace.openTextDocument(configFile);
  const [first] = edits;
  const selection = first && toRange({ start: first.start, end: first.start });
  await vscode.window.showTextDocument(document, { ...beside, ...(selection && { selection }) });
  await document.save();
}
