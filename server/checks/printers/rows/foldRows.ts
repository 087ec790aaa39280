/**
 * Sorts the rows of many objects into sections, and folds what nobody reads: version labels, checksums and the schemas
 * of CRDs. The terminal and the review both show these.
 * Invariants: every row is in a section or in a count, and a row with a rank is never only counted.
 */

import type { NonEmptyArray } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import type { PlanRow } from "../../rules/threeWayDiff/planRows.ts";
import { countUnnamedObjects, maxListedObjects, nameObjects } from "./objectNames.ts";
import {
  type ChangedObject,
  identifyEffect,
  listRowEntries,
  type NamedRow,
  type RankedRow,
  type RowEntry,
  ranks,
} from "./rowEntries.ts";
import { isChartLabel, isChecksum, isVersionLabel, splitSchemaChange } from "./rowKinds.ts";
import { describeValues, type RowDetail } from "./rowText.ts";

export interface RowSection<Row> {
  readonly heading: string;
  readonly rank: number;
  readonly rows: readonly NamedRow<Row>[];
}

export interface FoldedRows<Row> {
  readonly sections: readonly RowSection<Row>[];
  /** One line for each kind of change that is only counted, such as "101 objects: only version labels". */
  readonly counts: readonly string[];
  /** How many rows are only counted, and how many lines the diffs of the others leave out or cut. */
  readonly foldedCount: number;
}

/** The entries that the same objects have in common. */
interface Group<Row extends RankedRow> {
  readonly objects: readonly ChangedObject<Row>[];
  readonly entries: readonly RowEntry<Row>[];
}

/** From this many objects on, the same change is shown once. */
const minSharingObjects = 3;

export function foldRows<Row extends RankedRow>(
  objects: readonly ChangedObject<Row>[],
  detail: RowDetail,
): FoldedRows<Row> {
  const entries = objects.flatMap((object, position) => listRowEntries(object, position, detail.isVerbose === true));
  if (detail.isVerbose) {
    const groups = [...groupBy(entries, ({ object }) => object)].map(([object, own]) => ({
      objects: [object],
      entries: own,
    }));
    return { sections: toSections(groups), counts: [], foldedCount: 0 };
  }
  const parts = entries.flatMap(splitEntry);
  const partsByTopic = groupBy(parts, ({ topic }) => topic);
  const listEntries = (topic: Topic): readonly RowEntry<Row>[] =>
    partsByTopic.get(topic)?.map(({ entry }) => entry) ?? [];
  const listObjects = (topic: Topic): readonly ChangedObject[] => [
    ...new Set(listEntries(topic).map(({ object }) => object)),
  ];
  const groups = groupEqualEntries(listEntries("shown"));
  const headedObjects = new Set(listObjects("shown"));
  const restarting = objects.filter((object) => object.restartsPods && !headedObjects.has(object));
  const [crds, relabelled] = [listObjects("schema"), listObjects("label")];
  const rehashed = listObjects("checksum").filter((object) => !object.restartsPods && !headedObjects.has(object));
  const otherwiseChanged = new Set([...headedObjects, ...crds, ...restarting, ...rehashed]);
  const counts = [
    restarting.length > 0 && `${nameObjects(restarting, maxListedObjects)}: pods restart`,
    rehashed.length > 0 && `${nameObjects(rehashed)}: checksums change`,
    crds.length > 0 && countSchemas(crds),
    relabelled.length > 0 && countVersionLabels(relabelled, otherwiseChanged),
  ].filter((text) => text !== false);
  const foldedCount = groups.reduce(
    (sum, group) => sum + countFoldedInGroup(group, detail),
    parts.length - listEntries("shown").length + countUnnamedObjects(restarting),
  );
  return { sections: toSections(groups), counts, foldedCount };
}

type Topic = "shown" | "label" | "checksum" | "schema" | "conflictingSchema";

interface EntryPart<Row extends RankedRow> {
  readonly topic: Topic;
  readonly entry: RowEntry<Row>;
}

/** Says what an entry is about. The versions of a CRD may change in their schemas and in more. */
function splitEntry<Row extends RankedRow>(entry: RowEntry<Row>): readonly EntryPart<Row>[] {
  const { object, row } = entry;
  const show = (values: Partial<PlanRow>): EntryPart<Row> => ({
    topic: "shown",
    entry: { ...entry, row: { ...row, ...values } },
  });
  const schemaChange = object.hasOnlyOwnChanges ? undefined : splitSchemaChange(row, object.kind);
  // A CRD is kept or replaced as a whole, so the lines of its schema decide no conflict.
  if (schemaChange !== undefined && row.effect === "conflicts") {
    const values = schemaChange.rest ?? { before: undefined, after: undefined, summary: "the schema differs" };
    return [{ topic: "conflictingSchema", entry }, show({ ...values, base: undefined })];
  }
  if (row.rank !== undefined || object.hasOnlyOwnChanges) return [{ topic: "shown", entry }];
  if (schemaChange !== undefined)
    return [{ topic: "schema", entry }, ...(schemaChange.rest ? [show(schemaChange.rest)] : [])];
  if (object.mayHaveOwnChanges) return [{ topic: isChartLabel(row) ? "label" : "shown", entry }];
  if (isVersionLabel(row)) return [{ topic: "label", entry }];
  return [{ topic: isChecksum(row) ? "checksum" : "shown", entry }];
}

function countFoldedInGroup({ objects, entries }: Group<RankedRow>, detail: RowDetail): number {
  const countFolded = ({ row }: RowEntry<RankedRow>): number =>
    objects.length * describeValues(row, detail).foldedCount + countUnnamedObjects(objects);
  return entries.reduce((sum, entry) => sum + countFolded(entry), 0);
}

function groupEqualEntries<Row extends RankedRow>(entries: readonly RowEntry<Row>[]): readonly Group<Row>[] {
  const changes = [...groupBy(entries, identifyChange).values()].flatMap(
    (equal): readonly NonEmptyArray<RowEntry<Row>>[] => {
      const isShared =
        equal.length >= minSharingObjects && new Set(equal.map(({ object }) => object)).size === equal.length;
      return isShared ? [equal] : equal.map((entry) => [entry]);
    },
  );
  const changesByObjects = groupBy(changes, (equal) => equal.map(({ position }) => position).join());
  return [...changesByObjects.values()].map((shared) => ({
    objects: shared[0].map(({ object }) => object),
    entries: shared.map(([entry]) => entry),
  }));
}

function identifyChange({ object, name, rank, row }: RowEntry<RankedRow>): string {
  return [name, rank, object.restartsPods, object.remark, identifyEffect(row)].join("\n");
}

function toSections<Row extends RankedRow>(groups: readonly Group<Row>[]): readonly RowSection<Row>[] {
  const sections = groups.map(({ objects, entries }) => {
    const rows = entries.toSorted((a, b) => a.rank - b.rank);
    const { restartsPods, remark } = objects[0] ?? {};
    const names = nameObjects(objects, maxListedObjects);
    return {
      heading: [names, restartsPods && "pods restart", remark].filter(Boolean).join(" · "),
      rank: Math.min(rows[0]?.rank ?? ranks.plain, restartsPods ? ranks.note : ranks.plain),
      rows,
    };
  });
  return sections.sort((a, b) => a.rank - b.rank);
}

function countSchemas(crds: readonly ChangedObject[]): string {
  return crds.length === 1 ? `${nameObjects(crds)}: its schema changes` : `${crds.length} CRDs: their schemas change`;
}

function countVersionLabels(objects: readonly ChangedObject[], otherwiseChanged: ReadonlySet<ChangedObject>): string {
  const otherCount = objects.filter((object) => otherwiseChanged.has(object)).length;
  if (otherCount === objects.length) return `version labels of ${formatCount(otherCount, "object")} above`;
  const rest = otherCount === 0 ? "" : ` (they also change in ${formatCount(otherCount, "object")} above)`;
  return `${formatCount(objects.length - otherCount, "object")}: only version labels${rest}`;
}
