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
import { type Difference, findFirstDifference, isEmpty, pairItems } from "./compareValues.ts";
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
  // A dry run of the unchanged manifest fails on ignored fields too.
  const validated = policy?.ignore?.preservedBy === "json-patch" ? object.value : restoreIgnoredValues(snapshot);
  const written = { ...snapshot, object: { ...object, value: convertMaskedStringData(validated) }, live: snapshot.live.live.object };
  const removed = findDroppedFields(snapshot).removed.flatMap(({ path, live, becomes }) => {
    const constraint = becomes === "unknown" ? undefined : (findTableConstraint(written, path) ?? findRuleConstraint(written, path));
    return constraint === undefined ? [] : [{ ...constraint, path, live, sent: undefined }];
  });
  const changed = keepEffectiveChanges(written, [...findTableViolations(written), ...findRuleViolations(written)]);
  const found = [...changed.map((change) => mapToStringData(change, object.value)), ...removed];
  for (const lost of findLostImmutables(snapshot, written))
    if (!found.some(({ immutablePath }) => immutablePath === lost.immutablePath)) found.push(lost);
  return found;
});

/** Immutable values that the manifest empties, or leaves out of an atomic field. */
function findLostImmutables(snapshot: Snapshot, written: WriteComparison): readonly ImmutableChange[] {
  const { object, kind, applier, duplicates } = snapshot;
  // Admission fills in much of a Pod again, and `droppedFields` covers what a replacement loses.
  if (object.kind === "Pod" || !applier.decided || applier.with === "replace" || duplicates !== undefined) return [];
  const after = predict(snapshot).verdict === "refused" ? undefined : predictObjectAfter(snapshot);
  if (after === undefined || !mayChangeImmutables(written, after)) return [];
  return findLostValues(snapshot, convertMaskedStringData(after), written.live).flatMap((lost) => {
    const constraint = findTableConstraint(written, lost.path) ?? findRuleConstraint(written, lost.path);
    if (constraint === undefined || touchesPlaceholder(object, lost.path.slice(0, -1), kind.type)) return [];
    // The rest of a partial manifest may send what this one leaves out.
    const isSent = valueAtPath(object.value, findAtomicAncestor(kind.type, lost.path) ?? lost.path, kind.type) !== undefined;
    return isSent || !isPartial(snapshot) ? [{ ...constraint, ...lost }] : [];
  });
}

/**
 * Avoids comparing whole objects if the parts that hold immutable fields are unchanged. A CRD's rules may be
 * anywhere.
 */
function mayChangeImmutables({ object, live }: WriteComparison, after: Value): boolean {
  if (findBundledKind(object.apiVersion, object.kind) === undefined) return true;
  return listTableEntries(object, live).some(({ steps }) => {
    const names = steps.slice(0, steps.includes("[]") ? steps.indexOf("[]") : undefined).map((step) => step.slice(1));
    return !equalValues(valueAt(after, ...names) ?? null, valueAt(live, ...names) ?? null);
  });
}

/** Filters out changes that the server drops or overwrites before storing the object. */
function keepEffectiveChanges(written: WriteComparison & DefaultsContext, changes: readonly ImmutableChange[]): readonly ImmutableChange[] {
  const { object, kind } = written;
  if (changes.length === 0) return [];
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  const stored = isBuiltIn ? normalizeAsStored(object.value, null, kind.type) : object.value;
  const defaulted = withDefaults(written, [], stored).value;
  return changes.filter(({ path, live }) => {
    const after = valueAtPath(stored, path, kind.type);
    return after !== undefined && !equalValues(after, live) && !equalValues(valueAtPath(defaulted, path, kind.type) ?? after, live);
  });
}

/** A change to an immutable field. */
export interface ImmutableChange extends Immutability {
  /** The first path at which the manifest and the live object differ. */
  readonly path: FieldPath;
  /** Null where the live object lacks it. */
  readonly live: Value;
  /** Undefined where the manifest leaves it out, which removes it. */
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
export function findImmutableInAtomic(written: WriteComparison): ImmutableChange | undefined {
  const [changed] = [...findTableViolations(written), ...findRuleViolations(written)];
  if (changed !== undefined) return changed;
  for (const path of iteratePaths(compare(written.live, written.object.value, written.kind.type).removed)) {
    const constraint = findTableConstraint(written, path) ?? findRuleConstraint(written, path);
    if (constraint !== undefined)
      return { ...constraint, path, live: valueAtPath(written.live, path, written.kind.type) ?? null, sent: undefined };
  }
  return undefined;
}

/** Maps a change in a Secret's data back to the manifest's stringData. */
function mapToStringData(change: ImmutableChange, manifest: Value): ImmutableChange {
  const [data, key, ...more] = change.path;
  const isData = data?.kind === "field" && data.name === "data" && key?.kind === "field";
  if (!isData || valueAt(manifest, "stringData", key.name) === undefined) return change;
  return { ...change, path: [field("stringData"), key, ...more] };
}

/** Finds changes to the fields in the immutability table. */
function findTableViolations({ object, live, kind }: WriteComparison): readonly ImmutableChange[] {
  return listTableEntries(object, live).flatMap((entry) =>
    changesAt(entry, entry.steps, [], object.value, live, kind.type).map((change) => ({ ...change, ...entry })),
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

interface Entry extends Immutability {
  readonly steps: readonly string[];
}

const table = data.kinds as Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

/** The table's entries for a kind: those for all its objects, and those for objects in the state of the live one. */
function listTableEntries({ apiVersion, kind }: WriteComparison["object"], live: Value): readonly Entry[] {
  const name = `${apiVersion} ${kind}`;
  const states = Object.keys(table).filter((key) => key === name || key.startsWith(`${name} `));
  const own = states
    .filter((state) => isInState(live, state.slice(name.length + 1)))
    .flatMap((state) => Object.entries(table[state] ?? {}));
  return own.flatMap(([reason, paths]) =>
    paths.map((path) => ({
      immutablePath: path.replace(/\[\]$/, ""),
      reason,
      isFromCrd: false,
      steps: path.match(/\.[^.[]+|\[\]/g) ?? [],
    })),
  );
}

/** Evaluates a table condition: `.immutable` requires that field to be true, `!` negates, and an empty condition always holds. */
function isInState(live: Value, state: string): boolean {
  if (state === "") return true;
  const steps = state.replace(/^!?\./, "").split(".");
  return (valueAt(live, ...steps) === true) !== state.startsWith("!");
}

/** The differences at a path of the table, one for each item that it leads through. */
function changesAt(
  entry: Entry,
  steps: readonly string[],
  at: FieldPath,
  sent: Value,
  live: Value,
  type: SchemaType,
): readonly Difference[] {
  const [step, ...rest] = steps;
  if (step === undefined) {
    const difference = findFirstDifference(at, sent, live, type);
    return difference === undefined ? [] : [difference];
  }
  if (step === "[]" && rest.length === 0) return findAddedItems(at, sent, live, type);
  if (step === "[]")
    return pairItems(at, sent, live, type).flatMap((pair) => changesAt(entry, rest, pair.path, pair.sent, pair.live, pair.type));
  const name = step.slice(1);
  const [own, other, below] = [valueAt(sent, name), valueAt(live, name), fieldType(type, name)];
  if (own === undefined || own === null || below === undefined) return [];
  const path = [...at, field(name)];
  if (other !== undefined) return changesAt(entry, rest, path, own, other, below);
  // Most immutable fields can be set once if absent. A Pod allows only the changes that the server lists.
  const isFixedWhenAbsent = entry.reason.startsWith("pod updates") || fixedWhenAbsent.includes(entry.immutablePath);
  return rest.length === 0 && isFixedWhenAbsent && !isEmpty(own) ? [{ path, sent: own, live: null }] : [];
}

/** Optional fields of the table that cannot be added later either. */
const fixedWhenAbsent = [
  ...[".spec.serviceName", ".spec.volumeClaimTemplates", ".spec.scopes", ".parameters", ".data", ".binaryData"],
  ...[".spec.backoffLimitPerIndex", ".spec.podFailurePolicy", ".spec.managedBy"],
];

/** Finds items added to a list whose membership is immutable. */
function findAddedItems(at: FieldPath, sent: Value, live: Value, type: SchemaType): readonly Difference[] {
  const list = resolve(type)?.list;
  if (!isList(sent) || !isList(live) || list === undefined) return [];
  if (list.relationship !== "associative") return sent.length === live.length ? [] : [{ path: at, sent, live }];
  const liveItems = indexItems(live, list, type.schema);
  return [...indexItems(sent, list, type.schema)].flatMap(
    ([
      text,
      {
        element,
        items: [item],
      },
    ]) => (liveItems.has(text) || item === undefined ? [] : [{ path: [...at, element], sent: item, live: null }]),
  );
}

/**
 * Finds changes that the CRD's transition rules forbid. A rule runs only if the server has an old value to compare with, so not in unkeyed
 * lists, and not when the whole value is added or removed.
 */
function findRuleViolations({ object, kind, live }: WriteComparison): readonly ImmutableChange[] {
  const found: ImmutableChange[] = [];
  if (findBundledKind(object.apiVersion, object.kind) !== undefined) return found;
  const visit = (path: FieldPath, sent: Value | undefined, old: Value | undefined, type: SchemaType | undefined): void => {
    if (sent === undefined || sent === null || old === undefined || type === undefined || has(kind.resetFields, path)) return;
    for (const rule of type.type.frozen ?? []) {
      const difference = differenceAt(path, rule.at, sent, old, type);
      if (difference !== undefined) found.push({ ...difference, ...toImmutability(path, rule) });
    }
    if (isMap(sent) && isMap(old)) for (const [key, below] of sent) visit([...path, field(key)], below, old.get(key), fieldType(type, key));
    else if (isList(sent) && isList(old) && isKeyed(type))
      for (const pair of pairItems(path, sent, old, type)) visit(pair.path, pair.sent, pair.live, pair.type);
  };
  visit([], object.value, live, kind.type);
  return found;
}

/** The CRD rule that forbids removing a field, if any. */
function findRuleConstraint({ kind }: WriteComparison, path: FieldPath): Immutability | undefined {
  let type: SchemaType | undefined = kind.type;
  for (let length = 0; type !== undefined && length < path.length; length++) {
    const below = path.slice(length);
    const rule = type.type.frozen?.find(({ at }) => at.every((name, i) => isField(below[i], name)));
    if (rule !== undefined) return toImmutability(path.slice(0, length), rule);
    type = typeBelow(type, path[length] as FieldPath[number]);
  }
  return undefined;
}

function differenceAt(path: FieldPath, at: readonly string[], sent: Value, live: Value, type: SchemaType) {
  const [own, old] = [valueAt(sent, ...at), valueAt(live, ...at)];
  const below = at.reduce<SchemaType | undefined>((outer, name) => outer && fieldType(outer, name), type);
  if (own === undefined || own === null || old === undefined || below === undefined) return undefined;
  return findFirstDifference([...path, ...fieldPath(...at)], own, old, below);
}

function toImmutability(path: FieldPath, { at, message }: ImmutableRule): Immutability {
  return { immutablePath: printPath([...path, ...fieldPath(...at)]), reason: message ?? "its CRD says so", isFromCrd: true };
}

/** Whether the type is a list with merge keys. */
function isKeyed(type: SchemaType): boolean {
  const list = resolve(type)?.list;
  return list?.relationship === "associative" && list.keys.length > 0;
}

function isField(element: FieldPath[number] | undefined, name: string): boolean {
  return element?.kind === "field" && element.name === name;
}
