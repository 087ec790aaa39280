/**
 * What becomes of fields that the applier sent before and the manifest no longer has: they are removed, reset to a
 * default, or kept by other managers. A list item whose merge key changed counts too, since the API server sees one
 * item removed and another added. Invariant: only what the applier owns or adopts can be removed. Nothing is reported
 * for a partial manifest, a duplicate object or a deduced schema, nor for what a deployer adds by itself.
 */
import { lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { equalPaths, type FieldPath, field, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { has, hasAtOrBelow } from "../fieldpath/set.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { resolve } from "../schema/resolve.ts";
import { existingPart, listParts, typeAtPath, valueAtPath } from "../typed/atPath.ts";
import { findPreviouslySent, getCompleteness, listDroppedPaths } from "./completeness.ts";
import { compareWithDefault, type Default, findDefault } from "./defaults.ts";
import { isAdopted } from "./deployers.ts";
import { describeFieldGroup, formatPaths } from "./groupByAncestor.ts";
import { isManualClient, writesWholeObjects } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { findOwnEntry, isOwnButNotApply } from "./owners.ts";
import { dropRefusedFields, type FieldConflict, listOverwrittenFields, predict, withoutFields } from "./predict.ts";
import { findValidationErrors, getValidationErrorPath, listMisspelledFields } from "./schemaProblems.ts";
import { withStringData } from "./secrets.ts";
import type { Snapshot } from "./snapshot.ts";
import { isRequired } from "./withoutField.ts";
import { nameOwners, pluralize, shortenPath, shortenValue } from "./words.ts";

/** The fields that the apply stops managing. Memoized. */
export const findDroppedFields: (snapshot: Snapshot) => DroppedFields = memoize(findDropped);

/** Fields that the manifest no longer has, grouped by outcome. */
export interface DroppedFields {
  readonly removed: readonly RemovedField[];
  readonly kept: readonly KeptField[];
  readonly copied: readonly CopiedField[];
}

/** A field that is removed from the live object, with its descendants. */
export interface RemovedField {
  readonly path: FieldPath;
  readonly live: Value;
  /** The default that replaces it. */
  readonly becomes: Default;
  /** Other managers that own descendants, which are removed too. */
  readonly others: readonly ManagedFieldsEntry[];
}

/** A field that stays in the live object because other managers own it. */
export interface KeptField {
  readonly path: FieldPath;
  readonly live: Value;
  readonly keepers: readonly ManagedFieldsEntry[];
}

/** A field that stays in the live object, since the server copies it back from a sibling that the manifest lacks too. */
export interface CopiedField {
  readonly path: FieldPath;
  readonly live: Value;
  readonly from: string;
}

const noneDropped: DroppedFields = { removed: [], kept: [], copied: [] };

function findDropped(snapshot: Snapshot): DroppedFields {
  const { applier, kind, live, object } = snapshot;
  if (snapshot.duplicates !== undefined) return noneDropped;
  if (!applier.decided || live.state !== "live" || kind.schemaSource === "deduced") return noneDropped;
  const own = findPreviouslySent(snapshot);
  const dropped = [...(own === undefined ? [] : listDroppedPaths(snapshot, own)), ...findTakenOverPaths(snapshot)];
  // A misspelled or duplicated field does not count as removed.
  const repeated = findValidationErrors(snapshot).filter(({ kind }) => kind === "duplicate");
  const present = [...listMisspelledFields(snapshot), ...repeated.map(getValidationErrorPath)];
  const paths = dropped.filter((path) => !present.some((field) => isAtOrBelow(path, field)));
  if (paths.length === 0 || isPartial(snapshot)) return noneDropped;
  const accepted = predictObjectAfter(snapshot);
  if (accepted === undefined) return noneDropped;
  const [after, ownEntry] = [withStringData(accepted), findOwnEntry(snapshot)];

  const removed = new Map<string, RemovedField>();
  const kept = new Map<string, KeptField>();
  const copied: CopiedField[] = [];
  for (const path of paths) {
    const gone = findShortestAbsentPath(after, path, snapshot);
    const left = findShortestAbsentPath(object.value, path, snapshot) ?? path;
    // A list that loses all its items may still be in the file, with different items.
    const at = gone === undefined || gone.length < left.length ? left : gone;
    const value = valueAtPath(live.live.object, at, kind.type);
    // A null value leaves nothing to remove.
    if (value === undefined || value === null || removed.has(printPath(at))) continue;
    const othersAt = (fieldAt: FieldPath): readonly ManagedFieldsEntry[] =>
      live.live.managedFields.filter((entry) => entry !== ownEntry && hasAtOrBelow(entry.fields, fieldAt) && !isAdopted(snapshot, entry));
    const others = othersAt(at);
    if (gone !== undefined) {
      const becomes = findReplacingDefault(snapshot, after, at);
      // The default may depend on a placeholder that is substituted later.
      if (becomes !== "none" && touchesPlaceholder(object, at.slice(0, -1), kind.type)) continue;
      const lost = typeof becomes === "string" ? undefined : listKeysBeyondDefault(becomes.value, value);
      if (lost !== undefined) {
        for (const [key, was] of lost) {
          const fieldAt = [...at, field(key)];
          removed.set(printPath(fieldAt), { path: fieldAt, live: was, becomes: "none", others: othersAt(fieldAt) });
        }
      } else if (typeof becomes === "string" || !equalValues(becomes.value, value))
        removed.set(printPath(at), { path: at, live: value, becomes, others });
      else if (becomes.from !== undefined && valueAtPath(object.value, [...at.slice(0, -1), field(becomes.from)], kind.type) === undefined)
        copied.push({ path: at, live: value, from: becomes.from });
    } else if (others.length > 0) kept.set(printPath(at), { path: at, live: value, keepers: others });
  }
  return { removed: [...removed.values()], kept: [...kept.values()], copied };
}

/** Whether the field manager sends, or may send, more than the manifest. */
export function isPartial(snapshot: Snapshot): boolean {
  return getCompleteness(snapshot) !== "complete";
}

/**
 * The fields that the deployer takes over from other entries and the manifest lacks. Manual edits and earlier client-side applies are left
 * out: `edited-by-hand` and `left-behind` report their deletion.
 */
function findTakenOverPaths(snapshot: Snapshot): readonly FieldPath[] {
  const { live, object } = snapshot;
  const hasOwnRule = (entry: ManagedFieldsEntry): boolean =>
    (isManualClient(entry.manager) && !writesWholeObjects(entry.manager)) ||
    (entry.operation === "Update" && has(entry.fields, lastAppliedPath)) ||
    isOwnButNotApply(snapshot, entry);
  return (live.state === "live" ? live.live.managedFields : [])
    .filter((entry) => entry.apiVersion === object.apiVersion && isAdopted(snapshot, entry) && !hasOwnRule(entry))
    .flatMap((entry) => listDroppedPaths(snapshot, entry))
    .filter((path) => compareWithDefault(snapshot, path) === "other");
}

/**
 * The entries that a map has in addition to its default, such as a namespace's labels other than the name label. Undefined if the map is
 * not a superset of the default.
 */
function listKeysBeyondDefault(usual: Value, live: Value): readonly (readonly [string, Value])[] | undefined {
  if (!isMap(usual) || !isMap(live) || live.size <= usual.size) return undefined;
  const isKept = [...usual].every(([key, value]) => live.has(key) && equalValues(live.get(key) ?? null, value));
  return isKept ? [...live].filter(([key]) => !usual.has(key)) : undefined;
}

/**
 * The replicas field that Helm 3 may reset when its last release is unavailable. Scaling has taken the field out of Helm's managedFields
 * entry, so only the release could show whether Helm set it.
 */
export const findPossibleResets: (snapshot: Snapshot) => readonly RemovedField[] = memoize((snapshot) => {
  const { applier, kind, live, released } = snapshot;
  if (!applier.decided || applier.with !== "helm3" || released !== undefined || live.state !== "live") return [];
  if (kind.schemaSource === "deduced" || snapshot.duplicates !== undefined) return [];
  return live.live.managedFields.flatMap((entry) => {
    if (entry.subresource !== "scale") return [];
    return listDroppedPaths(snapshot, entry).flatMap((path) => {
      const value = valueAtPath(live.live.object, path, kind.type);
      const becomes = findReplacingDefault(snapshot, live.live.object, path);
      if (value === undefined || typeof becomes === "string" || equalValues(becomes.value, value)) return [];
      return [{ path, live: value, becomes, others: [entry] }];
    });
  });
});

/** The object after the apply, ignoring conflicts and rejected fields, which do not affect what is removed or missing. */
export function predictObjectAfter(snapshot: Snapshot): Value | undefined {
  const { verdict, forced, result } = predict(snapshot);
  if (verdict === "refused") {
    const next = dropRefusedFields(snapshot);
    return next === undefined || predict(next).verdict === "refused" ? undefined : predictObjectAfter(next);
  }
  if (verdict !== "conflict" || forced === undefined) return result?.object;
  const outcome = forced();
  return outcome.verdict === "accepted" ? outcome.object : undefined;
}

/**
 * Whether the live value survives if the file omits the field. Simulates an apply without any of the fields that other managers set, after
 * the deployer's usual adoption of entries.
 */
export function staysWithout(snapshot: Snapshot, { path, live }: Pick<FieldConflict, "path" | "live">): boolean {
  const { applier, kind, object } = snapshot;
  // Helm 3 finds the field in its last release, so omitting it removes it.
  if (applier.decided && applier.with === "helm3") return false;
  if (live === undefined || kind.schemaSource === "deduced" || isRequired(object, path)) return false;
  const left = valueAtPath(withoutOthersFields(snapshot), path, kind.type);
  return left !== undefined && equalValues(left, live);
}

/** The live object after applying the manifest without the fields that other managers set. */
const withoutOthersFields: (snapshot: Snapshot) => Value | undefined = memoize((snapshot) => {
  const { object, kind } = snapshot;
  const others = [...predict(snapshot).conflicts, ...listOverwrittenFields(snapshot)].map(({ path }) => path);
  const value = withoutFields(object.value, others, kind.type);
  return predictObjectAfter({ ...snapshot, object: { ...object, value } });
});

function findReplacingDefault({ object, kind }: Snapshot, after: Value, path: FieldPath): Default {
  const siblings = path.length === 1 ? after : valueAtPath(after, path.slice(0, -1), kind.type);
  return isMap(siblings) ? findDefault({ object, kind }, path, siblings) : "none";
}

function findShortestAbsentPath(value: Value, path: FieldPath, { kind }: Snapshot): FieldPath | undefined {
  const existing = existingPart(value, path, kind.type);
  return existing.length === path.length ? undefined : path.slice(0, existing.length + 1);
}

/** What an apply does to the fields, in words: "cut replicas from 5 to 1, the default", "delete a and b". The worst comes first. `ending` conjugates the verbs. */
export function describeRemovals(snapshot: Snapshot, fields: readonly RemovedField[], ending: "" | "s" = ""): readonly string[] {
  const reset = fields.flatMap(({ path, live, becomes }) => {
    if (typeof becomes === "string") return [];
    const verb = typeof live === "number" && typeof becomes.value === "number" && becomes.value < live ? "cut" : "reset";
    return [`${verb}${ending} ${shortenPath(path)} from ${shortenValue(live, 40)} to ${shortenValue(becomes.value, 40)}, the default`];
  });
  const emptied = fields.flatMap(({ path, live, becomes, others }) => {
    if (becomes !== "none" || others.length === 0) return [];
    const owners = nameOwners(snapshot, others);
    const isScalar = !isMap(live) && !isList(live);
    return [
      isScalar
        ? `delete${ending} ${describeFieldGroup([{ path }], live)}, which ${owners} set`
        : `delete${ending} ${shortenPath(path)}, including fields owned by ${owners}`,
    ];
  });
  const deleted = fields.filter(({ becomes, others }) => becomes === "none" && others.length === 0);
  const unknown = fields.filter(({ becomes }) => becomes === "unknown");
  const [first] = deleted;
  return [
    ...reset,
    ...emptied,
    ...(first === undefined
      ? []
      : [`delete${ending} ${deleted.length === 1 ? describeFieldGroup(deleted, first.live) : formatPaths(deleted)}`]),
    ...(unknown.length === 0
      ? []
      : [`delete${ending} ${formatPaths(unknown)} or reset${ending} ${pluralize(unknown.length, "it", "them")} to a default`]),
  ];
}

/** One item under its old and its new key. */
interface MovedItem {
  readonly from: FieldPath;
  readonly to: FieldPath;
  readonly old: Value;
  readonly now: Value;
  /** Other managers that keep the old item. If there are none, it is removed. */
  readonly keepers: readonly ManagedFieldsEntry[];
  /** Other managers whose fields are removed with the old item. */
  readonly losers: readonly ManagedFieldsEntry[];
}

/** The moved items of a snapshot; computed once. */
export const findMovedItems: (snapshot: Snapshot) => readonly MovedItem[] = memoize(findMoved);

/** The dropped fields, excluding list items that only changed their key. */
export function findDroppedExceptMoved(snapshot: Snapshot): DroppedFields {
  const { removed, kept, copied } = findDroppedFields(snapshot);
  const moved = findMovedItems(snapshot);
  const stays = ({ path }: { readonly path: FieldPath }): boolean => !moved.some(({ from }) => equalPaths(from, path));
  return moved.length === 0 ? { removed, kept, copied } : { removed: removed.filter(stays), kept: kept.filter(stays), copied };
}

function findMoved(snapshot: Snapshot): readonly MovedItem[] {
  const { removed, kept } = findDroppedFields(snapshot);
  const old = [
    ...removed.map(({ path, live, others }) => ({ from: path, old: live, keepers: [], losers: others })),
    ...kept.map(({ path, live, keepers }) => ({ from: path, old: live, keepers, losers: [] })),
  ].filter(({ from }) => from.at(-1)?.kind === "key");
  const byList = new Map<string, typeof old>();
  for (const item of old) {
    const list = printPath(item.from.slice(0, -1));
    byList.set(list, [...(byList.get(list) ?? []), item]);
  }
  return [...byList.values()].flatMap((items) => {
    const [first] = items;
    if (first === undefined) return [];
    return listNewItems(snapshot, first.from.slice(0, -1)).flatMap(({ path, value, keys }) => {
      const alike = items.filter(({ old: candidate }) => isAlike(candidate, value, keys));
      return alike.length === 1 ? alike.map((item) => ({ ...item, to: path, now: value })) : [];
    });
  });
}

/** The items that the manifest's list has and the live one lacks. */
function listNewItems(
  { object, kind, live }: Snapshot,
  at: FieldPath,
): readonly { path: FieldPath; value: Value; keys: readonly string[] }[] {
  const type = typeAtPath(kind.type, at);
  const before = live.state === "live" ? live.live.object : undefined;
  const keys = (type && resolve(type)?.list?.keys) ?? [];
  return listParts(valueAtPath(object.value, at, kind.type), type).flatMap(({ element, value }) => {
    const path = [...at, element];
    return element.kind === "index" || valueAtPath(before, path, kind.type) !== undefined ? [] : [{ path, value, keys }];
  });
}

/** Whether two items have a non-key field in common. */
function isAlike(old: Value, now: Value, keys: readonly string[]): boolean {
  if (!isMap(old) || !isMap(now)) return false;
  return [...now].some(([name, value]) => {
    const other = old.get(name);
    return other !== undefined && !keys.includes(name) && equalValues(other, value);
  });
}
