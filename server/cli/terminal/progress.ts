/** A progress line on stderr, only on a terminal and only for runs of several units or kinds, a download or a search. */
import type { CliEnvironment } from "../model.ts";

export interface ProgressLine {
  /** Covers the time until the first unit is checked, which is long in a large repository. */
  start(fileCount: number): void;
  show(done: number, total: number): void;
  showChartSearch(position: number, fieldCount: number): void;
  showDownload(source: string): void;
  showListing(doneKinds: number, totalKinds: number, objectCount: number): void;
  /** Erases the line before other output. */
  clear(): void;
}

const eraseLineSequence = "\r\u001b[K";

type ProgressEnvironment = Pick<CliEnvironment, "stderr" | "stderrTerminal" | "variables" | "columns" | "isSigningIn">;

function canRedraw({ stderrTerminal, variables, isSigningIn }: ProgressEnvironment): boolean {
  return stderrTerminal === true && variables.TERM !== "dumb" && !isSigningIn?.();
}

export function eraseProgressLine(environment: ProgressEnvironment): void {
  if (canRedraw(environment)) environment.stderr(eraseLineSequence);
}

export function createProgressLine(environment: ProgressEnvironment): ProgressLine {
  const { stderr, columns } = environment;
  let isShown = false;
  function print(line: string, isNeeded: boolean): void {
    if (!isNeeded || !canRedraw(environment)) return;
    stderr(eraseLineSequence + line);
    isShown = true;
  }
  return {
    start: (fileCount) => print(`Finding what deploys ${fileCount} files`, fileCount >= 50),
    show: (done, total) => print(`Checked ${done} of ${total}`, total > 1),
    showChartSearch: (position, fieldCount) =>
      print(`Searching the chart for field ${position} of ${fieldCount}`, true),
    // A line that wraps could not be erased.
    showDownload: (source) => print(`Downloading ${source}`.slice(0, (columns || 80) - 1), true),
    showListing: (doneKinds, totalKinds, objectCount) =>
      print(`Listed ${doneKinds} of ${totalKinds} kinds, ${objectCount} objects`, true),
    clear() {
      if (isShown) eraseProgressLine(environment);
      isShown = false;
    },
  };
}
