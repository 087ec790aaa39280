/** Tells the entries of other managers from those of the file's own deployer. */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { getClientSideToolName, getManagerDisplayName } from "../owners/managers.ts";
import { argoDefaultManager, argoManager } from "../owners/managerTable.ts";
import { isEntryOfApplier } from "../owners/owners.ts";

/** A row's holders apart from this deployer, under any of its names. */
export function listOtherHolders(
  snapshot: Snapshot,
  { holders }: { readonly holders: readonly ManagedFieldsEntry[] },
): readonly ManagedFieldsEntry[] {
  const { applier, names } = snapshot;
  // Compare display names too, because Argo CD writes RBAC roles under a second field manager name.
  const isSameTool = (entry: ManagedFieldsEntry): boolean =>
    applier.decided && applier.with === "server-side"
      ? applier.manager === argoManager && entry.manager === argoDefaultManager
      : entry.subresource === "" && getManagerDisplayName(entry, names) === getClientSideToolName(applier, names);
  return holders.filter((entry) => !isEntryOfApplier(snapshot, entry) && !isSameTool(entry));
}
