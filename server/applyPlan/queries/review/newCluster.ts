/** Says what the files create on a new cluster once the ticked fields are removed. */

import { formatList } from "../../../../shared/util/text.ts";
import type { LocatedUnownedField } from "../../types/review.ts";

const maxNamedFields = 8;

/** Undefined if a new cluster would lack no content. */
export function describeWhatNewClusterLacks(fields: readonly LocatedUnownedField[]): string | undefined {
  const missingFields = new Set(fields.flatMap(({ state, lack }) => (state === "ticked" ? (lack ?? []) : [])));
  if (missingFields.size === 0) return undefined;
  return `A new cluster would lack ${formatList([...missingFields], maxNamedFields)}`;
}

/**
 * The object is called the same only if a creation was simulated for every edit of the file. `hasOtherEdits` says that
 * resolutions edit it too, which that simulation does not cover.
 */
export function describeNewCluster(fields: readonly LocatedUnownedField[], hasOtherEdits: boolean): string | undefined {
  const removedFields = fields.filter(({ state }) => state === "ticked");
  if (removedFields.length === 0) return undefined;
  const lack = describeWhatNewClusterLacks(removedFields);
  if (lack !== undefined) return lack;
  const names = new Set(removedFields.filter(({ isRecreated }) => !isRecreated).map(({ name }) => name));
  if (names.size > 0) return `On a new cluster, ${formatList([...names], maxNamedFields)} may differ`;
  return hasOtherEdits ? undefined : "The file still creates the same object on a new cluster";
}
