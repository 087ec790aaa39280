/** Which documents the language server is started for, and where they lie. */
import * as vscode from "vscode";
import { couldBeManifest } from "../shared/manifest/couldBeManifest.ts";
import type { FileLocation } from "../shared/protocol/preview.ts";

/** Other extensions call the templates of a chart "helm". */
export const languages: readonly string[] = ["yaml", "json", "helm"];

/** Whether the document is synchronized with the language server. The old side of a Git diff is not: it has its own scheme. */
export function isServed({ uri, languageId }: vscode.TextDocument): boolean {
  return ["file", "untitled"].includes(uri.scheme) && languages.includes(languageId);
}

export function isManifest(document: vscode.TextDocument): boolean {
  return isServed(document) && (document.uri.path.endsWith("/.field-ownership.yaml") || couldBeManifest(document.getText()));
}

/** The values of a chart look like any YAML. They count where a `.field-ownership.yaml` above them names a release. */
export async function mayBeValues({ uri, languageId }: vscode.TextDocument): Promise<boolean> {
  if (languageId !== "yaml") return false;
  for (const folder of foldersAround(uri)) {
    const text = await vscode.workspace.fs.readFile(vscode.Uri.joinPath(folder, ".field-ownership.yaml")).then(
      (content) => new TextDecoder().decode(content),
      () => undefined,
    );
    if (text !== undefined) return /\brelease:/.test(text);
  }
  return false;
}

/** The folder of a file and those above it, up to the workspace folder. */
export function foldersAround(file: vscode.Uri): readonly vscode.Uri[] {
  const top = vscode.workspace.getWorkspaceFolder(file)?.uri.path;
  const folders: vscode.Uri[] = [];
  for (let at = file; top !== undefined && at.path.length > top.length; ) {
    at = vscode.Uri.joinPath(at, "..");
    folders.push(at);
  }
  return folders;
}

export function toRange({ start, end }: FileLocation["range"]): vscode.Range {
  return new vscode.Range(start.line, start.character, end.line, end.character);
}

export async function revealSource({ uri, range: { start } }: FileLocation): Promise<void> {
  await vscode.window.showTextDocument(vscode.Uri.parse(uri), { selection: toRange({ start, end: start }) });
}
