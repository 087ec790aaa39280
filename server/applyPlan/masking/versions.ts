/** Hides the values of a watched object before two of its versions are compared. */

import {
  collectFormerSecrets,
  collectSecrets,
  decideMasking,
  listLiveNames,
  type MaskingOptions,
  type Secrets,
} from "../../../shared/masking/hiddenValues.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { type Hidden, markHidden } from "./hidden.ts";

/**
 * `compare` gets the masked versions, and must take its values only from those. `otherSecrets` are the values of the
 * Secrets beside the object.
 */
export type HiddenComparison = <Difference>(
  versions: readonly [before: LiveObject, after: LiveObject],
  compare: (before: LiveObject, after: LiveObject) => readonly Difference[],
  otherSecrets?: Secrets,
) => readonly Hidden<Difference>[];

const maxSecrets = 10_000;

/** Both versions hide the same texts, or masking would look like a change. A former secret stays hidden. */
export function createHiddenComparison({ showsHidden }: MaskingOptions = {}): HiddenComparison {
  let secrets: Secrets = [];
  return ([before, after], compare, otherSecrets = []) => {
    const newSecrets = [
      ...collectSecrets(before.object),
      ...collectSecrets(after.object),
      ...collectFormerSecrets(before.object, after.object, [], hashWithProcessKey),
    ];
    const secretsById = new Map(
      [...newSecrets, ...secrets].map((secret) => [`${secret.isSuspected} ${secret.text}`, secret]),
    );
    secrets = [...secretsById.values()].slice(0, maxSecrets);
    const { live } = decideMasking({ written: [], live: [...secrets, ...otherSecrets] }, hashWithProcessKey, {
      showsHidden,
      publicTexts: new Set(listLiveNames(after.object)),
    });
    const hide = (version: LiveObject): LiveObject => ({ ...version, object: live.mask(version.object, []) });
    return compare(hide(before), hide(after)).map(markHidden);
  };
}
