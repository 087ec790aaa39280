/** The rows of a planned object, as they stand once its deployer has run. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { fieldSetFromPaths, has, hasAtOrBelow } from "../../../shared/fieldpath/set.ts";
import { toStoredPath } from "../../../shared/ownership/model/stringData.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { type PlanRow, staysAsLive } from "../../checks/rules/public.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

/** The rows were predicted for the object alone. A later stage may have found that it is left alone or recreated. */
export function listRows({
  action,
  rows = [],
  findings,
  differsFromBase,
  notChecked,
}: PlannedObject): readonly PlanRow[] {
  if (action === "update" || action === "fail" || differsFromBase) return rows;
  if (action === "replace") return rows.filter((row) => !staysAsLive(row));
  if (action === "unchanged") return rows.filter(staysAsLive);
  if (action !== "notChecked") return [];
  // An option that is not modelled may well remove what an ordinary apply leaves.
  const certainRows = notChecked?.cause === "unsupported" ? rows.filter((row) => !staysAsLive(row)) : rows;
  return certainRows.filter(({ path }) => findings.some((finding) => isAboutField(finding, path)));
}

const getFields = memoize(({ object, path, fields = [path] }: PlanFinding) =>
  fieldSetFromPaths(fields.map((field) => toStoredPath(object?.kind, field))),
);

/** Whether one of a finding's fields is this one, a part of it, or around it. */
export function isAboutField(finding: PlanFinding, path: FieldPath): boolean {
  const fields = getFields(finding);
  return hasAtOrBelow(fields, path) || path.some((_, index) => has(fields, path.slice(0, index + 1)));
}
