/**
 * The configuration that a manager applied, read back from the live object.
 * Invariant: holds the manager's fields with their live values, and the object's identity fields; merge keys that the applier left to their
 * defaults stay left out.
 * Counterpart in Go: managedfields `ExtractInto`, with what the generated helpers add.
 */
import { leaves } from "../fieldpath/set.ts";
import { isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import type { ValidationProblem } from "../typed/problem.ts";
import { extractItems } from "../typed/remove.ts";
import { validate } from "../typed/validate.ts";
import { withoutManagedFields } from "./liveObject.ts";
import type { ObjectWithManagedFields } from "./model.ts";

/**
 * Extracts the configuration that the manager applied to `subresource`. `value` is undefined if the manager has no Apply entry or the live
 * object is invalid.
 */
export function extractAppliedConfiguration(
  live: ObjectWithManagedFields,
  manager: string,
  subresource: string,
  type: SchemaType,
): { readonly value: Value | undefined; readonly problems: readonly ValidationProblem[] } {
  const entry = live.managedFields.find(
    (candidate) => candidate.operation === "Apply" && candidate.manager === manager && candidate.subresource === subresource,
  );
  if (entry === undefined) return { value: undefined, problems: [] };
  const object = withoutManagedFields(live.object);
  const problems = validate(object, type, { allowDuplicates: false });
  if (problems.length > 0) return { value: undefined, problems };
  return { value: addIdentityFields(extractItems(object, leaves(entry.fields), type, false), object), problems };
}

function addIdentityFields(extractedFields: Value, object: Value): Value {
  const result = new Map<string, Value>();
  for (const key of ["apiVersion", "kind"]) copyMapEntry(object, key, result);
  const metadata = new Map<string, Value>();
  for (const key of ["name", "namespace"]) copyMapEntry(valueAt(object, "metadata"), key, metadata);
  const fields = isMap(extractedFields) ? extractedFields : new Map<string, Value>();
  const extractedMetadata = fields.get("metadata");
  result.set("metadata", new Map([...metadata, ...(isMap(extractedMetadata) ? extractedMetadata : [])]));
  for (const [key, value] of fields) if (key !== "metadata") result.set(key, value);
  return result;
}

function copyMapEntry(from: Value | undefined, key: string, to: Map<string, Value>): void {
  const value = valueAt(from, key);
  if (value !== undefined) to.set(key, value);
}
