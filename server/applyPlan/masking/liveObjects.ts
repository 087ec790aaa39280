/** Hides the values of live objects that are shown without a plan, and those that other objects record of them. */

import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { listScalarTexts } from "../../../shared/fieldpath/value.ts";
import type { Masking } from "../../../shared/masking/hiddenValues.ts";
import {
  collectSecrets,
  decideLiveMasking,
  type LiveMaskingOptions,
  markAsStored,
  maskFormerTemplate,
  type ValueHider,
} from "../../../shared/masking/hiddenValues.ts";
import { createTextSearch } from "../../../shared/masking/secretSearch.ts";
import type { AdmissionChange } from "../../../shared/ownership/model/admissionChange.ts";
import type { LiveObjectWithSchema } from "../../checks/printers/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { type Hidden, markHidden } from "./hidden.ts";

const templatePath = fieldPath("spec", "template");

/** `unit` is the decision of the objects' release or overlay, if that is known. */
export function createLiveObjectHider(
  objects: readonly LiveObjectWithSchema[],
  { showsHidden, secrets }: LiveMaskingOptions,
  unit?: Masking,
): ValueHider {
  const versions = objects.flatMap(({ live, rollouts = [], units = [] }) => [
    live.live.object,
    ...rollouts.map(({ template }) => template),
    ...units.map(({ released }) => released),
  ]);
  const stored = objects
    .flatMap(({ units = [] }) => units)
    .flatMap(({ released, storedSecrets = [] }) => markAsStored([...collectSecrets(released), ...storedSecrets]));
  return decideLiveMasking(versions, hashWithProcessKey, {
    showsHidden,
    stored: [...stored, ...secrets],
    alsoHidden: unit?.live.search,
  });
}

export function hideLiveObjects(
  objects: readonly LiveObjectWithSchema[],
  options: LiveMaskingOptions,
): readonly Hidden<LiveObjectWithSchema>[] {
  const hider = createLiveObjectHider(objects, options);
  return objects.map((object) => hideLiveObject(hider, object));
}

/** Equal values get equal tokens, so the object can still be compared with its records. */
export function hideLiveObject(hider: ValueHider, object: LiveObjectWithSchema): Hidden<LiveObjectWithSchema> {
  const { live, rollouts, units, findAdmissionChange } = object;
  return markHidden<LiveObjectWithSchema>({
    ...object,
    live: { ...live, live: { ...live.live, object: hider.mask(live.live.object, []) } },
    rollouts: rollouts?.map((rollout) => ({
      ...rollout,
      template: hider.mask(maskFormerTemplate(rollout.template, live.live.object, hashWithProcessKey), templatePath),
    })),
    ...(units && {
      units: units.map((unit) => ({ ...unit, released: unit.released && hider.mask(unit.released, []) })),
    }),
    findAdmissionChange(path) {
      const change = findAdmissionChange?.(path);
      return change && hideAdmissionChange(hider, change);
    },
  });
}

/** What was sent may be a version in Git, whose secrets are not known. It is hidden whole if the stored value has one. */
function hideAdmissionChange(hider: ValueHider, change: AdmissionChange): AdmissionChange {
  const { path, sent, stored } = change;
  const searchSent = createTextSearch(hider.list(stored, path).length === 0 ? [] : listScalarTexts(sent));
  return { ...change, sent: hider.mask(sent, path, searchSent), stored: stored && hider.mask(stored, path) };
}
