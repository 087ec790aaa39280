/** Reports the dry runs of `resolve --verify`. Each is that of the object as the choices leave it. */
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { DryRunReport, Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { sanitizeLine } from "../terminal/printable.ts";

export function listDryRuns(plans: readonly Plan[]): readonly (DryRunReport & Pick<PlannedObject, "object">)[] {
  return plans.flatMap(({ objects }) =>
    objects.flatMap(({ object, verified }) => (verified ? { object, ...verified } : [])),
  );
}

/** One line for each object that the server refused, or that was not verified. */
export function describeUnacceptedObjects(plans: readonly Plan[]): readonly string[] {
  return listDryRuns(plans)
    .filter(({ accepted }) => accepted !== true)
    .map(({ object, summary }) => sanitizeLine(`${formatObjectKey(object)}: ${summary}`));
}
