/**
 * Finds changes to immutable fields, which make the API server reject the apply. Built-in kinds use a table recorded from a real server
 * (test/cluster/tables); custom kinds use CRD rules such as `self == oldSelf`.
 * Invariant: a built-in field outside the table is never reported. An omitted field counts only if the apply removes it, not if the server
 * keeps or defaults it, as in volumeClaimTemplates. An equivalent quantity is not a change.
 */

import { normalizeAsStored } from "../apply/asStored.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { has, iteratePaths } from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { findBundledKind } from "../schema/bundled.ts";
import data from "../schema/immutable.json" with { type: "json" };
import type { ImmutableRule, SchemaType } from "../schema/model.ts";
import { fieldType, resolve } from "../schema/resolve.ts";
import { typeBelow, valueAtPath } from "../typed/atPath.ts";
import { compare } from "../typed/compare.ts";
import { indexItems } from "../typed/listItem.ts";
import { findFirstDifference, isZeroValue, pairItems, type ValueDifference } from "./compareValues.ts";
import { type DefaultsContext, withDefaults } from "./defaults.ts";
import { findDroppedFields, isPartial, predictObjectAfter } from "./droppedFields.ts";
import { restoreIgnoredValues } from "./ignoredFields.ts";
import { findLostValues } from "./lostValues.ts";
import { memoize } from "./memoize.ts";
import { findAtomicAncestor } from "./owners.ts";
import { predict } from "./predict.ts";
import { convertMaskedStringData } from "./secrets.ts";
import type { Snapshot } from "./snapshot.ts";

/** All changes to immutable fields. Memoized. */
export const findImmutableChanges: (snapshot: Snapshot) => readonly ImmutableChange[] = memoize((snapshot) => {
  if (snapshot.live.state !== "live") return [];
  const { object, policy } = snapshot;
  // If the deployer preserves ignored fields with a JSON patch, its dry run of the unpatched manifest still fails on them, so they are
  // checked too.
  const validatedManifest = policy?.ignore?.preservedBy === "json-patch" ? object.value : restoreIgnoredValues(snapshot);
  const comparison = {
    ...snapshot,
    object: { ...object, value: convertMaskedStringData(validatedManifest) },
    live: snapshot.live.live.object,
  };
  const immutableRemovals = findDroppedFields(snapshot).removed.flatMap(({ path, live, becomes }) => {
    const constraint = becomes === "unknown" ? undefined : (findTableConstraint(comparison, path) ?? findRuleConstraint(comparison, path));
    return constraint === undefined ? [] : [{ ...constraint, path, live, sent: undefined }];
  });
  const effectiveChanges = keepEffectiveChanges(comparison, [...findTableViolations(comparison), ...findRuleViolations(comparison)]);
  const immutableChanges = [...effectiveChanges.map((change) => mapToStringData(change, object.value)), ...immutableRemovals];
  for (const lostImmutable of findLostImmutables(snapshot, comparison))
    if (!immutableChanges.some(({ immutablePath }) => immutablePath === lostImmutable.immutablePath)) immutableChanges.push(lostImmutable);
  return immutableChanges;
});

/** Immutable values that the manifest empties, or leaves out of an atomic field. */
function findLostImmutables(snapshot: Snapshot, comparison: WriteComparison): readonly ImmutableChange[] {
  const { object, kind, applier, duplicates } = snapshot;
  // Pods are skipped because admission fills many of their fields in again. `findDroppedFields` already reports what a replace removes.
  if (object.kind === "Pod" || !applier.decided || applier.with === "replace" || duplicates !== undefined) return [];
  const objectAfter = predict(snapshot).verdict === "refused" ? undefined : predictObjectAfter(snapshot);
  if (objectAfter === undefined || !mayChangeImmutables(comparison, objectAfter)) return [];
  return findLostValues(snapshot, convertMaskedStringData(objectAfter), comparison.live).flatMap((lostValue) => {
    const constraint = findTableConstraint(comparison, lostValue.path) ?? findRuleConstraint(comparison, lostValue.path);
    if (constraint === undefined || touchesPlaceholder(object, lostValue.path.slice(0, -1), kind.type)) return [];
    // If the manifest is partial, another part of it may send the omitted value, so only fields that it does send count.
    const isSent = valueAtPath(object.value, findAtomicAncestor(kind.type, lostValue.path) ?? lostValue.path, kind.type) !== undefined;
    return isSent || !isPartial(snapshot) ? [{ ...constraint, ...lostValue }] : [];
  });
}

/**
 * A quick check that avoids comparing whole objects: false if no field that holds an immutable value has changed. Always true for custom
 * kinds, because a CRD's rules can be on any field.
 */
function mayChangeImmutables({ object, live }: WriteComparison, objectAfter: Value): boolean {
  if (findBundledKind(object.apiVersion, object.kind) === undefined) return true;
  return listTableEntries(object, live).some(({ steps }) => {
    const fieldNames = steps.slice(0, steps.includes("[]") ? steps.indexOf("[]") : undefined).map((step) => step.slice(1));
    return !equalValues(valueAt(objectAfter, ...fieldNames) ?? null, valueAt(live, ...fieldNames) ?? null);
  });
}

/** Filters out changes that the server drops or overwrites before storing the object. */
function keepEffectiveChanges(
  comparison: WriteComparison & DefaultsContext,
  changes: readonly ImmutableChange[],
): readonly ImmutableChange[] {
  const { object, kind } = comparison;
  if (changes.length === 0) return [];
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  const storedObject = isBuiltIn ? normalizeAsStored(object.value, null, kind.type) : object.value;
  const defaultedObject = withDefaults(comparison, [], storedObject).value;
  return changes.filter(({ path, live }) => {
    const valueAfter = valueAtPath(storedObject, path, kind.type);
    return (
      valueAfter !== undefined &&
      !equalValues(valueAfter, live) &&
      !equalValues(valueAtPath(defaultedObject, path, kind.type) ?? valueAfter, live)
    );
  });
}

/** A change to an immutable field. */
export interface ImmutableChange extends Immutability {
  /** The first path at which the manifest and the live object differ. */
  readonly path: FieldPath;
  /** The live value at `path`; null if the live object lacks the field. */
  readonly live: Value;
  /** The manifest's value at `path`; undefined if the manifest omits the field, so that the apply removes it. */
  readonly sent: Value | undefined;
}

/** An immutability constraint. */
export interface Immutability {
  /** The root of the immutable subtree: `.spec.template`. */
  readonly immutablePath: string;
  /** The server's error text, as far as it is known. */
  readonly reason: string;
  /** True if a CRD rule declares the constraint, false if it was observed on a real server. */
  readonly isFromCrd: boolean;
}

/** A manifest or fully written object, and the live object to compare it with. */
export interface WriteComparison {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind" | "value">;
  readonly kind: Pick<Snapshot["kind"], "type" | "resetFields">;
  readonly live: Value;
}

/** The first immutable field that a full-object write changes. */
export function findImmutableInAtomic(comparison: WriteComparison): ImmutableChange | undefined {
  const [firstViolation] = [...findTableViolations(comparison), ...findRuleViolations(comparison)];
  if (firstViolation !== undefined) return firstViolation;
  for (const path of iteratePaths(compare(comparison.live, comparison.object.value, comparison.kind.type).removed)) {
    const constraint = findTableConstraint(comparison, path) ?? findRuleConstraint(comparison, path);
    if (constraint !== undefined)
      return { ...constraint, path, live: valueAtPath(comparison.live, path, comparison.kind.type) ?? null, sent: undefined };
  }
  return undefined;
}

/** Maps a change in a Secret's data back to the manifest's stringData. */
function mapToStringData(change: ImmutableChange, manifest: Value): ImmutableChange {
  const [rootElement, keyElement, ...remainingPath] = change.path;
  const isData = rootElement?.kind === "field" && rootElement.name === "data" && keyElement?.kind === "field";
  if (!isData || valueAt(manifest, "stringData", keyElement.name) === undefined) return change;
  return { ...change, path: [field("stringData"), keyElement, ...remainingPath] };
}

/** Finds changes to the fields in the immutability table. */
function findTableViolations({ object, live, kind }: WriteComparison): readonly ImmutableChange[] {
  return listTableEntries(object, live).flatMap((entry) =>
    findChangesAlongSteps(entry, entry.steps, [], object.value, live, kind.type).map((change) => ({ ...change, ...entry })),
  );
}

/** The table entry that forbids removing a field: for the field itself, an ancestor, or a list whose items cannot be removed. */
function findTableConstraint({ object, live }: WriteComparison, path: FieldPath): Immutability | undefined {
  return listTableEntries(object, live).find(({ steps }) => {
    if (steps.at(-1) === "[]" && steps.length !== path.length) return false;
    return steps.every((step, i) => {
      const element = path[i];
      return element !== undefined && (element.kind === "field" ? step === `.${element.name}` : step === "[]");
    });
  });
}

interface ImmutableTableEntry extends Immutability {
  readonly steps: readonly string[];
}

const immutablePathsByKind = data.kinds as Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** The immutability table's entries for a kind: the unconditional ones, and those whose condition the live object meets. */
function listTableEntries({ apiVersion, kind }: WriteComparison["object"], live: Value): readonly ImmutableTableEntry[] {
  const kindKey = `${apiVersion} ${kind}`;
  const tableKeys = Object.keys(immutablePathsByKind).filter((key) => key === kindKey || key.startsWith(`${kindKey} `));
  const reasonsWithPaths = tableKeys
    .filter((tableKey) => meetsCondition(live, tableKey.slice(kindKey.length + 1)))
    .flatMap((tableKey) => Object.entries(immutablePathsByKind[tableKey] ?? {}));
  return reasonsWithPaths.flatMap(([reason, paths]) =>
    paths.map((path) => ({
      immutablePath: path.replace(/\[\]$/, ""),
      reason,
      isFromCrd: false,
      steps: path.match(/\.[^.[]+|\[\]/g) ?? [],
    })),
  );
}

/** Evaluates a table condition: `.immutable` requires that field to be true, `!` negates, and an empty condition always holds. */
function meetsCondition(live: Value, condition: string): boolean {
  if (condition === "") return true;
  const steps = condition.replace(/^!?\./, "").split(".");
  return (valueAt(live, ...steps) === true) !== condition.startsWith("!");
}

/**
 * Follows the steps of an immutable path through the sent and live values, and returns the differences at its end. A `[]` step visits each
 * list item.
 */
function findChangesAlongSteps(
  entry: ImmutableTableEntry,
  steps: readonly string[],
  currentPath: FieldPath,
  sentValue: Value,
  liveValue: Value,
  type: SchemaType,
): readonly ValueDifference[] {
  const [step, ...remainingSteps] = steps;
  if (step === undefined) {
    const difference = findFirstDifference(currentPath, sentValue, liveValue, type);
    return difference === undefined ? [] : [difference];
  }
  if (step === "[]" && remainingSteps.length === 0) return findAddedItems(currentPath, sentValue, liveValue, type);
  if (step === "[]")
    return pairItems(currentPath, sentValue, liveValue, type).flatMap((pair) =>
      findChangesAlongSteps(entry, remainingSteps, pair.path, pair.sent, pair.live, pair.type),
    );
  const name = step.slice(1);
  const [sentChild, liveChild, childType] = [valueAt(sentValue, name), valueAt(liveValue, name), fieldType(type, name)];
  if (sentChild === undefined || sentChild === null || childType === undefined) return [];
  const path = [...currentPath, field(name)];
  if (liveChild !== undefined) return findChangesAlongSteps(entry, remainingSteps, path, sentChild, liveChild, childType);
  // Most immutable fields can be set once if absent. A Pod allows only the changes that the server lists.
  const isFixedWhenAbsent = entry.reason.startsWith("pod updates") || pathsFixedWhenAbsent.includes(entry.immutablePath);
  return remainingSteps.length === 0 && isFixedWhenAbsent && !isZeroValue(sentChild) ? [{ path, sent: sentChild, live: null }] : [];
}

/** Optional immutable fields that cannot be set later if the object was created without them. */
const pathsFixedWhenAbsent = [
  ...[".spec.serviceName", ".spec.volumeClaimTemplates", ".spec.scopes", ".parameters", ".data", ".binaryData"],
  ...[".spec.backoffLimitPerIndex", ".spec.podFailurePolicy", ".spec.managedBy"],
];

/** Finds items added to a list whose membership is immutable. */
function findAddedItems(listPath: FieldPath, sentList: Value, liveList: Value, type: SchemaType): readonly ValueDifference[] {
  const listType = resolve(type)?.list;
  if (!isList(sentList) || !isList(liveList) || listType === undefined) return [];
  if (listType.relationship !== "associative")
    return sentList.length === liveList.length ? [] : [{ path: listPath, sent: sentList, live: liveList }];
  const liveItems = indexItems(liveList, listType, type.schema);
  return [...indexItems(sentList, listType, type.schema)].flatMap(
    ([
      itemKey,
      {
        element,
        items: [item],
      },
    ]) => (liveItems.has(itemKey) || item === undefined ? [] : [{ path: [...listPath, element], sent: item, live: null }]),
  );
}

/**
 * Finds changes that the CRD's transition rules forbid. A rule runs only if the server has an old value to compare with, so not in unkeyed
 * lists, and not when the whole value is added or removed.
 */
function findRuleViolations({ object, kind, live }: WriteComparison): readonly ImmutableChange[] {
  const violations: ImmutableChange[] = [];
  if (findBundledKind(object.apiVersion, object.kind) !== undefined) return violations;
  const visit = (path: FieldPath, sentValue: Value | undefined, liveValue: Value | undefined, type: SchemaType | undefined): void => {
    if (sentValue === undefined || sentValue === null || liveValue === undefined || type === undefined || has(kind.resetFields, path))
      return;
    for (const rule of type.type.frozen ?? []) {
      const difference = findRuleDifference(path, rule.at, sentValue, liveValue, type);
      if (difference !== undefined) violations.push({ ...difference, ...toImmutability(path, rule) });
    }
    if (isMap(sentValue) && isMap(liveValue))
      for (const [key, sentChild] of sentValue) visit([...path, field(key)], sentChild, liveValue.get(key), fieldType(type, key));
    else if (isList(sentValue) && isList(liveValue) && isKeyedList(type))
      for (const pair of pairItems(path, sentValue, liveValue, type)) visit(pair.path, pair.sent, pair.live, pair.type);
  };
  visit([], object.value, live, kind.type);
  return violations;
}

/** The CRD rule that forbids removing a field, if any. */
function findRuleConstraint({ kind }: WriteComparison, path: FieldPath): Immutability | undefined {
  let type: SchemaType | undefined = kind.type;
  for (let length = 0; type !== undefined && length < path.length; length++) {
    const remainingPath = path.slice(length);
    const rule = type.type.frozen?.find(({ at }) => at.every((name, i) => isField(remainingPath[i], name)));
    if (rule !== undefined) return toImmutability(path.slice(0, length), rule);
    type = typeBelow(type, path[length] as FieldPath[number]);
  }
  return undefined;
}

function findRuleDifference(path: FieldPath, ruleFieldNames: readonly string[], sentParent: Value, liveParent: Value, type: SchemaType) {
  const [sentValue, liveValue] = [valueAt(sentParent, ...ruleFieldNames), valueAt(liveParent, ...ruleFieldNames)];
  const valueType = ruleFieldNames.reduce<SchemaType | undefined>((parentType, name) => parentType && fieldType(parentType, name), type);
  if (sentValue === undefined || sentValue === null || liveValue === undefined || valueType === undefined) return undefined;
  return findFirstDifference([...path, ...fieldPath(...ruleFieldNames)], sentValue, liveValue, valueType);
}

function toImmutability(path: FieldPath, { at, message }: ImmutableRule): Immutability {
  return { immutablePath: printPath([...path, ...fieldPath(...at)]), reason: message ?? "its CRD says so", isFromCrd: true };
}

/** Whether the type is a list with merge keys. */
function isKeyedList(type: SchemaType): boolean {
  const list = resolve(type)?.list;
  return list?.relationship === "associative" && list.keys.length > 0;
}

function isField(element: FieldPath[number] | undefined, name: string): boolean {
  return element?.kind === "field" && element.name === name;
}
