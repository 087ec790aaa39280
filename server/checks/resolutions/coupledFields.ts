/**
 * Finds the fields that one writer changed together, and that work only together: a request that was raised above the
 * file's limit, and that limit, or an injected container and its volumes. Fields whose live values work one by one stay
 * separate choices.
 */

import { equalPaths, getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import { hasChildren, isMap, listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { findContestedField, listContestedFields } from "../../../shared/ownership/prediction/contestedFields.ts";
import { hasOwnChange } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { isValidEdit } from "../../../shared/ownership/refusals/validation/invalidFields.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { Dispute } from "./model.ts";
import { withLiveValue } from "./writeLiveValue.ts";

/** Limits the fields that are tried one by one, since each trial validates the manifest. */
const maxPartnerTrials = 20;

/** Lists the live values of the writer's other fields that a write of the disputed field needs. */
export function listCoupledWrites(
  dispute: Dispute,
  intent: "take-theirs" | "merge",
  write: FieldValueWrite,
): readonly FieldValueWrite[] {
  const { snapshot, field } = dispute;
  const others = listContestedFields(snapshot).filter(
    ({ path, live, managers }) =>
      live !== undefined &&
      !equalPaths(path, field.path) &&
      managers.some(({ manager }) => field.managers.some((owner) => owner.manager === manager)),
  );
  if (others.length === 0) return [];
  let partners = selectVolumePartners(dispute, write, others);
  // A partner that validity demands may hold an edit of the user's, which a merge must not drop.
  if (partners.length === 0 && intent === "take-theirs") partners = selectValidityPartners(dispute, write, others);
  return partners.map(({ path, live = null }) => ({ path, value: live }));
}

/** The writes that the disputed field's live value needs. Memoized for the proposal and for its recommendation. */
export const listPartnersOfLiveValue: (dispute: Dispute) => readonly FieldValueWrite[] = memoize((dispute) => {
  const { path, live } = dispute.field;
  return live === undefined ? [] : listCoupledWrites(dispute, "take-theirs", { path, value: live });
});

/** Whether the live value is valid only beside a live value of another field that the user has edited. */
export function excludesOwnEdit(dispute: Dispute): boolean {
  const { snapshot } = dispute;
  return listPartnersOfLiveValue(dispute).some(({ path }) => {
    const partner = findContestedField(snapshot, path)?.conflict;
    return partner !== undefined && hasOwnChange(snapshot, partner);
  });
}

function selectValidityPartners(
  { snapshot }: Dispute,
  write: FieldValueWrite,
  others: readonly FieldConflict[],
): readonly FieldConflict[] {
  const { object, kind } = snapshot;
  const written = withLiveValue(object.value, { path: write.path, live: write.value }, kind.type);
  const isValidWith = (partners: readonly FieldConflict[]): boolean =>
    isValidEdit(
      snapshot,
      partners.reduce((manifest, partner) => withLiveValue(manifest, partner, kind.type), written),
    );
  if (isValidWith([])) return [];
  const partner = others.slice(0, maxPartnerTrials).find((candidate) => isValidWith([candidate]));
  if (partner !== undefined) return [partner];
  return isValidWith(others) ? others : [];
}

/**
 * Selects the lists that declare the volumes which `write` newly mounts, and the other lists that mount them. A custom
 * resource often has these as atomic lists, and its schema does not tell that a mount needs its volume. A list that the
 * user has changed too stays a choice of its own.
 */
function selectVolumePartners(
  { snapshot, field }: Dispute,
  write: FieldValueWrite,
  others: readonly FieldConflict[],
): readonly FieldConflict[] {
  const mounted = listAddedNames("volumeMounts", { ...field, live: write.value });
  if (mounted.length === 0) return [];
  const candidates = others.filter((other) => hasChildren(other.sent) && !hasOwnChange(snapshot, other));
  const declared = new Set(candidates.flatMap((other) => listAddedNames("volumes", other)));
  const needed = new Set(mounted.filter((name) => declared.has(name)));
  return candidates.filter((other) =>
    ["volumes", "volumeMounts"].some((key) => listAddedNames(key, other).some((name) => needed.has(name))),
  );
}

/** The names of the items that only the live value has, in all lists called `listKey` at or below the field. */
function listAddedNames(listKey: string, { path, sent, live }: FieldConflict): readonly string[] {
  const sentNames = new Set(listItemNames(listKey, getFieldName(path.at(-1)), sent));
  return listItemNames(listKey, getFieldName(path.at(-1)), live).filter((name) => !sentNames.has(name));
}

function listItemNames(listKey: string, key: string | undefined, value: Value | undefined): readonly string[] {
  if (key === listKey) return listAt(value).flatMap((item) => stringAt(item, "name") ?? []);
  if (isMap(value)) return [...value].flatMap(([childKey, child]) => listItemNames(listKey, childKey, child));
  return listAt(value).flatMap((item) => listItemNames(listKey, undefined, item));
}
