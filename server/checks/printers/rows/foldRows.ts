/**
 * Folds the rows of many objects into sections that fit a screen. The terminal and the review both show these.
 * Invariants: every row is in a section or in a count, and a row with a rank is never only counted.
 */

import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { findContainerIndex, nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import type { NonEmptyArray } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";
import type { PlanRow } from "../../rules/ledger/planRows.ts";
import { changesWorkload, isChecksum, isImage, isLong, isVersionLabel } from "./rowKinds.ts";
import { describeValues } from "./rowText.ts";

/** The order of a plan. */
export const ranks = { failure: 0, loss: 1, warning: 2, deletion: 3, workload: 4, note: 5, plain: 6 } as const;

export interface RankedRow extends PlanRow {
  /** Set if the row must be shown. */
  readonly rank?: number | undefined;
  /** What else must be equal for the rows of two objects to be shown as one. */
  readonly identity?: string | undefined;
}

export interface NamedObject {
  readonly kind: string;
  readonly name: string;
}

export interface ChangedObject<Row extends RankedRow = RankedRow> extends NamedObject {
  readonly restartsPods: boolean;
  /** Such as "waits for a later apply". */
  readonly remark?: string | undefined;
  readonly rows: readonly Row[];
}

export interface NamedRow<Row> {
  readonly name: string;
  readonly row: Row;
}

export interface RowSection<Row> {
  readonly heading: string;
  readonly rank: number;
  readonly rows: readonly NamedRow<Row>[];
  /** Counts and names the other rows of these objects: "3 more: args, env[A] and env[B]". */
  readonly rest: string | undefined;
}

export interface FoldedRows<Row> {
  readonly sections: readonly RowSection<Row>[];
  /** One line for each kind of change that is only counted, such as "101 objects: only version labels". */
  readonly counts: readonly string[];
}

interface Entry<Row extends RankedRow> extends NamedRow<Row> {
  readonly object: ChangedObject<Row>;
  readonly position: number;
  readonly rank: number;
}

/** The entries that the same objects have in common. */
interface Group<Row extends RankedRow> {
  readonly objects: readonly ChangedObject<Row>[];
  readonly entries: readonly Entry<Row>[];
}

/** From this many objects on, the same change is shown once, and long values are only counted. */
const minFoldedObjects = 3;
const maxNamedObjects = 8;
/** With wrapped rows, the counts and the verdict, this many rows and headings fill about 40 lines. */
const maxLines = 24;

export function foldRows<Row extends RankedRow>(
  objects: readonly ChangedObject<Row>[],
  isVerbose: boolean,
): FoldedRows<Row> {
  const entries = objects.flatMap(listEntries);
  if (isVerbose) {
    const groups = [...groupBy(entries, ({ object }) => object)].map(([object, own]) => ({
      objects: [object],
      entries: own,
    }));
    return { sections: toSections(groups, true), counts: [] };
  }
  const entriesByFate = groupBy(entries, findFate);
  const allGroups = groupEqualEntries(entriesByFate.get("shown") ?? []);
  const longGroups = allGroups.filter((group) => isPlain(group) && group.entries.every(({ row }) => isLong(row)));
  const contentGroups = new Set(longGroups.length < minFoldedObjects ? [] : longGroups);
  const groups = allGroups.filter((group) => !contentGroups.has(group));
  const showsPlainRows = countLines(groups, true) <= maxLines;
  const otherGroups = new Set(countLines(groups, showsPlainRows) <= maxLines ? [] : groups.filter(isPlain));
  const shownGroups = groups.filter((group) => !otherGroups.has(group));
  const headedObjects = collectObjects(shownGroups);
  const restarting = objects.filter((object) => object.restartsPods && !headedObjects.has(object));
  const otherRowCount = [...otherGroups].reduce((sum, group) => sum + group.objects.length * group.entries.length, 0);
  const counts: string[] = [];
  if (restarting.length > 0) counts.push(`${nameObjects(restarting)}: pods restart`);
  if (contentGroups.size > 0) counts.push(`${countKinds([...collectObjects(contentGroups)])}: contents change`);
  if (otherGroups.size > 0)
    counts.push(`${countKinds([...collectObjects(otherGroups)])}: ${formatCount(otherRowCount, "more change")}`);
  const relabelled = new Set(entriesByFate.get("label")?.map(({ object }) => object));
  if (relabelled.size > 0) counts.push(countVersionLabels([...relabelled], collectObjects(allGroups)));
  return { sections: toSections(shownGroups, showsPlainRows), counts };
}

function listEntries<Row extends RankedRow>(object: ChangedObject<Row>, position: number): readonly Entry<Row>[] {
  return nameRows(object.rows).map(({ name, row }) => {
    const rank = row.rank ?? (changesWorkload(row) ? ranks.workload : ranks.plain);
    return { object, position, name, row, rank };
  });
}

/** Names the rows of one object. A container is named only if that tells two rows apart. */
export function nameRows<Row extends PlanRow>(rows: readonly Row[]): readonly NamedRow<Row>[] {
  const containers = new Set(rows.map(({ path }) => printPath(path.slice(0, findContainerIndex(path) + 1))));
  containers.delete(printPath([]));
  return rows.map((row) => ({ row, name: nameFieldBriefly(row.path, containers.size > 1) }));
}

function findFate({ object, row }: Entry<RankedRow>): "shown" | "label" | "restart" {
  if (row.rank !== undefined) return "shown";
  if (isVersionLabel(row)) return "label";
  return object.restartsPods && isChecksum(row) ? "restart" : "shown";
}

function groupEqualEntries<Row extends RankedRow>(entries: readonly Entry<Row>[]): readonly Group<Row>[] {
  const changes = [...groupBy(entries, identifyChange).values()].flatMap(
    (equal): readonly NonEmptyArray<Entry<Row>>[] => {
      const isShared =
        equal.length >= minFoldedObjects && new Set(equal.map(({ object }) => object)).size === equal.length;
      return isShared ? [equal] : equal.map((entry) => [entry]);
    },
  );
  const changesByObjects = groupBy(changes, (equal) => equal.map(({ position }) => position).join());
  return [...changesByObjects.values()].map((shared) => ({
    objects: shared[0].map(({ object }) => object),
    entries: shared.map(([entry]) => entry),
  }));
}

function identifyChange(entry: Entry<RankedRow>): unknown {
  const { object, name, rank, row } = entry;
  if (rank === ranks.plain && isLong(row)) return entry;
  // The images of one product often share their tags.
  const values = isImage(row)
    ? describeValues(row, false)[0]?.text
    : printContent([row.before ?? null, row.after ?? null]);
  return [
    name,
    rank,
    row.effect,
    row.author,
    row.summary,
    row.identity,
    object.restartsPods,
    object.remark,
    values,
  ].join("\n");
}

function isPlain({ entries }: Group<RankedRow>): boolean {
  return entries.every(({ rank }) => rank === ranks.plain);
}

function collectObjects(groups: Iterable<Group<RankedRow>>): ReadonlySet<ChangedObject> {
  return new Set([...groups].flatMap(({ objects }) => objects));
}

/** A single plain row takes no more room than its count. */
function listFoldedEntries<Row extends RankedRow>(
  { entries }: Group<Row>,
  showsPlainRows: boolean,
): readonly Entry<Row>[] {
  const plain = showsPlainRows ? [] : entries.filter(({ rank }) => rank === ranks.plain);
  return plain.length > 1 ? plain : [];
}

function countLines(groups: readonly Group<RankedRow>[], showsPlainRows: boolean): number {
  const countRows = (group: Group<RankedRow>): number =>
    group.entries.length - Math.max(0, listFoldedEntries(group, showsPlainRows).length - 1);
  return groups.reduce((sum, group) => sum + 1 + countRows(group), 0);
}

function toSections<Row extends RankedRow>(
  groups: readonly Group<Row>[],
  showsPlainRows: boolean,
): readonly RowSection<Row>[] {
  const sections = groups.map((group) => {
    const { objects, entries } = group;
    const folded = listFoldedEntries(group, showsPlainRows);
    const rows = entries
      .filter(({ rank }) => folded.length === 0 || rank !== ranks.plain)
      .sort((a, b) => a.rank - b.rank);
    const { restartsPods, remark } = objects[0] ?? {};
    const names = formatList([...new Set(folded.map(({ name }) => name))]);
    return {
      heading: [nameObjects(objects), restartsPods && "pods restart", remark].filter(Boolean).join(" · "),
      rank: Math.min(rows[0]?.rank ?? ranks.plain, restartsPods ? ranks.note : ranks.plain),
      rows,
      rest: folded.length === 0 ? undefined : `${folded.length} ${rows.length > 0 ? "more" : "fields"}: ${names}`,
    };
  });
  return sections.sort((a, b) => a.rank - b.rank);
}

function countVersionLabels(objects: readonly ChangedObject[], otherwiseChanged: ReadonlySet<ChangedObject>): string {
  const otherCount = objects.filter((object) => object.restartsPods || otherwiseChanged.has(object)).length;
  if (otherCount === objects.length) return `version labels of ${formatCount(otherCount, "object")} above`;
  const rest = otherCount === 0 ? "" : ` (new in ${otherCount} of the above too)`;
  return `${formatCount(objects.length - otherCount, "object")}: only version labels${rest}`;
}

/** Such as "Deployment web, api; Service web". More than `maxCount` are counted by kind, after the first. */
export function nameObjects(objects: readonly NamedObject[], maxCount: number = maxNamedObjects): string {
  if (objects.length > maxCount) return `${countKinds(objects)}, such as ${objects[0]?.name}`;
  const kinds = [...groupBy(objects, ({ kind }) => shortenKind(kind))];
  return kinds.map(([kind, group]) => `${kind} ${group.map(({ name }) => name).join(", ")}`).join("; ");
}

function countKinds(objects: readonly NamedObject[]): string {
  const kinds = [...groupBy(objects, ({ kind }) => shortenKind(kind))];
  if (kinds.length > 4) return formatCount(objects.length, "object");
  return formatList(
    kinds.map(([kind, { length }]) => `${length} ${length === 1 ? kind : pluralizeKind(kind)}`),
    4,
  );
}

function shortenKind(kind: string): string {
  return kind === "CustomResourceDefinition" ? "CRD" : kind;
}

function pluralizeKind(kind: string): string {
  if (/[^aeiou]y$/.test(kind)) return `${kind.slice(0, -1)}ies`;
  if (/[su]s$/.test(kind)) return `${kind}es`;
  return kind.endsWith("s") ? kind : `${kind}s`;
}
