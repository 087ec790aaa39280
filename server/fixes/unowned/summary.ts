import { formatList } from "../../../shared/ownership/words.ts";
import type { UnownedField } from "./unownedFields.ts";

/** Summarizes what a new object created from the file would lack once the ticked fields are removed. */
export function describeNewCluster(fields: readonly Pick<UnownedField, "state" | "lack">[]): string {
  const lacks = new Set(fields.flatMap(({ state, lack }) => (state === "ticked" ? (lack ?? []) : [])));
  return `A new cluster would lack ${lacks.size === 0 ? "nothing" : formatList([...lacks], 8)}`;
}
