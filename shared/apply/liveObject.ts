/**
 * Data derived from the live object, cached because the editor predicts on every keystroke while the object rarely changes.
 * Invariant: caches are keyed by the object, which is immutable.
 * No counterpart in Go: the server sees an object once.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { type FieldSet, iteratePaths } from "../fieldpath/set.ts";
import { isMap, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import type { Problem } from "../typed/problem.ts";
import { validate } from "../typed/validate.ts";

/** The object as the merge sees it. */
export function withoutManagedFields(object: Value): Value {
  const metadata = valueAt(object, "metadata");
  if (!isMap(object) || !isMap(metadata) || !metadata.has("managedFields")) return object;
  const cached = stripped.get(object);
  if (cached !== undefined) return cached;
  const rest = new Map(metadata);
  rest.delete("managedFields");
  const answer = new Map(object).set("metadata", rest);
  stripped.set(object, answer);
  return answer;
}

/** Validates a live object against its type, allowing duplicate list keys. */
export function validateLiveObject(object: Value, type: SchemaType): readonly Problem[] {
  if (!isMap(object)) return validate(object, type, { allowDuplicates: true });
  const cached = checked.get(object);
  if (cached !== undefined && cached.type.schema === type.schema && cached.type.type === type.type) return cached.problems;
  const problems = validate(object, type, { allowDuplicates: true });
  checked.set(object, { type, problems });
  return problems;
}

/** Restores the given subtrees from `live`, as an endpoint does for fields that it does not write. */
export function restoreResetFields(object: Value, live: Value, resetFields: FieldSet): Value {
  let reset = object;
  for (const path of iteratePaths(resetFields)) reset = resetAt(reset, live, path);
  return reset;
}

const stripped = new WeakMap<ValueMap, ValueMap>();
const checked = new WeakMap<ValueMap, { readonly type: SchemaType; readonly problems: readonly Problem[] }>();

function resetAt(object: Value, live: Value | undefined, path: FieldPath): Value {
  const [element, ...rest] = path;
  if (!isMap(object) || element?.kind !== "field") return object;
  const before = isMap(live) ? live.get(element.name) : undefined;
  const after = object.get(element.name);
  const wanted = rest.length === 0 ? before : after === undefined ? after : resetAt(after, before, rest);
  if (wanted === after) return object;
  const reset = new Map(object);
  if (wanted === undefined) reset.delete(element.name);
  else reset.set(element.name, wanted);
  return reset;
}
