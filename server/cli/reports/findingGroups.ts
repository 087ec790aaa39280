/** Groups the findings that have one cause, such as a missing CRD, so that reports for people show each cause once. */

import { oldErrorNote } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { type FindingOccurrence, listOccurrences } from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding } from "../../applyPlan/types/public.ts";

/** Findings with one cause. Reports print the first in full, and list the others as repeats. */
export type FindingGroup = readonly [FindingOccurrence, ...FindingOccurrence[]];

/** Groups all findings except hints, in the order of their first occurrences. */
export function groupFindingsByCause(plans: readonly Plan[]): readonly FindingGroup[] {
  const occurrences = listOccurrences(plans).filter(({ finding }) => finding.severity !== "hint");
  return [...groupBy(occurrences, ({ finding }) => getCauseKey(finding)).values()];
}

/**
 * Equal for findings that say the same, whatever their object and unit. A new error is never folded into an old one.
 */
function getCauseKey({ code, severity, verdict, detail, advice, command, notes = [] }: PlanFinding): string {
  return [code, severity, verdict, detail, advice, command?.line, notes.includes(oldErrorNote)].join("\n");
}
