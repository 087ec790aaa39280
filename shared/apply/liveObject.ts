/**
 * Data derived from the live object, cached because the editor predicts on every keystroke while the object rarely
 * changes. Invariant: caches are keyed by the object, which is immutable.
 * No counterpart in Go: the server sees an object once.
 */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import { type FieldSet, iteratePaths } from "../fieldpath/set.ts";
import {
  isList,
  isMap,
  mapItems,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
  withEntry,
} from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { type ValidationProblem, validate } from "../typed/validate.ts";
import { getOrCompute } from "../util/collections.ts";

/** Returns the object without `metadata.managedFields`, which is the form that the merge works on. */
export function withoutManagedFields(object: Value): Value {
  const metadata = valueAt(object, "metadata");
  if (!isMap(object) || !isMap(metadata) || !metadata.has("managedFields")) return object;
  return getOrCompute(withoutManagedFieldsCache, object, () =>
    withEntry(object, "metadata", withEntry(metadata, "managedFields", undefined)),
  );
}

/**
 * Servers before 1.34 print an unset `creationTimestamp` as null. Elsewhere that is a field without an owner, but in a
 * StatefulSet's claim templates it would make the whole atomic list differ from the manifest's.
 */
export function withoutNullClaimTimestamps(object: Value): Value {
  const spec = valueAt(object, "spec");
  const templates = valueAt(spec, "volumeClaimTemplates");
  if (!isMap(object) || !isMap(spec) || !isList(templates) || stringAt(object, "apiVersion") !== "apps/v1")
    return object;
  const cleanTemplates = mapItems(templates, (template) => {
    const metadata = valueAt(template, "metadata");
    return isMap(template) && isMap(metadata) && metadata.get("creationTimestamp") === null
      ? withEntry(template, "metadata", withEntry(metadata, "creationTimestamp", undefined))
      : template;
  });
  return cleanTemplates === templates
    ? object
    : withEntry(object, "spec", withEntry(spec, "volumeClaimTemplates", cleanTemplates));
}

/** Validates a live object against its type, allowing duplicate list keys. */
export function validateLiveObject(object: Value, type: SchemaType): readonly ValidationProblem[] {
  if (!isMap(object)) return validate(object, type, { allowDuplicates: true });
  const cachedValidation = liveValidationCache.get(object);
  if (
    cachedValidation !== undefined &&
    cachedValidation.type.schema === type.schema &&
    cachedValidation.type.type === type.type
  )
    return cachedValidation.problems;
  const problems = validate(object, type, { allowDuplicates: true });
  liveValidationCache.set(object, { type, problems });
  return problems;
}

/** Restores the given subtrees from `live`, as an endpoint does for fields that it does not write. */
export function restoreResetFields(object: Value, live: Value, resetFields: FieldSet): Value {
  let restoredObject = object;
  for (const path of iteratePaths(resetFields)) restoredObject = restoreFieldAt(restoredObject, live, path);
  return restoredObject;
}

const withoutManagedFieldsCache = new WeakMap<ValueMap, ValueMap>();
const liveValidationCache = new WeakMap<
  ValueMap,
  { readonly type: SchemaType; readonly problems: readonly ValidationProblem[] }
>();

function restoreFieldAt(object: Value, live: Value | undefined, path: FieldPath): Value {
  const [element, ...remainingPath] = path;
  if (!isMap(object) || element?.kind !== "field") return object;
  const liveChild = valueAt(live, element.name);
  const child = object.get(element.name);
  const restoredChild =
    remainingPath.length === 0 ? liveChild : child && restoreFieldAt(child, liveChild, remainingPath);
  return restoredChild === child ? object : withEntry(object, element.name, restoredChild);
}
