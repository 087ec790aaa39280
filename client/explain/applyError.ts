/**
 * The "Explain Apply Error" command: parses a failed pipeline's output, and shows the conflicting field manager, advice
 * and the source line.
 */
import * as vscode from "vscode";
import {
  type ApplyErrorSourceLocation,
  type ExplainedError,
  explainErrorRequest,
} from "../../shared/protocol/explain.ts";
import { revealSource } from "../documents.ts";
import type { FeatureHost } from "../feature.ts";
import { escapeUiText, notify } from "../plainText.ts";
import { findWorkspaceFiles } from "../units/checkWorkspace.ts";

interface ErrorRow extends vscode.QuickPickItem {
  readonly error: ExplainedError;
  readonly source?: ApplyErrorSourceLocation;
}

export function registerExplainError(host: FeatureHost): void {
  const requestExplanation = (text: string) =>
    vscode.window.withProgress(
      { location: vscode.ProgressLocation.Notification, title: "Looking for the source lines", cancellable: true },
      async (_, token) => {
        const uris = await findWorkspaceFiles(token);
        // Cancelling skips the search, and still explains the text.
        return token.isCancellationRequested
          ? host.request(explainErrorRequest, { text, uris: [] })
          : host.request(explainErrorRequest, { text, uris }, token);
      },
    );

  async function explainError(): Promise<void> {
    const editor = vscode.window.activeTextEditor;
    const selectedText = editor?.document.getText(editor.selection).trim();
    const selectionAnswer = selectedText ? await requestExplanation(selectedText) : undefined;
    const answer =
      selectionAnswer && "errors" in selectionAnswer
        ? selectionAnswer
        : await requestExplanation(await vscode.env.clipboard.readText());
    if ("problem" in answer) return void notify(`${answer.problem}. Select or copy it, then run this command again.`);
    const rows = answer.errors.flatMap(toErrorRows);
    const options = {
      title: "Why the apply failed",
      placeHolder: "Choose an error to go to its line",
      matchOnDetail: true,
    };
    const pickedRow =
      rows.length === 1 && rows[0]?.source?.isCertain !== false
        ? rows[0]
        : await vscode.window.showQuickPick(rows, options);
    if (pickedRow === undefined) return;
    if (pickedRow.source !== undefined) await revealSource(pickedRow.source);
    // A button makes VS Code show the whole text instead of its first line.
    void notify(`${pickedRow.error.summary}. ${pickedRow.error.advice}.`, { button: "Close" });
  }
  host.register(vscode.commands.registerCommand("fieldOwnership.explainError", explainError));
}

/**
 * Builds one quick pick row per source location of an error. The field path and the manager name can both be long, so
 * they go on separate lines.
 */
function toErrorRows(error: ExplainedError): readonly ErrorRow[] {
  const { path, summary, advice, sources } = error;
  const row = {
    error,
    label: escapeUiText(path?.replace(/^\.(?:spec\.template\.spec\.)?/, "") ?? summary),
    detail: escapeUiText([...describeCause(error), advice].join(". ")),
  };
  if (sources.length === 0) return [{ ...row, description: "no source line found" }];
  return sources.map((source) => {
    const location = `${vscode.workspace.asRelativePath(vscode.Uri.parse(source.uri))}:${source.range.start.line + 1}`;
    return {
      ...row,
      source,
      description: escapeUiText(`${source.isCertain ? "" : "possibly "}${location} · ${source.object}`),
    };
  });
}

/**
 * Describes what is wrong with an error's field, for the detail line of its quick pick row. Returns nothing for an
 * error with neither a manager nor a field, because that row's label already shows the whole summary.
 */
function describeCause({ path, manager, predicate }: ExplainedError): readonly string[] {
  if (manager !== undefined) return [`Owned by ${manager}`];
  return path === undefined ? [] : [`It ${predicate}`];
}
