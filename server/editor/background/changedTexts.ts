/**
 * Reads both sides of the user's changes: the files that `check -R` would take as inputs, with the editor's unsaved
 * texts.
 */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { mapConcurrently } from "../../io/async/public.ts";
import {
  findInputRefusal,
  findStats,
  getDisplayName,
  getErrorCode,
  isInputName,
  isNoFileError,
  isWithin,
  projectConfigName,
  readTextFile,
} from "../../io/files/public.ts";

export type TextsByPath = ReadonlyMap<string, string>;

const maxTotalBytes = 256 * 1024 * 1024;
const maxConcurrentReads = 3;

/** Whether a file of the repository is an input for one of the workspace's folders. */
export function isInputIn(folders: readonly string[], file: string): boolean {
  const folder = folders.find((candidate) => isWithin(file, candidate));
  if (folder === undefined || !isInputName(path.basename(file), path.dirname(file), true)) return false;
  return !path
    .relative(folder, file)
    .split(path.sep)
    .some((name) => ["vendor", "node_modules", ".vscode"].includes(name));
}

/** Reads the files that exist. Rejects if one cannot be read, since its objects would otherwise look deleted. */
export async function readTexts(
  files: readonly string[],
  toReadPath = (file: string): string => file,
): Promise<TextsByPath> {
  const texts = new Map<string, string>();
  let totalLength = 0;
  async function read(file: string): Promise<void> {
    try {
      if (await findInputRefusal(toReadPath(file))) return;
      const text = await readTextFile(
        toReadPath(file),
        Math.min(maxFileBytes.changedText, maxTotalBytes - totalLength),
      );
      totalLength += text.length;
      texts.set(file, text);
    } catch (error) {
      if (!isNoFileError(error))
        throw new UnreadableInputError(`${path.basename(file)} cannot be read (${getErrorCode(error)})`);
    }
  }
  for await (const _ of mapConcurrently(files, maxConcurrentReads, read));
  return texts;
}

export class UnreadableInputError extends Error {}

/** Selects the open texts that differ from the disk. A tab whose file was deleted counts as deleted. */
export async function findUnsavedTexts(openTexts: TextsByPath): Promise<TextsByPath> {
  // Ignore unsaved edits of `.field-ownership.yaml`: it chooses clusters, so it takes effect only when saved.
  const savedTexts = await readTexts([...openTexts.keys()].filter((file) => path.basename(file) !== projectConfigName));
  return new Map([...openTexts].filter(([file, text]) => (savedTexts.get(file) ?? text) !== text));
}

/** Describes the state of each changed file, to tell which ones differ between two plans. */
export async function describeStates(changedFiles: readonly string[], texts: TextsByPath): Promise<TextsByPath> {
  const states = new Map<string, string>();
  for (const file of changedFiles) {
    const stats = texts.has(file) ? undefined : await findStats(file);
    states.set(file, texts.get(file) ?? `\0${stats?.mtimeMs}/${stats?.size}`);
  }
  return states;
}

/** Detects `kubectl get` output with managedFields. As an input, it would declare every Application a second time. */
function isClusterDump(text: string): boolean {
  return text.includes("managedFields") && /^kind: List$|"kind": ?"List"/m.test(text);
}

/** Says why a file that may hold manifests is no input; undefined for any other file. */
export function explainSkippedInput(folders: readonly string[], file: string, text = ""): string | undefined {
  if (isClusterDump(text)) return "it looks like a dump of a cluster";
  const isVendored = /\.ya?ml$/.test(file) && getDisplayName(file, folders).split(path.sep).includes("vendor");
  return isVendored ? "files in vendor are checked only if an overlay or a release uses them" : undefined;
}

export function toInputs(texts: Iterable<readonly [string, string]>): readonly InputFileText[] {
  return [...texts]
    .filter(([, text]) => !isClusterDump(text))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([file, text]) => ({ name: file, path: file, text }));
}
