/**
 * Lets the steps of a trial share their renders. The search for an edit, the list of what else it reaches and its
 * simulation each render the unit with and without it.
 */

import { getOrCompute } from "../../../shared/util/collections.ts";
import { isFullyTraced, type RenderedUnit } from "../../desiredState/catalog/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";

/** The steps of one trial follow each other, and each rendering of a large unit takes megabytes. */
const maxKeptRenderings = 4;

/** The result is for one plan only, since it does not notice a change on disk. */
export function withSharedTrials(unit: RenderedUnit): RenderedUnit {
  let renderings: LRUCache<string, Promise<RenderedUnit>> | undefined;
  return {
    ...unit,
    async renderEdited(edits) {
      if (edits.texts.size === 0 && isFullyTraced(unit)) return unit;
      renderings ??= new LRUCache({ max: maxKeptRenderings });
      return getOrCompute(renderings, JSON.stringify([edits.trace, ...edits.texts]), () => unit.renderEdited(edits));
    },
  };
}
