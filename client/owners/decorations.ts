/**
 * Editor decorations that show field managers: a note at the end of the current line, the live value on each contested
 * line, and a toggleable column like Git blame.
 */
import * as vscode from "vscode";
import { showStatusMenuCommand } from "../../shared/messages.ts";
import { type LineOwners, lineOwnersRequest, liveValuesRequest } from "../../shared/protocol/owners.ts";
import type { Settings } from "../../shared/settings.ts";
import { debounce } from "../debounce.ts";
import { isSyncedWithServer } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { notify } from "../plainText.ts";
import { completeWalkthroughStep } from "../walkthrough.ts";
import type { ManagerColorLookup } from "./colors.ts";
import { buildOwnerColumn, type OwnerColumn } from "./column.ts";

const debounceMs = 150;
/** Lines decorated above and below the viewport, so that scrolling does not shift the text. */
const marginLines = 200;

export function registerOwnerDecorations(host: FeatureHost, getColor: ManagerColorLookup): void {
  const { createTextEditorDecorationType } = vscode.window;
  const noteDecoration = createTextEditorDecorationType({
    after: { margin: "0 0 0 3ch", fontStyle: "italic" },
  });
  const columnDecoration = host.register(createTextEditorDecorationType({}));
  const highlightDecoration = createTextEditorDecorationType({
    isWholeLine: true,
    backgroundColor: new vscode.ThemeColor("editor.wordHighlightBackground"),
  });
  let isColumnVisible = false;

  /** Updates one editor's decorations, and returns whether any of the requested lines has a field manager. */
  async function decorateEditor(editor: vscode.TextEditor, isCurrent: () => boolean): Promise<boolean> {
    const { document } = editor;
    const configuration = vscode.workspace.getConfiguration("fieldOwnership");
    const inlineMode = configuration.get<Settings["owners.inline"]>("owners.inline");
    const cursorLine = editor.selection.active.line;
    const needsViewport = isColumnVisible || inlineMode === "all";
    const firstLine = needsViewport ? getFirstDecoratedLine(editor) : cursorLine;
    const lastLine = needsViewport ? getLastDecoratedLine(editor) : cursorLine;
    const { version } = document;
    const params = { uri: document.uri.toString(), firstLine, lastLine };
    const owners = isColumnVisible || inlineMode !== "off" ? await host.request(lineOwnersRequest, params) : [];
    const viewport = { ...params, firstLine: getFirstDecoratedLine(editor), lastLine: getLastDecoratedLine(editor) };
    const liveValues = configuration.get("owners.liveValues") ? await host.request(liveValuesRequest, viewport) : [];
    if (!isCurrent() || document.version !== version) return owners.length > 0;

    const linesWithNotes = owners.filter(
      ({ line, isRepeated }) => inlineMode !== "off" && (line === cursorLine || (inlineMode === "all" && !isRepeated)),
    );
    // The lens of a contested line names its manager, so the live value replaces the note.
    const notesByLine = new Map([
      ...linesWithNotes.map(({ line, note }) => [line, note] as const),
      ...liveValues.map(({ line, text }) => [line, text] as const),
    ]);
    const lostLines = new Set(liveValues.filter(({ isLost }) => isLost).map(({ line }) => line));
    editor.setDecorations(
      noteDecoration,
      [...notesByLine].flatMap(([line, note]) => toInlineNote(document, line, note, lostLines.has(line))),
    );
    const ownersByLine = new Map(isColumnVisible ? owners.map((lineOwners) => [lineOwners.line, lineOwners]) : []);
    const columnLines =
      ownersByLine.size === 0 ? [] : Array.from({ length: lastLine - firstLine + 1 }, (_, index) => firstLine + index);
    const column = buildOwnerColumn([...ownersByLine.values()], editor.visibleRanges[0]?.start.line ?? 0);
    editor.setDecorations(
      columnDecoration,
      columnLines.map((line) => toOwnerColumnCell(line, ownersByLine.get(line), column, getColor)),
    );
    const selectedManager = ownersByLine.get(cursorLine)?.others[0];
    const highlightedLines =
      selectedManager === undefined ? [] : owners.filter(({ others }) => others.includes(selectedManager));
    editor.setDecorations(
      highlightDecoration,
      highlightedLines.map(({ line }) => new vscode.Range(line, 0, line, 0)),
    );
    return owners.length > 0;
  }

  async function decorateVisibleEditors(isCurrent: () => boolean): Promise<boolean> {
    const editors = host.isServerStarted()
      ? vscode.window.visibleTextEditors.filter(({ document }) => isSyncedWithServer(document))
      : [];
    return (await Promise.all(editors.map((editor) => decorateEditor(editor, isCurrent)))).includes(true);
  }

  async function toggleOwnerColumn(): Promise<void> {
    isColumnVisible = !isColumnVisible;
    const hasOwners = await decorateVisibleEditors(() => true);
    if (isColumnVisible && hasOwners) completeWalkthroughStep("owners");
    else if (isColumnVisible) void explainMissingOwners();
  }

  const debouncedUpdate = debounce(
    host,
    debounceMs,
    async (isCurrent) => void (await decorateVisibleEditors(isCurrent)),
  );
  host.register(
    noteDecoration,
    highlightDecoration,
    vscode.commands.registerCommand("fieldOwnership.toggleOwners", toggleOwnerColumn),
    host.serverResults.event(debouncedUpdate.schedule),
    vscode.window.onDidChangeVisibleTextEditors(debouncedUpdate.schedule),
    vscode.window.onDidChangeTextEditorSelection(({ textEditor }) => debouncedUpdate.scheduleFor(textEditor.document)),
    vscode.window.onDidChangeTextEditorVisibleRanges(({ textEditor }) =>
      debouncedUpdate.scheduleFor(textEditor.document),
    ),
    vscode.workspace.onDidChangeTextDocument(({ document }) => debouncedUpdate.scheduleFor(document)),
    vscode.workspace.onDidChangeConfiguration(debouncedUpdate.schedule),
  );
}

async function explainMissingOwners(): Promise<void> {
  const explanation = "No owners to show yet. They appear once a manifest is compared with its live object.";
  if (await notify(explanation, { button: "Show Menu" })) await vscode.commands.executeCommand(showStatusMenuCommand);
}

function getFirstDecoratedLine({ visibleRanges }: vscode.TextEditor): number {
  const firstVisibleLine = visibleRanges[0]?.start.line ?? 0;
  return Math.max(0, firstVisibleLine - marginLines);
}

function getLastDecoratedLine({ visibleRanges, document }: vscode.TextEditor): number {
  const lastVisibleLine = visibleRanges.at(-1)?.end.line ?? 0;
  return Math.min(document.lineCount - 1, lastVisibleLine + marginLines);
}

function toInlineNote(
  document: vscode.TextDocument,
  line: number,
  note: string | undefined,
  isWarning: boolean,
): vscode.DecorationOptions[] {
  const { end } = document.lineAt(line).range;
  const color = new vscode.ThemeColor(isWarning ? "editorWarning.foreground" : "editorCodeLens.foreground");
  return note === undefined
    ? []
    : [{ range: new vscode.Range(end, end), renderOptions: { after: { contentText: note, color } } }];
}

/** Lines without a manager get an empty cell, which keeps the text aligned. */
function toOwnerColumnCell(
  line: number,
  owners: LineOwners | undefined,
  { width, labelsByLine }: OwnerColumn,
  getColor: ManagerColorLookup,
): vscode.DecorationOptions {
  const otherManager = owners?.others[0];
  const before = {
    contentText: owners === undefined ? "\u00a0" : `▎${labelsByLine.get(line) ?? ""}`,
    width: `${width + 3}ch`,
    color: getColor(otherManager),
    fontWeight: otherManager === undefined ? "normal" : "bold",
  };
  return { range: new vscode.Range(line, 0, line, 0), renderOptions: { before } };
}
