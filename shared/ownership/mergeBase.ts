/** Finds the version of a field that the file last applied, to tell the user's changes from those of other managers. */

import { kubectlManager } from "../apply/lastApplied.ts";
import { equalValues, isSubsetOf } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, stringAt, type Value, type ValueList } from "../fieldpath/value.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { findNotationDifferences } from "./compareValues.ts";
import { ownsLastAppliedAnnotation, readLastAppliedObject } from "./owners.ts";
import { getManagerRole } from "./roles.ts";
import { getUpToDateLiveObject, type Snapshot } from "./snapshot.ts";
import { type CollectionChanges, compareCollections, type FieldValueChange } from "./text/changeText.ts";
import { type BaseProof, mergeThreeWays, pairItems } from "./writes/threeWayMerge.ts";

/** The manifest of the last apply, where the deployer records it: in Helm's release, or in the last-applied annotation. */
export function readRecordedManifest(snapshot: Snapshot): Value | undefined {
  const { applier, live, released, isInLastRelease } = snapshot;
  if (isInLastRelease) return released;
  if (!applier.decided || live.state !== "live") return undefined;
  // An edit that also changed the annotation has made it agree with the cluster, and not with the last apply.
  if (live.live.managedFields.some((entry) => ownsLastAppliedAnnotation(entry) && getManagerRole(snapshot, entry) === "hand"))
    return undefined;
  // Of server-side applies, only kubectl's keep the annotation current.
  return applier.with === "client-side" || applier.manager === kubectlManager ? readLastAppliedObject(live.live) : undefined;
}

/** The field's values in earlier texts of the file, newest first: recent saves, the text as opened, recent commits. */
export function listEarlierValues({ earlier, committed, kind }: Snapshot, path: FieldPath): readonly Value[] {
  return [...(earlier?.() ?? []).toReversed(), ...(committed?.() ?? [])].map((manifest) => valueAtPath(manifest, path, kind.type) ?? null);
}

/**
 * Whether the field differs from the last apply or the last commit. Without a commit, the text as opened stands in: it may be an edit that
 * was discarded since. An edited export of the live object counts too.
 */
export function isEditedByUser(snapshot: Snapshot, path: FieldPath): boolean {
  const { object, kind, live, earlier, committed } = snapshot;
  const [version, liveVersion] = [object.value, getUpToDateLiveObject(live)].map((value) => stringAt(value, "metadata", "resourceVersion"));
  if (version !== undefined && version === liveVersion) return true;
  const value = valueAtPath(object.value, path, kind.type) ?? null;
  return [readRecordedManifest(snapshot), committed?.()[0] ?? earlier?.()[0]].some(
    (manifest) => manifest !== undefined && !equalValues(valueAtPath(manifest, path, kind.type) ?? null, value),
  );
}

/** Whether the file has a change of the user's here. Without a record of the last apply, an item that the cluster lacks may be one. */
export function hasOwnChange(snapshot: Snapshot, { path, live, sent }: FieldValueChange): boolean {
  if (isEditedByUser(snapshot, path)) return true;
  return readRecordedManifest(snapshot) === undefined && (compareCollections(live, sent)?.addedNames.length ?? 0) > 0;
}

function findBase(snapshot: Snapshot, { path, live, sent }: FieldValueChange): { readonly base: Value; readonly proof: BaseProof } {
  if (isTooLargeToMerge(live) || isTooLargeToMerge(sent)) return { base: null, proof: "none" };
  const recordedManifest = readRecordedManifest(snapshot);
  if (recordedManifest !== undefined) return { base: valueAtPath(recordedManifest, path, snapshot.kind.type) ?? null, proof: "applied" };
  // Which text was applied is not recorded, so take the one that is closest to the live value.
  const liveItems = toItems(live);
  const [closest] = listEarlierValues(snapshot, path)
    .map((base) => {
      const items = toItems(base);
      const liveCount = items.filter((item) => liveItems.some((liveItem) => isSubsetOf(item, liveItem))).length;
      // A text that equals the file proves nothing: the user's edit may be older than it.
      const fits = !equalValues(base, sent ?? null) && pairItems(items, liveItems).size === items.length;
      // A saved merge is closer to the live value than the applied text is, but no longer shows what the user removed.
      const showsRemoval = fits && pairItems(items, toItems(sent)).size < items.length;
      return { base, fits, showsRemoval, score: 2 * liveCount - (items.length - liveCount) };
    })
    .toSorted((a, b) => Number(b.showsRemoval) - Number(a.showsRemoval) || b.score - a.score);
  return { base: closest?.base ?? null, proof: closest?.fits ? "likely" : "none" };
}

/** Items are paired in quadratic time. */
const maxMergedItems = 500;

function isTooLargeToMerge(value: Value | undefined): boolean {
  if (!isList(value) && !isMap(value)) return false;
  const children = [...value.values()];
  return children.length > maxMergedItems || children.some(isTooLargeToMerge);
}

/** A list's items, or a map's entries as named items. */
function toItems(value: Value | undefined): ValueList {
  if (!isMap(value)) return isList(value) ? value : [];
  return [...value].map(
    ([name, entry]) =>
      new Map<string, Value>([
        ["name", name],
        ["value", entry],
      ]),
  );
}

/** The file's list or map with the other managers' changes merged in; undefined for other values and very long lists. */
export function mergeWithLiveValue(snapshot: Snapshot, change: FieldValueChange): Value | undefined {
  const { path, live, sent } = change;
  if (!(isList(live) && isList(sent)) && !(isMap(live) && isMap(sent))) return undefined;
  if (isTooLargeToMerge(live) || isTooLargeToMerge(sent)) return undefined;
  const { base, proof } = findBase(snapshot, change);
  const lastStep = path.at(-1);
  return mergeThreeWays({ base, file: sent, live }, proof, lastStep?.kind === "field" ? lastStep.name : "");
}

/** Whether the file's list or map has every change of the other managers, as after a merge, so that an apply makes only the user's own. */
export function hasOnlyOwnChanges(snapshot: Snapshot, change: FieldValueChange): boolean {
  const { path, live = null, sent = null } = change;
  const merged = mergeWithLiveValue(snapshot, change);
  if (merged === undefined || findNotationDifferences(snapshot, path, live, sent) !== undefined) return false;
  if (!equalValues(merged, sent) && findNotationDifferences(snapshot, path, merged, sent) === undefined) return false;
  const { base, proof } = findBase(snapshot, change);
  // The file wins where both sides changed one value, so a merge that the cluster wins must give the same items.
  const [items, reverseItems] = [toItems(merged), toItems(mergeThreeWays({ base, file: live, live: merged }, "applied", ""))];
  const isInReverse = (item: Value): boolean => reverseItems.some((other) => equalValues(item, other));
  return proof !== "none" && items.length === reverseItems.length && items.every(isInReverse);
}

/** Like `CollectionChanges`, but `lacks` leaves out what the user removed. */
export interface AttributedChanges extends CollectionChanges {
  readonly removedNames: readonly string[];
  /** Whether a base proves that other managers added `lacks`. Owning an atomic list does not say who added an item. */
  readonly isProven: boolean;
}

export function attributeCollectionChanges(snapshot: Snapshot, change: FieldValueChange): AttributedChanges | undefined {
  const changes = compareCollections(change.live, change.sent);
  if (changes === undefined || changes.lacks.length === 0) return changes && { ...changes, removedNames: [], isProven: false };
  const { base, proof } = findBase(snapshot, change);
  const removed = new Set(compareCollections(base, change.sent)?.lacks);
  // Names are not unique: the user may remove one rule for pods while another manager adds one.
  const added = new Set(compareCollections(mergeWithLiveValue(snapshot, change), change.sent)?.lacks);
  return {
    ...changes,
    lacks: changes.lacks.filter((name) => !removed.has(name) || added.has(name)),
    removedNames: changes.lacks.filter((name) => removed.has(name)),
    isProven: proof !== "none",
  };
}
