/**
 * The configuration that a manager applied, read back from the live object.
 * Invariant: holds the manager's fields with their live values, and the object's identity fields; merge keys that the
 * applier left to their defaults stay left out.
 * Counterpart in Go: managedfields `ExtractInto`, with what the generated helpers add.
 */
import { leaves } from "../fieldpath/set.ts";
import { asMap, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { extractItems } from "../typed/remove.ts";
import { type ValidationProblem, validate } from "../typed/validate.ts";
import { withoutManagedFields } from "./liveObject.ts";
import type { ObjectWithManagedFields } from "./model.ts";

/**
 * Extracts the configuration that the manager applied to `subresource`. `value` is undefined if the manager has no
 * Apply entry or the live object is invalid.
 */
export function extractAppliedConfiguration(
  live: ObjectWithManagedFields,
  manager: string,
  subresource: string,
  type: SchemaType,
): { readonly value: Value | undefined; readonly problems: readonly ValidationProblem[] } {
  const entry = live.managedFields.find(
    (candidate) =>
      candidate.operation === "Apply" && candidate.manager === manager && candidate.subresource === subresource,
  );
  if (entry === undefined) return { value: undefined, problems: [] };
  const object = withoutManagedFields(live.object);
  const problems = validate(object, type, { allowDuplicates: false });
  if (problems.length > 0) return { value: undefined, problems };
  return { value: addIdentityFields(extractItems(object, leaves(entry.fields), type, false), object), problems };
}

function addIdentityFields(extractedFields: Value, object: Value): Value {
  const metadata = pickEntries(valueAt(object, "metadata"), ["name", "namespace"]);
  const fields = asMap(extractedFields);
  const mergedMetadata = new Map([...metadata, ...asMap(fields.get("metadata") ?? null)]);
  return new Map([...pickEntries(object, ["apiVersion", "kind", "metadata"]), ...fields]).set(
    "metadata",
    mergedMetadata,
  );
}

function pickEntries(map: Value | undefined, keys: readonly string[]): readonly (readonly [string, Value])[] {
  return keys.flatMap((key) => (isMap(map) && map.has(key) ? [[key, map.get(key) ?? null] as const] : []));
}
