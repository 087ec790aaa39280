/**
 * The fields of an existing object for which its deployer sends the live value instead of the manifest's; see
 * `IgnoredFieldsPolicy` and `LookedUpField`.
 */

import { isListMergedByPatch } from "../../clientside/patching.ts";
import { isSubsetOf } from "../../fieldpath/compare.ts";
import { parseJson } from "../../fieldpath/json.ts";
import { equalPaths, type FieldPath, isAtOrBelow, serializePathElement } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import {
  childAt,
  type FieldSet,
  fieldSetFromPaths,
  hasAtOrBelow,
  hasMember,
  isEmpty,
  iteratePaths,
  leaves,
} from "../../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../../fieldpath/value.ts";
import { toKeyPath } from "../../manifest/keyPaths.ts";
import { type KeyPath, withValueAtKeyPath } from "../../manifest/setValue.ts";
import { deducedType } from "../../schema/deduced.ts";
import type { SchemaType } from "../../schema/model.ts";
import { listValueChildren, type MapFieldOrListItem, valueAtPath } from "../../typed/atPath.ts";
import { memoize } from "../../util/collections.ts";
import type { IgnoredFieldsRule } from "./applyPolicy.ts";
import type { FieldSelector } from "./fieldSelector.ts";
import type { Snapshot } from "./snapshot.ts";

interface IgnoredField {
  readonly path: FieldPath;
  readonly because: string;
  /** True if the ignore rule only hides the difference, so that the manifest's value is still applied. */
  readonly isApplied: boolean;
}

const listIgnoredFields = memoize((snapshot: Snapshot): readonly IgnoredField[] => {
  const { applier, policy } = snapshot;
  if (!applier.decided || policy?.ignore === undefined) return [];
  const isApplied = policy.ignore.liveValuePatchType === "none";
  const fields = policy.ignore.rules.flatMap((rule) =>
    findIgnoreRulePaths(snapshot, rule).map((path) => ({ path, because: rule.because, isApplied })),
  );
  if (!policy.ignore.sparesUntouchedLists) return fields;
  const { object, kind } = snapshot;
  const isWritten = (path: FieldPath): boolean => valueAtPath(object.value, path, kind.type) !== undefined;
  const writtenPaths = fields.map(({ path }) => path).filter(isWritten);
  const because = `${policy.tool} sends the file's whole list, since it sets no ignored field`;
  return fields.map((ignoredField) => {
    const { path } = ignoredField;
    const outerList = path.slice(
      0,
      path.findIndex(({ kind }) => kind !== "field"),
    );
    const isSpared =
      findUnmergedList(path, kind.type) !== undefined &&
      isWritten(outerList) &&
      !writtenPaths.some((written) => isAtOrBelow(written, outerList));
    return isSpared ? { path, because, isApplied: true } : ignoredField;
  });
});

/** Finds the outermost list above a field that a merge patch carries as a whole. */
function findUnmergedList(path: FieldPath, type: SchemaType): FieldPath | undefined {
  const length = path.findIndex(
    (element, index) => element.kind !== "field" && !isListMergedByPatch(type, path.slice(0, index)),
  );
  return length < 0 ? undefined : path.slice(0, length);
}

/** The fields that the object's template reads from the cluster. */
export function listLookedUpPaths({ object, kind, renderFacts }: Snapshot): readonly FieldPath[] {
  return (renderFacts?.lookedUpFields ?? []).flatMap(({ selector }) => [
    ...selectPaths(object.value, kind.type, selector),
  ]);
}

/** The fields that the deployer's own rules ignore. */
export function listIgnoredPaths(snapshot: Snapshot): readonly FieldPath[] {
  return listIgnoredFields(snapshot).map(({ path }) => path);
}

/** The ignored field at or above a path. */
export function findIgnoredField(snapshot: Snapshot, path: FieldPath): IgnoredField | undefined {
  const lookedUpPath = listLookedUpPaths(snapshot).find((candidate) => isAtOrBelow(path, candidate));
  if (lookedUpPath !== undefined)
    return { path: lookedUpPath, because: "the template reads it from the cluster with lookup", isApplied: false };
  const ignoredFields = [...listIgnoredFields(snapshot), ...findListsKeptAtLiveValue(snapshot)];
  return ignoredFields.find((ignoredField) => isAtOrBelow(path, ignoredField.path));
}

/** The manifest as the deployer sends it, with each ignored field set to its live value. */
export const withIgnoredFieldsFromLive: (snapshot: Snapshot) => Value = memoize((snapshot) =>
  listMisdirectedFields(snapshot).reduce(
    (object, { path, keys, sent }) =>
      sent === undefined ? removeFieldsAt(object, [path], snapshot.kind.type) : withValueAtKeyPath(object, keys, sent),
    withLiveValues(snapshot, [...listIgnoredFields(snapshot), ...findListsKeptAtLiveValue(snapshot)]),
  ),
);

/** A field that an ignore rule selects by its position in a list, where the live list has another item. */
export interface MisdirectedField {
  readonly selector: FieldSelector;
  readonly path: FieldPath;
  readonly keys: KeyPath;
  /** The field at the same position of the live object, if there is one. */
  readonly livePath?: FieldPath;
  /** What the deployer sends for `path`: the value at `livePath`, or nothing if another applier owns that. */
  readonly sent?: Value | undefined;
}

/** Counterpart in Go: `computeDriftedPaths` of Flux's pkg/ssa, which reads and writes by JSON pointer. */
export const listMisdirectedFields: (snapshot: Snapshot) => readonly MisdirectedField[] = memoize((snapshot) => {
  const { applier, policy, live, object, kind } = snapshot;
  if (!applier.decided || policy?.ignore?.liveValuePatchType !== "json-patch" || live.state !== "live") return [];
  return policy.ignore.rules.flatMap(({ selectors }) =>
    selectors.flatMap((selector): MisdirectedField | readonly never[] => {
      const [path] = selectPaths(object.value, kind.type, selector);
      const [livePath] = selectPaths(live.live.object, kind.type, selector);
      const keys = path && toKeyPath(object.value, path, kind.type);
      if (path === undefined || keys === undefined) return [];
      if (livePath === undefined)
        return valueAtPath(live.live.object, path, kind.type) === undefined ? [] : { selector, path, keys };
      if (equalPaths(path, livePath)) return [];
      const isStripped = live.live.managedFields.some(
        ({ manager, operation, subresource, fields }) =>
          operation === "Apply" && subresource === "" && manager !== applier.manager && hasAtOrBelow(fields, livePath),
      );
      const sent = isStripped ? undefined : valueAtPath(live.live.object, livePath, kind.type);
      return { selector, path, keys, livePath, sent };
    }),
  );
});

function withLiveValues(snapshot: Snapshot, fields: readonly IgnoredField[]): Value {
  const { live, kind } = snapshot;
  const rendered = withLookedUpValues(snapshot);
  const paths = fields.filter(({ isApplied }) => !isApplied).map(({ path }) => path);
  return live.state === "live"
    ? copyFieldsFromLive(rendered, live.live.object, fieldSetFromPaths(paths), kind.type)
    : rendered;
}

/** The manifest as Helm renders it. */
export function withLookedUpValues({ object, renderFacts }: Snapshot): Value {
  return (renderFacts?.lookedUpFields ?? []).reduce<Value>((value, { selector, sentJson }) => {
    const keys = findSelectedKeys(value, selector);
    return keys === undefined ? value : withValueAtKeyPath(value, keys, parseJson(sentJson).value);
  }, object.value);
}

/** The key path of the first field that a selector selects. */
export function findSelectedKeys(value: Value, selector: FieldSelector): KeyPath | undefined {
  const [path] = selectPaths(value, deducedType, selector);
  return path && toKeyPath(value, path, deducedType);
}

/**
 * The lists that keep their whole live value, because they contain an ignored field and the deployer's merge patch
 * copies such lists as a whole.
 */
const findListsKeptAtLiveValue = memoize((snapshot: Snapshot): readonly IgnoredField[] => {
  const { policy, live, kind, object } = snapshot;
  if (policy?.ignore?.liveValuePatchType !== "merge-patch" || live.state !== "live") return [];
  const lists = listIgnoredFields(snapshot).flatMap((ignoredField) => {
    const { path, isApplied } = ignoredField;
    const listPath = isApplied ? undefined : findUnmergedList(path, kind.type);
    if (listPath === undefined || valueAtPath(live.live.object, path, kind.type) === undefined) return [];
    return valueAtPath(object.value, listPath, kind.type) === undefined ? [] : { ...ignoredField, path: listPath };
  });
  return [...new Map(lists.map((list) => [printPath(list.path), list])).values()];
});

/**
 * Finds the lists that keep their live value although the manifest changes a non-ignored field in them. Those edits
 * never reach the cluster.
 */
export function findListsWithLostEdits(
  snapshot: Snapshot,
): readonly { readonly path: FieldPath; readonly hasIgnoredField: boolean }[] {
  const { live, kind, object } = snapshot;
  if (live.state !== "live" || findListsKeptAtLiveValue(snapshot).length === 0) return [];
  const intendedObject = withLiveValues(snapshot, listIgnoredFields(snapshot));
  const ignoredManifestPaths = listIgnoredPaths(snapshot).filter(
    (path) => valueAtPath(object.value, path, kind.type) !== undefined,
  );
  return findListsKeptAtLiveValue(snapshot)
    .filter(
      ({ path }) =>
        !isSubsetOf(
          valueAtPath(intendedObject, path, kind.type) ?? null,
          valueAtPath(live.live.object, path, kind.type) ?? null,
        ),
    )
    .map(({ path }) => ({
      path,
      hasIgnoredField: ignoredManifestPaths.some((ignoredPath) => isAtOrBelow(ignoredPath, path)),
    }));
}

/** The fields that a rule selects, in the manifest and in the live object. */
function findIgnoreRulePaths(snapshot: Snapshot, { selectors, managers }: IgnoredFieldsRule): readonly FieldPath[] {
  const { object, live, kind } = snapshot;
  if (live.state !== "live") return [];
  const selectedPaths = selectors
    .filter((steps) => !listMisdirectedFields(snapshot).some(({ selector }) => selector === steps))
    .flatMap((steps) => [live.live.object, object.value].flatMap((value) => [...selectPaths(value, kind.type, steps)]));
  const managerOwnedPaths = live.live.managedFields
    .filter(({ manager }) => managers.includes(manager))
    .flatMap(({ fields }) => [...iteratePaths(leaves(fields))])
    .filter((path) => valueAtPath(object.value, path, kind.type) !== undefined);
  return [...selectedPaths, ...managerOwnedPaths];
}

export function* selectPaths(
  value: Value,
  type: SchemaType | undefined,
  steps: FieldSelector,
): Generator<FieldPath, void, undefined> {
  const [step, ...remainingSteps] = steps;
  if (step === undefined) yield [];
  else if (typeof step === "object" && step.kind === "filter") {
    if (step.values.some((text) => text === valueAt(value, ...step.where)) !== step.isNegated)
      yield* selectPaths(value, type, remainingSteps);
  } else {
    for (const [index, { element, value: childValue, type: childType }] of listValueChildren(value, type).entries()) {
      const name = isMap(value) && element.kind === "field" ? element.name : String(index);
      if (typeof step === "object" || step === name)
        for (const path of selectPaths(childValue, childType, remainingSteps)) yield [element, ...path];
    }
  }
}

/** Copies the fields in `set` from the live value into `value`. */
export function copyFieldsFromLive(
  value: Value,
  live: Value | undefined,
  set: FieldSet,
  type: SchemaType | undefined,
): Value {
  if (isEmpty(set) || !(isMap(value) || isList(value))) return value;
  const liveChildrenByKey = new Map(
    listValueChildren(live, type).map((part) => [serializePathElement(part.element), part]),
  );
  const children: MapFieldOrListItem[] = [];
  for (const child of listValueChildren(value, type)) {
    const key = serializePathElement(child.element);
    const liveChild = liveChildrenByKey.get(key);
    liveChildrenByKey.delete(key);
    if (hasMember(set, child.element)) {
      if (liveChild !== undefined) children.push(liveChild);
      continue;
    }
    const childSet = childAt(set, child.element);
    if (childSet === undefined) children.push(child);
    else children.push({ ...child, value: copyFieldsFromLive(child.value, liveChild?.value, childSet, child.type) });
  }
  // Add the keys and items that only the live value has, but do not create a list item just to hold one of its fields.
  for (const liveChild of liveChildrenByKey.values()) {
    const childSet = childAt(set, liveChild.element);
    if (hasMember(set, liveChild.element)) children.push(liveChild);
    else if (childSet !== undefined && isMap(value) && isMap(liveChild.value)) {
      const createdMap = copyFieldsFromLive(new Map(), liveChild.value, childSet, liveChild.type);
      if (isMap(createdMap) && createdMap.size > 0) children.push({ ...liveChild, value: createdMap });
    }
  }
  if (isList(value)) return children.map((part) => part.value);
  const map = new Map<string, Value>();
  for (const child of children) if (child.element.kind === "field") map.set(child.element.name, child.value);
  return map;
}

/** Removes fields. Unlike `removeItems`, it needs no type for them, and a map or list that becomes empty stays. */
export function removeFieldsAt(value: Value, paths: readonly FieldPath[], type?: SchemaType): Value {
  return copyFieldsFromLive(value, undefined, fieldSetFromPaths(paths), type);
}
