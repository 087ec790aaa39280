import { formatList } from "../../../shared/ownership/words.ts";
import type { UnownedField } from "./unownedFields.ts";

/** Summarizes what a new object created from the file would lack once the fields selected for removal are removed. */
export function describeWhatNewClusterLacks(fields: readonly Pick<UnownedField, "state" | "lack">[]): string {
  const missingFields = new Set(fields.flatMap(({ state, lack }) => (state === "ticked" ? (lack ?? []) : [])));
  if (missingFields.size > 0) return `A new cluster would lack ${formatList([...missingFields], 8)}`;
  return fields.some(({ state }) => state === "ticked") ? "The file still creates the same object on a new cluster" : "No field is ticked";
}
