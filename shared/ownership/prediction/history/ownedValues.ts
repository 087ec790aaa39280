/** Corrects a version of a manifest by the values that Helm 3 still owns, which its last release must have had. */

import { withoutManagedFields } from "../../../apply/liveObject.ts";
import { type FieldPath, field, getFieldName } from "../../../fieldpath/pathElement.ts";
import type { FieldSet } from "../../../fieldpath/set.ts";
import {
  emptySet,
  fieldSetFromPaths,
  has,
  hasAtOrBelow,
  iteratePaths,
  leaves,
  subsetAt,
} from "../../../fieldpath/set.ts";
import {
  asMap,
  hasChildren,
  isCollection,
  isList,
  mapValues,
  type Value,
  type ValueMap,
} from "../../../fieldpath/value.ts";
import { getChildValue, listValueChildren, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { extractItems } from "../../../typed/remove.ts";
import { compareLiveValueWithDefault, wasSentEmpty } from "../../model/defaults.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { findAppliersManagedFieldsEntry, isAtomicCollection } from "../../owners/owners.ts";
import { isSameValue } from "./fieldBase.ts";

/** Unless `version` is known to be the base (`isBase`), its fields that the live object lacks count as new. */
export function withOwnedValues(snapshot: Snapshot, live: LiveObject, version: Value, isBase: boolean): ValueMap {
  const { type } = snapshot.kind;
  const ownEntry = findAppliersManagedFieldsEntry(snapshot);
  const ownedFields = selectSentFields(snapshot, live, ownEntry?.fields ?? emptySet, version);
  const ownedValues = extractItems(withoutManagedFields(live.object), ownedFields, type, true);

  function correct(path: FieldPath, value: Value | undefined, keepsAbsent: boolean): Value | undefined {
    const liveValue = valueAtPath(live.object, path, type);
    if (liveValue === undefined) return keepsAbsent ? value : undefined;
    const owned = valueAtPath(ownedValues, path, type);
    const valueType = typeAtPath(type, path);
    if (value === undefined) return hasAtOrBelow(ownedFields, path) ? owned : undefined;
    if (has(ownedFields, path) && (!isCollection(value) || isAtomicCollection(valueType, liveValue)))
      return isSameValue(snapshot, path, value, liveValue) ? value : liveValue;
    if (!isCollection(value)) return value;
    if (!isList(value))
      return mapValues(new Map([...asMap(owned), ...value]), (_, key) =>
        correct([...path, field(key)], value.get(key), keepsAbsent),
      );
    if (!isList(owned)) return value;
    const isShared = live.managedFields.some((entry) => entry !== ownEntry && hasAtOrBelow(entry.fields, path));
    // A field set records items with the same key as one leaf, so they cannot be paired.
    const hasDuplicates = subsetAt(ownedFields, path)?.members.some(({ kind }) => kind === "key");
    if (hasDuplicates || !(isShared || keepsAbsent)) return owned;
    const removedItems = listValueChildren(owned, valueType).filter(
      ({ element }) => getChildValue(value, element, valueType) === undefined,
    );
    // Whoever else wrote to the list may have removed what it lacks.
    return [
      ...listValueChildren(value, valueType).map((item) => correct([...path, item.element], item.value, true) ?? null),
      ...removedItems.map((item) => item.value),
    ];
  }
  return asMap(correct([], version, isBase));
}

/** An Update entry also owns what the server made of the request: defaults, and the `data` of a `stringData`. */
function selectSentFields(snapshot: Snapshot, live: LiveObject, fields: FieldSet, version: Value): FieldSet {
  const { type } = snapshot.kind;
  const isInVersion = (path: FieldPath): boolean => valueAtPath(version, path, type) !== undefined;
  const wasSent = (path: FieldPath): boolean => {
    if (isInVersion(path)) return true;
    if (getFieldName(path[0]) === "data" && isInVersion([field("stringData"), ...path.slice(1)])) return false;
    // The server records some empty maps, such as a container's `resources`, for a creator that never sent them. Taking
    // one for part of the release would predict the deletion of what others have since put into it.
    if (wasSentEmpty(snapshot, path)) return !hasChildren(valueAtPath(live.object, path, type) ?? null);
    return compareLiveValueWithDefault(snapshot, path) === "other";
  };
  return fieldSetFromPaths([...iteratePaths(leaves(fields))].filter(wasSent));
}
