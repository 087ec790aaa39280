/** Says once per object what the apply does if the file is all that its deployer sends. */

import { equalPaths } from "../../../../shared/fieldpath/pathElement.ts";
import { compareSeverities, type Severity } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManifestCompleteness } from "../../../../shared/ownership/prediction/completeness.ts";
import {
  describeRemovals,
  listRemovalsInDoubt,
  type RemovedField,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { joinRows, type RowField } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { selectUnsuppressed } from "../missingFields.ts";
import { removesField } from "../removals/removesField.ts";
import type { RowFinding, RuleReport } from "../rule.ts";
import { needsWholeFile } from "./severity.ts";

type RowReport = RuleReport<RowFinding>;

/** Replaces the reports that rest on that doubt with one, under the code to which the user has given most weight. */
export function foldConditionalReports(snapshot: Snapshot, reports: readonly RowReport[]): readonly RowReport[] {
  const { applier, levels } = snapshot;
  const byCondition = groupBy(reports, ({ finding }) => finding.rows.every((row) => needsWholeFile(snapshot, row)));
  if (!byCondition.has(true) || !applier.decided) return reports;
  const certain = byCondition.get(false) ?? [];
  const allRemovals = listRemovalsInDoubt(snapshot);
  // The finding stands at its first removal, so an exception there is one for the whole doubt.
  const isExcepted =
    allRemovals.length > 0 && selectUnsuppressed(snapshot, removesField.code, allRemovals.slice(0, 1)).length === 0;
  const conditional = (byCondition.get(true) ?? []).filter(
    ({ rule }) => !isExcepted || (rule !== removesField && rule.code in levels),
  );
  const getLevel = ({ rule }: RowReport): Severity => {
    const level = levels[rule.code];
    return level === undefined || level === "off" ? "information" : level;
  };
  const isRemoval = ({ rule }: RowReport): number => Number(rule === removesField);
  const [leader] = conditional.toSorted(
    (a, b) => compareSeverities(getLevel(a), getLevel(b)) || isRemoval(b) - isRemoval(a),
  );
  if (leader === undefined) return certain;

  const rows = new Set(conditional.flatMap(({ finding }) => finding.rows));
  const removals = allRemovals.filter((removal) => findRowsOf(snapshot, [removal]).some((row) => rows.has(row)));
  const removedRows = new Set(findRowsOf(snapshot, removals));
  const otherFields = joinRows(
    snapshot,
    [...rows].filter((row) => !removedRows.has(row)),
  );
  const { path } = (leader.rule === removesField ? removals[0] : undefined) ?? leader.finding;
  const otherPaths = [...removals, ...otherFields]
    .map((field) => field.path)
    .filter((other) => !equalPaths(other, path));
  const finding: RowFinding = {
    path,
    ...(otherPaths.length > 0 && { fields: [path, ...otherPaths] }),
    rows: [...rows],
    severity: "hint",
    verdict: "note",
    detail: `If this file is all that ${applier.manager} applies, the apply ${describeEffects(snapshot, removals, otherFields)}`,
    managers: [...new Set(conditional.flatMap((report) => report.finding.managers ?? []))],
    ...(getManifestCompleteness(snapshot) === "unknown" && { missingInput: "completeness" }),
  };
  return [...certain, { rule: leader.rule, finding }];
}

function describeEffects(snapshot: Snapshot, removals: readonly RemovedField[], fields: readonly RowField[]): string {
  const phrases = [...groupBy(fields, chooseVerb)].map(([verb, group]) => `${verb} ${formatFieldPaths(group)}`);
  return formatList([...describeRemovals(snapshot, removals, "s"), ...phrases]);
}

function chooseVerb({ rows: [{ isChanged, theirs, result }] }: RowField): string {
  if (!isChanged) return "won't delete";
  if (theirs === undefined) return "adds";
  return result === undefined ? "deletes" : "overwrites";
}
