/** Converts findings, fixes and lenses to LSP types, and LSP requests to ours, including offsets to and from line and UTF-16 column. */
import { pathToFileURL } from "node:url";
import {
  type CodeAction,
  type CodeActionContext,
  CodeActionKind,
  CodeActionTriggerKind,
  type CodeLens,
  type Diagnostic,
  DiagnosticSeverity,
  type Position,
  type Range as ProtocolRange,
  type TextEdit,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { pathToData } from "../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { addRule, type RulesProblem } from "../../shared/manifest/pathRules.ts";
import {
  type ComparedStates,
  type CopyParams,
  copyCommand,
  type Menu,
  menuCommand,
  type PreviewParams,
  previewFixesCommand,
  type RuleEditsAnswer,
  type RuleEditsParams,
  type VerifyAnswer,
  type VerifyPlanAnswer,
  verifyCommand,
} from "../../shared/messages.ts";
import type { Severity } from "../../shared/ownership/finding.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import { type PreviewTarget, previewApplyCommand } from "../../shared/protocol/preview.ts";
import { writeDocuments } from "../features/explainWrite.ts";
import type { ExplainedWrite, LocatedFinding, LocatedFix, LocatedLens, LocatedMenu, VerifyPlan, VerifyReport } from "../model/session.ts";
import { identifyObject } from "../views/identity.ts";

export function toProtocolRange(document: TextDocument, { start, end }: Range): ProtocolRange {
  return { start: document.positionAt(start), end: document.positionAt(end) };
}

export function fromProtocolRange(document: TextDocument, { start, end }: ProtocolRange): Range {
  return { start: document.offsetAt(start), end: document.offsetAt(end) };
}

const severities: Readonly<Record<Severity, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  information: DiagnosticSeverity.Information,
  hint: DiagnosticSeverity.Hint,
};

export const diagnosticSource = "field-ownership";

/**
 * `page`: the rule's documentation URL. `others`: open documents that related information may point to. `data` identifies the
 * field by object and path, not position, so that a fix can find it after edits.
 */
export function toDiagnostic(
  document: TextDocument,
  finding: LocatedFinding,
  page?: string,
  others: ReadonlyMap<string, TextDocument> = new Map(),
): Diagnostic {
  return {
    range: toProtocolRange(document, finding.range),
    severity: severities[finding.severity],
    code: finding.code,
    ...(page !== undefined && { codeDescription: { href: page } }),
    source: diagnosticSource,
    message: toOneLine(finding.message),
    relatedInformation: finding.related.flatMap(({ message, range, uri, closedText }) => {
      const at =
        uri === undefined ? document : closedText === undefined ? others.get(uri) : TextDocument.create(uri, "yaml", 0, closedText);
      return at === undefined ? [] : [{ message: toOneLine(message), location: { uri: at.uri, range: toProtocolRange(at, range) } }];
    }),
    data: { object: finding.object, path: pathToData(finding.path), ordinal: finding.ordinal },
  };
}

/** Converts a `.field-ownership.yaml` problem to a diagnostic. */
export function toProblemDiagnostic(document: TextDocument, { range, severity, message }: RulesProblem): Diagnostic {
  return {
    range: toProtocolRange(document, range),
    severity: severities[severity],
    code: "path-rules",
    source: diagnosticSource,
    message,
  };
}

/** The code action kind that applies all safe fixes. Editors may run it on save. */
const fixAllKind = "source.fixAll.fieldOwnership";

export const removeUnownedKind = "source.removeUnowned.fieldOwnership";

export const codeActionKinds: readonly string[] = [CodeActionKind.QuickFix, fixAllKind, removeUnownedKind];

/** Whether the user invoked the action. A request without a trigger kind may be an automatic one on save. */
export function isExplicitlyInvoked({ triggerKind }: CodeActionContext): boolean {
  return triggerKind === CodeActionTriggerKind.Invoked;
}

/** Determines the requested code action kinds; a kind includes its sub-kinds. Without a filter, source actions are excluded. */
export function readRequestedKinds(
  only: readonly string[] | undefined,
): Readonly<Record<"quickFix" | "fixAll" | "removeUnowned", boolean>> {
  const wants = (kind: string): boolean =>
    only?.some((requested) => requested === "" || kind === requested || kind.startsWith(`${requested}.`)) === true;
  return {
    quickFix: only === undefined || wants(CodeActionKind.QuickFix),
    fixAll: wants(fixAllKind),
    removeUnowned: wants(removeUnownedKind),
  };
}

/** `diagnostics`: those in the request. The ones that the fix resolves are attached to the action. */
export function toCodeAction(document: TextDocument, fix: LocatedFix, diagnostics: readonly Diagnostic[], versioned: boolean): CodeAction {
  const keys = new Set(fix.findings.map((finding) => getDiagnosticKey(toDiagnostic(document, finding))));
  return {
    title: toOneLine(fix.title),
    kind: CodeActionKind.QuickFix,
    diagnostics: diagnostics.filter((diagnostic) => keys.has(getDiagnosticKey(diagnostic))),
    isPreferred: fix.preferred,
    ...(fix.copies === undefined ? toEdit(document, fix, versioned) : toCopy(fix.title, fix.copies)),
  };
}

/** The key omits the message, which may include a count of folded findings. */
function getDiagnosticKey({ code, range }: Diagnostic): string {
  return JSON.stringify([code, range.start.line, range.start.character]);
}

/** Builds the fix-all action. `previews`: show a preview first if more than one field changes. */
export function toFixAll(document: TextDocument, fix: LocatedFix, { versioned, previews }: FixAllOptions): CodeAction {
  const { title, version } = fix;
  if (!previews || fix.findings.length < 2) return { title, kind: fixAllKind, ...toEdit(document, fix, versioned) };
  const params: PreviewParams = { uri: document.uri, version, title, edits: toProtocolEdits(document, fix) };
  return { title, kind: fixAllKind, command: { title, command: previewFixesCommand, arguments: [params] } };
}

interface FixAllOptions {
  readonly versioned: boolean;
  readonly previews: boolean;
}

export function toProtocolEdits(document: TextDocument, { edits }: Pick<LocatedFix, "edits">): TextEdit[] {
  return edits.map(({ range, newText }) => ({ range: toProtocolRange(document, range), newText }));
}

export function toEdit(
  document: TextDocument,
  fix: Pick<LocatedFix, "edits" | "version" | "otherFile">,
  versioned: boolean,
): Pick<CodeAction, "edit"> {
  const { otherFile } = fix;
  const edited = otherFile ? TextDocument.create(otherFile.uri ?? pathToFileURL(otherFile.path).href, "yaml", 0, otherFile.text) : document;
  const edits = toProtocolEdits(edited, fix);
  const textDocument = { uri: edited.uri, version: otherFile ? null : fix.version };
  return { edit: versioned ? { documentChanges: [{ textDocument, edits }] } : { changes: { [edited.uri]: edits } } };
}

/** Builds a copy-to-clipboard command, which our extension implements. */
function toCopy(title: string, text: string): Pick<CodeAction, "command"> {
  const params: CopyParams = { text };
  return { command: { title, command: copyCommand, arguments: [params] } };
}

/** Places a lens on the object's first line, with a command that our extension implements. */
export function toCodeLens(document: TextDocument, { range, title, opens, unit, object }: LocatedLens): CodeLens {
  const position = document.positionAt(range.start);
  const { uri } = document;
  const target: PreviewTarget = { uri, ...(unit !== undefined && { unit }), ...(object && { object: identifyObject(object) }) };
  const action =
    opens === "preview" || opens === "answer"
      ? { command: previewApplyCommand, tooltip: "Preview the apply", arguments: [target] }
      : { command: opens === "menu" ? menuCommand : verifyCommand, arguments: [{ uri, position }] };
  // VS Code reads `$(name)` in a title as an icon.
  return { range: { start: position, end: position }, command: { title: toOneLine(title).replaceAll("$(", () => "$\u200a("), ...action } };
}

export function toMenu(document: TextDocument, { appliedBy, ...rest }: LocatedMenu): Menu {
  const comment = appliedBy?.comment;
  return {
    ...rest,
    ...(appliedBy && { appliedBy: { ...appliedBy, comment: comment === undefined ? undefined : document.positionAt(comment) } }),
  };
}

/** Computes edits to the `.field-ownership.yaml` text that the client sent. */
export function toRuleEdits({ text, path, chosen }: RuleEditsParams): RuleEditsAnswer {
  const document = TextDocument.create("", "yaml", 0, text);
  const edits = addRule(text, { path, ...chosen });
  return edits?.map(({ range, newText }) => ({ ...toProtocolRange(document, range), newText })) ?? null;
}

export function toVerifyPlanAnswer(plan: VerifyPlan, position: Position): VerifyPlanAnswer {
  if ("problem" in plan) return plan;
  return {
    question: toOneLine(`Send a dry run to ${plan.context}?`),
    detail: [
      `${plan.object} is sent to ${plan.server} as a dry run by ${plan.as}. The cluster answers what an apply would do, and changes nothing.`,
      "You are asked once per cluster, until you restart VS Code.",
    ]
      .map(toOneLine)
      .join("\n"),
    plan,
    position,
  };
}

/** Converts a write explanation to a diff, or to the reason why nothing would be written. */
export function toComparedStates(explained: ExplainedWrite): ComparedStates {
  if ("problem" in explained) return explained;
  const { snapshot, explanation } = explained;
  const { summary, refusal, next } = explanation;
  if (refusal !== undefined) return { problem: toOneLine([`${summary}: ${refusal.message}`, ...next].join(". ")) };
  const documents = writeDocuments(snapshot, explanation);
  return documents === undefined
    ? { problem: toOneLine(summary) }
    : { title: `${snapshot.object.kind} ${snapshot.object.name}`, ...documents };
}

export function toVerifyAnswer({ outcome, summary, details }: VerifyReport): VerifyAnswer {
  return {
    summary: toOneLine(summary),
    details: details.map(toOneLine),
    severity: outcome === "differs" || outcome === "failed" ? "warning" : "information",
  };
}
