/** Offers the ways to resolve each conflict in an apply preview, both as code lenses and as a quick pick for keyboard use. */
import path from "node:path";
import * as vscode from "vscode";
import { copyCommand } from "../../shared/messages.ts";
import { chooseResolutionRequest, type ObjectDiff, type PreviewProblem } from "../../shared/protocol/preview.ts";
import { revealSource } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { escapeUiText, notify } from "../plainText.ts";
import { diffScheme, parseDiffUri, toDiffUris } from "./diffView.ts";
import { isFocused, type OpenPreview, type Previews } from "./previews.ts";

const chooseCommand = "fieldOwnership.chooseInPreview";
const saveCommand = "fieldOwnership.savePreviewed";

interface Conflict {
  readonly preview: OpenPreview;
  readonly diff: ObjectDiff;
  readonly problem: PreviewProblem;
}

export function registerConflictChoices(host: FeatureHost, previews: Previews): vscode.Disposable {
  /** The URIs of the files edited by conflict resolutions, keyed by preview ID. */
  const editedUrisByPreview = new Map<string, readonly string[]>();
  let lastConflictKey: string | undefined;

  function listUnsavedSources({ id, target }: OpenPreview): readonly vscode.TextDocument[] {
    const uris = [target.uri, ...(editedUrisByPreview.get(id) ?? [])].map((uri) => vscode.Uri.parse(uri).toString());
    return vscode.workspace.textDocuments.filter(({ uri, isDirty, isUntitled }) => isDirty && !isUntitled && uris.includes(uri.toString()));
  }

  async function applyChoice({ preview, diff, problem }: Conflict, title: string): Promise<void> {
    const result = await host.request(chooseResolutionRequest, { target: preview.target, diff: diff.id, problem: problem.id, title });
    if ("problem" in result) void notify(`${result.problem}.`);
    else if ("copies" in result) await vscode.commands.executeCommand(copyCommand, { text: result.copies });
    else editedUrisByPreview.set(preview.id, [...(editedUrisByPreview.get(preview.id) ?? []), ...result.edited]);
    if ("warning" in result) vscode.window.setStatusBarMessage(`$(warning) ${escapeUiText(result.warning)}`, 15_000);
    await previews.refresh();
  }

  async function saveSources(preview = previews.list().find(isFocused)): Promise<void> {
    for (const document of preview === undefined ? [] : listUnsavedSources(preview)) await document.save();
  }

  async function offerChoices(conflict: Conflict): Promise<void> {
    const { preview, diff, problem } = conflict;
    const saveRow = { label: "$(save) Save the source", description: "a force command needs saved files", run: () => saveSources(preview) };
    const rows = [
      ...problem.choices.map(({ title }) => ({ label: escapeUiText(title), run: () => applyChoice(conflict, title) })),
      ...(listUnsavedSources(preview).length > 0 ? [saveRow] : []),
      { label: "$(go-to-file) Go to the source line", run: () => revealSource(problem.source) },
    ];
    const pickedRow = await vscode.window.showQuickPick(rows, {
      title: escapeUiText(diff.title),
      placeHolder: escapeUiText(problem.message),
    });
    await pickedRow?.run();
  }

  async function offerNextConflict(): Promise<void> {
    const preview = previews.list().find(isFocused);
    const conflicts = preview?.diffs.flatMap((diff) => (diff.problems ?? []).map((problem) => ({ preview, diff, problem }))) ?? [];
    const getKey = ({ diff, problem }: Conflict): string => `${diff.id} ${problem.id}`;
    const nextConflict = conflicts[conflicts.findIndex((conflict) => getKey(conflict) === lastConflictKey) + 1] ?? conflicts[0];
    if (nextConflict === undefined) return void notify("This preview shows no conflicts.");
    lastConflictKey = getKey(nextConflict);
    revealConflict(nextConflict);
    await offerChoices(nextConflict);
  }

  function provideCodeLenses({ uri }: vscode.TextDocument): vscode.CodeLens[] {
    const diffSide = parseDiffUri(uri);
    const preview = diffSide?.side === "after" ? previews.find(diffSide.tabId) : undefined;
    const diff = preview?.diffs.find(({ id }) => id === diffSide?.diffId);
    if (preview === undefined || diff === undefined) return [];
    const lenses = (diff.problems ?? []).flatMap((problem) => toLenses({ preview, diff, problem }));
    const unsavedFileNames = listUnsavedSources(preview).map((document) => path.basename(document.fileName));
    if (unsavedFileNames.length === 0) return lenses;
    const title = `$(save) Save ${escapeUiText(unsavedFileNames.join(", "))}`;
    return [new vscode.CodeLens(new vscode.Range(1, 0, 1, 0), { title, command: saveCommand, arguments: [preview] }), ...lenses];
  }

  const updateContextKey = (): void =>
    void vscode.commands.executeCommand("setContext", "fieldOwnership.showsPreview", previews.list().some(isFocused));
  return vscode.Disposable.from(
    vscode.languages.registerCodeLensProvider({ scheme: diffScheme }, { provideCodeLenses, onDidChangeCodeLenses: previews.onDidChange }),
    vscode.commands.registerCommand(chooseCommand, (conflict: Conflict, title?: string) =>
      title === undefined ? offerChoices(conflict) : applyChoice(conflict, title),
    ),
    vscode.commands.registerCommand(saveCommand, saveSources),
    vscode.commands.registerCommand("fieldOwnership.nextConflict", offerNextConflict),
    vscode.window.tabGroups.onDidChangeTabs(updateContextKey),
    vscode.window.tabGroups.onDidChangeTabGroups(updateContextKey),
  );
}

function toLenses(conflict: Conflict): readonly vscode.CodeLens[] {
  const { line, choices } = conflict.problem;
  if (choices.length === 0) return [];
  const range = new vscode.Range(line, 0, line, 0);
  const commands: vscode.Command[] = choices.flatMap(({ title, label }) =>
    label === undefined ? [] : { title: escapeUiText(label), tooltip: title, command: chooseCommand, arguments: [conflict, title] },
  );
  return [...commands, { title: "More…", command: chooseCommand, arguments: [conflict] }].map(
    (command) => new vscode.CodeLens(range, command),
  );
}

function revealConflict({ preview, diff, problem }: Conflict): void {
  const uri = toDiffUris(preview, diff)[1].toString();
  const editor = vscode.window.visibleTextEditors.find(({ document }) => document.uri.toString() === uri);
  if (editor === undefined) return;
  editor.selection = new vscode.Selection(problem.line, 0, problem.line, 0);
  editor.revealRange(editor.selection, vscode.TextEditorRevealType.InCenter);
}
