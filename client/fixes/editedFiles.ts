/**
 * Applies the edits of a fix, shows the edited files that are not on screen, and then saves all of them.
 * Invariant: no file is edited unless all of them still have the text that the edits were made for.
 */

import * as vscode from "vscode";
import { computeSpanningEdit } from "../../shared/manifest/applyEdits.ts";
import type { EditedFile } from "../../shared/protocol/review.ts";
import { toRange } from "../documents.ts";
import { notify } from "../plainText.ts";
import { findSideColumn } from "../sideColumn.ts";

/** Edits all files in one undo step. Returns false, and tells the user why, if nothing was edited. */
export async function editFiles(files: readonly EditedFile[]): Promise<boolean> {
  const newFiles: EditedFile[] = [];
  for (const file of files) {
    if (await isNewFile(file)) newFiles.push(file);
    else if ((await openDocument(file.uri)).getText() !== file.text) {
      void notify("A file has changed since it was read, so nothing was written. Try again.");
      return false;
    }
  }
  const [file, secondFile] = files;
  if (file === undefined) return true;
  const isEdited = await (files.length + newFiles.length === 1 ? editInEditor(file) : editWorkspace(files, newFiles));
  if (!isEdited) void notify(secondFile === undefined ? "This file is read-only." : "The files could not be edited.");
  return isEdited;
}

/** Whether the edits create their file. They then apply to an empty text. */
export async function isNewFile({ uri, text }: EditedFile): Promise<boolean> {
  if (text !== "" || findDocument(uri) !== undefined) return false;
  return vscode.workspace.fs.stat(vscode.Uri.parse(uri)).then(
    () => false,
    () => true,
  );
}

export function getNewFileText({ edits }: EditedFile): string {
  return edits.map(({ newText }) => newText).join("");
}

/** Edits through the file's visible editor if it has one, since a workspace edit would bypass read-only protection. */
async function editInEditor(file: EditedFile): Promise<boolean> {
  const document = await openDocument(file.uri);
  const editor = findEditor(document);
  if (editor === undefined) return editWorkspace([file]);
  const { version } = document;
  await editor.edit((builder) => {
    for (const { range, newText } of file.edits) builder.replace(toRange(range), newText);
  });
  return document.version !== version;
}

async function editWorkspace(files: readonly EditedFile[], newFiles: readonly EditedFile[] = []): Promise<boolean> {
  const workspaceEdit = new vscode.WorkspaceEdit();
  // A file that is created with its content keeps its line ends, which a script needs.
  for (const file of newFiles)
    workspaceEdit.createFile(vscode.Uri.parse(file.uri), { contents: Buffer.from(getNewFileText(file)) });
  for (const { uri, edits } of files.filter((file) => !newFiles.includes(file))) {
    for (const { range, newText } of edits) workspaceEdit.replace(vscode.Uri.parse(uri), toRange(range), newText);
  }
  return vscode.workspace.applyEdit(workspaceEdit);
}

/**
 * Shows and saves the files that a fix edited if any of them is not on screen, since an apply reads the files from
 * disk. All the files are saved together, because half of a fix may be worse than none.
 */
export async function revealAndSaveEdits(uris: readonly string[]): Promise<void> {
  if (await revealEdits(uris, findSideColumn())) await saveFiles(uris);
}

/**
 * Opens each edited file that is not on screen at its unsaved edit, and returns whether there was one. The file gets
 * the focus, so that Undo takes the edit back.
 */
export async function revealEdits(uris: readonly string[], column: vscode.ViewColumn): Promise<boolean> {
  const hiddenDocuments = listUnsavedDocuments(uris).filter((document) => findEditor(document) === undefined);
  let viewColumn = column;
  for (const document of hiddenDocuments) {
    const start = await findUnsavedEdit(document);
    const selection = new vscode.Range(start, start);
    const editor = await vscode.window.showTextDocument(document, { viewColumn, selection, preview: false });
    viewColumn = editor.viewColumn ?? viewColumn;
  }
  return hiddenDocuments.length > 0;
}

async function findUnsavedEdit(document: vscode.TextDocument): Promise<vscode.Position> {
  const savedText = await vscode.workspace.fs.readFile(document.uri).then(
    (bytes) => new TextDecoder().decode(bytes),
    () => "",
  );
  return document.positionAt(computeSpanningEdit(savedText, document.getText()).range.start);
}

/**
 * Returns false, and tells the user, if a file stays unsaved. An untitled document has no place on the disk, and is
 * left alone.
 */
export async function saveFiles(uris: readonly string[]): Promise<boolean> {
  let isSaved = true;
  for (const document of listUnsavedDocuments(uris)) {
    if ((await document.save()) || !document.isDirty) continue;
    isSaved = false;
    await vscode.window.showTextDocument(document, { preview: false });
    void notify(`${vscode.workspace.asRelativePath(document.uri)} could not be saved. Save it before you apply.`, {
      isWarning: true,
    });
  }
  return isSaved;
}

export function listUnsavedDocuments(uris: readonly string[]): readonly vscode.TextDocument[] {
  return [...new Set(uris.flatMap((uri) => findDocument(uri) ?? []))].filter(
    ({ isDirty, isUntitled }) => isDirty && !isUntitled,
  );
}

export function openDocument(uri: string): Thenable<vscode.TextDocument> {
  return vscode.workspace.openTextDocument(vscode.Uri.parse(uri));
}

/** Finds an open document. The URI is normalized first, since the server may encode it differently than VS Code. */
function findDocument(uri: string): vscode.TextDocument | undefined {
  const wanted = vscode.Uri.parse(uri).toString();
  return vscode.workspace.textDocuments.find((document) => document.uri.toString() === wanted);
}

/** Finds a document's visible editor. Skips the left side of a diff, which has no view column and cannot be edited. */
function findEditor(document: vscode.TextDocument): vscode.TextEditor | undefined {
  return vscode.window.visibleTextEditors.find(
    (editor) => editor.document === document && editor.viewColumn !== undefined,
  );
}
