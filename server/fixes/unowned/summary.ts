import { formatList } from "../../../shared/ownership/words.ts";
import type { UnownedField } from "./unownedFields.ts";

/** Summarizes what a new object created from the file would lack once the fields selected for removal are removed. */
export function describeWhatNewClusterLacks(fields: readonly Pick<UnownedField, "state" | "lack">[]): string {
  const missingFields = new Set(fields.flatMap(({ state, lack }) => (state === "ticked" ? (lack ?? []) : [])));
  return `A new cluster would lack ${missingFields.size === 0 ? "nothing" : formatList([...missingFields], 8)}`;
}
