/** Previews fixes as a diff of a file and its fixed text. The file changes only when the user clicks the diff's write button. */

import path from "node:path";
import * as vscode from "vscode";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { type CopyToClipboardParams, copyToClipboardCommand, type PreviewFixesParams, previewFixesCommand } from "../../shared/messages.ts";
import { toRange } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { notify } from "../plainText.ts";
import { createReadOnlyTextProvider } from "../readOnlyTexts.ts";

/** The URI scheme of the diff's fixed side. The menus in package.json refer to it. */
const scheme = "field-ownership-fixed";
const fileChangedMessage = "The file changed after the preview opened. Nothing was written: run the command again.";

export interface FixPreview {
  /**
   * Replaces the previewed edits with the result of `loadParams`, or closes the diff if that is undefined. Updates run in order, and
   * `write` waits for them.
   */
  update(loadParams: () => Promise<PreviewFixesParams | undefined>): Promise<void>;
  write(): Promise<void>;
  close(): Promise<void>;
}

/** Opens the diff; undefined if the file has changed since the edits were computed. */
type OpenFixPreview = (params: PreviewFixesParams, onClose?: () => void) => Promise<FixPreview | undefined>;

export function registerFixPreviews(host: FeatureHost): OpenFixPreview {
  const fixedTextProvider = createReadOnlyTextProvider(host, scheme);
  /** The open diffs, by the URI of the fixed text. */
  const openPreviews = new Map<string, FixPreview>();

  async function open(initialParams: PreviewFixesParams, onClose?: () => void): Promise<FixPreview | undefined> {
    if ((await findUnchangedDocument(initialParams)) === undefined) return undefined;
    // A field may be removed by editing only another file, such as a template.
    const { uri } = listEditedFiles(initialParams)[0] ?? initialParams;
    const document = await vscode.workspace.openTextDocument(vscode.Uri.parse(uri));
    const computeFixedText = (params: PreviewFixesParams): string =>
      applyFixToText(document, listEditedFiles(params).find((file) => file.uri === uri)?.edits ?? []);
    const fixedUri = document.uri.with({ scheme, query: document.uri.scheme });
    const key = fixedUri.toString();
    await openPreviews.get(key)?.close();
    let latestParams = Promise.resolve<PreviewFixesParams | undefined>(initialParams);
    const preview: FixPreview = {
      async update(loadParams) {
        latestParams = latestParams.then(loadParams, loadParams);
        const params = await latestParams;
        if (params === undefined || (await findUnchangedDocument(initialParams)) === undefined) await preview.close();
        else fixedTextProvider.setText(fixedUri, computeFixedText(params));
      },
      async write() {
        const params = await latestParams;
        const unchangedDocument = await findUnchangedDocument(initialParams);
        if (unchangedDocument !== undefined && params !== undefined) await writeFixes(unchangedDocument, params);
        // The file has its own editor by now, so closing the diff does not close the document.
        await preview.close();
      },
      async close() {
        if (openPreviews.get(key) !== preview) return;
        openPreviews.delete(key);
        onClose?.();
        await vscode.window.tabGroups.close(findDiffTabs(key));
      },
    };
    fixedTextProvider.setText(fixedUri, computeFixedText(initialParams));
    const title = `${initialParams.title}: ${path.posix.basename(document.uri.path)}`;
    await vscode.commands.executeCommand("vscode.diff", document.uri, fixedUri, title, { preview: true });
    openPreviews.set(key, preview);
    return preview;
  }

  /**
   * Writes the previewed fixes to the file. The diff's button passes the URI of the fixed text; from the command palette, the active diff
   * is used.
   */
  async function writePreviewedFixes(clickedUri?: vscode.Uri): Promise<void> {
    const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
    const fixedUri = clickedUri ?? (input instanceof vscode.TabInputTextDiff ? input.modified : undefined);
    if (fixedUri !== undefined) await openPreviews.get(fixedUri.toString())?.write();
  }

  host.register(
    vscode.commands.registerCommand(previewFixesCommand, async (params: PreviewFixesParams) => void (await open(params))),
    vscode.commands.registerCommand("fieldOwnership.writeFixes", writePreviewedFixes),
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      for (const [key, preview] of openPreviews) if (closed.length > 0 && findDiffTabs(key).length === 0) void preview.close();
    }),
  );
  return open;
}

function listEditedFiles(params: PreviewFixesParams): readonly Pick<PreviewFixesParams, "uri" | "edits">[] {
  return [params, ...(params.furtherFiles ?? [])].filter(({ edits }) => edits.length > 0);
}

async function writeFixes(document: vscode.TextDocument, params: PreviewFixesParams): Promise<void> {
  const { furtherFiles = [], copies } = params;
  if (listEditedFiles(params).length === 0) return;
  const isWritten = await (furtherFiles.length === 0 ? applyEditsToFile(document, params) : applyEditsToFiles(params));
  if (!isWritten || copies === undefined) return;
  await vscode.commands.executeCommand(copyToClipboardCommand, { text: copies, runsBeforeApply: true } satisfies CopyToClipboardParams);
}

/** Applies edits through the file's editor, so that read-only files are respected. Like every fix, it leaves saving to the user. */
async function applyEditsToFile(document: vscode.TextDocument, { edits, version }: PreviewFixesParams): Promise<boolean> {
  const editor = await vscode.window.showTextDocument(document);
  await editor.edit((builder) => {
    for (const { range, newText } of edits) builder.replace(toRange(range), newText);
  });
  if (document.version === version) void notify("This file is read-only.");
  return document.version !== version;
}

/** Edits all files in one undo step, or none if one of them has changed. */
async function applyEditsToFiles(params: PreviewFixesParams): Promise<boolean> {
  for (const { uri, text } of params.furtherFiles ?? []) {
    if ((await vscode.workspace.openTextDocument(vscode.Uri.parse(uri))).getText() === text) continue;
    void notify(fileChangedMessage);
    return false;
  }
  const [files, workspaceEdit] = [listEditedFiles(params), new vscode.WorkspaceEdit()];
  for (const { uri, edits } of files)
    for (const { range, newText } of edits) workspaceEdit.replace(vscode.Uri.parse(uri), toRange(range), newText);
  await vscode.window.showTextDocument(vscode.Uri.parse((files[0] ?? params).uri));
  return vscode.workspace.applyEdit(workspaceEdit);
}

/** Returns the document if it hasn't changed since the edits were computed. */
async function findUnchangedDocument({ uri, version }: PreviewFixesParams): Promise<vscode.TextDocument | undefined> {
  const document = await vscode.workspace.openTextDocument(vscode.Uri.parse(uri));
  if (document.version === version) return document;
  void notify(fileChangedMessage);
  return undefined;
}

function applyFixToText(document: vscode.TextDocument, edits: PreviewFixesParams["edits"]): string {
  const offsetEdits = edits.map(({ range, newText }) => {
    const { start, end } = toRange(range);
    return { range: { start: document.offsetAt(start), end: document.offsetAt(end) }, newText };
  });
  return applyEdits(document.getText(), offsetEdits);
}

function findDiffTabs(fixedUri: string): readonly vscode.Tab[] {
  const tabs = vscode.window.tabGroups.all.flatMap((group) => group.tabs);
  return tabs.filter(({ input }) => input instanceof vscode.TabInputTextDiff && input.modified.toString() === fixedUri);
}
