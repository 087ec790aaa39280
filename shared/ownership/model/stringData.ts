/** Converts a Secret's `stringData` to `data`, as the server and some deployers do. */
import { type FieldPath, field, fieldPath, getFieldName } from "../../fieldpath/pathElement.ts";
import {
  childAt,
  createFieldSet,
  type FieldSet,
  fieldSetFromPaths,
  iteratePaths,
  recursiveDifference,
  union,
} from "../../fieldpath/set.ts";
import { isMap, type Value, type ValueMap, valueAt, withEntry } from "../../fieldpath/value.ts";
import { readMaskedByteLength } from "../../masking/tokens.ts";
import { memoize } from "../../util/collections.ts";

/** The path at which the server stores a field: a Secret's `stringData` goes into its `data`. */
export function toStoredPath(kind: string | undefined, path: FieldPath): FieldPath {
  return kind === "Secret" && getFieldName(path[0]) === "stringData" ? [field("data"), ...path.slice(1)] : path;
}

/** Renames `stringData` to `data` in a field set. */
export function renameStringDataToData(set: FieldSet): FieldSet {
  const stringDataFields = childAt(set, field("stringData"));
  if (stringDataFields === undefined) return set;
  const dataPaths = [...iteratePaths(stringDataFields)].map((path): FieldPath => [...fieldPath("data"), ...path]);
  return union(recursiveDifference(set, createFieldSet(fieldPath("stringData"))), fieldSetFromPaths(dataPaths));
}

/** Merges a Secret's stringData into data, as the server does. Equal values have equal tokens in both. */
export function mergeStringDataIntoData(object: Value): Value {
  return isMap(object) && object.get("kind") === "Secret" ? getMergedSecret(object) : object;
}

/** Memoized, since each key of a Secret is looked up in each of its versions. */
const getMergedSecret = memoize((secret: ValueMap): ValueMap => {
  const data = secret.get("data");
  const stringDataMap = secret.get("stringData");
  if (!isMap(stringDataMap)) return secret;
  // Go reads a null as an empty string.
  const texts = [...stringDataMap].map(([key, text]): [string, Value] => [key, text ?? ""]);
  return new Map(secret).set("data", new Map([...(isMap(data) ? data : []), ...texts]));
});

/**
 * Converts a Secret's `stringData` to `data`, but only if every value has been replaced by a mask token. A token can be
 * moved as it is, whereas a real value would need base64 encoding.
 */
export function convertMaskedStringData(object: Value): Value {
  const stringDataMap = valueAt(object, "stringData");
  const isFullyMasked =
    isMap(stringDataMap) &&
    [...stringDataMap.values()].every(
      (value) => !value || (typeof value === "string" && readMaskedByteLength(value) !== undefined),
    );
  const convertedObject = isFullyMasked ? mergeStringDataIntoData(object) : object;
  return convertedObject === object || !isMap(convertedObject)
    ? object
    : withEntry(convertedObject, "stringData", undefined);
}
