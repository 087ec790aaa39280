/**
 * Handles managers recorded at another API version. The server converts the object to check them, which is not possible
 * here. Invariant: a field counts as the same in both versions if both schemas name and merge it alike and, when the
 * live object was read at both, its values match. A manager is checked only if all its fields, or all fields that the
 * write touches, are the same, which rules out renamed fields. Everything else is left to the server.
 * Counterpart in Go: managedfields/internal versionconverter.go, which converts where we compare.
 */

import { equalValues, isSubsetOf } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { type FieldSet, isEmpty, iteratePaths } from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { resolveSchemaType } from "../schema/resolve.ts";
import { getChildType, valueAtPath } from "../typed/atPath.ts";
import { validate } from "../typed/validate.ts";
import type { ManagedFieldsEntry, ServerSideApplyRequest } from "./model.ts";
import type { PreparedApply } from "./prepareApply.ts";

/**
 * Says why conflicts on these fields with a manager at another API version cannot be predicted; undefined if they can.
 */
export function explainUncertaintyAcrossVersions(
  entry: ManagedFieldsEntry,
  touchedFields: FieldSet,
  request: ServerSideApplyRequest,
  { writeRequest: { live, filter }, isBuiltIn }: PreparedApply,
): string | undefined {
  const { manager, apiVersion } = entry;
  const reasonPrefix = `${manager} was recorded at ${apiVersion}`;
  const type = request.typeAt(apiVersion);
  const liveAtEntryVersion = request.live?.objectsByApiVersion?.get(apiVersion);
  if (type !== undefined && !isBuiltIn && mayFailToConvert(live, request.config, type, liveAtEntryVersion))
    return `${reasonPrefix}, which does not know all fields of the object`;
  if (isEmpty(touchedFields)) return undefined;
  if (type === undefined) return `${reasonPrefix}, whose schema is not known`;
  const atWriteVersion: ObjectAtVersion = { type: request.type, object: live };
  const atEntryVersion: ObjectAtVersion = { type, object: liveAtEntryVersion };
  const areSameAcrossVersions = (set: FieldSet, isSameIfAbsent: boolean): boolean =>
    [...iteratePaths(set)].every((path) =>
      isSameFieldAcrossVersions(path, atWriteVersion, atEntryVersion, isSameIfAbsent),
    );
  // A field that the write touches may not exist in the live object yet, so it counts as the same in both versions even
  // if it is absent. A field that the other manager owns does not count as the same if it is absent, because the
  // version conversion could fill it from any other field.
  if (areSameAcrossVersions(touchedFields, true) || areSameAcrossVersions(filter(entry.fields), false))
    return undefined;
  return `${reasonPrefix}, which names some fields differently`;
}

/**
 * Whether the server may fail to convert a custom resource to another API version. Without a conversion webhook, it
 * copies the object unchanged and fails on fields that the other version lacks. A webhook is assumed if the object has
 * content at the other version that it lacks at the applied version.
 */
function mayFailToConvert(
  live: Value,
  config: Value,
  otherType: SchemaType,
  liveAtOtherVersion: Value | undefined,
): boolean {
  const isValid = (object: Value): boolean => validate(object, otherType, { allowDuplicates: true }).length === 0;
  if (isValid(live) && isValid(config)) return false;
  const specAndStatusPairs = ["spec", "status"].map(
    (name) => [valueAt(liveAtOtherVersion, name), valueAt(live, name)] as const,
  );
  return specAndStatusPairs.every(
    ([otherVersionValue, liveValue]) => otherVersionValue === undefined || isSubsetOf(otherVersionValue, liveValue),
  );
}

/** The object at one API version; `object` is undefined if it was not read at that version. */
interface ObjectAtVersion {
  readonly type: SchemaType;
  readonly object: Value | undefined;
}

function isSameFieldAcrossVersions(
  path: FieldPath,
  atWriteVersion: ObjectAtVersion,
  atEntryVersion: ObjectAtVersion,
  isSameIfAbsent: boolean,
): boolean {
  let writeType: SchemaType | undefined = atWriteVersion.type;
  let entryType: SchemaType | undefined = atEntryVersion.type;
  if (!haveSameMergeSemantics(writeType, entryType)) return false;
  for (const element of path) {
    [writeType, entryType] = [
      writeType && getChildType(writeType, element),
      entryType && getChildType(entryType, element),
    ];
    if (writeType === undefined || entryType === undefined || !haveSameMergeSemantics(writeType, entryType))
      return false;
  }
  if (atEntryVersion.object === undefined) return true;
  const writeValue = valueAtPath(atWriteVersion.object, path, atWriteVersion.type);
  const entryValue = valueAtPath(atEntryVersion.object, path, atEntryVersion.type);
  if (writeValue === undefined || entryValue === undefined) return writeValue === entryValue && isSameIfAbsent;
  return isGranularContainer(writeValue, writeType)
    ? isGranularContainer(entryValue, entryType)
    : equalValues(writeValue, entryValue);
}

function haveSameMergeSemantics(type: SchemaType, otherType: SchemaType): boolean {
  const a = resolveSchemaType(type);
  const b = resolveSchemaType(otherType);
  return (
    a !== undefined &&
    b !== undefined &&
    a.scalar === b.scalar &&
    a.map?.relationship === b.map?.relationship &&
    a.list?.relationship === b.list?.relationship &&
    a.list?.keys.join() === b.list?.keys.join()
  );
}

/** Whether the value is a granular container, whose fields or items have their own paths. */
function isGranularContainer(value: Value, type: SchemaType): boolean {
  const atom = resolveSchemaType(type);
  return (
    (isMap(value) && atom?.map?.relationship !== "atomic") ||
    (isList(value) && atom?.list?.relationship === "associative")
  );
}
