/** Gives a saved live object the manifest's values where `save` has hidden its own. */

import type { ManifestObject } from "../../../shared/manifest/model.ts";
import { fillSavedValues } from "../../../shared/masking/savedValues.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";

export function fillSavedAnswer(
  answer: LiveLookupResult,
  manifest: ManifestObject,
): { readonly answer: LiveLookupResult; readonly uncheckedNames?: readonly string[] } {
  if (!("live" in answer)) return { answer };
  const filled = fillSavedValues(answer.live.object, manifest.value);
  if (filled === undefined) return { answer };
  const { object, uncheckedNames } = filled;
  return {
    answer: { ...answer, live: { ...answer.live, object } },
    ...(uncheckedNames.length > 0 && { uncheckedNames }),
  };
}
