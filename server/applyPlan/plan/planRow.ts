/** Prints a row of the table of deletions as an entry of a plan. It decides nothing about the object. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { DeletionOutcome, DeletionRow } from "../../../shared/ownership/model/deletion.ts";
import { deletionLosesData } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { UnknownDeletion } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

export function planRow(
  { key, live, outcome, owner, sparedBy, successor, protection, cascades = false }: DeletionRow,
  { file, range }: SourceLocation,
  findings: PlannedObject["findings"],
): PlannedObject {
  const definedKind =
    key.kind === "CustomResourceDefinition" &&
    `${stringAt(live, "spec", "group")}/${stringAt(live, "spec", "names", "kind")}`;
  return {
    object: key,
    ...toAction(outcome),
    removal: { outcome, owner, sparedBy, successor, protection, cascades, ...(definedKind && { definedKind }) },
    file,
    range,
    findings,
  };
}

/**
 * Prints the outcome that the order of a commit gives to a row. Undefined if the object moves, since the plan of its new
 * unit has it.
 */
export function replanRow(planned: PlannedObject, outcome: DeletionOutcome): PlannedObject | undefined {
  if (planned.removal === undefined || outcome.kind === "moved") return undefined;
  const entry = { ...planned, removal: { ...planned.removal, outcome } };
  if (outcome.kind !== "deleted") return { ...entry, ...toAction(outcome) };
  if (outcome.destination !== undefined) return { ...entry, handover: { role: "leaves" } };
  const { condition } = outcome;
  return condition === undefined ? entry : { ...entry, timing: { when: "maybe", cause: "race", condition } };
}

function toAction(outcome: DeletionOutcome): Pick<PlannedObject, "action" | "timing" | "notChecked"> {
  switch (outcome.kind) {
    case "deleted":
      return { action: "delete", ...(!outcome.isCertain && { timing: { when: "maybe", cause: "race" } }) };
    case "unknown":
      // The finding and the gap of the plan say why.
      return { action: "notChecked", notChecked: { ...outcome.gap, reason: "it may be deleted" } };
    case "kept":
    case "moved":
      return { action: "unchanged" };
  }
}

/** Plans the rows whose outcome is unknown. `reportUnknownDeletions` decides whether the plan shows them. */
export function planUnknownRows<Row extends DeletionRow>(
  rows: readonly Row[],
  plan: (row: Row) => PlannedObject,
): readonly UnknownDeletion[] {
  return rows.flatMap((row) =>
    row.outcome.kind === "unknown" && deletionLosesData(row)
      ? { planned: plan(row), isSignOfChange: row.outcome.isSignOfChange }
      : [],
  );
}
