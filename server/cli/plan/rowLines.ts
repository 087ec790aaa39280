/** Prints rows as a table: sign, field, values, whose change it is, and the line that sets it. A diff follows its row. */

import { formatCount } from "../../../shared/util/text.ts";
import {
  describeEffect,
  describeValues,
  formatOmittedLines,
  type NamedRow,
  type RankedRow,
  type RowDetail,
  type RowDiff,
  type RowSection,
  ranks,
} from "../../checks/printers/public.ts";
import { countColumns } from "../terminal/printable.ts";
import { formatProse, type Layout, paint, stylesBySign, toCharacterSet, toPrintable } from "./layout.ts";

export interface ShownRow extends RankedRow {
  /** Such as "web.yaml:6". */
  readonly place?: string | undefined;
  /** Prints the lines below the row. It is called only for the rows that are shown, in their order. */
  readonly formatNotes?: (() => readonly string[]) | undefined;
}

type RowLayout = Layout & RowDetail;

interface TableLine {
  readonly sign: string;
  readonly cells: readonly string[];
  readonly diff: RowDiff;
  readonly notes: readonly string[];
}

export const noteIndentation = "      ";
const verbsBySign = { "+": "added", "-": "removed", "~": "", "=": "" } as const;
const gap = "  ";
/** A wider cell does not widen its column. */
const maxAlignedWidth = 32;

export function formatSection({ heading, rows }: RowSection<ShownRow>, layout: RowLayout): readonly string[] {
  return [...formatProse("", heading, layout, "bold"), ...formatRows(rows, layout)];
}

export function pointToVerbose(foldedCount: number): readonly string[] {
  return foldedCount === 0 ? [] : [`Add --verbose for the ${formatCount(foldedCount, "folded change")}.`];
}

export function formatRows(rows: readonly NamedRow<ShownRow>[], layout: RowLayout): readonly string[] {
  const lines = rows.map((row) => toTableLine(row, layout));
  const widths = measureColumns(lines);
  return lines.flatMap((line) => [
    ...formatTableLine(line, widths, layout).map((text) => paint(stylesBySign[line.sign], text, layout)),
    ...formatDiff(line.diff, layout),
    ...line.notes,
  ]);
}

function measureColumns(lines: readonly TableLine[]): readonly number[] {
  const widths: number[] = [];
  for (const { cells } of lines)
    for (const [index, width] of cells.map(countColumns).entries())
      if (width <= maxAlignedWidth) widths[index] = Math.max(widths[index] ?? 0, width);
  return widths;
}

/** The lines are not wrapped, since a line's second half would read as another line. */
function formatDiff({ lines, omittedCount }: RowDiff, layout: Layout): readonly string[] {
  return [
    ...lines.map(({ sign, text, remark }) => {
      const line = `    ${sign} ${text}`.trimEnd() + (remark === undefined ? "" : `    ${remark}`);
      return paint(stylesBySign[sign], toPrintable(line, layout), layout);
    }),
    ...formatOmittedLines(omittedCount).map((text) => toPrintable(`    ${text}`, layout)),
  ];
}

export function getSignOfRank(rank: number | undefined): string | undefined {
  if (rank === ranks.failure) return "✗";
  return rank === ranks.loss || rank === ranks.warning ? "!" : undefined;
}

function toTableLine({ name, row }: NamedRow<ShownRow>, layout: RowLayout): TableLine {
  const { sign, text, ...diff } = describeValues(row, layout);
  const gravity = getSignOfRank(row.rank);
  // A warning's sign takes the place of the one that says "added" or "removed".
  const verb = gravity === undefined ? "" : verbsBySign[sign];
  const cells = [name, text, describeEffect(row) || verb, row.place ?? ""];
  return {
    sign: gravity ?? sign,
    cells: cells.map((cell) => toPrintable(cell, layout)),
    diff,
    notes: row.formatNotes?.() ?? [],
  };
}

/** A line that is too wide gives up its alignment first, and then continues on the next. */
function formatTableLine({ sign, cells }: TableLine, widths: readonly number[], layout: Layout): readonly string[] {
  const lead = toCharacterSet(`  ${sign} `, layout);
  const fits = (text: string): boolean => layout.columns === undefined || countColumns(text) <= layout.columns;
  const padded = cells.map((cell, index) => cell + " ".repeat(Math.max(0, (widths[index] ?? 0) - countColumns(cell))));
  const aligned = (lead + padded.filter(Boolean).join(gap)).trimEnd();
  if (fits(aligned)) return [aligned];
  const [name = "", ...others] = cells.filter(Boolean);
  const lines = [lead + name];
  for (const cell of others) {
    const extended = lines.at(-1) + gap + cell;
    if (fits(extended)) lines[lines.length - 1] = extended;
    else for (const line of formatProse(noteIndentation, cell, layout)) lines.push(line);
  }
  return lines;
}
