/** What the tests do in the editor. */
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import * as vscode from "vscode";
import { runGit } from "../git.ts";
import { click, hoverOver, picture, press, shows, standsStill, textOf, textsOf, type } from "./page.ts";
import { eventually } from "./suite.ts";

export const extensionId = "field-ownership.kubernetes-field-ownership";

export function workspaceFile(file: string): vscode.Uri {
  const folder = vscode.workspace.workspaceFolders?.[0];
  if (folder === undefined) throw new Error("no workspace folder");
  return vscode.Uri.file(path.join(folder.uri.fsPath, file));
}

/** Opens a file of the workspace in a tab. */
export async function open(
  file: string,
  viewColumn: vscode.ViewColumn = vscode.ViewColumn.Active,
): Promise<vscode.TextDocument> {
  const document = await vscode.workspace.openTextDocument(workspaceFile(file));
  await vscode.window.showTextDocument(document, { preview: false, viewColumn });
  return document;
}

export async function writeFile(file: string, text: string): Promise<void> {
  await vscode.workspace.fs.writeFile(workspaceFile(file), new TextEncoder().encode(text));
}

export const readFromDisk = (file: string): string => readFileSync(workspaceFile(file).fsPath, "utf8");

/**
 * Reads `.field-ownership.yaml`, and throws while the editor still saves it. The text is on the disk before the save
 * ends, and until then closing the file would ask, and deleting it would fail the save.
 */
export function readSavedConfig(): string {
  const file = ".field-ownership.yaml";
  const document = vscode.workspace.textDocuments.find(({ uri }) => uri.fsPath === workspaceFile(file).fsPath);
  assert.ok(!document?.isDirty, `${file} is not saved yet`);
  return readFromDisk(file);
}

/** Waits until the saved `.field-ownership.yaml` ends with this text. */
export function expectEntry(text: string): Promise<void> {
  return eventually("the entry", () => {
    const config = readSavedConfig();
    assert.ok(config.endsWith(text), config);
  });
}

/** Runs a command line in a folder of the workspace, and returns its output. */
export async function runInShell(command: string, folder = ""): Promise<string> {
  return (await promisify(exec)(command, { cwd: workspaceFile(folder).fsPath })).stdout;
}

/** Replaces the first occurrence of a text, without saving. */
export async function replace(document: vscode.TextDocument, from: string, to: string): Promise<void> {
  const edit = new vscode.WorkspaceEdit();
  const start = document.offsetAt(placeOf(document, from));
  edit.replace(
    document.uri,
    new vscode.Range(document.positionAt(start), document.positionAt(start + from.length)),
    to,
  );
  assert.ok(await vscode.workspace.applyEdit(edit));
}

export const git = (...args: readonly string[]): void => runGit(workspaceFile("").fsPath, ...args);

/** Our findings as "line: text under the squiggle", 1-based, in order. */
export function squiggles(document: vscode.TextDocument): string[] {
  return findings(document).map(({ range }) => `${range.start.line + 1}: ${document.getText(range)}`);
}

/** Our findings, apart from the hint that every field gets which was left to another manager. */
export function findings(document: vscode.TextDocument): vscode.Diagnostic[] {
  return listDiagnostics(document).filter((diagnostic) => !isHandOverNote(diagnostic));
}

export function listHandOverNotes(document: vscode.TextDocument): string[] {
  return listDiagnostics(document)
    .filter(isHandOverNote)
    .map(({ message }) => message);
}

function isHandOverNote({ code, severity }: vscode.Diagnostic): boolean {
  return (
    (typeof code === "object" ? code.value : code) === "keeps-field" && severity === vscode.DiagnosticSeverity.Hint
  );
}

function listDiagnostics(document: vscode.TextDocument): vscode.Diagnostic[] {
  return vscode.languages
    .getDiagnostics(document.uri)
    .filter(({ source }) => source === "field-ownership")
    .sort((a, b) => a.range.start.compareTo(b.range.start));
}

/** The position of a text in a document. */
export function placeOf(document: vscode.TextDocument, text: string): vscode.Position {
  const offset = document.getText().indexOf(text);
  if (offset < 0) throw new Error(`${document.fileName} lacks ${text}`);
  return document.positionAt(offset);
}

/** Puts the cursor before a text of the active editor and scrolls there. */
export function putCaret(document: vscode.TextDocument, text: string): void {
  const editor = vscode.window.activeTextEditor;
  if (editor?.document !== document) throw new Error(`${document.fileName} is not in the active editor`);
  const place = placeOf(document, text);
  editor.selection = new vscode.Selection(place, place);
  editor.revealRange(editor.selection, vscode.TextEditorRevealType.InCenter);
}

/**
 * Opens the hover at a text of the active editor, as by keyboard, and waits until it says this; then clicks on that
 * link in it, if any.
 */
export async function openHover(
  document: vscode.TextDocument,
  text: string,
  expected: string,
  link?: string,
): Promise<void> {
  putCaret(document, text);
  await settle(document);
  await showHover(expected);
  if (link !== undefined) await click(".monaco-hover a", link);
}

/** Waits until the server has answered for the document's lenses, and the editor has drawn them. */
export async function settle(document: vscode.TextDocument, milliseconds?: number): Promise<void> {
  await vscode.commands.executeCommand("vscode.executeCodeLensProvider", document.uri);
  await standsStill(milliseconds);
}

/**
 * Opens the quick fix menu at a text, and waits until its first row says this. A move of the cursor makes VS Code look
 * for code actions 250 ms later, and after an earlier menu 500 ms later still. That cancels a request by keyboard that
 * is waiting for its answer, and no event announces it.
 */
export async function openQuickFixes(document: vscode.TextDocument, text: string, expected: string): Promise<void> {
  putCaret(document, text);
  await fixes(document, text);
  await settle(document, 900);
  await press("Control+.");
  await shows(".action-widget .monaco-list-row.focused", expected);
}

/** Chooses a quick fix by keyboard, as the menu ignores a mouse that has not moved within it. */
export async function chooseQuickFix(
  document: vscode.TextDocument,
  text: string,
  title: string,
  pictureName: string,
): Promise<void> {
  const fixRow = ".action-widget .monaco-list-row";
  await eventually(title, async () => (await fixes(document, text)).some((fix) => fix.title.includes(title)));
  await openQuickFixes(document, text, "");
  await picture(pictureName);
  const index = (await textsOf(`${fixRow}.action`)).findIndex((each) => each.includes(title));
  for (let step = 0; step < index; step++) await press("ArrowDown");
  await shows(`${fixRow}.focused`, title);
  await press("Enter");
}

/** Opens the hover at the cursor. */
export async function showHover(expected: string): Promise<void> {
  await vscode.commands.executeCommand("editor.action.showHover", { focus: "noAutoFocus" });
  await shows(".monaco-hover .hover-contents", expected);
}

/** Waits until the hover for a text contains `expected`, and returns the whole hover. */
export function hover(document: vscode.TextDocument, text: string, expected: string): Promise<string> {
  return eventually(`a hover on ${text} with "${expected}"`, async () => {
    const said = await hoverNow(document, text);
    if (!said.includes(expected)) throw new Error(`the hover says: ${said}`);
    return said;
  });
}

export async function hoverNow(document: vscode.TextDocument, text: string): Promise<string> {
  const hovers = await vscode.commands.executeCommand<vscode.Hover[]>(
    "vscode.executeHoverProvider",
    document.uri,
    placeOf(document, text),
  );
  return hovers
    .flatMap(({ contents }) => contents)
    .map((content) => (typeof content === "string" ? content : content.value))
    .join("\n");
}

/** The quick fixes at a text. */
export async function fixes(document: vscode.TextDocument, text: string): Promise<vscode.CodeAction[]> {
  const at = placeOf(document, text);
  return vscode.commands.executeCommand<vscode.CodeAction[]>(
    "vscode.executeCodeActionProvider",
    document.uri,
    new vscode.Range(at, at),
    vscode.CodeActionKind.QuickFix.value,
    10,
  );
}

/** Applies the quick fix whose title starts with this text. */
export async function applyFix(document: vscode.TextDocument, text: string, title: string): Promise<void> {
  const found = await fixes(document, text);
  const fix = found.find((action) => action.title.startsWith(title));
  if (fix === undefined) throw new Error(`no fix "${title}" among: ${found.map((action) => action.title).join(", ")}`);
  if (fix.edit !== undefined) await vscode.workspace.applyEdit(fix.edit);
  if (fix.command !== undefined)
    await vscode.commands.executeCommand(fix.command.command, ...(fix.command.arguments ?? []));
}

/** Opens the live object at a text of its manifest, once the server knows it. */
export async function openLiveObject(file: string, text: string): Promise<vscode.TextDocument> {
  const manifest = await open(file);
  putCaret(manifest, text);
  await eventually("the owners", async () =>
    assert.match(await hoverNow(manifest, text), /Set by|\b(Apply|Update)(\)|,| ·)|by a server-side apply|\[Compare\]/),
  );
  await vscode.commands.executeCommand("fieldOwnership.openLiveObject");
  return await eventually("the live object", () => {
    const shown = vscode.window.activeTextEditor?.document;
    return shown?.uri.scheme === "field-ownership" && shown;
  });
}

const themes = {
  light: ["Default Light Modern", ".vs"],
  dark: ["Default Dark Modern", ".vs-dark"],
  contrast: ["Default High Contrast", ".hc-black"],
} as const;

export async function inTheme(shade: keyof typeof themes): Promise<void> {
  const [theme, mark] = themes[shade];
  await vscode.workspace.getConfiguration("workbench").update("colorTheme", theme, vscode.ConfigurationTarget.Global);
  await shows(`.monaco-workbench${mark}`, "");
}

/** Saves a screenshot in a light and in a dark theme. */
export async function pictures(name: string): Promise<void> {
  for (const shade of ["light", "dark"] as const) {
    await inTheme(shade);
    await picture(`${name}-${shade}`);
  }
}

/** Waits until the status item names this field manager; its tooltip is also its label. */
export const appliedAs = (manager: string): Promise<unknown> => shows(`.statusbar [aria-label*="as ${manager}"]`, "");

export const statusItem = '.statusbar-item[id$="fieldOwnership.status"]';

/** Puts the mouse on the status item until its tooltip says this. */
export async function showTooltip(status: string, expected: string): Promise<void> {
  await hoverOver(statusItem, status);
  await shows(".monaco-hover", expected);
}

/** A row of the open menu. A closing menu stays visible for a moment, but takes no keys. */
export const row = ".quick-input-widget:not(.quick-input-widget-closing) .monaco-list-row";

/** Opens the status item's menu with a click, and clicks on one row after the other. */
export async function chooseInMenu(status: string, ...rows: readonly string[]): Promise<void> {
  await click(statusItem, status);
  for (const text of rows) await click(row, text);
}

/** Chooses a row of the open menu by keyboard. */
export async function typeInMenu(text: string): Promise<void> {
  await shows(row, text);
  await type(text);
  await shows(`${row}.focused`, text);
  await press("Enter");
}

/** Confirms the dialog of "Connect to Cluster", and returns the dialog's text. */
export async function agreeToConnect(context: string): Promise<string> {
  const dialog = ".monaco-dialog-box";
  const question = await textOf(dialog, `Connect to ${context}?`);
  await picture(`connect-${context}`);
  await click(`${dialog} .monaco-button`, "Connect");
  return question;
}
