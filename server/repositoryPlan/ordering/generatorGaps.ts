import type { PredictedUnit } from "../../applyPlan/types/public.ts";

/** Drops the gap "the objects of a deleted generator are unknown" if the generator's own plan lists those objects. */
export function withoutAnsweredGaps(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  // Saved live objects may include only some generated objects, so require as many as the generator's status counts.
  const isListed = ({ name, managedCount }: { readonly name: string; readonly managedCount: number }): boolean =>
    plans.some(({ unit, gaps, objects }) => {
      if (unit.name !== name || unit.deployer !== undefined || gaps.length > 0) return false;
      return (
        objects.filter(({ removal }) => removal !== undefined && removal.owner === undefined).length >=
        Math.max(managedCount, 1)
      );
    });
  return plans.map((plan) => {
    const gaps = plan.gaps.filter(({ unlistedGenerators }) => !unlistedGenerators?.every(isListed));
    return gaps.length === plan.gaps.length ? plan : { ...plan, gaps };
  });
}
