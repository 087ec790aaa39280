/** Names and ranks the rows of one object, and joins those that say the same. */

import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { findContainerIndex, nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatItemName } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import type { PlanRow } from "../../rules/threeWayDiff/planRows.ts";
import type { NamedObject } from "./objectNames.ts";
import { changesWorkload, configuresProgram, isOnlyAddition } from "./rowKinds.ts";
import { describeTags } from "./rowText.ts";

/** The order of a plan. */
export const ranks = {
  failure: 0,
  loss: 1,
  warning: 2,
  deletion: 3,
  workload: 4,
  setting: 5,
  addedSetting: 6,
  note: 7,
  plain: 8,
} as const;

export interface RankedRow extends PlanRow {
  /** Set if the row must be shown. */
  readonly rank?: number | undefined;
  /** What else must be equal for the rows of two objects to be shown as one. */
  readonly identity?: string | undefined;
  /** Set if any of the row's lines may be the user's own change, so that none is folded. */
  readonly isWhole?: boolean | undefined;
}

export interface ChangedObject<Row extends RankedRow = RankedRow> extends NamedObject {
  readonly restartsPods: boolean;
  /** Such as "waits for a later apply". */
  readonly remark?: string | undefined;
  /** Set if the object's chart keeps its version, so that even a label or a checksum follows from the user's edit. */
  readonly hasOnlyOwnChanges?: boolean | undefined;
  /** Set if the chart's version changes and its values may too, which can then change a version label or a checksum. */
  readonly mayHaveOwnChanges?: boolean | undefined;
  readonly rows: readonly Row[];
}

export interface NamedRow<Row> {
  readonly name: string;
  readonly row: Row;
}

export interface RowEntry<Row extends RankedRow> extends NamedRow<Row> {
  readonly object: ChangedObject<Row>;
  readonly position: number;
  readonly rank: number;
}

export function listRowEntries<Row extends RankedRow>(
  object: ChangedObject<Row>,
  position: number,
  isVerbose: boolean,
): readonly RowEntry<Row>[] {
  const entries = nameRows(object.rows).map(({ name, row }) => ({
    object,
    position,
    name,
    row,
    rank: row.rank ?? rankRow(row, object.kind),
  }));
  return isVerbose ? entries : joinContainers(entries);
}

function rankRow(row: PlanRow, kind: string): number {
  if (changesWorkload(row)) return ranks.workload;
  if (!configuresProgram(row, kind)) return ranks.plain;
  return isOnlyAddition(row) ? ranks.addedSetting : ranks.setting;
}

/** Names the rows of one object. A container is named if its pod has several, or if that tells two rows apart. */
export function nameRows<Row extends PlanRow>(rows: readonly Row[]): readonly NamedRow<Row>[] {
  const containers = new Set(rows.map(({ path }) => printPath(path.slice(0, findContainerIndex(path) + 1))));
  containers.delete(printPath([]));
  return rows.map((row) => ({ row, name: nameFieldBriefly(row.path, row.hasOtherContainers || containers.size > 1) }));
}

/** Equal for rows that show the same values and effect, whatever their fields are. */
export function identifyEffect(row: RankedRow): string {
  // The images of one product often share their tags.
  const tags = describeTags(row);
  const values =
    tags === undefined
      ? printContent([row.before ?? null, row.after ?? null, row.base ?? null])
      : [tags.text, tags.foldedCount].join();
  return [row.effect, row.author, row.summary, row.identity, values].join("\n");
}

/** A row that must be shown stays apart, since it has its own line in the user's files. */
function joinContainers<Row extends RankedRow>(entries: readonly RowEntry<Row>[]): readonly RowEntry<Row>[] {
  const equalEntries = groupBy(entries, (entry) => {
    const { row } = entry;
    const containerIndex = findContainerIndex(row.path);
    if (row.rank !== undefined || containerIndex < 0) return entry;
    return `${printPath(row.path.slice(containerIndex + 1))}\n${identifyEffect(row)}`;
  });
  return [...equalEntries.values()].map((equal) => {
    const [first] = equal;
    if (equal.length === 1) return first;
    const names = equal.flatMap(({ row: { path } }) => {
      const container = path[findContainerIndex(path)];
      return container === undefined || container.kind === "field" ? [] : formatItemName(container);
    });
    return { ...first, name: `[${names.join(", ")}] ${nameFieldBriefly(first.row.path)}` };
  });
}
