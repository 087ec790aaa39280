/**
 * A Helm chart and its values as the files say it, for Helm to render copies of them. Nothing is fetched.
 * Invariant: only regular files are read whose real path lies in the repository; the texts of open files are taken as they are.
 */
import { readdir, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { isWithin } from "../../files/findFiles.ts";
import { codeOf, inTime, readRegularFile } from "../../files/regularFile.ts";
import { type ReadOptions, unreadWords } from "../kustomize/layers.ts";
import type { LocatedValue } from "../locatedValues.ts";
import { type Refusal, Refused } from "../model.ts";

/** Values that are a part of a file. */
export interface WrittenValues {
  readonly part: LocatedValue;
  /** All of the file. */
  readonly text: string;
}

export interface ChartInputs {
  /** The chart's folder. */
  readonly chart: string;
  /** Files with values, the last of which wins. */
  readonly values: readonly string[];
  /** Values that are parts of files, which win over those. */
  readonly written?: readonly WrittenValues[];
}

export interface ChartFile {
  /** The absolute path. */
  readonly file: string;
  readonly content: Buffer;
  readonly within?: WrittenValues;
}

const maxFiles = 10_000;
const maxBytes = 32 * 1024 * 1024;
const maxDepth = 16;

/** A schema of values says nothing of what is applied, and may name others to fetch. */
const leftOut: ReadonlySet<string> = new Set([".git", "node_modules", "values.schema.json"]);

/** The chart's files below `chart/`, and those with values by their places. In the order of names the last values win. Throws `Refused`. */
export async function readChart(
  { chart, values, written = [] }: ChartInputs,
  { top, open = new Map() }: Pick<ReadOptions, "top" | "open">,
): Promise<ReadonlyMap<string, ChartFile>> {
  const realTop = await inTime(() => realpath(top)).catch(() => top);
  const turns = createSemaphore(8);
  const found = new Map<string, ChartFile>();
  let [files, bytes] = [0, 0];

  async function visit(file: string, name: string, depth: number, mayLead: boolean): Promise<void> {
    const typed = open.get(file);
    if (typed !== undefined) return keep(file, name, Buffer.from(typed));
    const there = async <T>(work: () => Promise<T>): Promise<T> =>
      inTime(work).catch((error: unknown) =>
        refuse("broken", file, codeOf(error) === "ENOTFILE" ? "is no regular file" : unreadWords(error)),
      );
    if (mayLead && !isWithin(await there(() => realpath(file)), realTop)) refuse("outside", file, "lies outside of the repository");
    const stats = await there(() => stat(file));
    if (!stats.isDirectory()) {
      // Before it is read: together they may be more than there is memory.
      count(stats.size);
      return keep(file, name, await turns.run(() => there(() => readRegularFile(file, maxBytes))));
    }
    if (depth > maxDepth) refuse("tooLarge", file, "lies too deep in the chart");
    const entries = (await there(() => readdir(file, { withFileTypes: true }))).filter((entry) => !leftOut.has(entry.name));
    await Promise.all(
      entries.map((entry) => visit(path.join(file, entry.name), `${name}/${entry.name}`, depth + 1, entry.isSymbolicLink())),
    );
  }

  function count(size: number): void {
    files++;
    bytes += size;
    if (files > maxFiles || bytes > maxBytes) refuse("tooLarge", chart, "has too many or too large files");
  }

  function keep(file: string, name: string, content: Buffer): void {
    found.set(name, { file, content });
  }

  await visit(chart, "chart", 0, true);
  if (!found.has("chart/Chart.yaml")) refuse("broken", chart, "has no Chart.yaml");
  for (const [index, file] of values.entries()) await visit(file, valuesName(index), 0, true);
  for (const [index, within] of written.entries()) {
    const { value, text } = within.part;
    found.set(valuesName(values.length + index), { file: text.file, content: Buffer.from(printJson(value)), within });
  }
  // However the disk answered, the same chart has the same order.
  return new Map([...found].sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function valuesName(index: number): string {
  return `values${String(index).padStart(3, "0")}.yaml`;
}

function refuse(code: Refusal["code"], file: string, why: string): never {
  throw new Refused(code, `Not checked: ${path.basename(file)} ${why}`, file);
}
