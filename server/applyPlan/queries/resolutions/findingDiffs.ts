/** Gives the findings about contested values their diff lines. Unlike resolutions, these need no trial. */

import type { FieldDiff } from "../../../../shared/fieldDiff.ts";
import { buildDisputeDiff } from "../../../checks/resolutions/public.ts";
import { listDisputes, type UnitObject } from "../../edits/unitObjects.ts";
import type { PlanFinding } from "../../types/findings.ts";

/** Leaves out the values that differ only in notation or by defaults, since those have no line. */
export function buildDiffsByFinding(objects: readonly UnitObject[]): ReadonlyMap<PlanFinding, FieldDiff> {
  return new Map(
    objects
      .flatMap(listDisputes)
      .filter(({ dispute }) => dispute.kind === "conflict" || dispute.kind === "overwrite")
      .map(({ finding, dispute }) => [finding, buildDisputeDiff(dispute)] as const)
      .filter(([, { lines }]) => lines.length > 0),
  );
}
