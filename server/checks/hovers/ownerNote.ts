/**
 * Builds the inline annotation for one line of a manifest: the field's managers, and a note if other managers set it.
 */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { ValueHider } from "../../../shared/masking/hiddenValues.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { findAtomicAncestor, isEntryOfApplier } from "../../../shared/ownership/owners/owners.ts";
import { toRecordedField } from "../../../shared/ownership/owners/recordedType.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import type { FieldOwners } from "../../../shared/protocol/owners.ts";
import { formatList, toSanitizedLine, truncate } from "../../../shared/util/text.ts";
import { findStoredSecretPath, listFieldOwners } from "../printers/fieldOwners.ts";

const maxNoteLength = 60;

/**
 * Describes the owners of one line's field. `isMultilineValue` means that the value continues on later lines; such a
 * line gets owners only if all fields below it have the same owner.
 */
export function describeLineOwners(
  snapshot: Snapshot,
  manifestPath: FieldPath,
  isMultilineValue: boolean,
  hider: ValueHider,
): FieldOwners | undefined {
  const { live, kind, object, names } = snapshot;
  if (live.state !== "live") return undefined;
  const { type, path: linePath } = toRecordedField(live.live, object.value, manifestPath, kind.type);
  const path = findStoredSecretPath(object.kind, linePath) ?? findAtomicAncestor(type, linePath) ?? linePath;
  const entries = new Set<ManagedFieldsEntry>();
  let value: Value | undefined;
  for (const ownedField of listFieldOwners(live.live, type, path)) {
    for (const entry of ownedField.managers) entries.add(entry);
    if (ownedField.path.length === path.length) value = hider.mask(ownedField.value, path);
    else if (isMultilineValue && entries.size > 1) return undefined;
  }
  if (entries.size === 0) return undefined;
  const otherEntries = [...entries].filter((entry) => !isEntryOfApplier(snapshot, entry));
  const others = [...new Set(otherEntries.map((entry) => toSanitizedLine(getManagerDisplayName(entry, names))))];
  const isOwn = otherEntries.length < entries.size;
  const owners = {
    others,
    isOwn,
    isRepeated: path.length < manifestPath.length || (isMultilineValue && value === undefined),
  };
  if (others.length === 0) return owners;
  const verb = value === undefined && entries.size > 1 ? "partly set" : isOwn ? "also set" : "set";
  const ownerPhrase = `${verb} by ${truncate(formatList(others, 2), 38)}`;
  return { ...owners, note: isOwn || live.stale !== undefined ? ownerPhrase : appendLiveValue(ownerPhrase, value) };
}

/**
 * Appends a scalar live value to the note if it fits. A long value is cut at the start, because image tags and versions
 * differ at the end.
 */
function appendLiveValue(ownerPhrase: string, value: Value | undefined): string {
  if (value === undefined || isMap(value) || isList(value)) return ownerPhrase;
  const prefix = `${ownerPhrase} · live `;
  const text = toSanitizedLine(formatShortValue(value, 200));
  const remainingLength = maxNoteLength - prefix.length;
  if (text.length <= remainingLength) return prefix + text;
  if (remainingLength < 10 || text.length >= 200) return ownerPhrase;
  const end = text.replace(/"$/, "").slice(1 - remainingLength);
  return `${prefix}…${end.replace(/^.*\//, "/")}`;
}
