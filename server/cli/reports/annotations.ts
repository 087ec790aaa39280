/** Converts a run's findings and unchecked parts into annotations on source lines, for CI systems to display. */

import { createHash } from "node:crypto";
import path from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import type { Severity } from "../../../shared/ownership/finding.ts";
import { composeMessageWithCommand } from "../../../shared/ownership/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/words.ts";
import type { NotCheckedReason, SourceLocation } from "../../deployers/applyUnit.ts";
import { getDisplayName, toSlashes } from "../../files/findFiles.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../model/plan.ts";
import { foldProblems } from "../../plan/foldProblems.ts";
import { describeOtherClusters, isForOtherCluster } from "../../plan/otherCluster.ts";
import { describeOutOfScope, listOutOfScope } from "../../plan/scope.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../printable.ts";
import { describeWrongCluster } from "../wrongCluster.ts";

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
  /** For an annotation that is no finding: the two parts of its message, so that those with one cause can be shown once. */
  readonly subjectName?: string | undefined;
  readonly statement?: string | undefined;
}

type AnnotationDraft = Pick<CiAnnotation, "code" | "severity" | "message" | "subjectName" | "statement"> &
  SourceLocation & { readonly subject: string; readonly isDeletion?: boolean; readonly related?: PlanFinding["related"] };

export const notCheckedCode = "not-checked";

/** Lists a run's annotations by severity, with deletions first within each severity, since CI systems show only the first few. `countsOutOfScope` adds one annotation for all that is out of scope, for formats without a summary line. */
export function listAnnotations(run: PlanRun, countsOutOfScope = false): readonly CiAnnotation[] {
  const [plans, { repositoryRoots = [] }] = [foldProblems(run.plans), run];
  const scopedPlan = countsOutOfScope ? plans.find((plan) => listOutOfScope(plan).length > 0) : undefined;
  const listScopeDrafts = (plan: Plan): readonly AnnotationDraft[] =>
    listOutOfScope(plan)
      .slice(0, 1)
      .map(({ file, range: { start } }) => ({
        code: "out-of-scope",
        severity: "information",
        message: describeOutOfScope(plans) ?? "",
        subject: "",
        file,
        range: { start, end: start },
      }));
  // What concerns the choice of cluster is said once, at the first unit that it applies to.
  const clusterStatements = [
    { plan: plans.find(isForOtherCluster), code: notCheckedCode, severity: "information", message: describeOtherClusters(plans) },
    { plan: plans.find(({ objects }) => objects.length > 0), code: "note", severity: "warning", message: describeWrongCluster(plans) },
  ] as const;
  const listClusterDrafts = (plan: Plan): readonly AnnotationDraft[] =>
    clusterStatements.flatMap(({ plan: firstPlan, code, severity, message }) =>
      plan === firstPlan && message !== undefined ? { ...plan.unit.declaredAt, code, severity, message, subject: "cluster" } : [],
    );
  const countByIdentity = new Map<string, number>();
  const annotations = plans.flatMap((plan) =>
    [...listAnnotationDrafts(plan), ...listClusterDrafts(plan), ...(plan === scopedPlan ? listScopeDrafts(plan) : [])].map(
      ({ code, severity, message, file, range, subject, subjectName, statement, isDeletion = false, related = [] }): CiAnnotation => {
        const displayPath = toRepositoryPath(file, repositoryRoots);
        // For plain files, use the path instead of the unit ID, which depends on which other files are checked.
        const identity = JSON.stringify([plan.unit.source.kind === "files" ? displayPath : plan.unit.id, code, subject]);
        const occurrenceNumber = (countByIdentity.get(identity) ?? 0) + 1;
        countByIdentity.set(identity, occurrenceNumber);
        const positionAt = (offset: number, inFile = file): Position => {
          const { line, column } = plan.texts.positionAt(inFile, offset);
          return { line: line + 1, column: column + 1 };
        };
        const fingerprint = createHash("sha256").update(`${identity}${occurrenceNumber}`).digest("hex");
        return {
          code,
          severity,
          message: sanitizeLine(message),
          file: displayPath,
          start: positionAt(range.start),
          end: positionAt(range.end),
          fingerprint,
          isDeletion,
          related: related.map((note) => ({
            message: sanitizeLine(note.message),
            file: toRepositoryPath(note.file, repositoryRoots),
            start: positionAt(note.range.start, note.file),
            end: positionAt(note.range.end, note.file),
          })),
          subjectName,
          statement,
        };
      },
    ),
  );
  return annotations.sort((a, b) => getSortRank(a) - getSortRank(b));
}

export function toRepositoryPath(file: string, repositoryRoots: readonly string[] = []): string {
  return toSlashes(path.isAbsolute(file) ? getDisplayName(file, repositoryRoots) : file);
}

function getSortRank({ severity, isDeletion }: CiAnnotation): number {
  return 2 * ["error", "warning", "information"].indexOf(severity) + (isDeletion ? 0 : 1);
}

function listAnnotationDrafts(plan: Plan): readonly AnnotationDraft[] {
  const { objects, findings, gaps, leftOut, notes = [], unit } = plan;
  const isListed = ({ code }: AnnotationDraft): boolean => code !== notCheckedCode || !isForOtherCluster(plan);
  const brokenDocuments = leftOut.filter((document) => document.broken);
  return [
    ...findings.flatMap((finding): AnnotationDraft | readonly never[] =>
      finding.severity === "hint"
        ? []
        : { ...finding, severity: finding.severity, message: composeMessageWithCommand(finding), subject: unit.name },
    ),
    ...objects.flatMap(listObjectAnnotationDrafts).filter(isListed),
    ...gaps.map((gap) => toNotCheckedAnnotation(gap, gap, unit.name)).filter(isListed),
    ...notes.map(
      (note): AnnotationDraft => ({
        ...unit.declaredAt,
        code: "note",
        severity: "information",
        message: `${unit.name}: ${note}`,
        subject: note,
        subjectName: unit.name,
        statement: note,
      }),
    ),
    ...brokenDocuments.map(
      (document): AnnotationDraft => ({ ...toNotCheckedAnnotation(document, document, "A document"), severity: "error" }),
    ),
  ];
}

function listObjectAnnotationDrafts(plannedObject: PlannedObject): readonly AnnotationDraft[] {
  const { object, action, findings, notChecked, verified, file, range } = plannedObject;
  const objectName = formatObjectKey(object);
  const problems = findings.flatMap(({ severity, ...finding }): readonly AnnotationDraft[] =>
    severity === "hint"
      ? []
      : [
          {
            ...finding,
            severity,
            message: `${composeMessageWithCommand(finding)} (${objectName})`,
            subject: objectName + printPath(finding.path),
            isDeletion: action === "delete",
          },
        ],
  );
  if (verified?.accepted === false) {
    const statement = [verified.summary, ...verified.details].join(" ");
    const message = `${objectName}: ${statement}`;
    problems.push({ code: "dry-run", severity: "error", message, subject: objectName, subjectName: objectName, statement, file, range });
  }
  return notChecked === undefined || action === "outOfScope"
    ? problems
    : [...problems, toNotCheckedAnnotation(notChecked, plannedObject, objectName)];
}

function toNotCheckedAnnotation(
  { reason, nextStep }: Omit<NotCheckedReason, "cause">,
  { file, range: { start } }: SourceLocation,
  subject: string,
): AnnotationDraft {
  const statement = [reason, nextStep ?? []].flat().join(". ");
  const message = `${subject} was not checked: ${statement}`;
  return {
    code: notCheckedCode,
    severity: "information",
    message,
    subject,
    subjectName: subject,
    statement,
    file,
    range: { start, end: start },
  };
}
