import type { PredictedUnit } from "../../unit/types/public.ts";

/** Drops the gap about the objects of deleted generators, if the plans of those generators have listed them. */
export function withoutAnsweredGaps(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  // Saved files may hold only some of them, so the generator's own count must be reached.
  const isListed = ({ name, managedCount }: { readonly name: string; readonly managedCount: number }): boolean =>
    plans.some(({ unit, gaps, objects }) => {
      if (unit.name !== name || unit.deployer !== undefined || gaps.length > 0) return false;
      return objects.filter(({ removal }) => removal !== undefined && removal.owner === undefined).length >= Math.max(managedCount, 1);
    });
  return plans.map((plan) => {
    const gaps = plan.gaps.filter(({ unlistedGenerators }) => !unlistedGenerators?.every(isListed));
    return gaps.length === plan.gaps.length ? plan : { ...plan, gaps };
  });
}
