/**
 * Offers the resolutions of each conflict in an apply preview, as code lenses and as a quick pick for keyboard use.
 * Each opens the review.
 */
import path from "node:path";
import * as vscode from "vscode";
import { formatOfferLabel, formatOfferTitle, type Intent } from "../../shared/intents.ts";
import type { ObjectDiff, PreviewProblem } from "../../shared/protocol/preview.ts";
import { type ReviewScope, reviewCommand } from "../../shared/protocol/review.ts";
import { revealSource } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { escapeUiText, notify } from "../plainText.ts";
import { diffScheme, parseDiffUri, toDiffUris } from "./diffView.ts";
import { type ApplyPreviews, isPreviewFocused, type OpenPreview } from "./previews.ts";

const chooseResolutionCommand = "fieldOwnership.chooseInPreview";
const saveSourceFilesCommand = "fieldOwnership.savePreviewed";

interface PreviewConflict {
  readonly preview: OpenPreview;
  readonly diff: ObjectDiff;
  readonly problem: PreviewProblem;
}

export function registerConflictChoices(host: FeatureHost, previews: ApplyPreviews): void {
  let lastConflictKey: string | undefined;

  async function saveSourceFiles(preview = previews.list().find(isPreviewFocused)): Promise<void> {
    if (preview === undefined) return;
    for (const document of listUnsavedSourceFiles(preview)) await document.save();
  }

  async function offerNextConflict(): Promise<void> {
    const preview = previews.list().find(isPreviewFocused);
    const conflicts =
      preview?.diffs.flatMap((diff) => (diff.problems ?? []).map((problem) => ({ preview, diff, problem }))) ?? [];
    const getKey = ({ diff, problem }: PreviewConflict): string => `${diff.id} ${problem.id}`;
    const nextConflict =
      conflicts[conflicts.findIndex((conflict) => getKey(conflict) === lastConflictKey) + 1] ?? conflicts[0];
    if (nextConflict === undefined) return void notify("This preview shows no conflicts.");
    lastConflictKey = getKey(nextConflict);
    revealConflict(nextConflict);
    await offerResolutions(nextConflict);
  }

  function provideCodeLenses({ uri }: vscode.TextDocument): vscode.CodeLens[] {
    const diffSide = parseDiffUri(uri);
    const preview = diffSide?.side === "after" ? previews.find(diffSide.tabId) : undefined;
    const diff = preview?.diffs.find(({ id }) => id === diffSide?.diffId);
    if (preview === undefined || diff === undefined) return [];
    const lenses = (diff.problems ?? []).flatMap((problem) => toResolutionLenses(problem));
    const unsavedFileNames = listUnsavedSourceFiles(preview).map((document) => path.basename(document.fileName));
    if (unsavedFileNames.length === 0) return lenses;
    const title = `$(save) Save ${escapeUiText(unsavedFileNames.join(", "))}`;
    return [
      new vscode.CodeLens(new vscode.Range(1, 0, 1, 0), {
        title,
        command: saveSourceFilesCommand,
        arguments: [preview],
      }),
      ...lenses,
    ];
  }

  const updateContextKey = (): void =>
    void vscode.commands.executeCommand(
      "setContext",
      "fieldOwnership.showsPreview",
      previews.list().some(isPreviewFocused),
    );
  host.register(
    vscode.languages.registerCodeLensProvider(
      { scheme: diffScheme },
      { provideCodeLenses, onDidChangeCodeLenses: previews.onDidChange },
    ),
    vscode.commands.registerCommand(chooseResolutionCommand, chooseResolution),
    vscode.commands.registerCommand(saveSourceFilesCommand, saveSourceFiles),
    vscode.commands.registerCommand("fieldOwnership.nextConflict", offerNextConflict),
    previews.onDidChange(updateContextKey),
    vscode.window.tabGroups.onDidChangeTabs(updateContextKey),
    vscode.window.tabGroups.onDidChangeTabGroups(updateContextKey),
  );
}

function listUnsavedSourceFiles({ target }: OpenPreview): readonly vscode.TextDocument[] {
  const sourceUri = vscode.Uri.parse(target.uri).toString();
  return vscode.workspace.textDocuments.filter(
    ({ uri, isDirty, isUntitled }) => isDirty && !isUntitled && uri.toString() === sourceUri,
  );
}

/** Goes to the source line, where the quick fixes are. With an intent, it also opens the review. */
async function chooseResolution({ source, contested }: PreviewProblem, intent?: Intent): Promise<void> {
  await revealSource(source);
  if (contested === undefined || intent === undefined) return;
  const { unitName, field } = contested;
  const scope: ReviewScope = {
    uri: vscode.Uri.parse(source.uri).toString(),
    focus: { unitName, field },
    choices: { [field]: intent },
  };
  await vscode.commands.executeCommand(reviewCommand, scope);
}

async function offerResolutions({ diff, problem }: PreviewConflict): Promise<void> {
  const offers = problem.contested?.offers ?? [];
  const rows = [
    ...offers.map((offer) => ({
      label: escapeUiText(formatOfferTitle({ ...offer, needsReview: true })),
      intent: offer.intent,
    })),
    { label: "$(go-to-file) Go to the source line", intent: undefined },
  ];
  const pickedRow = await vscode.window.showQuickPick(rows, {
    title: escapeUiText(diff.title),
    placeHolder: escapeUiText(problem.message),
  });
  if (pickedRow !== undefined) await chooseResolution(problem, pickedRow.intent);
}

function toResolutionLenses(problem: PreviewProblem): readonly vscode.CodeLens[] {
  const range = new vscode.Range(problem.line, 0, problem.line, 0);
  const commands = (problem.contested?.offers ?? []).map(
    (offer): vscode.Command => ({
      title: escapeUiText(formatOfferLabel({ ...offer, needsReview: false })),
      tooltip: offer.effect,
      command: chooseResolutionCommand,
      arguments: [problem, offer.intent],
    }),
  );
  if (commands.length === 0)
    commands.push({ title: "Go to the source line", command: chooseResolutionCommand, arguments: [problem] });
  return commands.map((command) => new vscode.CodeLens(range, command));
}

function revealConflict({ preview, diff, problem }: PreviewConflict): void {
  const uri = toDiffUris(preview, diff)[1].toString();
  const editor = vscode.window.visibleTextEditors.find(({ document }) => document.uri.toString() === uri);
  if (editor === undefined) return;
  editor.selection = new vscode.Selection(problem.line, 0, problem.line, 0);
  editor.revealRange(editor.selection, vscode.TextEditorRevealType.InCenter);
}
