/** The commands of a contested field's lens, hover and quick fixes. */

import * as vscode from "vscode";
import {
  copyApplyCommand,
  type ResolveFieldParams,
  type Review,
  type ReviewScope,
  resolveFieldCommand,
  resolveFieldRequest,
  reviewCommand,
  reviewRequest,
  saveEditedCommand,
} from "../../shared/protocol/review.ts";
import type { FeatureHost } from "../feature.ts";
import { editFiles, listUnsavedDocuments, revealAndSaveEdits } from "../fixes/editedFiles.ts";
import { notify } from "../plainText.ts";

export function registerFieldCommands(host: FeatureHost): void {
  async function resolveField(params: ResolveFieldParams): Promise<void> {
    const progress = { location: vscode.ProgressLocation.Window, title: "Trying the resolution" };
    const resolved = await vscode.window.withProgress(progress, () => host.request(resolveFieldRequest, params));
    if (resolved === null) return openReview(params);
    const { files, message } = resolved;
    if (!(await editFiles(files))) return;
    await revealAndSaveEdits(files.map(({ uri }) => uri));
    if (message !== undefined) void notify(message);
  }

  async function copyApply(scope: ReviewScope): Promise<void> {
    const review = await host.request(reviewRequest, scope);
    const line = "problem" in review ? undefined : findOnlyCommand(review);
    if (line === undefined) return vscode.commands.executeCommand(reviewCommand, scope);
    await vscode.env.clipboard.writeText(line);
    vscode.window.setStatusBarMessage("Copied the forced apply", 5_000);
  }

  host.register(
    vscode.commands.registerCommand(resolveFieldCommand, resolveField),
    vscode.commands.registerCommand(copyApplyCommand, copyApply),
    vscode.commands.registerCommand(saveEditedCommand, revealAndSaveEdits),
  );
}

async function openReview({ uri, unitName, field, intent }: ResolveFieldParams): Promise<void> {
  const scope: ReviewScope = { uri, focus: { unitName, field }, choices: { [field]: intent } };
  await vscode.commands.executeCommand(reviewCommand, scope);
}

/** The command line of a review that has nothing to edit, to save or to warn of. */
function findOnlyCommand({ verdict, caution, files, sourceUris, folderWarning, steps }: Review): string | undefined {
  const isSaved = files.length === 0 && listUnsavedDocuments(sourceUris).length === 0;
  const isReady = verdict.outcome === "succeeds" && isSaved && (folderWarning ?? caution) === undefined;
  const [step] = steps;
  return isReady && steps.length === 1 && step?.kind === "command" && step.note === undefined ? step.line : undefined;
}
