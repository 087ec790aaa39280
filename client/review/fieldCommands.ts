/** The commands of a contested field's lens, hover and quick fixes. */

import * as vscode from "vscode";
import {
  compareFieldCommand,
  compareFieldRequest,
  type FieldParams,
  type ResolveFieldParams,
  type ReviewScope,
  resolveFieldCommand,
  resolveFieldRequest,
  reviewCommand,
  saveEditedCommand,
} from "../../shared/protocol/review.ts";
import type { FeatureHost } from "../feature.ts";
import { editFiles, saveIfHidden } from "../fixes/editedFiles.ts";
import { notify } from "../plainText.ts";
import type { DiffView } from "../preview/diffView.ts";

export function registerFieldCommands(host: FeatureHost, diffView: DiffView): void {
  async function resolveField(params: ResolveFieldParams): Promise<void> {
    const progress = { location: vscode.ProgressLocation.Window, title: "Trying the resolution" };
    const files = await vscode.window.withProgress(progress, () => host.request(resolveFieldRequest, params));
    if (files === null) return openReview(params);
    if (await editFiles(files)) await saveIfHidden(files.map(({ uri }) => uri));
  }

  async function compareField(params: FieldParams): Promise<void> {
    const comparison = await host.request(compareFieldRequest, params);
    if (comparison === null) return void notify("This field is no longer contested.");
    await diffView.open({ ...comparison, id: JSON.stringify(params) });
  }

  host.register(
    vscode.commands.registerCommand(resolveFieldCommand, resolveField),
    vscode.commands.registerCommand(compareFieldCommand, compareField),
    vscode.commands.registerCommand(saveEditedCommand, saveIfHidden),
  );
}

async function openReview({ uri, unitName, field, intent }: ResolveFieldParams): Promise<void> {
  const scope: ReviewScope = { uri, focus: { unitName, field }, choices: { [field]: intent } };
  await vscode.commands.executeCommand(reviewCommand, scope);
}
