/** Finds live values that an apply erases without replacing them: the manifest sets an empty value, or omits part of an atomic field. */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { fieldType } from "../schema/resolve.ts";
import { findFirstDifference, isZeroValue, pairItems } from "./compareValues.ts";
import { type DefaultsContext, findDefault, withDefaults } from "./defaults.ts";

export interface LostValue {
  readonly path: FieldPath;
  readonly live: Value;
  /** The value that is stored after the apply and defaulting; undefined if the field is removed. */
  readonly sent: Value | undefined;
}

/**
 * Finds the live values that the object lacks after the apply and defaulting. A field whose default only the server knows is assumed to
 * keep its value.
 */
export function findLostValues(context: DefaultsContext, objectAfter: Value, liveObject: Value): readonly LostValue[] {
  return [...findLostInValue(context, [], withDefaults(context, [], objectAfter, liveObject).value, liveObject, context.kind.type)];
}

function* findLostInValue(
  context: DefaultsContext,
  path: FieldPath,
  valueAfter: Value,
  liveValue: Value,
  type: SchemaType,
): Generator<LostValue> {
  if (valueAfter === liveValue) return;
  if (isMap(valueAfter) && isMap(liveValue)) yield* findLostInMap(context, path, valueAfter, liveValue, type);
  else if (isList(valueAfter) && isList(liveValue)) {
    if (valueAfter.length < liveValue.length) yield { path, live: liveValue, sent: valueAfter };
    else
      for (const pair of pairItems(path, valueAfter, liveValue, type))
        yield* findLostInValue(context, pair.path, pair.sent, pair.live, pair.type);
  } else if (findFirstDifference(path, valueAfter, liveValue, type) !== undefined) yield { path, live: liveValue, sent: valueAfter };
}

function* findLostInMap(
  context: DefaultsContext,
  path: FieldPath,
  mapAfter: ValueMap,
  liveMap: ValueMap,
  type: SchemaType,
): Generator<LostValue> {
  for (const [key, liveChild] of liveMap) {
    const [childPath, childAfter, childType] = [[...path, field(key)], mapAfter.get(key) ?? null, fieldType(type, key)];
    if (isBlank(liveChild) || childType === undefined) continue;
    if (childAfter !== null) yield* findLostInValue(context, childPath, childAfter, liveChild, childType);
    else if (findDefault(context, childPath, mapAfter) === "none") yield { path: childPath, live: liveChild, sent: undefined };
  }
}

function isBlank(value: Value): boolean {
  return value === null || isZeroValue(value) || (isMap(value) && [...value.values()].every(isBlank));
}
