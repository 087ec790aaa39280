/** Words the rows of a simulated change as plain lines, for a surface that has no table. */

import { foldRows } from "./foldRows.ts";
import { formatOmittedLines } from "./rowDiff.ts";
import type { ChangedObject, NamedRow, RankedRow } from "./rowEntries.ts";
import { describeEffect, describeValues } from "./rowText.ts";

interface RowGroup {
  /** Undefined for the changes that are only counted. */
  readonly heading?: string;
  readonly lines: readonly string[];
}

export function listPlainRows(objects: readonly ChangedObject[]): readonly RowGroup[] {
  const { sections, counts } = foldRows(objects, {});
  const groups = sections.map(({ heading, rows }) => ({ heading, lines: rows.flatMap(formatRow) }));
  return counts.length === 0 ? groups : [...groups, { lines: counts }];
}

function formatRow({ name, row }: NamedRow<RankedRow>): readonly string[] {
  const { sign, text, lines, omittedCount } = describeValues(row);
  return [
    `${sign} ${name}: ${[text, describeEffect(row)].filter(Boolean).join(", ")}`.trimEnd(),
    ...lines.map((line) => `  ${line.sign} ${line.text}${line.remark === undefined ? "" : ` (${line.remark})`}`),
    ...formatOmittedLines(omittedCount).map((line) => `  ${line}`),
  ];
}
