/** What the files of the command line share: its surroundings, what the shell is told, and what a check found. */
import type { LineIndex } from "../../shared/manifest/lineIndex.ts";
import type { Severity } from "../../shared/ownership/finding.ts";
import type { Cluster } from "../cluster/ports.ts";
import type { LocatedFinding, ObjectReport, SkippedDocument, VerifyReport } from "../model/session.ts";

/** What a command may touch of the world; a test gives its own. */
export interface Environment {
  readonly cwd: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** Whether stdout is a terminal. */
  readonly terminal: boolean;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly stdin: () => Promise<Uint8Array>;
  readonly now: () => number;
  readonly cluster: () => Promise<Cluster>;
  readonly version: () => string;
}

/** What the shell is told; docs/command-line.md lists them. Where several hold: usage before findings before unreachable. */
export const exitCodes = {
  clean: 0,
  /** A finding of severity error; with `--strict` also an object that could not be judged. */
  findings: 1,
  /** Wrong usage, or something of the input could not be read. */
  usage: 2,
  /** The cluster gave no answer for some object. */
  unreachable: 3,
  /** A fault of ours; must not look like a finding (sysexits' EX_SOFTWARE). */
  bug: 70,
  /** The output could not be written: a closed pipe, a full disk (EX_IOERR). */
  unwritten: 74,
} as const;

/** What a check found in one input; findings in the order of the text. */
export interface CheckedFile {
  /** The name that messages use: the path as it was given, or `<stdin>`. */
  readonly name: string;
  /** Without the values of Secrets. */
  readonly lines: LineIndex;
  readonly findings: readonly LocatedFinding[];
  readonly objects: readonly CheckedObject[];
  readonly skipped: readonly SkippedDocument[];
  /** What its `.field-ownership.yaml` says in vain. */
  readonly warnings: readonly string[];
}

export interface CheckedObject extends ObjectReport {
  /** What the server said to a dry run, where it was asked. */
  readonly verified?: VerifyReport;
}

/** A check in numbers. */
export interface Tally {
  readonly files: number;
  readonly objects: number;
  /** Objects that were compared with a live object, or found to be new. */
  readonly compared: number;
  /** Objects and documents of which nobody can say what an apply would do. */
  readonly notJudged: number;
  readonly errors: number;
  readonly warnings: number;
  readonly information: number;
  readonly hints: number;
}

/** The objects whose apply will fail. */
export function failingObjects(files: readonly CheckedFile[]): readonly CheckedObject[] {
  return files.flatMap(({ objects }) => objects.filter(({ verdict }) => verdict === "conflict" || verdict === "refused"));
}

/** Why nobody can say what an apply would do: one reason for each such object, or document whose objects are not known. */
export function reasonsNotChecked(files: readonly CheckedFile[]): readonly string[] {
  return files.flatMap(({ objects, skipped }) => [
    ...objects.flatMap(({ notJudged }) => notJudged.slice(0, 1)),
    ...skipped.flatMap(({ reason, isApplied }) => (isApplied ? reason : [])),
  ]);
}

/** Counts a check's results. */
export function tally(files: readonly CheckedFile[]): Tally {
  const objects = files.flatMap((file) => file.objects);
  const findings = files.flatMap((file) => file.findings);
  const count = (severity: Severity): number => findings.filter((finding) => finding.severity === severity).length;
  return {
    // One that several overlays use is there once for each.
    files: new Set(files.map(({ name }) => name)).size,
    objects: objects.length,
    compared: objects.filter(({ live }) => live.state === "live" || live.state === "absent").length,
    notJudged: reasonsNotChecked(files).length,
    errors: count("error"),
    warnings: count("warning"),
    information: count("information"),
    hints: count("hint"),
  };
}
