/** Masks what reports hide in the objects that `save` has recorded. Their Secrets are masked already. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { decideLiveMasking, type LiveMaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import { toSavedForm } from "../../../shared/masking/savedValues.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { SavedCluster } from "./format.ts";

/** The plans know the values of the Secrets and of the charts, which other objects may repeat. */
export function hideSavedCluster(
  saved: SavedCluster,
  plans: readonly Plan[],
  { showsHidden, secrets }: LiveMaskingOptions,
): SavedCluster {
  const { items, objects, lists } = saved;
  const hider = decideLiveMasking([...items, ...[...lists.values()].flat()], hashWithProcessKey, {
    showsHidden,
    stored: secrets,
    alsoHidden: (text) => plans.flatMap(({ masking }) => masking?.live.search(text) ?? []),
  });
  const hide = (object: Value): Value => toSavedForm(hider.mask(object, []));
  return {
    ...saved,
    items: items.map(hide),
    objects: new Map(
      [...objects].map(([id, one]) => [id, "masked" in one ? { ...one, masked: hide(one.masked) } : one]),
    ),
    lists: new Map([...lists].map(([id, list]) => [id, list.map(hide)])),
  };
}
