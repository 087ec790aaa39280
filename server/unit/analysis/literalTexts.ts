/** Decides which strings that look like template placeholders, such as `${VAR}`, are sent to the cluster literally. */

import type { ManifestObject } from "../../../shared/manifest/model.ts";
import { collectTexts, containsPlaceholder, mayHavePlaceholder } from "../../../shared/manifest/placeholders.ts";
import type { LiveLookupResult, LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners/owners.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { unknownValuePlaceholder } from "../../repository/render/public.ts";

/**
 * Records on the object which of its placeholder-like strings are sent literally. `isFinal` means that the object is
 * rendered exactly as its deployer sends it, so that no later step can substitute anything.
 */
export function withLiteralTexts(object: ManifestObject, answer: LiveLookupResult, isFinal: boolean): ManifestObject {
  if (!mayHavePlaceholder(object)) return object;
  if (isFinal && !object.source.text.includes(unknownValuePlaceholder)) return { ...object, literalTexts: "all" };
  return "live" in answer && containsPlaceholder(object)
    ? { ...object, literalTexts: collectAppliedTexts(answer.live) }
    : object;
}

const collectAppliedTexts = memoize((live: LiveObject) =>
  collectTexts([live.object, readLastAppliedObject(live) ?? null]),
);
