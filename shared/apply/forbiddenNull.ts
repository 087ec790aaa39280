/**
 * Detects nulls that a custom resource's schema forbids. A map or list becomes null when its last field is pruned while the manifest still
 * has it as `{}`, and the API server's validation rejects that.
 * Invariant: metadata, defaulted fields and untyped content are never reported.
 * Counterpart in Go: apiextensions-apiserver structural schema pruning of nulls, and its validation.
 */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import type { Value, ValueMap } from "../fieldpath/value.ts";
import type { Atom, Schema, SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { keyType, resolveRef } from "../schema/resolve.ts";
import type { ApplyOutcome } from "./model.ts";
import { formatInvalidObjectError } from "./refusals.ts";

/** The server's error for a forbidden null that `live` does not have. */
export function refuseForbiddenNull(
  object: Value,
  live: Value,
  { schema, type }: SchemaType,
): Extract<ApplyOutcome, { verdict: "refused" }> | undefined {
  const found = findNull(object, live, type, schema, []);
  if (found === undefined) return undefined;
  const at = printPath(found.path).slice(1);
  const reason = `Invalid value: "null": ${at} in body must be of type ${found.type}: "null"`;
  return {
    verdict: "refused",
    code: 422,
    message: formatInvalidObjectError(object, `${at}: ${reason}`),
    path: found.path,
    isNull: true,
  };
}

interface FoundNull {
  readonly path: FieldPath;
  readonly type: string;
}

/** Lists are skipped, because null items are rejected earlier. */
function findNull(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema, path: FieldPath): FoundNull | undefined {
  const map = resolveRef(schema, ref)?.map;
  if (value === live || !(value instanceof Map) || map === undefined) return undefined;
  const before = live instanceof Map ? (live as ValueMap) : undefined;
  for (const [key, child] of value as ValueMap) {
    const type = keyType(map, key);
    if (type === undefined || (path.length === 0 && key === "metadata")) continue;
    const childPath = [...path, field(key)];
    if (child === null && before?.get(key) !== null) {
      const expected = findRequiredType(type, map.fields.get(key), resolveRef(schema, type));
      if (expected !== undefined) return { path: childPath, type: expected };
    }
    const below = findNull(child, before?.get(key), type, schema, childPath);
    if (below !== undefined) return below;
  }
  return undefined;
}

/** The type that a field must have, or undefined if null is allowed. */
function findRequiredType(type: TypeRef, struct: StructField | undefined, atom: Atom | undefined): string | undefined {
  if (type.nullable === true || struct?.default !== undefined || atom === undefined) return undefined;
  if (atom.scalar === undefined && atom.list === undefined && atom.map !== undefined) return "object";
  if (atom.scalar === undefined && atom.map === undefined && atom.list !== undefined) return "array";
  if (atom.map === undefined && atom.list === undefined && (atom.scalar === "string" || atom.scalar === "boolean")) return atom.scalar;
  return undefined;
}
