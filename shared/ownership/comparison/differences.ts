/** Lists the innermost fields in which two objects differ. Unlike the merge's comparison, it looks inside atomic values and sees order. */
import { equalValues } from "../../fieldpath/compare.ts";
import { type FieldPath, serializePathElement } from "../../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { listValueChildren } from "../../typed/atPath.ts";
import type { FieldDifference } from "./model.ts";

export function listDifferences(live: Value, expected: Value, type: SchemaType): readonly FieldDifference[] {
  return [...iterateDifferences({ path: [], live, expected }, type)];
}

function* iterateDifferences(pair: FieldDifference, type: SchemaType | undefined): Generator<FieldDifference, void, undefined> {
  const { path, live, expected } = pair;
  if (live !== undefined && expected !== undefined && (live === expected || equalValues(live, expected))) return;
  const [liveChildren, expectedChildren] = [indexChildren(live, type), indexChildren(expected, type)];
  const isByIndex = [...liveChildren.values(), ...expectedChildren.values()].some(({ element }) => element.kind === "index");
  const haveSameShape =
    (isMap(live) && isMap(expected)) || (isList(live) && isList(expected) && (!isByIndex || live.length === expected.length));
  let isExplained = false;
  for (const [key, child] of haveSameShape ? new Map([...liveChildren, ...expectedChildren]) : []) {
    const childPath: FieldPath = [...path, child.element];
    const childPair = { path: childPath, live: liveChildren.get(key)?.value, expected: expectedChildren.get(key)?.value };
    for (const difference of iterateDifferences(childPair, child.type)) {
      isExplained = true;
      yield difference;
    }
  }
  if (!isExplained) yield pair;
}

function indexChildren(value: Value | undefined, type: SchemaType | undefined) {
  return new Map(listValueChildren(value, type).map((child) => [serializePathElement(child.element), child]));
}
