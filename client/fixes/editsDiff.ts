/** Shows edits that are not made yet, as a diff of the files and their edited texts. */

import path from "node:path";
import * as vscode from "vscode";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import type { EditedFile } from "../../shared/protocol/review.ts";
import { toRange } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { createReadOnlyTextProvider } from "../readOnlyTexts.ts";
import { getNewFileText, isNewFile, openDocument } from "./editedFiles.ts";

/** The URI scheme of the diff's edited side. The menus in package.json refer to it. */
const scheme = "field-ownership-fixed";

/** The diff of proposed edits. Only one is open at a time. */
export interface EditsDiff {
  /** Opens the diff in the active editor group, or updates it if it shows the same files. */
  show(title: string, files: readonly EditedFile[]): Promise<void>;
  /** Whether the open diff already shows these files. If so, `show` updates it without taking the focus. */
  shows(title: string, files: readonly EditedFile[]): boolean;
  isOpen(): boolean;
  close(): Promise<void>;
}

export function createEditsDiff(host: FeatureHost): EditsDiff {
  const textProvider = createReadOnlyTextProvider(host, scheme);
  let shownTitle: string | undefined;

  /** The API has no input type for a diff of several files, so a tab is known by its title. */
  function findTabs(): readonly vscode.Tab[] {
    return vscode.window.tabGroups.all
      .flatMap(({ tabs }) => tabs)
      .filter(({ label }) => shownTitle !== undefined && label.startsWith(shownTitle));
  }

  const isOpen = (): boolean => findTabs().length > 0;
  const shows = (title: string, files: readonly EditedFile[]): boolean =>
    isOpen() && composeTitle(title, files) === shownTitle;
  const close = async (): Promise<void> => void (await vscode.window.tabGroups.close(findTabs(), true));

  return {
    isOpen,
    shows,
    close,
    async show(title, files) {
      const isShown = shows(title, files);
      if (!isShown) await close();
      const sides: (readonly [original: vscode.Uri, edited: vscode.Uri])[] = [];
      for (const file of files) {
        const document = (await isNewFile(file)) ? undefined : await openDocument(file.uri);
        const uri = document?.uri ?? vscode.Uri.parse(file.uri);
        const editedUri = uri.with({ scheme, query: uri.scheme });
        const originalUri = document?.uri ?? editedUri.with({ query: "new" });
        if (document === undefined) textProvider.setText(originalUri, "");
        textProvider.setText(editedUri, document === undefined ? getNewFileText(file) : applyToText(document, file));
        sides.push([originalUri, editedUri]);
      }
      if (isShown || sides.length === 0) return;
      shownTitle = composeTitle(title, files);
      const resources = sides.map(([original, edited]) => [original, original, edited]);
      if (sides.length === 1)
        await vscode.commands.executeCommand("vscode.diff", ...sides.flat(), shownTitle, { preview: false });
      else await vscode.commands.executeCommand("vscode.changes", shownTitle, resources);
    },
  };
}

function composeTitle(title: string, files: readonly EditedFile[]): string {
  return `${title}: ${files.map(({ uri }) => path.posix.basename(vscode.Uri.parse(uri).path)).join(", ")}`;
}

/**
 * Returns the text with the edits applied, or the current text if the document has changed since they were computed.
 */
function applyToText(document: vscode.TextDocument, { text, edits }: EditedFile): string {
  if (document.getText() !== text) return document.getText();
  const offsetEdits = edits.map(({ range, newText }) => {
    const { start, end } = toRange(range);
    return { range: { start: document.offsetAt(start), end: document.offsetAt(end) }, newText };
  });
  return applyEdits(text, offsetEdits);
}
