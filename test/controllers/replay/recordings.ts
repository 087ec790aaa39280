/** The files that hold played scenarios: a compressed one for many, and a folder for one that somebody has to read. */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { writeFiles } from "../folders.ts";
import { printYaml } from "../generate/print.ts";
import type { Files, Outcome } from "../model.ts";
import type { Played } from "../play.ts";
import { describeCase } from "../report.ts";

export interface Recording extends Outcome {
  /** What Helm and kustomize printed while the commit was planned. */
  readonly renderings?: Files;
}

/** The lines of `listDeviations` by the name of the case. */
export type KnownDifferences = Readonly<Record<string, readonly string[]>>;

const dataFolder = join(import.meta.dirname, "..", "data");
const knownDifferencesFile = join(dataFolder, "knownDifferences.json");

export function toRecordingFile(tool: string, folder: string = dataFolder): string {
  return join(folder, `${tool}.json.br`);
}

/** Reads a file of recordings, or the folder of one case. */
export function readRecordings(path: string): readonly Recording[] {
  return JSON.parse(
    String(brotliDecompressSync(readFileSync(statSync(path).isDirectory() ? toRecordingFile("case", path) : path))),
  );
}

export function writeRecordings(file: string, recordings: readonly Recording[]): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(
    file,
    brotliCompressSync(JSON.stringify(recordings), { params: { [constants.BROTLI_PARAM_QUALITY]: 7 } }),
  );
}

export function readKnownDifferences(): KnownDifferences {
  return existsSync(knownDifferencesFile) ? JSON.parse(readFileSync(knownDifferencesFile, "utf8")) : {};
}

/** Replaces the entries of one tool. */
export function writeKnownDifferences(tool: string, differences: KnownDifferences): void {
  const others = Object.entries(readKnownDifferences()).filter(([name]) => !name.startsWith(`${tool} `));
  const entries = [...others, ...Object.entries(differences)].sort(([a], [b]) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  writeFileSync(knownDifferencesFile, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

export function writeCase(folder: string, played: Played): void {
  const { commit, previousFiles, before, after, errors } = played.outcome;
  const commands = [
    `kubectl ownership check ${commit.checkArguments.join(" ")}`,
    commit.command?.join(" ") ?? [],
  ].flat();
  rmSync(folder, { recursive: true, force: true });
  writeFiles(join(folder, "commit"), commit.files);
  writeFiles(join(folder, "previous"), previousFiles);
  writeFiles(folder, {
    "differences.txt": `${[describeCase(played), ...commands, ...errors].join("\n\n")}\n`,
    "live-before.yaml": printYaml(...before.objects),
    "live-after.yaml": printYaml(...after),
  });
  writeRecordings(toRecordingFile("case", folder), [played.outcome]);
}
