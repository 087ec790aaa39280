import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import { equalPaths } from "../../../../shared/fieldpath/pathElement.ts";
import type { ObjectName } from "../../../../shared/ownership/model/finding.ts";
import type { Consequence } from "../../rules/consequences/consequences.ts";
import { createSummaryRow } from "../../rules/threeWayDiff/planRows.ts";
import { type ChangedObject, type RankedRow, ranks } from "./rowEntries.ts";

/**
 * Turns what the chosen resolutions do to an object into the rows of a plan. Their commands change the live object
 * before the apply, so no single three-way diff has these rows.
 */
export function toChangedObject(
  { kind, namespace, name }: ObjectName,
  consequences: readonly Consequence[],
): ChangedObject {
  const restart = consequences.find(({ category }) => category === "restart");
  return {
    kind,
    name: namespace === undefined ? name : `${namespace}/${name}`,
    restartsPods: restart !== undefined && !restart.isUncertain,
    remark: restart?.isUncertain && "pods may restart",
    rows: consequences.filter((consequence) => consequence !== restart).map(toRow),
  };
}

function toRow(consequence: Consequence): RankedRow {
  const { category, path, change, text, isDestructive, isUncertain, hasOtherContainers } = consequence;
  // The last-applied annotation is a whole manifest.
  if (equalPaths(path, lastAppliedPath)) return createSummaryRow(path, "deleted");
  if (change === undefined || (change.before ?? change.after) === undefined)
    return { ...createSummaryRow(path, text), rank: isDestructive ? ranks.loss : ranks.note };
  // A command may delete a field that no file has, so a deletion is never only counted.
  const isSensitive = category !== "bookkeeping" && (category !== "value" || change.after === undefined);
  const rank = isSensitive ? ranks.note : undefined;
  return {
    path,
    ...change,
    hasOtherContainers,
    effect: isUncertain ? "may-change" : "changes",
    rank: isDestructive ? ranks.loss : rank,
  };
}
