/** Finds out whether the choices wait for an apply that Flux or Argo CD does not start, and words that. */

import type { PlannedObject, Preview, UnitFinding } from "../../applyPlan/types/public.ts";
import { deferredApply } from "../../checks/rules/public.ts";
import type { DisputedField } from "./choices.ts";

/** The finding that says why no apply of a contested field starts. */
export function findDeferral(fields: readonly DisputedField[]): UnitFinding | undefined {
  return fields
    .filter(({ plan, finding }) => plan.objects.some((one) => isUnstarted(one) && one.findings.includes(finding)))
    .flatMap(({ plan }) => plan.findings)
    .find(({ code }) => code === deferredApply.code);
}

/** An apply that a failure stops does start, and the choices may end that failure. */
function isUnstarted({ timing }: PlannedObject): boolean {
  return timing?.when === "later" && timing.cause !== "failure" && timing.cause !== "sync-stopped";
}

/** The deferral is that of the files before the edits. New values, for one, start a HelmRelease's upgrade. */
export function describeDeferral({ detail, advice }: UnitFinding, { files }: Preview): string {
  const consequence =
    files.length === 0
      ? "The choices wait for a later apply"
      : "Unless these edits start an apply, the choices wait for a later one";
  return [consequence, detail, advice].filter((sentence) => sentence !== undefined).join(". ");
}
