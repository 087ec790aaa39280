import type { PredictedUnit } from "../model/plan.ts";

/** Drops the gap about the objects of deleted generators, if the plans of those generators have listed them. */
export function withoutAnsweredGaps(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  const isListed = (name: string): boolean =>
    plans.some(({ unit, gaps, objects }) => unit.name === name && unit.deployer === undefined && gaps.length === 0 && objects[0]?.removal);
  return plans.map((plan) => {
    const gaps = plan.gaps.filter(({ unlistedGenerators }) => !unlistedGenerators?.every(isListed));
    return gaps.length === plan.gaps.length ? plan : { ...plan, gaps };
  });
}
