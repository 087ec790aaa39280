/** Previews fixes as a diff of the files and their fixed texts. The files change only when the user clicks the write button. */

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
  /** The open diffs, by the URI of their first fixed text. */
  const openPreviews = new Map<string, { readonly preview: FixPreview; readonly isClosed: () => boolean }>();

  function showFixedTexts(documents: readonly vscode.TextDocument[], params: PreviewFixesParams): void {
    for (const document of documents) {
      const edits = listEditedFiles(params).find(({ uri }) => isUriOf(document, uri))?.edits ?? [];
      fixedTextProvider.setText(toFixedUri(document), applyFixToText(document, edits));
    }
  }

  async function open(initialParams: PreviewFixesParams, onClose?: () => void): Promise<FixPreview | undefined> {
    if ((await findUnchangedDocument(initialParams)) === undefined) return undefined;
    // A field may be removed by editing only another file, such as a template.
    const firstDocument = await openDocument(listEditedFiles(initialParams)[0] ?? initialParams);
    const key = toFixedUri(firstDocument).toString();
    await openPreviews.get(key)?.preview.close();
    let documents = await addEditedDocuments([firstDocument], initialParams);
    let latestParams = Promise.resolve<PreviewFixesParams | undefined>(initialParams);
    const findTabs = (): readonly vscode.Tab[] => findDiffTabs(key, composeDiffTitle(initialParams.title, documents));
    let isReopening = false;

    /** A diff cannot gain a file, so it is replaced. */
    async function showUpdate(params: PreviewFixesParams): Promise<void> {
      const [shownDocuments, shownTabs] = [documents, findTabs()];
      const newDocuments = await addEditedDocuments(shownDocuments, params);
      showFixedTexts(newDocuments, params);
      if (newDocuments.length === shownDocuments.length) return;
      isReopening = true;
      try {
        documents = newDocuments;
        await openDiff(initialParams.title, documents);
        await vscode.window.tabGroups.close(listTabs().filter((tab) => shownTabs.includes(tab)));
      } finally {
        isReopening = false;
      }
    }

    const preview: FixPreview = {
      async update(loadParams) {
        const loadAndShow = async (): Promise<PreviewFixesParams | undefined> => {
          const params = await loadParams();
          if (openPreviews.get(key)?.preview !== preview) return undefined;
          const isCurrent = params !== undefined && (await findUnchangedDocument(initialParams)) !== undefined;
          await (isCurrent ? showUpdate(params) : preview.close());
          return isCurrent ? params : undefined;
        };
        latestParams = latestParams.then(loadAndShow, loadAndShow);
        await latestParams;
      },
      async write() {
        const params = await latestParams;
        const unchangedDocument = params && (await findUnchangedDocument(initialParams));
        if (unchangedDocument !== undefined && params !== undefined) await writeFixes(unchangedDocument, params);
        // The file has its own editor by now, so closing the diff does not close the document.
        await preview.close();
      },
      async close() {
        if (openPreviews.get(key)?.preview !== preview) return;
        openPreviews.delete(key);
        onClose?.();
        await vscode.window.tabGroups.close(findTabs());
      },
    };
    showFixedTexts(documents, initialParams);
    await openDiff(initialParams.title, documents);
    openPreviews.set(key, { preview, isClosed: () => !isReopening && findTabs().length === 0 });
    return preview;
  }

  /**
   * Writes the previewed fixes to the file. The diff's button passes the URI of the fixed text; from the command palette, the active diff
   * is used.
   */
  async function writePreviewedFixes(clickedUri?: vscode.Uri): Promise<void> {
    const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
    const fixedUri = clickedUri ?? (input instanceof vscode.TabInputTextDiff ? input.modified : undefined);
    if (fixedUri !== undefined) await openPreviews.get(fixedUri.toString())?.preview.write();
  }

  host.register(
    vscode.commands.registerCommand(previewFixesCommand, async (params: PreviewFixesParams) => void (await open(params))),
    vscode.commands.registerCommand("fieldOwnership.writeFixes", writePreviewedFixes),
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      for (const { preview, isClosed } of openPreviews.values()) if (closed.length > 0 && isClosed()) void preview.close();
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

/**
 * Edits all files in one undo step, or none if one of them has changed. As after a rename, VS Code saves them if there are several: an
 * apply would otherwise miss the files that are not in front.
 */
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
  return vscode.workspace.applyEdit(workspaceEdit, { isRefactoring: true });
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

function openDocument({ uri }: { readonly uri: string }): Thenable<vscode.TextDocument> {
  return vscode.workspace.openTextDocument(vscode.Uri.parse(uri));
}

/** The server may encode a path differently than VS Code does. */
function isUriOf(document: vscode.TextDocument, uri: string): boolean {
  return vscode.Uri.parse(uri).toString() === document.uri.toString();
}

async function addEditedDocuments(
  documents: readonly vscode.TextDocument[],
  params: PreviewFixesParams,
): Promise<readonly vscode.TextDocument[]> {
  return [...new Set([...documents, ...(await Promise.all(listEditedFiles(params).map(openDocument)))])];
}

function toFixedUri({ uri }: vscode.TextDocument): vscode.Uri {
  return uri.with({ scheme, query: uri.scheme });
}

function composeDiffTitle(title: string, documents: readonly vscode.TextDocument[]): string {
  return `${title}: ${documents.map(({ uri }) => path.posix.basename(uri.path)).join(", ")}`;
}

/** Several files are shown below each other in one tab. */
async function openDiff(fixTitle: string, documents: readonly vscode.TextDocument[]): Promise<void> {
  const title = composeDiffTitle(fixTitle, documents);
  const [document, secondDocument] = documents;
  if (document !== undefined && secondDocument === undefined)
    await vscode.commands.executeCommand("vscode.diff", document.uri, toFixedUri(document), title, { preview: true });
  else
    await vscode.commands.executeCommand(
      "vscode.changes",
      title,
      documents.map((each) => [each.uri, each.uri, toFixedUri(each)]),
    );
}

function listTabs(): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all.flatMap((group) => group.tabs);
}

/** The API has no input type for a diff of several files, so that tab is known by its title. */
function findDiffTabs(fixedUri: string, title: string): readonly vscode.Tab[] {
  return listTabs().filter(({ input, label }) =>
    input instanceof vscode.TabInputTextDiff ? input.modified.toString() === fixedUri : label.startsWith(title),
  );
}
