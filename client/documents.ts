/** Decides which documents start the language server, with helpers for their locations. */

import * as vscode from "vscode";
import { couldBeManifest } from "../shared/manifest/couldBeManifest.ts";
import type { DocumentPositionParams } from "../shared/messages.ts";
import type { FileLocation } from "../shared/protocol/preview.ts";
import { helmFilesGlob, isValuesPath, mentionsRelease } from "./fileNames.ts";

/** Other extensions assign the language ID "helm" to chart templates. */
export const supportedLanguageIds: readonly string[] = ["yaml", "json", "helm"];

/**
 * Whether the document is synchronized with the language server. The old side of a Git diff is not: it has its own
 * scheme.
 */
export function isSyncedWithServer({ uri, languageId }: vscode.TextDocument): boolean {
  return ["file", "untitled"].includes(uri.scheme) && supportedLanguageIds.includes(languageId);
}

export function isManifestDocument(document: vscode.TextDocument): boolean {
  return (
    isSyncedWithServer(document) &&
    (document.uri.path.endsWith("/.field-ownership.yaml") || couldBeManifest(document.getText()))
  );
}

/**
 * Whether a document may be a Helm values file. Values look like any other YAML, so this checks the file name, then
 * whether the nearest `.field-ownership.yaml` names a release or chart, and then whether the workspace folder has a chart
 * or a helmfile.
 */
export async function mayBeHelmValues(document: vscode.TextDocument): Promise<boolean> {
  if (!isSyncedWithServer(document) || document.languageId === "json") return false;
  if (isValuesPath(document.uri.path)) return true;
  for (const folder of listEnclosingFolders(document.uri)) {
    const text = await readTextIfExists(vscode.Uri.joinPath(folder, ".field-ownership.yaml"));
    if (text === undefined) continue;
    if (mentionsRelease(text)) return true;
    break;
  }
  const workspaceFolder = vscode.workspace.getWorkspaceFolder(document.uri);
  if (workspaceFolder === undefined) return false;
  const pattern = new vscode.RelativePattern(workspaceFolder, helmFilesGlob);
  return (await vscode.workspace.findFiles(pattern, "**/node_modules/**", 1)).length > 0;
}

/**
 * Whether these files or folders contain a manifest, a kustomization or a chart. Only the first `maxFilesSampled` URIs
 * are checked, and only that many YAML files in each folder.
 */
export async function holdsManifest(uris: readonly vscode.Uri[]): Promise<boolean> {
  for (const uri of uris.slice(0, maxFilesSampled)) {
    const pattern = new vscode.RelativePattern(uri, "**/*.{yaml,yml}");
    const files = /\.(?:ya?ml|json)$/.test(uri.path)
      ? [uri]
      : await vscode.workspace.findFiles(pattern, undefined, maxFilesSampled);
    for (const file of files) {
      if (/\/(?:kustomization|Chart)\.ya?ml$/.test(file.path)) return true;
      const text = await readTextIfExists(file);
      if (text !== undefined && couldBeManifest(text)) return true;
    }
  }
  return false;
}

const maxFilesSampled = 20;

export function readTextIfExists(file: vscode.Uri): Thenable<string | undefined> {
  return vscode.workspace.fs.readFile(file).then(
    (content) => new TextDecoder().decode(content),
    () => undefined,
  );
}

/** The folder of a file and those above it, up to the workspace folder. */
export function listEnclosingFolders(file: vscode.Uri): readonly vscode.Uri[] {
  const root = vscode.workspace.getWorkspaceFolder(file)?.uri.path;
  const folders: vscode.Uri[] = [];
  for (let folder = file; root !== undefined && folder.path.length > root.length;) {
    folder = vscode.Uri.joinPath(folder, "..");
    folders.push(folder);
  }
  return folders;
}

export function toRange({ start, end }: FileLocation["range"]): vscode.Range {
  return new vscode.Range(start.line, start.character, end.line, end.character);
}

export async function revealSource({ uri, range: { start } }: FileLocation): Promise<void> {
  await vscode.window.showTextDocument(vscode.Uri.parse(uri), { selection: toRange({ start, end: start }) });
}

export function getParamsAtCursor(): DocumentPositionParams | undefined {
  const editor = vscode.window.activeTextEditor;
  if (editor === undefined) return undefined;
  const { line, character } = editor.selection.active;
  return { uri: editor.document.uri.toString(), position: { line, character } };
}
