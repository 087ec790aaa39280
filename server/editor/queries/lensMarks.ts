/** What an open file's own lenses and those of the commit have in common. */

import {
  countOtherErrors,
  type DataLoss,
  describeDataLoss,
  describeObjections,
  getVerdict,
} from "../../applyPlan/plan/public.ts";
import type { Gap, LensStep, LocatedLens, Plan, PlannedObject } from "../../applyPlan/types/public.ts";

type Marks = Pick<LocatedLens, "isFailure" | "isUnchanged" | "isOnlyConflicts">;

/** `steps` are those of `listConflictSteps`. The result of a dry run is always shown, since the user asked for it. */
export function markObjectLens(planned: PlannedObject, plan: Plan, steps: readonly LensStep[]): Marks {
  const { action, verified } = planned;
  if (action === "fail") return markFailure(verified === undefined && countOtherErrors(planned) === 0, steps);
  const isUnchanged = action === "unchanged" && verified === undefined && describeObjections([plan]) === "";
  return isUnchanged ? { isUnchanged } : {};
}

export function markUnitLens(plan: Plan, steps: readonly LensStep[]): Marks {
  const { outcome, otherErrorCount } = getVerdict([plan]);
  if (outcome === "fail") return markFailure(otherErrorCount === 0, steps);
  return outcome === "unchanged" && describeObjections([plan]) === "" ? { isUnchanged: true } : {};
}

/** A second step leads to conflicts that have no place in the file. */
function markFailure(hasOnlyConflicts: boolean, steps: readonly LensStep[]): Marks {
  return { isFailure: true, ...(hasOnlyConflicts && steps.length === 1 && { isOnlyConflicts: true }) };
}

export function listGapSteps(gap: Pick<Gap, "cause"> | undefined, { source }: Plan["unit"]): readonly LensStep[] {
  // A kustomization may lack any of the tools, since it can inflate a chart.
  const setting = source.kind === "chart" ? "tools.helm" : "tools.*";
  return gap?.cause === "tool-missing" ? [{ runs: "toolSettings", setting, title: "Set its path…" }] : [];
}

/** The variation selector asks for the yellow emoji, since a plain sign is as grey as the lens. */
export function markLoss(loss: DataLoss): Pick<LocatedLens, "title" | "isDestructive"> {
  return { title: `⚠\ufe0f ${describeDataLoss(loss)} · Preview`, isDestructive: true };
}
