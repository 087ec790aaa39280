/** Finds live values that an apply erases without replacing them: the manifest sets an empty value, or omits part of an atomic field. */
import { type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getFieldType } from "../../schema/resolve.ts";
import { findFirstDifference, isGoZeroValue, pairSentAndLiveItems } from "../compareValues.ts";
import { type DefaultsContext, findServerDefault, withDefaults } from "../writes/defaults.ts";

export interface ErasedLiveValue {
  readonly path: FieldPath;
  readonly live: Value;
  /** The value that is stored after the apply and defaulting; undefined if the field is removed. */
  readonly sent: Value | undefined;
}

/**
 * Finds the live values that the object lacks after the apply and defaulting. A field whose default only the server knows is assumed to
 * keep its value.
 */
export function findErasedLiveValues(context: DefaultsContext, objectAfter: Value, liveObject: Value): readonly ErasedLiveValue[] {
  return [...walkErasedValues(context, [], withDefaults(context, [], objectAfter, liveObject).value, liveObject, context.kind.type)];
}

function* walkErasedValues(
  context: DefaultsContext,
  path: FieldPath,
  valueAfter: Value,
  liveValue: Value,
  type: SchemaType,
): Generator<ErasedLiveValue> {
  if (valueAfter === liveValue) return;
  if (isMap(valueAfter) && isMap(liveValue)) yield* walkErasedMapValues(context, path, valueAfter, liveValue, type);
  else if (isList(valueAfter) && isList(liveValue)) {
    if (valueAfter.length < liveValue.length) yield { path, live: liveValue, sent: valueAfter };
    else
      for (const pair of pairSentAndLiveItems(path, valueAfter, liveValue, type))
        yield* walkErasedValues(context, pair.path, pair.sent, pair.live, pair.type);
  } else if (findFirstDifference(path, valueAfter, liveValue, type) !== undefined) yield { path, live: liveValue, sent: valueAfter };
}

function* walkErasedMapValues(
  context: DefaultsContext,
  path: FieldPath,
  mapAfter: ValueMap,
  liveMap: ValueMap,
  type: SchemaType,
): Generator<ErasedLiveValue> {
  for (const [key, liveChild] of liveMap) {
    const [childPath, childAfter, childType] = [[...path, field(key)], mapAfter.get(key) ?? null, getFieldType(type, key)];
    if (isRecursivelyEmpty(liveChild) || childType === undefined) continue;
    if (childAfter !== null) yield* walkErasedValues(context, childPath, childAfter, liveChild, childType);
    else if (findServerDefault(context, childPath, mapAfter) === "none") yield { path: childPath, live: liveChild, sent: undefined };
  }
}

function isRecursivelyEmpty(value: Value): boolean {
  return value === null || isGoZeroValue(value) || (isMap(value) && [...value.values()].every(isRecursivelyEmpty));
}
