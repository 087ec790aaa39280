/** A field's last change in the JSON of `blame`. */

import type { LastChange } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import { toPlainJson } from "./jsonRows.ts";

export function toJsonLastChange(change: LastChange | undefined): object | undefined {
  if (change === undefined) return undefined;
  const { formerValue, changedAt, revision, isRollback } = change;
  return {
    before: formerValue === undefined ? undefined : toPlainJson(formerValue),
    time: changedAt,
    revision,
    isRollback,
  };
}
