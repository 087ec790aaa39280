/** What a report adds in a run with `--base`: that no cluster was asked, and the problems that the base already had. */
import { createHash } from "node:crypto";
import { formatList } from "../../../shared/util/text.ts";
import { formatUnitCounts } from "../../applyPlan/plan/public.ts";
import type { PlanRun } from "../model.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type CiAnnotation, toRepositoryPath } from "./annotations.ts";

export function listBaseNotes({ preexisting = [], caveat }: PlanRun): readonly string[] {
  const names = formatList([...new Set(preexisting.map(({ unit }) => unit.name))]);
  const units = formatUnitCounts(preexisting.map(({ unit }) => unit));
  const remark = preexisting.every(({ isUnaffected }) => isUnaffected) ? " that the change does not affect" : "";
  const lines: string[] = [];
  if (preexisting.length > 0)
    lines.push(
      `Not counted: problems that the base branch already had, in ${units}${remark} (${names}); -o json lists them`,
    );
  if (caveat) lines.push(caveat);
  return lines;
}

/**
 * Turns the run's caveat into an annotation at the first unit. A GitLab code quality report can hold only issues, so it
 * has no other place for the caveat.
 */
export function listCaveatAnnotations({ plans, caveat, repositoryRoots }: PlanRun): readonly CiAnnotation[] {
  if (caveat === undefined) return [];
  const start = { line: 1, column: 1 };
  const file = toRepositoryPath(plans[0]?.objects[0]?.file ?? plans[0]?.unit.declaredAt.file ?? ".", repositoryRoots);
  const fingerprint = createHash("sha256").update(caveat).digest("hex");
  return [
    {
      code: "note",
      severity: "information",
      message: sanitizeLine(caveat),
      file,
      start,
      end: start,
      fingerprint,
      isDeletion: false,
    },
  ];
}
