/** Field managers beside the text: a note at the end of the current line, and a column like Git blame that a command toggles. */
import * as vscode from "vscode";
import { type LineOwners, lineOwnersRequest } from "../../shared/protocol/owners.ts";
import type { Settings } from "../../shared/settings.ts";
import { debounce } from "../debounce.ts";
import { isServed } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { notify } from "../plainText.ts";
import type { ManagerColors } from "./colors.ts";

const delayMs = 150;
/** Lines decorated above and below the viewport, so that scrolling does not shift the text. */
const marginLines = 200;
const columnWidth = 18;

export function registerOwnerDecorations(host: FeatureHost, getColor: ManagerColors): vscode.Disposable {
  const { createTextEditorDecorationType } = vscode.window;
  const notes = createTextEditorDecorationType({
    after: { color: new vscode.ThemeColor("editorCodeLens.foreground"), margin: "0 0 0 3ch", fontStyle: "italic" },
  });
  const column = createTextEditorDecorationType({ before: { width: `${columnWidth + 2}ch` } });
  const highlight = createTextEditorDecorationType({
    isWholeLine: true,
    backgroundColor: new vscode.ThemeColor("editor.wordHighlightBackground"),
  });
  let showsColumn = false;

  /** Returns whether any of the lines has a manager. */
  async function decorate(editor: vscode.TextEditor, isCurrent: () => boolean): Promise<boolean> {
    const { document } = editor;
    const mode = vscode.workspace.getConfiguration("fieldOwnership").get<Settings["owners.inline"]>("owners.inline");
    const cursor = editor.selection.active.line;
    const [firstLine, lastLine] = showsColumn || mode === "all" ? linesAroundViewport(editor) : [cursor, cursor];
    const { version } = document;
    const params = { uri: document.uri.toString(), firstLine, lastLine };
    const owners = showsColumn || mode !== "off" ? await host.request(lineOwnersRequest, params) : [];
    if (!isCurrent() || document.version !== version) return owners.length > 0;

    const noted = owners.filter(({ line, isRepeated }) => mode !== "off" && (line === cursor || (mode === "all" && !isRepeated)));
    editor.setDecorations(
      notes,
      noted.flatMap((line) => toNote(document, line)),
    );
    const byLine = new Map(showsColumn ? owners.map((lineOwners) => [lineOwners.line, lineOwners]) : []);
    const lines = byLine.size === 0 ? [] : Array.from({ length: lastLine - firstLine + 1 }, (_, index) => firstLine + index);
    editor.setDecorations(
      column,
      lines.map((line) => toColumnCell(line, byLine.get(line), getColor)),
    );
    const selected = byLine.get(cursor)?.others[0];
    const related = selected === undefined ? [] : owners.filter(({ others }) => others.includes(selected));
    editor.setDecorations(
      highlight,
      related.map(({ line }) => new vscode.Range(line, 0, line, 0)),
    );
    return owners.length > 0;
  }

  async function decorateAll(isCurrent: () => boolean): Promise<boolean> {
    const editors = host.isStarted() ? vscode.window.visibleTextEditors.filter(({ document }) => isServed(document)) : [];
    return (await Promise.all(editors.map((editor) => decorate(editor, isCurrent)))).includes(true);
  }

  async function toggleColumn(): Promise<void> {
    showsColumn = !showsColumn;
    const hasOwners = await decorateAll(() => true);
    if (showsColumn && !hasOwners) void notify("No owners to show yet. They appear once a manifest is compared with its live object.");
  }

  const update = debounce(delayMs, async (isCurrent) => void (await decorateAll(isCurrent)), host.logError);
  const updateFor = (document: vscode.TextDocument): void => (isServed(document) ? update.schedule() : undefined);
  return vscode.Disposable.from(
    notes,
    column,
    highlight,
    update,
    vscode.commands.registerCommand("fieldOwnership.toggleOwners", toggleColumn),
    host.onDidChangeAnswers(update.schedule),
    vscode.window.onDidChangeVisibleTextEditors(update.schedule),
    vscode.window.onDidChangeTextEditorSelection(({ textEditor }) => updateFor(textEditor.document)),
    vscode.window.onDidChangeTextEditorVisibleRanges(({ textEditor }) => updateFor(textEditor.document)),
    vscode.workspace.onDidChangeTextDocument(({ document }) => updateFor(document)),
    vscode.workspace.onDidChangeConfiguration(update.schedule),
  );
}

function linesAroundViewport({ visibleRanges, document }: vscode.TextEditor): readonly [number, number] {
  const [first, last] = [visibleRanges[0]?.start.line ?? 0, visibleRanges.at(-1)?.end.line ?? 0];
  return [Math.max(0, first - marginLines), Math.min(document.lineCount - 1, last + marginLines)];
}

function toNote(document: vscode.TextDocument, { line, note }: LineOwners): vscode.DecorationOptions[] {
  const { end } = document.lineAt(line).range;
  return note === undefined ? [] : [{ range: new vscode.Range(end, end), renderOptions: { after: { contentText: note } } }];
}

/** Lines without a manager get an empty cell, which keeps the text aligned. */
function toColumnCell(line: number, owners: LineOwners | undefined, getColor: ManagerColors): vscode.DecorationOptions {
  const other = owners?.others[0];
  const contentText = owners === undefined ? "\u00a0" : `▎${formatNames(owners)}`;
  const before = { contentText, color: getColor(other), fontWeight: other === undefined ? "normal" : "bold" };
  return { range: new vscode.Range(line, 0, line, 0), renderOptions: { before } };
}

function formatNames({ others, isOwn }: LineOwners): string {
  const [name = "", ...rest] = [...others, ...(isOwn ? ["this file"] : [])];
  const more = rest.length === 0 ? "" : ` +${rest.length}`;
  const space = columnWidth - more.length;
  return (name.length <= space ? name : `${name.slice(0, space - 1)}…`) + more;
}
