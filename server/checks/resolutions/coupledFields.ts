/**
 * Finds the fields that one writer changed together, and that are valid only together, such as a request that was raised
 * above the file's limit, and that limit. Fields whose live values are valid one by one stay separate choices.
 */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { listOverwrittenFields, predict } from "../../../shared/ownership/prediction/predict.ts";
import { isValidEdit } from "../../../shared/ownership/refusals/validation/invalidFields.ts";
import type { Dispute } from "./model.ts";
import { withLiveValue } from "./writeLiveValue.ts";

/** Limits the fields that are tried one by one, since each trial validates the manifest. */
const maxPartnerTrials = 20;

/** Lists the live values of the writer's other fields that `write` needs in order to be valid. */
export function listCoupledWrites({ snapshot, field }: Dispute, write: FieldValueWrite): readonly FieldValueWrite[] {
  const { object, kind } = snapshot;
  const contestedFields = [...predict(snapshot).conflicts, ...listOverwrittenFields(snapshot)];
  if (contestedFields.length < 2) return [];
  const isValidWith = (partners: readonly FieldValueWrite[]): boolean =>
    isValidEdit(
      snapshot,
      [write, ...partners].reduce(
        (manifest, { path, value }) => withLiveValue(manifest, { path, live: value }, kind.type),
        object.value,
      ),
    );
  if (isValidWith([])) return [];
  const partners = contestedFields.flatMap(({ path, live, managers }): FieldValueWrite | [] => {
    const isSameWriter = managers.some(({ manager }) => field.managers.some((owner) => owner.manager === manager));
    return isSameWriter && live !== undefined && !equalPaths(path, field.path) ? { path, value: live } : [];
  });
  const partner = partners.slice(0, maxPartnerTrials).find((candidate) => isValidWith([candidate]));
  if (partner !== undefined) return [partner];
  return isValidWith(partners) ? partners : [];
}
