/**
 * Detects nulls that a custom resource's schema forbids. A map or list becomes null when its last field is pruned while
 * the manifest still has it as `{}`, and the API server's validation rejects that.
 * Invariant: metadata, defaulted fields and untyped content are never reported.
 * Counterpart in Go: apiextensions-apiserver structural schema pruning of nulls, and its validation.
 */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import type { Value, ValueMap } from "../fieldpath/value.ts";
import type { Atom, Schema, SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef } from "../schema/resolve.ts";
import type { ApplyOutcome } from "./model.ts";
import { formatInvalidObjectError } from "./refusals.ts";

/** Returns the API server's 422 error if the object has a forbidden null that `live` does not have. */
export function refuseForbiddenNull(
  object: Value,
  live: Value,
  { schema, type }: SchemaType,
): Extract<ApplyOutcome, { verdict: "refused" }> | undefined {
  const forbiddenNull = findForbiddenNull(object, live, type, schema, []);
  if (forbiddenNull === undefined) return undefined;
  const pathText = printPath(forbiddenNull.path).slice(1);
  const reason = `Invalid value: "null": ${pathText} in body must be of type ${forbiddenNull.expectedType}: "null"`;
  return {
    verdict: "refused",
    code: 422,
    message: formatInvalidObjectError(object, `${pathText}: ${reason}`),
    path: forbiddenNull.path,
    isForbiddenNull: true,
  };
}

interface ForbiddenNull {
  readonly path: FieldPath;
  readonly expectedType: string;
}

/** Finds the first new null that the schema forbids. Lists are skipped, because null items are rejected earlier. */
function findForbiddenNull(
  value: Value,
  live: Value | undefined,
  ref: TypeRef,
  schema: Schema,
  path: FieldPath,
): ForbiddenNull | undefined {
  const map = resolveTypeRef(schema, ref)?.map;
  if (value === live || !(value instanceof Map) || map === undefined) return undefined;
  const liveMap = live instanceof Map ? (live as ValueMap) : undefined;
  for (const [key, child] of value as ValueMap) {
    const type = findValueTypeForKey(map, key);
    if (type === undefined || (path.length === 0 && key === "metadata")) continue;
    const childPath = [...path, field(key)];
    if (child === null && liveMap?.get(key) !== null) {
      const expectedType = findNonNullableTypeName(type, map.fields.get(key), resolveTypeRef(schema, type));
      if (expectedType !== undefined) return { path: childPath, expectedType };
    }
    const nestedNull = findForbiddenNull(child, liveMap?.get(key), type, schema, childPath);
    if (nestedNull !== undefined) return nestedNull;
  }
  return undefined;
}

/** The type that a field must have, or undefined if null is allowed. */
function findNonNullableTypeName(
  type: TypeRef,
  structField: StructField | undefined,
  atom: Atom | undefined,
): string | undefined {
  if (type.nullable === true || structField?.default !== undefined || atom === undefined) return undefined;
  if (atom.scalar === undefined && atom.list === undefined && atom.map !== undefined) return "object";
  if (atom.scalar === undefined && atom.map === undefined && atom.list !== undefined) return "array";
  if (atom.map === undefined && atom.list === undefined && (atom.scalar === "string" || atom.scalar === "boolean"))
    return atom.scalar;
  return undefined;
}
