/** The one place where an audit asks for the roles of managers. */
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { LiveLookupResult, ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { classifyManager, type ManagerClassification } from "../../../shared/ownership/owners/roles.ts";
import { withOwnMemoizedResults } from "../../../shared/util/collections.ts";

export interface ClassifiedEntry extends ManagerClassification {
  readonly entry: ManagedFieldsEntry;
}

/**
 * Determines the role of each managedFields entry of an object. In an audit, `live` holds only the object's metadata,
 * and of its annotations only last-applied may have a value.
 */
export function classifyEntries(
  live: Extract<LiveLookupResult, { readonly state: "live" }>,
  names: ManagerNameSettings,
): readonly ClassifiedEntry[] {
  const context = withOwnMemoizedResults({ names, live });
  return live.live.managedFields.map((entry) => ({ ...classifyManager(context, entry), entry }));
}
