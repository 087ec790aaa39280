/**
 * A repository of test/data/repositories: its files, how it is deployed, and the findings to expect before and after
 * edits.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Step } from "./deployers.ts";

/** The content of the JSON file beside the repository's folder. */
export interface Expected {
  readonly applied: readonly Step[];
  /**
   * The expected applier for objects of this kind, or of any, in files with this path prefix. The first match wins.
   * Null: none is inferred.
   */
  readonly as: readonly {
    readonly path: string;
    readonly kind?: string;
    readonly manager: string | null;
    readonly with?: string;
    readonly force?: boolean | null;
  }[];
  /** Documents that are left out, and why. */
  readonly leftOut: readonly { readonly file: string; readonly reason: string }[];
  /** Objects of which only the server can say whether the next apply changes them. */
  readonly filledInLater?: readonly string[];
  /** Edits by users that cause no finding. */
  readonly unremarkable: readonly HandEdit[];
  readonly byHand: readonly HandEdit[];
  readonly afterByHand: readonly Said[];
  /** The errors of deployers that are refused when they apply again after that. */
  readonly refused: readonly string[];
  /** What kubectl reads from the live object after that. */
  readonly afterwards: readonly { readonly kubectl: readonly string[]; readonly says: string }[];
  readonly inFiles: readonly { readonly file: string; readonly from: string; readonly to: string }[];
  readonly afterInFiles: readonly Said[];
  /** The same for `check`, if that also has findings about whole units. */
  readonly afterInFilesOnDisk?: readonly Said[];
}

/** Arguments of kubectl. `edit`: a sed script that takes the part of the editor that `kubectl edit` opens. */
export interface HandEdit {
  readonly kubectl: readonly string[];
  readonly edit?: string;
}

/** One finding. */
export interface Said {
  readonly file: string;
  readonly code: string;
  readonly path: string;
  readonly managers?: readonly string[];
}

const root = join(import.meta.dirname, "..", "..", "data", "repositories");

export function expectationOf(name: string): Expected {
  return JSON.parse(readFileSync(join(root, `${name}.json`), "utf8"));
}

export function installedText(): string {
  return readFileSync(join(root, "cluster", "installed.yaml"), "utf8");
}

/** A copy of the repository to work on. `files`: its YAML and JSON files as they are at that moment. */
export function checkOut(name: string): { readonly folder: string; files(): readonly string[]; remove(): void } {
  const folder = mkdtempSync(join(tmpdir(), `field-ownership-${name}-`));
  cpSync(join(root, name), folder, { recursive: true });
  return {
    folder,
    files: () => manifestsIn(folder),
    remove: () => rmSync(folder, { recursive: true }),
  };
}

/** All paths below a folder, sorted. */
export function manifestsIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.(ya?ml|json)$/.test(file))
    .sort();
}

/** The text after an edit. The replaced part must occur exactly once. */
export function edited(text: string, { file, from, to }: Expected["inFiles"][number]): string {
  const [before, after, ...more] = text.split(from);
  if (after === undefined || more.length > 0) throw new Error(`${file} does not hold this once: ${from}`);
  return `${before}${to}${after}`;
}
