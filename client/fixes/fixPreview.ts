/** Previews fixes as a diff of a file and its fixed text. The file changes only when the user clicks the diff's write button. */
import path from "node:path";
import * as vscode from "vscode";
import { type PreviewParams, previewFixesCommand } from "../../shared/messages.ts";
import { notify } from "../plainText.ts";
import { createReadOnlyTexts } from "../readOnlyTexts.ts";

/** The scheme of the fixed texts; package.json's menus name it. */
const scheme = "field-ownership-fixed";
const changedMessage = "The file changed after the preview opened. Nothing was written: run the command again.";

export interface FixPreview {
  /** Shows other edits of the same text, or closes the diff if there are none. Updates run in turn, and a write waits for them. */
  update(load: () => Promise<PreviewParams | undefined>): Promise<void>;
  write(): Promise<void>;
  close(): Promise<void>;
}

interface FixPreviews extends vscode.Disposable {
  /** Opens the diff; undefined if the file has changed since the edits were computed. */
  open(params: PreviewParams, onClose?: () => void): Promise<FixPreview | undefined>;
}

export function createFixPreviews(): FixPreviews {
  const texts = createReadOnlyTexts(scheme);
  /** The open diffs, by the URI of the fixed text. */
  const openPreviews = new Map<string, FixPreview>();

  async function open(initial: PreviewParams, onClose?: () => void): Promise<FixPreview | undefined> {
    const document = await findUnchangedDocument(initial);
    if (document === undefined) return undefined;
    const fixed = document.uri.with({ scheme, query: document.uri.scheme });
    const key = fixed.toString();
    await openPreviews.get(key)?.close();
    let latest = Promise.resolve<PreviewParams | undefined>(initial);
    const preview: FixPreview = {
      async update(load) {
        latest = latest.then(load, load);
        const params = await latest;
        if (params === undefined || (await findUnchangedDocument(initial)) === undefined) await preview.close();
        else texts.put(fixed, applyFixToText(document, params));
      },
      async write() {
        const params = await latest;
        const current = await findUnchangedDocument(initial);
        if (current !== undefined && params !== undefined && params.edits.length > 0) await writeTo(current, params);
        // The file has its own editor by now, so closing the diff does not close the document.
        await preview.close();
      },
      async close() {
        if (openPreviews.get(key) !== preview) return;
        openPreviews.delete(key);
        onClose?.();
        await vscode.window.tabGroups.close(findTabs(key));
      },
    };
    texts.put(fixed, applyFixToText(document, initial));
    const title = `${initial.title}: ${path.posix.basename(document.uri.path)}`;
    await vscode.commands.executeCommand("vscode.diff", document.uri, fixed, title, { preview: true });
    openPreviews.set(key, preview);
    return preview;
  }

  /** The button passes the URI of the fixed text, the command palette nothing. */
  async function write(clicked?: vscode.Uri): Promise<void> {
    const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
    const fixed = clicked ?? (input instanceof vscode.TabInputTextDiff ? input.modified : undefined);
    if (fixed !== undefined) await openPreviews.get(fixed.toString())?.write();
  }

  const subscriptions = vscode.Disposable.from(
    texts,
    vscode.commands.registerCommand(previewFixesCommand, async (params: PreviewParams) => void (await open(params))),
    vscode.commands.registerCommand("fieldOwnership.writeFixes", write),
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      for (const [key, preview] of openPreviews) if (closed.length > 0 && findTabs(key).length === 0) void preview.close();
    }),
  );
  return { open, dispose: () => subscriptions.dispose() };
}

/** Applies edits through the file's editor, so that read-only files are respected. */
async function writeTo(document: vscode.TextDocument, { edits, version }: PreviewParams): Promise<void> {
  // Don't save a file that already has unsaved changes by the user.
  const isSaved = !document.isDirty && !document.isUntitled;
  const editor = await vscode.window.showTextDocument(document);
  await editor.edit((builder) => {
    for (const { range, newText } of edits) builder.replace(toEditorRange(range), newText);
  });
  if (document.version === version) void notify("This file is read-only.");
  else if (isSaved) await document.save();
}

/** Returns the document if it hasn't changed since the edits were computed. */
async function findUnchangedDocument({ uri, version }: PreviewParams): Promise<vscode.TextDocument | undefined> {
  const document = await vscode.workspace.openTextDocument(vscode.Uri.parse(uri));
  if (document.version === version) return document;
  void notify(changedMessage);
  return undefined;
}

function applyFixToText(document: vscode.TextDocument, { edits }: PreviewParams): string {
  const text = document.getText();
  let [fixed, offset] = ["", 0];
  for (const { range, newText } of edits) {
    const { start, end } = toEditorRange(range);
    fixed += text.slice(offset, document.offsetAt(start)) + newText;
    offset = document.offsetAt(end);
  }
  return fixed + text.slice(offset);
}

function toEditorRange({ start, end }: PreviewParams["edits"][number]["range"]): vscode.Range {
  return new vscode.Range(start.line, start.character, end.line, end.character);
}

function findTabs(fixedUri: string): readonly vscode.Tab[] {
  const tabs = vscode.window.tabGroups.all.flatMap((group) => group.tabs);
  return tabs.filter(({ input }) => input instanceof vscode.TabInputTextDiff && input.modified.toString() === fixedUri);
}
