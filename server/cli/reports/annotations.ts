/** Converts a run's findings and unchecked parts into annotations on source lines, for CI systems to display. */

import { createHash } from "node:crypto";
import path from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import { composeMessageWithCommand, type Severity } from "../../../shared/ownership/model/finding.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import {
  describeAcceptedLosses,
  describeOtherClusters,
  describeOutOfScope,
  foldProblems,
  getSubject,
  isForOtherCluster,
  listOutOfScope,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import type { NotCheckedReason, SourceLocation } from "../../desiredState/deployers/public.ts";
import { getDisplayName, toSlashes } from "../../io/files/public.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { describeAcceptingLosses } from "./dataLoss.ts";
import { describeWrongCluster } from "./wrongCluster.ts";

export interface CiAnnotation {
  readonly code: string;
  readonly severity: Exclude<Severity, "hint">;
  readonly message: string;
  /** The path relative to the repository root, with forward slashes. */
  readonly file: string;
  /** Lines and columns count from 1. */
  readonly start: Position;
  readonly end: Position;
  /** A hash that identifies the problem across runs, even if lines move or values change. */
  readonly fingerprint: string;
  readonly isDeletion: boolean;
  /** The further objects and places that the problem concerns. */
  readonly related?: readonly Pick<CiAnnotation, "message" | "file" | "start" | "end">[];
  /**
   * `subjectName` and `statement` are the two parts of the message, set if the annotation does not come from a finding.
   * They let a report show annotations with the same cause only once.
   */
  readonly subjectName?: string | undefined;
  readonly statement?: string | undefined;
  readonly environment?: string | undefined;
}

type AnnotationDraft = Pick<CiAnnotation, "code" | "severity" | "message" | "subjectName" | "statement"> &
  SourceLocation & {
    readonly subject: string;
    readonly isDeletion?: boolean;
    readonly related?: PlanFinding["related"];
  };

export const notCheckedCode = "not-checked";
export const dryRunCode = "dry-run";

/**
 * Lists a run's annotations by severity, with deletions first within each severity, since CI systems show only the
 * first few. `countsOutOfScope` adds one annotation for all that is out of scope, for formats without a summary line.
 */
export function listAnnotations(run: PlanRun, countsOutOfScope = false): readonly CiAnnotation[] {
  const plans = foldProblems(run.plans, "annotations");
  const runDrafts = [
    ...listRunDrafts(plans).filter(({ code }) => countsOutOfScope || code !== "out-of-scope"),
    ...listAcceptedLossDrafts(run),
  ];
  const countByIdentity = new Map<string, number>();

  function locate({ texts }: Plan, { file, range, message }: SourceLocation & { readonly message: string }) {
    const start = toOneBased(texts.positionAt(file, range.start));
    const end = toOneBased(texts.positionAt(file, range.end));
    return { message: sanitizeLine(message), file: toRepositoryPath(file, run.repositoryRoots), start, end };
  }

  function toAnnotation(plan: Plan, draft: AnnotationDraft): CiAnnotation {
    const { code, severity, subject, subjectName, statement, isDeletion = false } = draft;
    const place = locate(plan, draft);
    // For plain files, use the path instead of the unit ID, which depends on which other files are checked.
    const identity = JSON.stringify([plan.unit.source.kind === "files" ? place.file : plan.unit.id, code, subject]);
    const occurrenceNumber = (countByIdentity.get(identity) ?? 0) + 1;
    countByIdentity.set(identity, occurrenceNumber);
    const fingerprint = createHash("sha256").update(`${identity}${occurrenceNumber}`).digest("hex");
    const related = (draft.related ?? []).map((note) => locate(plan, note));
    return {
      ...place,
      code,
      severity,
      fingerprint,
      isDeletion,
      related,
      subjectName,
      statement,
      environment: plan.environment,
    };
  }

  const annotations = plans.flatMap((plan) =>
    [...listAnnotationDrafts(plan, run), ...runDrafts.filter((draft) => draft.plan.unit === plan.unit)].map((draft) =>
      toAnnotation(plan, draft),
    ),
  );
  return annotations.sort((a, b) => getSortRank(a) - getSortRank(b));
}

/**
 * Drafts the annotations about the run as a whole: what is out of scope, and whether the right cluster was used. Each
 * appears once, at the first unit that it applies to.
 */
function listRunDrafts(plans: readonly Plan[]): readonly (AnnotationDraft & { readonly plan: Plan })[] {
  const scopedPlan = plans.find((plan) => listOutOfScope(plan).length > 0);
  const statements = [
    {
      plan: plans.find(isForOtherCluster),
      code: notCheckedCode,
      severity: "information",
      message: describeOtherClusters(plans),
    },
    {
      plan: plans.find(({ objects }) => objects.length > 0),
      code: "note",
      severity: "warning",
      message: describeWrongCluster(plans),
    },
    { plan: scopedPlan, code: "out-of-scope", severity: "information", message: describeOutOfScope(plans) },
  ] as const;
  return statements.flatMap(({ plan, code, severity, message }) => {
    if (plan === undefined || message === undefined) return [];
    const [scoped] = code === "out-of-scope" ? listOutOfScope(plan) : [];
    return {
      ...(scoped ? locateStart(scoped) : plan.unit.declaredAt),
      plan,
      code,
      severity,
      message,
      subject: scoped ? "" : "cluster",
    };
  });
}

function listAcceptedLossDrafts({
  plans,
  getFileName,
}: PlanRun): readonly (AnnotationDraft & { readonly plan: Plan })[] {
  return describeAcceptedLosses(plans, getFileName).map(({ plan, finding: { code, file, range }, text }) => ({
    plan,
    code,
    severity: "information",
    message: text,
    subject: "accepted",
    isDeletion: true,
    file,
    range,
  }));
}

export function toOneBased({ line, column }: Position): Position {
  return { line: line + 1, column: column + 1 };
}

function locateStart({ file, range: { start } }: SourceLocation): SourceLocation {
  return { file, range: { start, end: start } };
}

export function toRepositoryPath(file: string, repositoryRoots: readonly string[] = []): string {
  return toSlashes(path.isAbsolute(file) ? getDisplayName(file, repositoryRoots) : file);
}

function getSortRank({ severity, isDeletion }: CiAnnotation): number {
  return 2 * ["error", "warning", "information"].indexOf(severity) + (isDeletion ? 0 : 1);
}

function listAnnotationDrafts(plan: Plan, run: PlanRun): readonly AnnotationDraft[] {
  const { objects, findings, gaps, leftOut, notes = [], unit } = plan;
  const isListed = ({ code }: AnnotationDraft): boolean => code !== notCheckedCode || !isForOtherCluster(plan);
  const brokenDocuments = leftOut.filter((document) => document.broken);
  return [
    ...findings.flatMap((finding) => draftFinding(finding, unit.name, run)),
    ...objects.flatMap((planned) => listObjectDrafts(planned, run)).filter(isListed),
    ...gaps.map((gap) => draftNotChecked(gap, unit.name)).filter(isListed),
    ...notes.map((note) => ({ ...draftStatement("note", unit.declaredAt, unit.name, note), subject: note })),
    ...brokenDocuments.map((document) => asError(draftNotChecked(document, "A document"))),
  ];
}

function listObjectDrafts(planned: PlannedObject, run: PlanRun): readonly AnnotationDraft[] {
  const { object, action, findings, notChecked, verified, file, range } = planned;
  const name = formatObjectKey(object);
  const drafts: AnnotationDraft[] = findings.flatMap((finding) =>
    draftFinding(finding, name + printPath(finding.path), run).map((draft) => ({
      ...draft,
      message: `${draft.message} (${formatObjectKey(getSubject(finding) ?? object)})`,
      isDeletion: action === "delete",
    })),
  );
  if (verified?.outcome === "failed" && action !== "outOfScope")
    drafts.push(draftStatement(dryRunCode, locateStart(planned), name, verified.summary));
  if (verified?.accepted === false && findings.every(({ severity }) => severity !== "error"))
    drafts.push(asError(draftStatement(dryRunCode, planned, name, [verified.summary, ...verified.details].join(" "))));
  if (notChecked !== undefined && action !== "outOfScope")
    drafts.push(draftNotChecked({ ...notChecked, file, range }, name));
  return drafts;
}

function draftFinding(finding: PlanFinding, subject: string, run: PlanRun): readonly AnnotationDraft[] {
  const { severity } = finding;
  if (severity === "hint") return [];
  const message = [composeMessageWithCommand(finding), ...describeAcceptingLosses([finding], run)].join(". ");
  return [{ ...finding, severity, message, subject }];
}

function draftStatement(
  code: string,
  { file, range }: SourceLocation,
  subject: string,
  statement: string,
): AnnotationDraft {
  const message = `${subject}${code === notCheckedCode ? " was not checked" : ""}: ${statement}`;
  return { code, severity: "information", message, subject, subjectName: subject, statement, file, range };
}

function draftNotChecked(gap: Omit<NotCheckedReason, "cause"> & SourceLocation, subject: string): AnnotationDraft {
  const statement = gap.nextStep === undefined ? gap.reason : `${gap.reason}. ${formatNextStep(gap.nextStep)}`;
  return draftStatement(notCheckedCode, locateStart(gap), subject, statement);
}

const asError = (draft: AnnotationDraft): AnnotationDraft => ({ ...draft, severity: "error" });
