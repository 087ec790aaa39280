/**
 * Decides the rows of cascading deletions: deleting a deployer's object can delete everything that it deployed,
 * including further deployer objects. The caller says what each has deployed, from the cluster or from the base revision.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  type DeletionDoubt,
  type DeletionOutcome,
  type DeletionRow,
  toDeletionRow,
} from "../../../shared/ownership/model/deletion.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { type CascadingDeletion, getObjectId, hasCascadingDeletion } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

export interface InventoryEntry {
  readonly key: ObjectKey;
  readonly live: Value;
  /** Set if the object could not be read, so that `live` is only an outline. */
  readonly doubt?: DeletionDoubt;
  /** Set if `live` is the object as its deployer sends it, without anybody's later changes. */
  readonly isAsSent?: true;
}

/** What one deployer object has deployed, and what its deletion does to that. */
export interface OwnerInventory<Entry extends InventoryEntry> {
  readonly owner: ObjectKey;
  readonly cascade: CascadingDeletion;
  readonly entries: readonly Entry[];
}

/** A row keeps what its caller knows of the entry. */
export type CascadeRow<Entry> = Entry & DeletionRow & { readonly owner: ObjectKey };

const undecidedCascade: DeletionDoubt = {
  gap: { cause: "unknown-input", reason: "its live object does not show whether it goes with what deployed it" },
  condition: "Its live object does not show whether it stays",
  isSignOfChange: true,
};

/**
 * Gives a row to each object that goes with one of `deletions`, or may, at any depth. Deployer objects can deploy each
 * other, so `listInventories` must not list an object twice, and gets `hasRow` for that.
 */
export function followCascade<Deletion extends Pick<DeletionRow, "key" | "outcome">, Entry extends InventoryEntry>(
  deletions: readonly Deletion[],
  listInventories: (
    deletion: NoInfer<Deletion | CascadeRow<Entry>>,
    hasRow: (key: ObjectKey) => boolean,
  ) => readonly OwnerInventory<Entry>[],
): readonly CascadeRow<Entry>[] {
  const rows: CascadeRow<Entry>[] = [];
  const owners: (Deletion | CascadeRow<Entry>)[] = [...deletions];
  const seenIds = new Set(deletions.map(({ key }) => getObjectId(key)));
  for (const deletion of owners)
    for (const inventory of listInventories(deletion, (key) => seenIds.has(getObjectId(key))))
      for (const entry of inventory.entries) {
        const row = decideRow(entry, inventory, deletion.outcome);
        if (row === undefined) continue;
        rows.push(row);
        if (entry.doubt !== undefined) continue;
        seenIds.add(getObjectId(row.key));
        owners.push(row);
      }
  return rows;
}

/** Undefined if the object stays when its owner goes. */
function decideRow<Entry extends InventoryEntry>(
  entry: Entry,
  { owner, cascade }: OwnerInventory<Entry>,
  ownerOutcome: DeletionOutcome,
): CascadeRow<Entry> | undefined {
  const { key, live, isAsSent } = entry;
  const isDeleted = entry.doubt === undefined ? cascade.deletesObject(live, isAsSent) : undefined;
  if (isDeleted === false) return undefined;
  const doubt = isDeleted ? undefined : (entry.doubt ?? undecidedCascade);
  const unit = formatObjectKey(owner);
  const origin = { unit, cause: `it goes with ${unit}`, notPrunedReason: undefined };
  const row = toDeletionRow({ ...cascade.policy, ...origin, live, cascades: hasCascadingDeletion(live) }, doubt);
  // What goes with an object in doubt is in the same doubt.
  const isInherited = ownerOutcome.kind === "deleted" ? !ownerOutcome.isCertain && doubt === undefined : true;
  return { ...entry, ...row, ...(isInherited && { outcome: ownerOutcome }), key, owner };
}
