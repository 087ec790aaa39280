/**
 * Drops the gaps that the base has too and that the change does not touch. They repeat in every pull request, so a
 * comment sums them up in one line (`describeOldGaps`).
 */

import type { Gap, Plan } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";
import { listFirst } from "./markdownText.ts";
import { listTitles } from "./places.ts";

interface OldGap extends Pick<Gap, "cause"> {
  readonly plan: Plan;
}

export function withoutOldGaps<Shown extends Plan>(plans: readonly Shown[]): readonly Shown[] {
  return plans.map((plan) => ({ ...plan, gaps: plan.gaps.filter(({ isPreexisting }) => !isPreexisting) }));
}

export function listOldGaps({ plans, preexisting = [] }: PlanRun): readonly OldGap[] {
  return [
    ...plans.flatMap((plan) => plan.gaps.flatMap(({ cause, isPreexisting }) => (isPreexisting ? { plan, cause } : []))),
    ...preexisting.flatMap((plan) => {
      const objectGaps = plan.objects.flatMap(
        ({ action, notChecked }) => (action === "notChecked" && notChecked) || [],
      );
      return [...plan.gaps, ...objectGaps].map(({ cause }) => ({ plan, cause }));
    }),
  ];
}

export function describeOldGaps(run: PlanRun): readonly string[] {
  const oldGaps = listOldGaps(run);
  if (oldGaps.length === 0) return [];
  const causes = [...new Set(oldGaps.map(({ cause }) => cause))].sort().join(", ");
  const units = listTitles(oldGaps.map(({ plan }) => ({ title: plan.unit.name, environment: plan.environment })));
  return [`Untouched, and not checked on the base branch either: ${oldGaps.length} (${causes}) in ${listFirst(units)}`];
}
