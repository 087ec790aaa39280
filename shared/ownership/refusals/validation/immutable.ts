/**
 * Finds changes to immutable fields, which make the API server reject the apply. Built-in kinds use a table recorded
 * from a real server (test/cluster/tables); custom kinds use CRD rules such as `self == oldSelf`.
 * Invariant: a built-in field outside the table is never reported. An omitted field counts only if the apply removes
 * it, not if the server keeps or defaults it, as in volumeClaimTemplates. An equivalent quantity is not a change.
 */

import { normalizeAsServerStores } from "../../../apply/asStored.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, field, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { has, iteratePaths } from "../../../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { getGoSerializationRules } from "../../../schema/goFields.ts";
import data from "../../../schema/immutable.json" with { type: "json" };
import type { CelImmutabilityRule, SchemaType } from "../../../schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../schema/resolve.ts";
import { getChildType, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { compare } from "../../../typed/compare.ts";
import { groupItemsByPathElement } from "../../../typed/listItem.ts";
import { memoize } from "../../../util/collections.ts";
import {
  findFirstDifference,
  isGoZeroValue,
  pairSentAndLiveItems,
  type ValueDifference,
} from "../../model/compareValues.ts";
import { type DefaultsContext, withDefaults } from "../../model/defaults.ts";
import { withIgnoredFieldsFromLive } from "../../model/ignoredFields.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { convertMaskedStringData } from "../../model/stringData.ts";
import { findAtomicAncestor } from "../../owners/owners.ts";
import { repeatAdmission } from "../../prediction/admission/repeat.ts";
import { isPartialManifest } from "../../prediction/completeness.ts";
import { findDroppedFields } from "../../prediction/fields/droppedFields.ts";
import { type ErasedLiveValue, findErasedLiveValues } from "../../prediction/fields/lostValues.ts";
import { predict, predictObjectAfterApply } from "../../prediction/predict.ts";

/** All changes to immutable fields. Memoized. */
export const findImmutableFieldChanges: (snapshot: Snapshot) => readonly ImmutableFieldChange[] = memoize(
  (snapshot) => {
    if (snapshot.live.state !== "live") return [];
    const { object, policy } = snapshot;
    // Ignored fields are normally not checked. But a deployer that preserves them with a JSON patch first dry-runs the
    // unpatched manifest, and that dry run fails if an ignored field is immutable and differs.
    const validatedManifest =
      policy?.ignore?.liveValuePatchType === "json-patch" ? object.value : withIgnoredFieldsFromLive(snapshot);
    const comparison = {
      ...snapshot,
      object: { ...object, value: convertMaskedStringData(validatedManifest) },
      live: snapshot.live.live.object,
    };
    const immutableRemovals = findDroppedFields(snapshot).removed.flatMap(({ path, live, becomes }) => {
      const constraint =
        becomes === "unknown" || survivesRemoval(snapshot, path, live) ? undefined : findImmutability(comparison, path);
      return constraint === undefined ? [] : [{ ...constraint, path, live, sent: undefined }];
    });
    const effectiveChanges = findChangesAfterAdmission(snapshot, comparison);
    const immutableChanges = [
      ...effectiveChanges.map((change) => mapToStringData(change, object.value)),
      ...immutableRemovals,
    ];
    for (const lostImmutable of findClearedImmutableFields(snapshot, comparison))
      if (!immutableChanges.some(({ immutablePath }) => immutablePath === lostImmutable.immutablePath))
        immutableChanges.push(lostImmutable);
    return immutableChanges;
  },
);

/**
 * The server validates an object after admission has changed it. Only the first change below an immutable field is
 * found, so one that admission may put back must not hide a certain one.
 */
function findChangesAfterAdmission(
  snapshot: Snapshot,
  comparison: WrittenAndLiveObject & DefaultsContext,
): readonly ImmutableFieldChange[] {
  const { value: manifest } = comparison.object;
  const findChanges = (value: Value): readonly ImmutableFieldChange[] => {
    const sent = { ...comparison, object: { ...comparison.object, value } };
    return keepChangesServerStores(sent, [...findBuiltInImmutableChanges(sent), ...findCrdImmutableChanges(sent)]);
  };
  if (findChanges(manifest).length === 0) return [];
  const certainChanges = findChanges(repeatAdmission(snapshot, manifest, "possible"));
  return certainChanges.length > 0 ? certainChanges : findChanges(repeatAdmission(snapshot, manifest));
}

/**
 * Whether the stored value stays the same if the field is omitted. That is so if the live value is the zero value that
 * Go writes anyway, and for a Pod's `spec.resources`, which the server keeps.
 */
function survivesRemoval({ object, kind }: Snapshot, path: FieldPath, live: Value): boolean {
  const lastElement = path.at(-1);
  const parentType = typeAtPath(kind.type, path.slice(0, -1));
  if (lastElement?.kind !== "field" || parentType === undefined) return false;
  if (object.kind === "Pod" && printPath(path) === ".spec.resources") return true;
  return getGoSerializationRules(parentType.type).zeroValuesByField.get(lastElement.name) === live;
}

/**
 * Finds immutable fields whose live value the apply erases. That happens if the manifest sets an empty value, omits
 * part of an atomic field, or omits a field and is sent as a replace.
 */
function findClearedImmutableFields(
  snapshot: Snapshot,
  comparison: WrittenAndLiveObject,
): readonly ImmutableFieldChange[] {
  const { object, kind, applier, duplicates } = snapshot;
  // Pods are skipped because admission fills many of their fields in again.
  if (object.kind === "Pod" || !applier.decided || duplicates !== undefined) return [];
  if (snapshot.policy?.recreation?.recreatesOnEveryApply) return [];
  const objectAfter = predict(snapshot).verdict === "refused" ? undefined : predictObjectAfterApply(snapshot);
  if (objectAfter === undefined || !mayChangeImmutableFields(comparison, objectAfter)) return [];
  const erasedValues = findErasedLiveValues(snapshot, convertMaskedStringData(objectAfter), comparison.live);
  return [...findErasedJobSelector(comparison, objectAfter), ...erasedValues].flatMap((lostValue) => {
    const constraint = findImmutability(comparison, lostValue.path);
    if (constraint === undefined || hasPlaceholderAtOrBelow(object, lostValue.path.slice(0, -1), kind.type)) return [];
    // If the manifest is partial, another part of it may send the omitted value, so only fields that it does send
    // count.
    const isSent =
      valueAtPath(object.value, findAtomicAncestor(kind.type, lostValue.path) ?? lostValue.path, kind.type) !==
      undefined;
    return isSent || !isPartialManifest(snapshot) ? [{ ...constraint, ...lostValue }] : [];
  });
}

/** The server generates a Job's selector only when it creates the Job, so a replace cannot leave it out. */
function findErasedJobSelector({ object, live }: WrittenAndLiveObject, objectAfter: Value): readonly ErasedLiveValue[] {
  const selector = valueAt(live, "spec", "selector");
  const selectorAfter = valueAt(objectAfter, "spec", "selector");
  const isErased =
    object.apiVersion === "batch/v1" && object.kind === "Job" && selector !== undefined && selectorAfter === undefined;
  return isErased ? [{ path: fieldPath("spec", "selector"), live: selector, sent: undefined }] : [];
}

/**
 * A quick check that avoids comparing whole objects: false if no field that holds an immutable value has changed.
 * Always true for custom kinds, because a CRD's rules can be on any field.
 */
function mayChangeImmutableFields({ object, live }: WrittenAndLiveObject, objectAfter: Value): boolean {
  if (!isBuiltInKind(object)) return true;
  return listBuiltInImmutableFields(object, live).some(({ steps }) => {
    const fieldNames = steps
      .slice(0, steps.includes("[]") ? steps.indexOf("[]") : undefined)
      .map((step) => step.slice(1));
    return !equalValues(valueAt(objectAfter, ...fieldNames) ?? null, valueAt(live, ...fieldNames) ?? null);
  });
}

/** Filters out changes that the server drops or overwrites before storing the object. */
function keepChangesServerStores(
  comparison: WrittenAndLiveObject & DefaultsContext,
  changes: readonly ImmutableFieldChange[],
): readonly ImmutableFieldChange[] {
  const { object, kind } = comparison;
  if (changes.length === 0) return [];
  const storedObject = isBuiltInKind(object) ? normalizeAsServerStores(object.value, null, kind.type) : object.value;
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
export interface ImmutableFieldChange extends ImmutabilityConstraint {
  /** The first path at which the manifest and the live object differ. */
  readonly path: FieldPath;
  /** The live value at `path`; null if the live object lacks the field. */
  readonly live: Value;
  /** The manifest's value at `path`; undefined if the manifest omits the field, so that the apply removes it. */
  readonly sent: Value | undefined;
}

/** An immutability constraint. */
export interface ImmutabilityConstraint {
  /** The root of the immutable subtree: `.spec.template`. */
  readonly immutablePath: string;
  /** The server's error text, as far as it is known. */
  readonly reason: string;
  /** True if a CRD rule declares the constraint, false if it was observed on a real server. */
  readonly isFromCrd: boolean;
}

/** A manifest or fully written object, and the live object to compare it with. */
export interface WrittenAndLiveObject {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind" | "value">;
  readonly kind: Pick<Snapshot["kind"], "type" | "resetFields">;
  readonly live: Value;
}

/** The first immutable field that a full-object write changes. */
export function findImmutableChangeInUpdate(comparison: WrittenAndLiveObject): ImmutableFieldChange | undefined {
  const [firstViolation] = [...findBuiltInImmutableChanges(comparison), ...findCrdImmutableChanges(comparison)];
  if (firstViolation !== undefined) return firstViolation;
  for (const path of iteratePaths(compare(comparison.live, comparison.object.value, comparison.kind.type).removed)) {
    const constraint = findImmutability(comparison, path);
    if (constraint !== undefined)
      return {
        ...constraint,
        path,
        live: valueAtPath(comparison.live, path, comparison.kind.type) ?? null,
        sent: undefined,
      };
  }
  return undefined;
}

/** Maps a change in a Secret's data back to the manifest's stringData. */
function mapToStringData(change: ImmutableFieldChange, manifest: Value): ImmutableFieldChange {
  const [rootElement, keyElement, ...remainingPath] = change.path;
  const isData = rootElement?.kind === "field" && rootElement.name === "data" && keyElement?.kind === "field";
  if (!isData || valueAt(manifest, "stringData", keyElement.name) === undefined) return change;
  return { ...change, path: [field("stringData"), keyElement, ...remainingPath] };
}

/** Finds changes to the fields in the immutability table. */
function findBuiltInImmutableChanges({ object, live, kind }: WrittenAndLiveObject): readonly ImmutableFieldChange[] {
  return listBuiltInImmutableFields(object, live).flatMap((entry) =>
    findChangesAtImmutablePath(entry, entry.steps, [], object.value, live, kind.type).map((change) => ({
      ...change,
      ...entry,
    })),
  );
}

/**
 * Finds the constraint that forbids removing a field. That is a CRD's rule, or an entry of the built-in immutability
 * table for the field, for an ancestor, or for a list that must keep its items.
 */
export function findImmutability(
  comparison: WrittenAndLiveObject,
  path: FieldPath,
): ImmutabilityConstraint | undefined {
  const entry = listBuiltInImmutableFields(comparison.object, comparison.live).find(({ steps }) => {
    if (steps.at(-1) === "[]" && steps.length !== path.length) return false;
    return steps.every((step, i) => {
      const element = path[i];
      return element !== undefined && (element.kind === "field" ? step === `.${element.name}` : step === "[]");
    });
  });
  return entry ?? findCrdImmutability(comparison, path);
}

interface BuiltInImmutableField extends ImmutabilityConstraint {
  readonly steps: readonly string[];
  readonly isOfPod: boolean;
}

const immutablePathsByKind = data.kinds as Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/**
 * The immutability table's entries for a kind: the unconditional ones, and those whose condition the live object meets.
 */
function listBuiltInImmutableFields(
  { apiVersion, kind }: WrittenAndLiveObject["object"],
  live: Value,
): readonly BuiltInImmutableField[] {
  const kindKey = `${apiVersion} ${kind}`;
  const tableKeys = Object.keys(immutablePathsByKind).filter((key) => key === kindKey || key.startsWith(`${kindKey} `));
  const reasonsWithPaths = tableKeys
    .filter((tableKey) => meetsImmutabilityCondition(live, tableKey.slice(kindKey.length + 1)))
    .flatMap((tableKey) => Object.entries(immutablePathsByKind[tableKey] ?? {}));
  return reasonsWithPaths.flatMap(([reason, paths]) =>
    paths.map((path) => ({
      immutablePath: path.replace(/\[\]$/, ""),
      reason,
      isFromCrd: false,
      isOfPod: kindKey === "v1 Pod",
      steps: path.match(/\.[^.[]+|\[\]/g) ?? [],
    })),
  );
}

/**
 * Evaluates a table condition: `.immutable` requires that field to be true or a text, `!` negates, and an empty
 * condition always holds.
 */
function meetsImmutabilityCondition(live: Value, condition: string): boolean {
  if (condition === "") return true;
  const steps = condition.replace(/^!?\./, "").split(".");
  return Boolean(valueAt(live, ...steps)) !== condition.startsWith("!");
}

/**
 * Follows the steps of an immutable path through the sent and live values, and returns the differences at its end. A
 * `[]` step visits each list item.
 */
function findChangesAtImmutablePath(
  entry: BuiltInImmutableField,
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
  if (step === "[]" && remainingSteps.length === 0) return findAddedListItems(currentPath, sentValue, liveValue, type);
  if (step === "[]")
    return pairSentAndLiveItems(currentPath, sentValue, liveValue, type).flatMap((pair) =>
      findChangesAtImmutablePath(entry, remainingSteps, pair.path, pair.sent, pair.live, pair.type),
    );
  const name = step.slice(1);
  const sentChild = valueAt(sentValue, name);
  const liveChild = valueAt(liveValue, name);
  const childType = getFieldType(type, name);
  if (sentChild === undefined || sentChild === null || childType === undefined) return [];
  const path = [...currentPath, field(name)];
  if (liveChild !== undefined)
    return findChangesAtImmutablePath(entry, remainingSteps, path, sentChild, liveChild, childType);
  // Most immutable fields can be set once if absent. A Pod allows only the changes that the server lists.
  const isFixedWhenAbsent = entry.isOfPod || pathsSettableOnlyAtCreation.includes(entry.immutablePath);
  return remainingSteps.length === 0 && isFixedWhenAbsent && !isGoZeroValue(sentChild)
    ? [{ path, sent: sentChild, live: null }]
    : [];
}

/** Optional immutable fields that cannot be set later if the object was created without them. */
const pathsSettableOnlyAtCreation = [
  ".spec.serviceName",
  ".spec.volumeClaimTemplates",
  ".spec.scopes",
  ".parameters",
  ".data",
  ".binaryData",
  ".spec.backoffLimitPerIndex",
  ".spec.podFailurePolicy",
  ".spec.managedBy",
];

/** Finds items added to a list whose membership is immutable. */
function findAddedListItems(
  listPath: FieldPath,
  sentList: Value,
  liveList: Value,
  type: SchemaType,
): readonly ValueDifference[] {
  const listType = resolveSchemaType(type)?.list;
  if (!isList(sentList) || !isList(liveList) || listType === undefined) return [];
  if (listType.relationship !== "associative")
    return sentList.length === liveList.length ? [] : [{ path: listPath, sent: sentList, live: liveList }];
  const liveItems = groupItemsByPathElement(liveList, listType, type.schema);
  return [...groupItemsByPathElement(sentList, listType, type.schema)].flatMap(([itemKey, { element, items }]) =>
    liveItems.has(itemKey) ? [] : [{ path: [...listPath, element], sent: items[0] ?? null, live: null }],
  );
}

/**
 * Finds changes that the CRD's transition rules forbid. A rule runs only if the server has an old value to compare
 * with, so not in unkeyed lists, and not when the whole value is added or removed.
 */
function findCrdImmutableChanges({ object, kind, live }: WrittenAndLiveObject): readonly ImmutableFieldChange[] {
  const violations: ImmutableFieldChange[] = [];
  if (isBuiltInKind(object)) return violations;
  const visit = (
    path: FieldPath,
    sentValue: Value | undefined,
    liveValue: Value | undefined,
    type: SchemaType | undefined,
  ): void => {
    if (
      sentValue === undefined ||
      sentValue === null ||
      liveValue === undefined ||
      type === undefined ||
      has(kind.resetFields, path)
    )
      return;
    for (const rule of type.type.frozen ?? []) {
      const rulePath = fieldPath(...rule.at);
      const sent = valueAt(sentValue, ...rule.at);
      const old = valueAt(liveValue, ...rule.at);
      const ruleType = typeAtPath(type, rulePath);
      if (sent === undefined || sent === null || old === undefined || ruleType === undefined) continue;
      const difference = findFirstDifference([...path, ...rulePath], sent, old, ruleType);
      if (difference !== undefined) violations.push({ ...difference, ...toImmutabilityConstraint(path, rule) });
    }
    if (isMap(sentValue) && isMap(liveValue))
      for (const [key, sentChild] of sentValue)
        visit([...path, field(key)], sentChild, liveValue.get(key), getFieldType(type, key));
    else if (isList(sentValue) && isList(liveValue) && isKeyedList(type))
      for (const pair of pairSentAndLiveItems(path, sentValue, liveValue, type))
        visit(pair.path, pair.sent, pair.live, pair.type);
  };
  visit([], object.value, live, kind.type);
  return violations;
}

/** The CRD rule that forbids removing a field, if any. */
function findCrdImmutability({ kind }: WrittenAndLiveObject, path: FieldPath): ImmutabilityConstraint | undefined {
  let type: SchemaType | undefined = kind.type;
  for (let length = 0; type !== undefined && length < path.length; length++) {
    const rule = type.type.frozen?.find(({ at }) => isAtOrBelow(path.slice(length), fieldPath(...at)));
    if (rule !== undefined) return toImmutabilityConstraint(path.slice(0, length), rule);
    type = getChildType(type, path[length] as FieldPath[number]);
  }
  return undefined;
}

function toImmutabilityConstraint(path: FieldPath, { at, message }: CelImmutabilityRule): ImmutabilityConstraint {
  return {
    immutablePath: printPath([...path, ...fieldPath(...at)]),
    reason: message ?? "its CRD says so",
    isFromCrd: true,
  };
}

/** Whether the type is a list with merge keys. */
function isKeyedList(type: SchemaType): boolean {
  const list = resolveSchemaType(type)?.list;
  return list?.relationship === "associative" && list.keys.length > 0;
}
