/** Says where the manual is installed, since a finding names its guide by a path that is the same on every machine. */

import { listFindings } from "../../applyPlan/plan/public.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";

/** Empty unless a printed finding names a guide. */
export function locateGuides(
  { plans }: PlanRun,
  { findDocs }: CliEnvironment,
  printsAllAdvice: boolean,
): readonly string[] {
  const namesGuide = listFindings(plans).some(
    ({ guide, severity, isDisputed }) => guide !== undefined && severity !== "hint" && (printsAllAdvice || !isDisputed),
  );
  const folder = namesGuide ? findDocs?.() : undefined;
  return folder === undefined ? [] : [`note: the manual is in ${folder}`];
}
