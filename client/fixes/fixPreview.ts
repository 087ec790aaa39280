/** Previews "Fix all" as a diff. The file changes only when the user clicks the write button. */

import * as vscode from "vscode";
import { type PreviewFixesParams, previewFixesCommand } from "../../shared/messages.ts";
import type { EditedFile } from "../../shared/protocol/review.ts";
import type { FeatureHost } from "../feature.ts";
import { notify } from "../plainText.ts";
import { editFiles, openDocument } from "./editedFiles.ts";
import type { EditsDiff } from "./editsDiff.ts";

export function registerFixPreviews(host: FeatureHost, diff: EditsDiff): void {
  let previewed: { readonly title: string; readonly file: EditedFile } | undefined;

  async function open({ title, uri, version, edits }: PreviewFixesParams): Promise<void> {
    const document = await openDocument(uri);
    if (document.version !== version)
      return void notify("The file has changed, so nothing was written. Run the command again.");
    previewed = { title, file: { uri, text: document.getText(), edits } };
    await diff.show(title, [previewed.file]);
  }

  /** Applies the previewed edits. As with any fix of a visible file, saving is left to the user. */
  async function write(): Promise<void> {
    if (previewed === undefined || !diff.shows(previewed.title, [previewed.file])) return;
    const { file } = previewed;
    await vscode.window.showTextDocument(await openDocument(file.uri));
    await editFiles([file]);
    await diff.close();
  }

  host.register(
    vscode.commands.registerCommand(previewFixesCommand, open),
    vscode.commands.registerCommand("fieldOwnership.writeFixes", write),
  );
}
