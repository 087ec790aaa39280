/**
 * Separates a field manager's changes to an atomic list from the user's edits of that list. This is needed because an
 * ignore rule that names a manager covers the whole of each atomic list that the manager has changed. The two are told
 * apart by comparing with the version of the file's list that is closest to the live list.
 */
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, type ValueList } from "../../../fieldpath/value.ts";
import { listHunks } from "../../../hunks/hunks.ts";
import { pairEqualItems } from "../../../hunks/pairItems.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { findBase } from "../history/base.ts";
import { listKnownValues } from "../history/earlierVersions.ts";

export interface ListIgnoredForManager {
  /** The managedFields entries that own the list and whose manager an ignore rule names. */
  readonly managers: readonly ManagedFieldsEntry[];
  /**
   * Whether the user has edited the list. `possible`: it differs from the live list, and no earlier version of the file
   * shows who changed it.
   */
  readonly edit: "proven" | "possible" | "none";
  /** The index of the file's first item that differs from the closest version, or from the live list. */
  readonly editedIndex: number;
  /**
   * jq paths for a narrower ignore rule, which covers only what the managers have changed in the list. Empty if their
   * changes cannot be separated from the user's, or if no jq path selects them.
   */
  readonly narrowerPaths: readonly string[];
}

/**
 * Works out who changed a list that is covered by an ignore rule for a field manager. Returns undefined if the field is
 * not such a list.
 */
export function findListIgnoredForManager(snapshot: Snapshot, path: FieldPath): ListIgnoredForManager | undefined {
  const { live, object, kind, policy } = snapshot;
  const ignoredNames = policy?.ignore?.rules.flatMap((rule) => rule.managers) ?? [];
  if (live.state !== "live" || ignoredNames.length === 0) return undefined;
  const managers = live.live.managedFields.filter(
    (entry) => ignoredNames.includes(entry.manager) && has(entry.fields, path) && !isEntryOfApplier(snapshot, entry),
  );
  const liveList = valueAtPath(live.live.object, path, kind.type);
  const sent = valueAtPath(object.value, path, kind.type);
  if (managers.length === 0 || !isList(liveList) || !isList(sent)) return undefined;
  const compareWithLive = (list: ValueList): readonly Change[] => listChanges(list, liveList, path);
  const sentChanges = compareWithLive(sent);
  if (countEdits(sentChanges) === 0) return { managers, edit: "none", editedIndex: 0, narrowerPaths: [] };

  const lastApplied = findBase(snapshot).record;
  const versions =
    lastApplied === undefined ? listKnownValues(snapshot, path) : [valueAtPath(lastApplied, path, kind.type)];
  const [base] = versions
    .filter(isList)
    .map((list) => ({ list, changes: compareWithLive(list) }))
    .filter(({ changes }) => countEdits(changes) < countEdits(sentChanges))
    .toSorted((a, b) => countEdits(a.changes) - countEdits(b.changes));
  const knownKeys = managers.flatMap(({ manager }) => writtenKeysByManager.get(manager) ?? []);
  const knownPaths = listPathsOfKeys(liveList, knownKeys, toJqPath(path));
  const unchangedItems = pairEqualItems(sent, base?.list ?? liveList);
  const editedIndex = sent.findIndex((_, index) => !unchangedItems.has(index));
  const narrowerPaths = selectPaths([...knownPaths, ...(base?.changes ?? []).map(({ jqPath }) => jqPath)]);
  const hasHistory = lastApplied !== undefined || findBase(snapshot).files.showsRecentEdits;
  let edit: ListIgnoredForManager["edit"] = "proven";
  if (base === undefined) edit = hasHistory ? "none" : weighWithoutHistory(sentChanges, knownPaths);
  return { managers, edit, editedIndex: Math.max(editedIndex, 0), narrowerPaths };
}

/** The only keys that a manager is known to change in the items of a list. */
const writtenKeysByManager: ReadonlyMap<string, readonly string[]> = new Map([["rollouts-controller", ["weight"]]]);

/**
 * Guesses from the kinds of difference whether the user edited the list: controllers add and change items, but seldom
 * only remove one. `knownPaths`: the values that the manager is known to change.
 */
function weighWithoutHistory(changes: readonly Change[], knownPaths: readonly string[]): ListIgnoredForManager["edit"] {
  const kinds = new Set(changes.filter(({ jqPath = "" }) => !knownPaths.includes(jqPath)).map(({ kind }) => kind));
  const isEdited = kinds.has("lostItem") || kinds.has("value");
  if (knownPaths.length > 0) return isEdited ? "proven" : kinds.has("addedItem") ? "possible" : "none";
  if (kinds.has("lostItem") && !kinds.has("addedItem")) return "proven";
  return isEdited ? "possible" : "none";
}

function listPathsOfKeys(value: Value, keys: readonly string[], jqPath: string | undefined): readonly string[] {
  if (jqPath === undefined || keys.length === 0) return [];
  if (isList(value))
    return [...new Set(value.slice(0, maxItems).flatMap((item) => listPathsOfKeys(item, keys, `${jqPath}[]`)))];
  return [...(isMap(value) ? value : [])].flatMap(([key, child]) =>
    keys.includes(key) ? (appendKey(jqPath, key) ?? []) : listPathsOfKeys(child, keys, appendKey(jqPath, key)),
  );
}

/** How the live list differs from a version of the file's. `jqPath` is undefined if no expression selects the place. */
interface Change {
  readonly kind: "value" | "addedField" | "addedItem" | "lostItem";
  readonly jqPath: string | undefined;
}

/**
 * Counts the changes that may be edits. A field that only the live list has is not counted: it may be a server default,
 * or the file may omit it on purpose because another manager sets it.
 */
function countEdits(changes: readonly Change[]): number {
  return changes.filter(({ kind }) => kind !== "addedField").length;
}

const maxItems = 500;
const maxSelectors = 3;

/**
 * Returns the distinct jq paths for an ignore rule. Empty if there are too many, or if a change has no path, since the
 * rule must cover every change.
 */
function selectPaths(changedPaths: readonly (string | undefined)[]): readonly string[] {
  const jqPaths = [...new Set(changedPaths)];
  return jqPaths.length <= maxSelectors && jqPaths.every((jqPath) => jqPath !== undefined) ? jqPaths : [];
}

function listChanges(written: ValueList, live: ValueList, listPath: FieldPath): readonly Change[] {
  return listHunks({ file: written, live }, { fallsBackToPosition: true }).flatMap((hunk): readonly Change[] => {
    const jqPath = toJqPath([...listPath, ...hunk.path]);
    if (hunk.kind === "order") return [];
    if (hunk.path.at(-1)?.kind !== "index") return [{ kind: hunk.file === undefined ? "addedField" : "value", jqPath }];
    // A scalar item that was changed counts as replaced, since a path to it would select every item.
    const condition = toJqCondition(hunk.live);
    const lostItem: Change = { kind: "lostItem", jqPath: undefined };
    const addedItem: Change = { kind: "addedItem", jqPath: jqPath && condition && `${jqPath} | select(${condition})` };
    return [...(hunk.file === undefined ? [] : [lostItem]), ...(hunk.live === undefined ? [] : [addedItem])];
  });
}

function toJqCondition(item: Value | undefined): string | undefined {
  const key = ["name", "key"].find((candidate) => /^[\w./-]{1,100}$/.test(stringAt(item, candidate) ?? ""));
  return key && `.${key} == "${stringAt(item, key)}"`;
}

function toJqPath(path: FieldPath): string | undefined {
  return path.reduce<string | undefined>(
    (jqPath, element) => (element.kind === "field" ? appendKey(jqPath, element.name) : jqPath && `${jqPath}[]`),
    "",
  );
}

function appendKey(jqPath: string | undefined, key: string): string | undefined {
  if (jqPath === undefined || !/^[\w./-]{1,100}$/.test(key)) return undefined;
  return /^[A-Za-z_]\w*$/.test(key) ? `${jqPath}.${key}` : `${jqPath}."${key}"`;
}
