/** The fields of an existing object for which its deployer sends the live value instead of the manifest's; see `IgnorePolicy`. */

import { mergesInPatch } from "../clientside/mergesInPatch.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { elementText, type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { childAt, type FieldSet, hasMember, isEmpty, iteratePaths, leaves, setOfAll } from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { listParts, type Part, valueAtPath } from "../typed/atPath.ts";
import type { FieldSelector, IgnoreRule } from "./applyPolicy.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

interface IgnoredField {
  readonly path: FieldPath;
  readonly because: string;
  /** The rule only hides the difference, and the manifest's value is applied all the same. */
  readonly isApplied: boolean;
}

const ignoredFields = memoize((snapshot: Snapshot): readonly IgnoredField[] => {
  const { applier, policy } = snapshot;
  if (!applier.decided || policy?.ignore === undefined) return [];
  const isApplied = policy.ignore.preservedBy === "none";
  return policy.ignore.rules.flatMap((rule) => findPaths(snapshot, rule).map((path) => ({ path, because: rule.because, isApplied })));
});

export function listIgnoredPaths(snapshot: Snapshot): readonly FieldPath[] {
  return ignoredFields(snapshot).map(({ path }) => path);
}

/** The ignored field at or above a path. */
export function findIgnoredField(snapshot: Snapshot, path: FieldPath): IgnoredField | undefined {
  return [...ignoredFields(snapshot), ...keptLists(snapshot)].find((ignored) => isAtOrBelow(path, ignored.path));
}

/** The manifest as the deployer sends it: with the live values of what it ignores. */
export const restoreIgnoredValues: (snapshot: Snapshot) => Value = memoize((snapshot) =>
  withLiveValues(snapshot, [...ignoredFields(snapshot), ...keptLists(snapshot)]),
);

function withLiveValues({ live, kind, object }: Snapshot, fields: readonly IgnoredField[]): Value {
  const paths = fields.filter(({ isApplied }) => !isApplied).map(({ path }) => path);
  return live.state === "live" ? copyFields(object.value, live.live.object, setOfAll(paths), kind.type) : object.value;
}

/** The live lists that a merge patch carries as a whole because they hold an ignored field. */
const keptLists = memoize((snapshot: Snapshot): readonly IgnoredField[] => {
  const { policy, live, kind, object } = snapshot;
  if (policy?.ignore?.preservedBy !== "merge-patch" || live.state !== "live") return [];
  const lists = ignoredFields(snapshot).flatMap((ignored) => {
    const { path } = ignored;
    const length = path.findIndex((element, index) => element.kind !== "field" && !mergesInPatch(kind.type, path.slice(0, index)));
    if (length < 0 || valueAtPath(live.live.object, path, kind.type) === undefined) return [];
    const list = path.slice(0, length);
    return valueAtPath(object.value, list, kind.type) === undefined ? [] : { ...ignored, path: list };
  });
  return [...new Map(lists.map((list) => [printPath(list.path), list])).values()];
});

/** The kept lists in which the manifest changes something that is not ignored. That edit does not reach the cluster. */
export function findBlockedLists(snapshot: Snapshot): readonly { readonly path: FieldPath; readonly hasIgnoredField: boolean }[] {
  const { live, kind, object } = snapshot;
  if (live.state !== "live" || keptLists(snapshot).length === 0) return [];
  const intended = withLiveValues(snapshot, ignoredFields(snapshot));
  const written = listIgnoredPaths(snapshot).filter((path) => valueAtPath(object.value, path, kind.type) !== undefined);
  return keptLists(snapshot)
    .filter(({ path }) => !isContained(valueAtPath(intended, path, kind.type), valueAtPath(live.live.object, path, kind.type)))
    .map(({ path }) => ({ path, hasIgnoredField: written.some((ignored) => isAtOrBelow(ignored, path)) }));
}

/** Keys that only the live value has may be defaults, so they are no difference. */
function isContained(value: Value | undefined, live: Value | undefined): boolean {
  if (isMap(value) && isMap(live)) return [...value].every(([key, child]) => isContained(child, live.get(key)));
  if (isList(value) && isList(live)) return value.length === live.length && value.every((item, index) => isContained(item, live[index]));
  return equalValues(value ?? null, live ?? null);
}

/** The fields that a rule selects, in the manifest and in the live object. */
function findPaths({ object, live, kind }: Snapshot, { selectors, managers }: IgnoreRule): readonly FieldPath[] {
  if (live.state !== "live") return [];
  const selected = selectors.flatMap((steps) =>
    [live.live.object, object.value].flatMap((value) => [...selectPaths(value, kind.type, steps)]),
  );
  const owned = live.live.managedFields
    .filter(({ manager }) => managers.includes(manager))
    .flatMap(({ fields }) => [...iteratePaths(leaves(fields))])
    .filter((path) => valueAtPath(object.value, path, kind.type) !== undefined);
  return [...selected, ...owned];
}

function* selectPaths(value: Value, type: SchemaType | undefined, steps: FieldSelector): Generator<FieldPath, void, undefined> {
  const [step, ...rest] = steps;
  if (step === undefined) yield [];
  else if (typeof step === "object" && "where" in step) {
    if (step.values.some((text) => text === valueAt(value, ...step.where)) !== step.isNegated) yield* selectPaths(value, type, rest);
  } else {
    for (const [index, { element, value: part, type: below }] of listParts(value, type).entries()) {
      const name = isMap(value) && element.kind === "field" ? element.name : String(index);
      if (typeof step === "object" || step === name) for (const path of selectPaths(part, below, rest)) yield [element, ...path];
    }
  }
}

/** Copies the fields in `set` from the live value into `value`. */
export function copyFields(value: Value, live: Value | undefined, set: FieldSet, type: SchemaType | undefined): Value {
  if (isEmpty(set) || !(isMap(value) || isList(value))) return value;
  const before = new Map(listParts(live, type).map((part) => [elementText(part.element), part]));
  const parts = listParts(value, type).flatMap((part): Part[] => {
    const old = before.get(elementText(part.element));
    before.delete(elementText(part.element));
    if (hasMember(set, part.element)) return old === undefined ? [] : [old];
    const below = childAt(set, part.element);
    return [below === undefined ? part : { ...part, value: copyFields(part.value, old?.value, below, part.type) }];
  });
  // Add the parts that only the live object has, but do not create a list item just to hold one of its fields.
  for (const part of before.values()) {
    const below = childAt(set, part.element);
    if (hasMember(set, part.element)) parts.push(part);
    else if (below !== undefined && isMap(value) && isMap(part.value)) {
      const created = copyFields(new Map(), part.value, below, part.type);
      if (isMap(created) && created.size > 0) parts.push({ ...part, value: created });
    }
  }
  if (isList(value)) return parts.map((part) => part.value);
  return new Map(parts.flatMap((part) => (part.element.kind === "field" ? [[part.element.name, part.value]] : [])));
}
