/**
 * Converts findings and fixes to LSP types, and LSP requests to ours, including offsets to and from line and UTF-16
 * column.
 */

import { pathToFileURL } from "node:url";
import {
  type CodeAction,
  CodeActionKind,
  type CreateFile,
  type Diagnostic,
  DiagnosticSeverity,
  type Range as ProtocolRange,
  type RenameFile,
  type TextEdit,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { serializePath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { computeEditsToAddPathRule, type ProjectConfigProblem } from "../../../shared/manifest/pathRules.ts";
import {
  type BeforeAfterPreview,
  type CopyToClipboardParams,
  copyToClipboardCommand,
  type DryRunPlanResponse,
  type DryRunResponse,
  type PreviewFixesParams,
  type ProjectConfigEditsParams,
  type ProjectConfigEditsResponse,
  previewFixesCommand,
} from "../../../shared/messages.ts";
import type { Severity } from "../../../shared/ownership/model/finding.ts";
import { type EditedFile, saveEditedCommand } from "../../../shared/protocol/review.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { buildWriteDiff } from "../../checks/printers/public.ts";
import { toLineRange } from "../../unit/plan/public.ts";
import type {
  DryRunProposal,
  DryRunReport,
  ExplainedWrite,
  FileEdits,
  FileFinding,
  FileFix,
  FileOperation,
} from "../../unit/types/public.ts";
import type { ClientAbilities } from "./abilities.ts";

export function toProtocolRange(document: TextDocument, { start, end }: Range): ProtocolRange {
  return { start: document.positionAt(start), end: document.positionAt(end) };
}

export function fromProtocolRange(document: TextDocument, { start, end }: ProtocolRange): Range {
  return { start: document.offsetAt(start), end: document.offsetAt(end) };
}

const lspSeverities: Readonly<Record<Severity, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  information: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
};

export const diagnosticSource = "field-ownership";

/**
 * Converts a finding to an LSP diagnostic. `openDocuments` are the documents that related information may point to. The
 * diagnostic's `data` identifies the field by object and path, not position, so that a fix can find it after edits.
 */
export function toDiagnostic(
  document: TextDocument,
  finding: FileFinding,
  ruleDocsUrl?: string,
  openDocuments: ReadonlyMap<string, TextDocument> = new Map(),
): Diagnostic {
  return {
    range: toProtocolRange(document, finding.range),
    severity: lspSeverities[finding.severity],
    code: finding.code,
    ...(ruleDocsUrl !== undefined && { codeDescription: { href: ruleDocsUrl } }),
    source: diagnosticSource,
    message: toSanitizedLine(finding.message),
    relatedInformation: finding.related.flatMap(({ message, range, uri, positionAt }) => {
      const openDocument = uri === undefined ? document : openDocuments.get(uri);
      const lines = positionAt ? toLineRange(range, positionAt) : openDocument && toProtocolRange(openDocument, range);
      return lines === undefined
        ? []
        : { message: toSanitizedLine(message), location: { uri: uri ?? document.uri, range: lines } };
    }),
    data: { object: finding.object, path: serializePath(finding.path), ordinal: finding.ordinal },
  };
}

/** Converts a `.field-ownership.yaml` problem to a diagnostic. */
export function toRulesFileDiagnostic(
  document: TextDocument,
  { range, severity, message }: ProjectConfigProblem,
): Diagnostic {
  return {
    range: toProtocolRange(document, range),
    severity: lspSeverities[severity],
    code: "path-rules",
    source: diagnosticSource,
    message,
  };
}

/** The code action kind that applies all safe fixes. Editors may run it on save. */
export const fixAllActionKind = "source.fixAll.fieldOwnership";

export const removeUnownedActionKind = "source.removeUnowned.fieldOwnership";

export const codeActionKinds: readonly string[] = [CodeActionKind.QuickFix, fixAllActionKind, removeUnownedActionKind];

/**
 * Determines the requested code action kinds; a kind includes its sub-kinds. Without a filter, source actions are
 * excluded.
 */
export function readRequestedActionKinds(
  only: readonly string[] | undefined,
): Readonly<Record<"quickFix" | "fixAll" | "removeUnowned", boolean>> {
  const isRequested = (kind: string): boolean =>
    only?.some(
      (requestedKind) => requestedKind === "" || kind === requestedKind || kind.startsWith(`${requestedKind}.`),
    ) === true;
  return {
    quickFix: only === undefined || isRequested(CodeActionKind.QuickFix),
    fixAll: isRequested(fixAllActionKind),
    removeUnowned: isRequested(removeUnownedActionKind),
  };
}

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
  const otherUris = listOtherEditedUris(fix);
  const editsOwnFile = fix.otherFile === undefined && fix.edits.length > 0;
  const editedUris = otherUris.length === 0 ? undefined : editsOwnFile ? [document.uri, ...otherUris] : otherUris;
  const copyParams: Partial<CopyToClipboardParams> =
    fix.edits.length > 0 ? { runsBeforeApply: true, editedUris } : toCommandPreview(copies, fix.findings);
  return {
    title: toSanitizedLine(fix.title),
    kind: CodeActionKind.QuickFix,
    diagnostics: selectDiagnostics(document, fix.findings, diagnostics),
    isPreferred: fix.preferred,
    ...((fix.edits.length > 0 || fix.furtherFiles?.length || fix.fileOperations) &&
      toCodeActionEdit(document, fix, client)),
    ...(editedUris !== undefined &&
      client.isOwnExtension && { command: { title, command: saveEditedCommand, arguments: [editedUris] } }),
    ...(copies !== undefined && {
      command: { title, command: copyToClipboardCommand, arguments: [{ text: copies, ...copyParams }] },
    }),
  };
}

function listOtherEditedUris({ otherFile, furtherFiles = [] }: FileFix): readonly string[] {
  return (otherFile === undefined ? furtherFiles : [otherFile, ...furtherFiles]).map(
    ({ uri, path }) => uri ?? pathToFileURL(path).href,
  );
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
  const params: PreviewFixesParams = { uri: document.uri, version, title, edits: toProtocolEdits(document, fix) };
  return { title, kind: fixAllActionKind, command: { title, command: previewFixesCommand, arguments: [params] } };
}

export function toProtocolEdits(document: TextDocument, { edits }: Pick<FileFix, "edits">): TextEdit[] {
  return edits.map(({ range, newText }) => ({ range: toProtocolRange(document, range), newText }));
}

export function toCodeActionEdit(
  document: TextDocument,
  fix: Pick<FileFix, "edits" | "version" | "otherFile" | "furtherFiles" | "fileOperations">,
  client: ClientAbilities,
): Pick<CodeAction, "edit"> {
  const { otherFile, furtherFiles = [], fileOperations } = fix;
  const toDocumentEdit = (edited: TextDocument, version: number | null, file: Pick<FileFix, "edits">) => ({
    textDocument: { uri: edited.uri, version },
    edits: toProtocolEdits(edited, file),
  });
  const documentChanges = [
    otherFile ? toDocumentEdit(toEditedDocument(otherFile), null, fix) : toDocumentEdit(document, fix.version, fix),
    ...furtherFiles.map((file) => toDocumentEdit(toEditedDocument(file), null, file)),
  ];
  if (fileOperations !== undefined) {
    // Drop empty edit lists: if the fix renames the open file, its old URI no longer exists.
    const textEdits = documentChanges.filter(({ edits }) => edits.length > 0);
    return { edit: { documentChanges: [...fileOperations.map(toResourceOperation), ...textEdits] } };
  }
  const changes = Object.fromEntries(documentChanges.map(({ textDocument, edits }) => [textDocument.uri, edits]));
  return { edit: client.supportsVersionedEdits ? { documentChanges } : { changes } };
}

function toResourceOperation({ path, renamedFrom }: FileOperation): CreateFile | RenameFile {
  const uri = pathToFileURL(path).href;
  return renamedFrom === undefined
    ? { kind: "create", uri }
    : { kind: "rename", oldUri: pathToFileURL(renamedFrom).href, newUri: uri };
}

/** The document of a file that a fix edits, with the text that the edits apply to. */
function toEditedDocument({ uri, path, text }: NonNullable<FileFix["otherFile"]>): TextDocument {
  return TextDocument.create(uri ?? pathToFileURL(path).href, "yaml", 0, text);
}

export function toEditedFile(file: FileEdits): EditedFile {
  const document = toEditedDocument(file);
  return { uri: document.uri, text: file.text, edits: toProtocolEdits(document, file) };
}

/** Computes edits to the `.field-ownership.yaml` text that the client sent. */
export function toRulesFileEdits({ text, path, chosen }: ProjectConfigEditsParams): ProjectConfigEditsResponse {
  const document = TextDocument.create("", "yaml", 0, text);
  const edits = computeEditsToAddPathRule(text, { path, ...chosen });
  return edits?.map(({ range, newText }) => ({ ...toProtocolRange(document, range), newText })) ?? null;
}

export function toDryRunPlanResponse(plan: DryRunProposal): DryRunPlanResponse {
  if ("problem" in plan) return plan;
  return {
    question: toSanitizedLine(`Send a dry run to ${plan.context}?`),
    detail: [
      `${plan.object} is sent to ${plan.server} as a dry run by ${plan.as}. The cluster answers what an apply would do, and changes nothing.`,
      "You are asked once per cluster, until you restart VS Code.",
    ]
      .map(toSanitizedLine)
      .join("\n"),
    plan,
  };
}

/** Converts a write explanation to a diff, or to the reason why nothing would be written. */
export function toBeforeAfterPreview(explainedWrite: ExplainedWrite): BeforeAfterPreview {
  if ("problem" in explainedWrite) return explainedWrite;
  const { snapshot, explanation } = explainedWrite;
  const { summary, refusal, next } = explanation;
  if (refusal !== undefined)
    return { problem: toSanitizedLine([`${summary}: ${refusal.message}`, ...next].join(". ")) };
  const documents = buildWriteDiff(snapshot, explanation);
  return documents === undefined
    ? { problem: toSanitizedLine(summary) }
    : { title: `${snapshot.object.kind} ${snapshot.object.name}`, ...documents };
}

export function toDryRunResponse({ outcome, summary, details }: DryRunReport): DryRunResponse {
  return {
    summary: toSanitizedLine(summary),
    details: details.map(toSanitizedLine),
    severity: outcome === "differs" || outcome === "failed" ? "warning" : "information",
  };
}
