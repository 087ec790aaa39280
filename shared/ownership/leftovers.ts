/**
 * Fields that our former applies, under another name or client-side, left in the live object, and that the manifest lacks: no apply under today's
 * name and operation removes them. Of a client-side apply these are the fields with which somebody created the object: it removes only what it sent.
 * Invariant: only records tell whose a field is. The server's own defaults don't count, and of a client-side apply only what its last-applied
 * annotation names does: its record holds all that the server filled in as well.
 */
import { lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { has, hasAtOrBelow, leaves, pathsOf, recursiveDifference } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { lastSent } from "./clientSideApply.ts";
import { comparedWithDefault, wasSentEmpty } from "./defaults.ts";
import { isAdopted, isMarkOf } from "./deployers.ts";
import { isPartial } from "./droppedFields.ts";
import { isManualClient, writesWholeObjects } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { isApplyOf, isOwnButNotApply, lastAppliedObject, ownRecord, recordedLeaves } from "./owners.ts";
import { withStringData } from "./secrets.ts";
import type { Snapshot } from "./snapshot.ts";

/** A field that nobody but former applies of ours holds. */
export interface Leftover {
  readonly path: FieldPath;
  readonly live: Value;
  readonly by: ManagedFieldsEntry;
  /** From a client-side apply: kubectl takes its record over, and the field goes. */
  readonly clientSide: boolean;
}

/** The leftovers of a live object; none where they are not known. */
export const leftoversOf: (snapshot: Snapshot) => readonly Leftover[] = memoize(find);

function find(snapshot: Snapshot): readonly Leftover[] {
  const { applier, kind, live, object } = snapshot;
  if (!applier.decided || applier.with === "replace" || live.state !== "live" || live.stale !== undefined) return [];
  if (kind.schemaSource === "deduced" || snapshot.duplicates !== undefined) return [];
  const entries = live.live.managedFields;
  const clientSide = (entry: ManagedFieldsEntry): boolean =>
    entry.operation === "Update" && entry.subresource === "" && has(entry.fields, lastAppliedPath);
  // Adopted manual edits are reported as such.
  const isMigrated = (entry: ManagedFieldsEntry): boolean =>
    isAdopted(snapshot, entry) && (!isManualClient(entry.manager) || writesWholeObjects(entry.manager));
  const isFormer = (entry: ManagedFieldsEntry): boolean =>
    applier.with === "server-side"
      ? clientSide(entry) || isOwnButNotApply(snapshot, entry) || isMigrated(entry)
      : writesWholeObjects(entry.manager) || (applier.with === "client-side" && isApplyOf(applier.manager, entry));
  const former = entries.filter((entry) => entry.apiVersion === object.apiVersion && isFormer(entry));
  if (former.length === 0) return [];
  // The server turns the one into the other.
  const manifest = withStringData(object.value);
  const sent = [manifest, ...(applier.with === "server-side" ? [] : [lastSent(snapshot) ?? null])];
  const now = recordedLeaves(sent, kind);
  const sentBefore = lastAppliedObject(live.live);
  const own = ownRecord(snapshot);
  const found = new Map<string, Leftover>();
  for (const by of former) {
    for (const leaf of pathsOf(leaves(recursiveDifference(by.fields, kind.resetFields)))) {
      if (isMarkOf(by.manager, leaf, snapshot.policy) || hasAtOrBelow(now, leaf) || wasSentEmpty(snapshot, leaf)) continue;
      const isClientSide = clientSide(by);
      if (isClientSide && (sentBefore === undefined || valueAtPath(sentBefore, leaf, kind.type) === undefined)) continue;
      const others = entries.filter((entry) => !former.includes(entry) && entry !== own && !isApplyOf(applier.manager, entry));
      // What the server may have filled in by itself is nobody's leftover.
      if (others.some((entry) => has(entry.fields, leaf)) || comparedWithDefault(snapshot, leaf) !== "other") continue;
      const path = wholeOf(manifest, leaf, kind.type, others);
      const value = valueAtPath(live.live.object, path, kind.type);
      if (value !== undefined) found.set(printPath(path), { path, live: value, by, clientSide: isClientSide });
    }
  }
  return found.size === 0 || isPartial(snapshot) ? [] : [...found.values()];
}

/** The item or map around the leaf that the manifest lacks as a whole and nobody else holds anything in. */
function wholeOf(manifest: Value, leaf: FieldPath, type: SchemaType, others: readonly ManagedFieldsEntry[]): FieldPath {
  for (let length = 1; length < leaf.length; length++) {
    const path = leaf.slice(0, length);
    if (valueAtPath(manifest, path, type) === undefined && !others.some((entry) => hasAtOrBelow(entry.fields, path))) return path;
  }
  return leaf;
}
