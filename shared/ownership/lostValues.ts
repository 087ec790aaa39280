/** Live values that an apply loses although the manifest writes no other value: by an empty one, or by leaving out a part of an atomic field. */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { fieldType } from "../schema/resolve.ts";
import { findFirstDifference, isEmpty, pairItems } from "./compareValues.ts";
import { type DefaultsContext, findDefault, withDefaults } from "./defaults.ts";

export interface LostValue {
  readonly path: FieldPath;
  readonly live: Value;
  /** What is stored instead, after defaulting; undefined where nothing is. */
  readonly sent: Value | undefined;
}

/** Compares after defaulting. A field whose default only the server knows is assumed to keep its value. */
export function findLostValues(context: DefaultsContext, after: Value, live: Value): readonly LostValue[] {
  return [...compareValue(context, [], withDefaults(context, [], after, live).value, live, context.kind.type)];
}

function* compareValue(context: DefaultsContext, path: FieldPath, after: Value, live: Value, type: SchemaType): Generator<LostValue> {
  if (after === live) return;
  if (isMap(after) && isMap(live)) yield* compareMap(context, path, after, live, type);
  else if (isList(after) && isList(live)) {
    if (after.length < live.length) yield { path, live, sent: after };
    else for (const pair of pairItems(path, after, live, type)) yield* compareValue(context, pair.path, pair.sent, pair.live, pair.type);
  } else if (findFirstDifference(path, after, live, type) !== undefined) yield { path, live, sent: after };
}

function* compareMap(context: DefaultsContext, path: FieldPath, after: ValueMap, live: ValueMap, type: SchemaType): Generator<LostValue> {
  for (const [key, before] of live) {
    const [at, now, below] = [[...path, field(key)], after.get(key) ?? null, fieldType(type, key)];
    if (isBlank(before) || below === undefined) continue;
    if (now !== null) yield* compareValue(context, at, now, before, below);
    else if (findDefault(context, at, after) === "none") yield { path: at, live: before, sent: undefined };
  }
}

function isBlank(value: Value): boolean {
  return value === null || isEmpty(value) || (isMap(value) && [...value.values()].every(isBlank));
}
