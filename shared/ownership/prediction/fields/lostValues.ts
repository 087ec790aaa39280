/**
 * Finds live values that an apply erases without replacing them: the manifest sets an empty value, or omits part of an
 * atomic field.
 */
import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType } from "../../../schema/resolve.ts";
import { findFirstDifference, isGoZeroValue, pairSentAndLiveItems } from "../../model/compareValues.ts";
import { type DefaultsContext, findServerDefault, withDefaults } from "../../model/defaults.ts";

export interface ErasedLiveValue {
  readonly path: FieldPath;
  readonly live: Value;
  /** The value that is stored after the apply and defaulting; undefined if the field is removed. */
  readonly sent: Value | undefined;
}

/**
 * Finds the live values that the object lacks after the apply and defaulting. A field whose default only the server
 * knows is assumed to keep its value.
 */
export function findErasedLiveValues(
  context: DefaultsContext,
  objectAfter: Value,
  liveObject: Value,
): readonly ErasedLiveValue[] {
  function* walk(path: FieldPath, sent: Value, live: Value, type: SchemaType): Generator<ErasedLiveValue> {
    if (sent === live) return;
    if (isMap(sent) && isMap(live)) {
      for (const [key, liveChild] of live) {
        const childPath = [...path, field(key)];
        const childAfter = sent.get(key) ?? null;
        const childType = getFieldType(type, key);
        if (isRecursivelyEmpty(liveChild) || childType === undefined) continue;
        if (childAfter !== null) yield* walk(childPath, childAfter, liveChild, childType);
        else if (findServerDefault(context, childPath, sent) === "none")
          yield { path: childPath, live: liveChild, sent: undefined };
      }
    } else if (isList(sent) && isList(live)) {
      if (sent.length < live.length) yield { path, live, sent };
      else
        for (const pair of pairSentAndLiveItems(path, sent, live, type))
          yield* walk(pair.path, pair.sent, pair.live, pair.type);
    } else if (findFirstDifference(path, sent, live, type) !== undefined) yield { path, live, sent };
  }
  return [...walk([], withDefaults(context, [], objectAfter, liveObject).value, liveObject, context.kind.type)];
}

function isRecursivelyEmpty(value: Value): boolean {
  return value === null || isGoZeroValue(value) || (isMap(value) && [...value.values()].every(isRecursivelyEmpty));
}
