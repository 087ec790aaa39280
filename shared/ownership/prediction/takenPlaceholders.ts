/** What managedFields and the last apply tell of a field with a placeholder, without knowing what is filled in. */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { equalPaths, type FieldPath } from "../../fieldpath/pathElement.ts";
import { has } from "../../fieldpath/set.ts";
import type { Value } from "../../fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../manifest/placeholders.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { getUpToDateLiveObject, isSimulated, type Snapshot } from "../model/snapshot.ts";
import { findBase } from "./history/base.ts";
import { readStoredValue } from "./history/earlierVersions.ts";
import { isSameValue } from "./history/fieldBase.ts";
import { findLastWrite } from "./history/lastWrite.ts";
import { listOtherHolders } from "./otherHolders.ts";
import { findUnknownInputAffecting } from "./unknownInputs.ts";

/**
 * The managers that own a field in the applier's place. None if the applier shares it, and so has sent the live value.
 * A former deployer of the same file has filled in the same placeholders, and has taken nothing.
 */
export function listTakers(snapshot: Snapshot, path: FieldPath): readonly ManagedFieldsEntry[] {
  const { live, applier } = snapshot;
  if (live.state !== "live" || isSimulated(live) || !applier.decided) return [];
  const holders = live.live.managedFields.filter(({ fields }) => has(fields, path));
  const others = listOtherHolders(snapshot, { holders }).filter((entry) => entry !== findLastWrite(snapshot)?.entry);
  return others.length === holders.length ? others : [];
}

/** Whether others have removed a field with a placeholder, or have changed it so that nothing filled in can match. */
export function differsBesidePlaceholders(snapshot: Snapshot, { path }: { readonly path: FieldPath }): boolean {
  const { object, kind } = snapshot;
  if (findUnknownInputAffecting(snapshot, path) !== undefined) return false;
  const live = valueAtPath(getUpToDateLiveObject(snapshot.live), path, kind.type);
  if (valueAtPath(object.value, path, kind.type) === undefined) return false;
  if (mayResolveToLiveValue(object, path, kind.type, live)) return false;
  return live === undefined ? !isSimulated(snapshot.live) : listTakers(snapshot, path).length > 0;
}

/** Whether others have taken a field that fits the file, and may have changed what the last apply had filled in. */
export function isChangedAtPlaceholder(snapshot: Snapshot, path: FieldPath): boolean {
  if (listTakers(snapshot, path).length === 0 || snapshot.lastFill?.keptPaths.some((kept) => equalPaths(kept, path)))
    return false;
  const { record } = findBase(snapshot);
  const read = (version: Value | undefined): Value => readStoredValue(snapshot, version ?? null, path);
  return record === undefined || !isSameValue(snapshot, path, read(record), read(getUpToDateLiveObject(snapshot.live)));
}
