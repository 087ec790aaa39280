/** What the benchmarks share: percentiles, a row with its target, a table, and `--json FILE`. */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";

/** One line of a table, figures by column. `ok` is undefined if there is no target. */
export interface Row {
  readonly name: string;
  readonly figures: Readonly<Record<string, number | string>>;
  readonly target: string;
  readonly ok: boolean | undefined;
}

/** The value below which this share of the samples lies; NaN without samples. */
export function percentile(samples: readonly number[], share: number): number {
  const sorted = [...samples].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] ?? Number.NaN;
}

/** Measures with each in turn, so that a slow moment hits all alike. Returns the samples of each. */
export async function takeTurns<Subject, Sample>(
  subjects: readonly Subject[],
  count: number,
  measure: (subject: Subject) => Promise<Sample>,
): Promise<readonly (readonly Sample[])[]> {
  const turns = subjects.map((subject) => ({ subject, samples: [] as Sample[] }));
  for (let round = 0; round < count; round++)
    for (const { subject, samples } of round % 2 === 0 ? turns : turns.toReversed())
      samples.push(await measure(subject));
  return turns.map(({ samples }) => samples);
}

/** A row with the median and the 95th percentile of samples, and limits for them. */
export function sampled(
  name: string,
  samples: readonly number[],
  unit: string,
  limits: { readonly p50?: number; readonly p95?: number },
): Row {
  const p50 = percentile(samples, 0.5);
  const p95 = percentile(samples, 0.95);
  const target = Object.entries(limits).map(([which, limit]) => `${which} ≤ ${limit} ${unit}`);
  const ok = p50 <= (limits.p50 ?? Number.POSITIVE_INFINITY) && p95 <= (limits.p95 ?? Number.POSITIVE_INFINITY);
  return { name, figures: { p50, p95 }, target: target.join(", "), ok };
}

/** Prints rows as a table, with a column for each figure that any of them has. */
export function printTable(title: string, rows: readonly Row[]): void {
  const columns = [...new Set(rows.flatMap(({ figures }) => Object.keys(figures)))];
  const lines = [
    [title, ...columns, "target", "ok"],
    ...rows.map(({ name, figures, target, ok }) => [
      name,
      ...columns.map((column) => figureText(figures[column])),
      target,
      ok === undefined ? "" : ok ? "yes" : "NO",
    ]),
  ];
  const widths = lines[0]?.map((_, column) => Math.max(...lines.map((line) => line[column]?.length ?? 0))) ?? [];
  for (const line of lines) {
    const cells = line.map((cell, column) => {
      const isFigure = column > 0 && column <= columns.length;
      return isFigure ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0);
    });
    console.log(cells.join(" | ").trimEnd());
  }
  console.log();
}

interface Flags
  extends Partial<Readonly<Record<"json" | "only" | "repository" | "path" | "charts" | "baseline" | "files", string>>> {
  readonly large?: boolean;
}

export function readFlags(): Flags {
  const text = { type: "string" } as const;
  return parseArgs({
    options: {
      json: text,
      only: text,
      repository: text,
      path: text,
      charts: text,
      baseline: text,
      files: text,
      large: { type: "boolean" },
    },
  }).values;
}

/** A comparison with a peer, or with the server of `--baseline`. It informs, and has no target. */
export function baselineRow(name: string, ours: number, baseline: number): Row {
  return { name, figures: { ours, baseline, ratio: ours / baseline }, target: "", ok: undefined };
}

/** Writes the tables to the file named by `--json`, if any. */
export function writeJson(tables: Readonly<Record<string, readonly Row[]>>): void {
  const { json } = readFlags();
  if (json !== undefined) writeFileSync(json, `${JSON.stringify(tables, undefined, 2)}\n`);
}

function figureText(figure: number | string | undefined): string {
  if (typeof figure !== "number") return figure ?? "";
  return figure >= 100 ? figure.toFixed(0) : figure >= 1 ? figure.toFixed(2) : figure.toPrecision(2);
}
