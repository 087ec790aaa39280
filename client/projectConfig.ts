/** Saves a choice in `.field-ownership.yaml`. */
import * as vscode from "vscode";
import type { FileChoice } from "../shared/messages.ts";
import { toRange } from "./documents.ts";
import { notify } from "./plainText.ts";
import type { Server } from "./server.ts";

/** Edits the project config beside the manifest and saves it, since only the saved file takes effect. */
export async function writeRule(server: Server, rules: vscode.Uri, pattern: string, chosen: FileChoice): Promise<void> {
  // Check the disk first: VS Code caches a deleted file for a while, and its old text must not be restored.
  const known = await vscode.workspace.fs
    .stat(rules)
    .then(() => vscode.workspace.openTextDocument(rules))
    .then(
      (document) => document,
      () => undefined,
    );
  const edits = await server.ruleEdits({ text: known?.getText() ?? "", path: pattern, chosen });
  const beside = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
  if (edits === null) {
    void notify(".field-ownership.yaml can't be read: fix it first.");
    await vscode.window.showTextDocument(rules, beside);
    return;
  }
  const edit = new vscode.WorkspaceEdit();
  if (known === undefined) edit.createFile(rules, { ignoreIfExists: true });
  for (const { start, end, newText } of edits) edit.replace(rules, toRange({ start, end }), newText);
  if (!(await vscode.workspace.applyEdit(edit))) return;
  const document = await vscode.workspace.openTextDocument(rules);
  const [first] = edits;
  const selection = first && toRange({ start: first.start, end: first.start });
  await vscode.window.showTextDocument(document, { ...beside, ...(selection && { selection }) });
  await document.save();
}
