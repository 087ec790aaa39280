/**
 * Converts findings and fixes to LSP types, and LSP requests to ours, including offsets to and from line and UTF-16
 * column.
 */

import {
  CodeActionKind,
  type Diagnostic,
  DiagnosticSeverity,
  type Range as ProtocolRange,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { serializePath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { computeEditsToAddPathRule, type ProjectConfigProblem } from "../../../shared/manifest/pathRules.ts";
import type {
  BeforeAfterPreview,
  DryRunPlanResponse,
  DryRunResponse,
  ProjectConfigEditsParams,
  ProjectConfigEditsResponse,
} from "../../../shared/messages.ts";
import type { Severity } from "../../../shared/ownership/model/finding.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { toLineRange } from "../../applyPlan/plan/public.ts";
import type { DryRunProposal, DryRunReport, ExplainedWrite, FileFinding } from "../../applyPlan/types/public.ts";
import { buildWriteDiff } from "../../checks/printers/public.ts";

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
    // The editor shows a hint in the hover, but not in the Problems panel.
    severity: lspSeverities[finding.isListedElsewhere ? "hint" : finding.severity],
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
