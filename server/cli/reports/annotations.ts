/** The findings and gaps of a run as annotations on a repository's lines, which is what CI systems display. */
import { createHash } from "node:crypto";
import path from "node:path";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import type { Severity } from "../../../shared/ownership/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/words.ts";
import type { NotChecked, SourceLocation } from "../../deployers/applyUnit.ts";
import { getDisplayName, toSlashes } from "../../files/findFiles.ts";
import type { Plan, PlannedObject } from "../../model/plan.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../printable.ts";

export interface Annotation {
  readonly code: string;
  readonly severity: Exclude<Severity, "hint">;
  readonly message: string;
  /** Relative to the repository, with slashes. */
  readonly file: string;
  /** Lines and columns count from 1. */
  readonly start: Position;
  readonly end: Position;
  /** The same for the same problem after lines move or values change. */
  readonly fingerprint: string;
  readonly isDeletion: boolean;
}

type Problem = Pick<Annotation, "code" | "severity" | "message"> &
  SourceLocation & { readonly subject: string; readonly isDeletion?: boolean };

export const notCheckedCode = "not-checked";

/** Errors first, then deletions, since CI systems show only the first few. */
export function listAnnotations({ plans, repositoryRoots = [] }: PlanRun): readonly Annotation[] {
  const occurrences = new Map<string, number>();
  const annotations = plans.flatMap((plan) =>
    listProblems(plan).map(({ code, severity, message, file, range, subject, isDeletion = false }): Annotation => {
      const name = toSlashes(path.isAbsolute(file) ? getDisplayName(file, repositoryRoots) : file);
      // The id of a unit of plain files depends on which other files are checked.
      const identity = JSON.stringify([plan.unit.source.kind === "files" ? name : plan.unit.id, code, subject]);
      const occurrence = (occurrences.get(identity) ?? 0) + 1;
      occurrences.set(identity, occurrence);
      const positionAt = (offset: number): Position => {
        const { line, column } = plan.texts.positionAt(file, offset);
        return { line: line + 1, column: column + 1 };
      };
      const fingerprint = createHash("sha256").update(`${identity}${occurrence}`).digest("hex");
      return {
        code,
        severity,
        message: sanitizeLine(message),
        file: name,
        start: positionAt(range.start),
        end: positionAt(range.end),
        fingerprint,
        isDeletion,
      };
    }),
  );
  return annotations.sort((a, b) => rank(a) - rank(b));
}

function rank({ severity, isDeletion }: Annotation): number {
  return 2 * ["error", "warning", "information"].indexOf(severity) + (isDeletion ? 0 : 1);
}

function listProblems({ objects, gaps, leftOut, unit }: Plan): readonly Problem[] {
  const broken = leftOut.filter((document) => document.broken);
  return [
    ...objects.flatMap(listObjectProblems),
    ...gaps.map((gap) => describeNotChecked(gap, gap, unit.name)),
    ...broken.map((document): Problem => ({ ...describeNotChecked(document, document, "A document"), severity: "error" })),
  ];
}

function listObjectProblems(planned: PlannedObject): readonly Problem[] {
  const { object, action, findings, notChecked, verified, file, range } = planned;
  const name = formatObjectKey(object);
  const problems = findings.flatMap(({ severity, ...finding }): readonly Problem[] =>
    severity === "hint"
      ? []
      : [
          {
            ...finding,
            severity,
            message: `${finding.message} (${name})`,
            subject: name + printPath(finding.path),
            isDeletion: action === "delete",
          },
        ],
  );
  if (verified?.accepted === false) {
    const message = `${name}: ${[verified.summary, ...verified.details].join(" ")}`;
    problems.push({ code: "dry-run", severity: "error", message, subject: name, file, range });
  }
  return notChecked === undefined ? problems : [...problems, describeNotChecked(notChecked, planned, name)];
}

function describeNotChecked({ reason, nextStep }: NotChecked, { file, range: { start } }: SourceLocation, subject: string): Problem {
  const message = `${subject} was not checked: ${[reason, nextStep ?? []].flat().join(". ")}`;
  return { code: notCheckedCode, severity: "information", message, subject, file, range: { start, end: start } };
}
