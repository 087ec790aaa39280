/**
 * Finds the live values that were set by hand (kubectl edit, patch or set, a dashboard, an AI agent's tool) and are not
 * in the manifest. Invariant: defaults are no edits, nor are values that are equivalent to the manifest's.
 */
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { iteratePaths, leaves } from "../../../fieldpath/set.ts";
import { isMap, type Value, valueAt } from "../../../fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../../manifest/placeholders.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { findNotationDifferences } from "../../model/compareValues.ts";
import { withIgnoredFieldsFromLive } from "../../model/ignoredFields.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { isBookkeepingField, isDeployerMetadata } from "../../owners/deployers.ts";
import { getManagerRole } from "../../owners/roles.ts";
import { findLeftovers, getValueToKeep } from "./leftovers.ts";

/** One field that was edited by hand. */
export interface ManualEdit {
  readonly path: FieldPath;
  readonly owner: ManagedFieldsEntry;
  readonly live: Value;
  /** The manifest's value; undefined if the manifest lacks the field. */
  readonly sent: Value | undefined;
}

/** The changed values, then the added fields. Empty if the live object or the applier is unknown. */
export const findManualEdits: (snapshot: Snapshot) => readonly ManualEdit[] = memoize((snapshot) => {
  const { applier, live } = snapshot;
  if (!applier.decided || live.state !== "live" || live.stale !== undefined) return [];
  const changesByPath = new Map<string, ManualEdit>();
  for (const owner of live.live.managedFields) {
    if (owner.subresource === "status" || getManagerRole(snapshot, owner) !== "hand") continue;
    for (const leaf of iteratePaths(leaves(owner.fields))) {
      const change = findChangedValue(snapshot, live.live, owner, leaf);
      if (change !== undefined) changesByPath.set(printPath(leaf), change);
    }
  }
  const additions = findLeftovers(snapshot)
    .filter(({ role }) => role === "hand")
    .map((leftover) => ({
      path: leftover.path,
      owner: leftover.owner,
      live: getValueToKeep(snapshot, leftover),
      sent: undefined,
    }));
  return [...changesByPath.values(), ...additions];
});

function findChangedValue(
  snapshot: Snapshot,
  live: LiveObject,
  owner: ManagedFieldsEntry,
  leaf: FieldPath,
): ManualEdit | undefined {
  const { object, kind } = snapshot;
  if (isDeployerMetadata(leaf) || isBookkeepingField(leaf)) return undefined;
  const liveValue = valueAtPath(live.object, leaf, kind.type);
  const sentValue = findSentValue(snapshot, leaf);
  if (liveValue === undefined || sentValue === undefined || mayResolveToLiveValue(object, leaf, kind.type, liveValue))
    return undefined;
  const isEquivalent =
    equalValues(liveValue, sentValue) || findNotationDifferences(snapshot, leaf, liveValue, sentValue) !== undefined;
  return isEquivalent || isMap(sentValue) !== isMap(liveValue)
    ? undefined
    : { path: leaf, owner, live: liveValue, sent: sentValue };
}

/** The manifest's value at a path. A Secret's stringData counts as data, because the server converts it. */
function findSentValue(snapshot: Snapshot, path: FieldPath): Value | undefined {
  const { object, kind } = snapshot;
  const manifest = withIgnoredFieldsFromLive(snapshot);
  const value = valueAtPath(manifest, path, kind.type);
  const [rootElement, keyElement] = path;
  if (value !== undefined || object.kind !== "Secret" || rootElement?.kind !== "field" || rootElement.name !== "data")
    return value;
  return keyElement?.kind === "field"
    ? valueAt(manifest, "stringData", keyElement.name)
    : valueAt(manifest, "stringData");
}
