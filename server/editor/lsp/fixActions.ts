/** Converts fixes to code actions. */

import { type CodeAction, CodeActionKind, type Diagnostic } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { CopyToClipboardParams, PreviewFixesParams } from "../../../shared/messages.ts";
import { copyToClipboardCommand, previewFixesCommand } from "../../../shared/messages.ts";
import { type QuickFixData, saveEditedCommand } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { FileFinding, FileFix } from "../../applyPlan/types/public.ts";
import type { ClientAbilities } from "./abilities.ts";
import { fixAllActionKind, toProtocolRange } from "./protocol.ts";
import { listDocumentEdits, toCodeActionEdit } from "./workspaceEdits.ts";

/**
 * Converts a fix to a code action. Of the request's `diagnostics`, those that the fix resolves are attached to the
 * action.
 */
export function toCodeAction(
  document: TextDocument,
  fix: FileFix,
  diagnostics: readonly Diagnostic[],
  client: ClientAbilities,
): CodeAction {
  const { title, copies } = fix;
  const uris = listDocumentEdits(document, fix).map(({ textDocument }) => textDocument.uri);
  const editedUris = uris.some((uri) => uri !== document.uri) ? uris : undefined;
  const copyParams: Partial<CopyToClipboardParams> =
    fix.files.length > 0 ? { editedUris } : toCommandPreview(copies, fix.findings);
  return {
    title: toSanitizedLine(fix.title),
    kind: CodeActionKind.QuickFix,
    diagnostics: selectDiagnostics(document, fix.findings, diagnostics),
    isPreferred: fix.preferred,
    data: { fix: fix.id } satisfies QuickFixData,
    ...(fix.files.length > 0 && toCodeActionEdit(document, fix, client)),
    ...(editedUris !== undefined &&
      client.isOwnExtension && { command: { title, command: saveEditedCommand, arguments: [editedUris] } }),
    ...(copies !== undefined && {
      command: { title, command: copyToClipboardCommand, arguments: [{ text: copies, ...copyParams }] },
    }),
  };
}

/** Selects the request's diagnostics that correspond to the findings. */
export function selectDiagnostics(
  document: TextDocument,
  findings: readonly FileFinding[],
  diagnostics: readonly Diagnostic[],
): Diagnostic[] {
  const keys = new Set(
    findings.map(({ code, range }) => getDiagnosticKey({ code, range: toProtocolRange(document, range) })),
  );
  return diagnostics.filter((diagnostic) => keys.has(getDiagnosticKey(diagnostic)));
}

/**
 * Builds the confirmation prompt that is shown before a finding's shell command is copied. `copies` is the command
 * line. Returns an empty object if the command has no preview to confirm.
 */
function toCommandPreview(
  copies: string | undefined,
  findings: readonly Pick<FileFinding, "command">[],
): Pick<CopyToClipboardParams, "preview"> {
  const command = findings.find((finding) => finding.command?.line === copies)?.command;
  if (command?.preview === undefined) return {};
  return {
    preview: {
      title: toSanitizedLine(`Copy the command to ${command.purpose}?`),
      sentences: command.preview.map(toSanitizedLine),
    },
  };
}

/**
 * Identifies a diagnostic by code and position. The message is left out, because it may include a count of hidden
 * findings.
 */
function getDiagnosticKey({ code, range }: Pick<Diagnostic, "code" | "range">): string {
  return JSON.stringify([code, range.start.line, range.start.character]);
}

/**
 * Builds the fix-all action. The action opens a preview before it edits the file if the user invoked it explicitly in
 * the VS Code extension and more than one field changes.
 */
export function toFixAllAction(
  document: TextDocument,
  fix: FileFix,
  client: ClientAbilities,
  isExplicit: boolean,
): CodeAction {
  const { title, version } = fix;
  if (!client.isOwnExtension || !isExplicit || fix.findings.length < 2)
    return { title, kind: fixAllActionKind, ...toCodeActionEdit(document, fix, client) };
  const edits = listDocumentEdits(document, fix).flatMap((edited) => edited.edits);
  const params: PreviewFixesParams = { uri: document.uri, version, title, edits };
  return { title, kind: fixAllActionKind, command: { title, command: previewFixesCommand, arguments: [params] } };
}
