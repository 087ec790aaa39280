/** Puts the versions of an object into the form that the API server stores, so that only real differences remain. */

import { serverSetMetadata } from "../../../apply/acceptedOutcome.ts";
import {
  hasOnlyValuesOf,
  normalizeAsServerStores,
  normalizeCustomResourceMetadata,
  quantityTypeName,
} from "../../../apply/asStored.ts";
import { lastAppliedPath } from "../../../apply/lastApplied.ts";
import { templateGenerationAnnotation } from "../../../apply/serverFields.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { fieldSetFromPaths, has, union } from "../../../fieldpath/set.ts";
import type { Value, ValueMap } from "../../../fieldpath/value.ts";
import { asMap, isMap, withEntry } from "../../../fieldpath/value.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { typeAtPath } from "../../../typed/atPath.ts";
import { getOrCompute, memoize } from "../../../util/collections.ts";
import { withDefaults } from "../../model/defaults.ts";
import { removeFieldsAt, selectPaths } from "../../model/ignoredFields.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { getUpToDateLiveObject } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { withoutEmptyGeneratorTemplates } from "../generatorTemplates.ts";
import { isSameValue } from "../history/fieldBase.ts";
/**
 * Returns a manifest as the server would store it on an empty cluster. The parts that equal those of `liveObject` are
 * shared with it, so that a comparison skips them.
 */
export function toStoredManifest(snapshot: Snapshot, manifest: Value, liveObject: Value): Value {
  const normalize = isBuiltInKind(snapshot.object) ? normalizeAsServerStores : normalizeCustomResourceMetadata;
  const folded = foldStringData(manifest);
  const normalized = hasOnlyValuesOf(liveObject, folded) ? folded : normalize(folded, liveObject, snapshot.kind.type);
  return toStoredObject(snapshot, normalized, liveObject);
}

/** `toStoredManifest` for any version of the manifest. Null if the live object is not known. Memoized. */
export function getStoredManifest(snapshot: Snapshot, manifest: Value): Value {
  const liveObject = getUpToDateLiveObject(snapshot.live);
  if (!isMap(liveObject) || !isMap(manifest)) return null;
  const storedManifests = getStoredManifests(liveObject)(snapshot.kind.type);
  return getOrCompute(storedManifests, manifest, () => toStoredManifest(snapshot, manifest, liveObject));
}

/** Caches by live object and schema, since neither they nor the base change while the user types. */
const getStoredManifests = memoize((_live: ValueMap) => memoize((_type: SchemaType) => new WeakMap<ValueMap, Value>()));

/** Completes an object that the merge has normalized already. */
export function toStoredObject(snapshot: Snapshot, object: Value, liveObject: Value): Value {
  return withoutEmptyGeneratorTemplates(withDefaults(snapshot, [], foldStringData(object), liveObject).value);
}

/** Removes the empty fields that the deployer's own controller drops after each apply. */
export function withoutDiscardedFields({ policy }: Snapshot, object: Value): Value {
  return (policy?.comparison?.discardedFields ?? []).reduce(
    (rest: Value, selector) => removeFieldsAt(rest, [...selectPaths(rest, undefined, selector)]),
    object,
  );
}

function foldStringData(object: Value): Value {
  const merged = mergeStringDataIntoData(object);
  return merged === object ? object : withEntry(asMap(merged), "stringData", undefined);
}

export const templateGenerationPath: FieldPath = fieldPath("metadata", "annotations", templateGenerationAnnotation);

const recordFields = union(
  serverSetMetadata,
  fieldSetFromPaths([
    fieldPath("apiVersion"),
    fieldPath("kind"),
    ...["name", "namespace", "managedFields"].map((key) => fieldPath("metadata", key)),
    lastAppliedPath,
    templateGenerationPath,
  ]),
);

/** Whether a field names the object or records its writes, or the server takes it from no apply. */
export function isRecordField({ kind }: Snapshot, path: FieldPath): boolean {
  return has(recordFields, path) || has(kind.resetFields, path);
}

/** Whether two stored values differ at most in notation. Absence is a value. */
export function isSameStoredValue(
  snapshot: Snapshot,
  path: FieldPath,
  a: Value | undefined,
  b: Value | undefined,
): boolean {
  if (a === b) return true;
  // In a port of a built-in kind, 80 is a number and "80" a name.
  if (
    isBuiltInKind(snapshot.object) &&
    a !== undefined &&
    b !== undefined &&
    (typeof a === "string") !== (typeof b === "string")
  )
    return typeAtPath(snapshot.kind.type, path)?.type.named === quantityTypeName && isSameValue(snapshot, path, a, b);
  return isSameValue(snapshot, path, a ?? null, b ?? null);
}
