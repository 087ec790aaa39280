/** Prints and writes the file changes that plans propose. */

import fs from "node:fs";
import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import type { Approved, FileEdits } from "../../applyPlan/types/public.ts";
import { encodeLikeOriginal, getErrorCode, readRegularFile } from "../../io/files/public.ts";
import { type StagedFile, stageFile } from "../../io/files/writeAtomically.ts";
import { withSignalsCaught } from "../../io/process/exitHandlers.ts";
import { type DiffSide, printUnifiedDiff } from "../terminal/unifiedDiff.ts";

/** Formats a rewrite as a unified diff, with dots for what the plan hides. */
export function printFileRewrite(fileEdits: FileEdits, name: string, useColor: boolean): string {
  const { text, edits } = fileEdits;
  const before = redactOriginalText(fileEdits);
  const after = redactEditedText(fileEdits);
  const toDiffSide = (sideText: string, shownText: string): DiffSide => {
    const lines = shownText.split(/\r?\n/);
    return { name, text: sideText, show: (line) => lines[line] ?? "" };
  };
  return printUnifiedDiff(toDiffSide(text, before), toDiffSide(applyEdits(text, edits), after), useColor);
}

/** A file before its edits, with a dot for each character that a plan hides. */
function redactOriginalText({
  path: file,
  text,
  redactors = [],
}: Pick<FileEdits, "path" | "text" | "redactors">): string {
  return redactors.reduce((before, redact) => redact(file, before), text);
}

/** The same after its edits. */
export function redactEditedText({ path: file, text, edits, redactors = [] }: FileEdits): string {
  return redactors.reduce(
    (after, redact, index) =>
      redact(file, after, redactOriginalText({ path: file, text, redactors: redactors.slice(0, index) })),
    applyEdits(text, edits),
  );
}

/** Why a file was not written. `problem` ends the sentence "cannot write FILE: ". */
interface WriteProblem {
  readonly file: string;
  readonly problem: string;
}

interface Replacement {
  readonly file: string;
  /** Absent for a new file. */
  readonly originalBytes?: Buffer;
  readonly editedBytes: Buffer;
}

/** Writes all rewrites or none. Resolves to an empty list on success, and otherwise to the files that prevented it. */
export async function writeRewrites(rewrites: Approved): Promise<readonly WriteProblem[]> {
  const problems: WriteProblem[] = [];
  // A symbolic link gives one file two names, and the second write would undo the first.
  const replacementsByRealPath = new Map<string, Replacement>();
  for (const { path: file, text, edits } of rewrites) {
    try {
      if (text === "" && fs.lstatSync(file, { throwIfNoEntry: false }) === undefined) {
        replacementsByRealPath.set(file, { file, editedBytes: Buffer.from(applyEdits(text, edits)) });
        continue;
      }
      const originalBytes = await readRegularFile(file, maxFileBytes.rewrite);
      const encode = (content: string): Buffer => encodeLikeOriginal(originalBytes, content.replace(/^\ufeff/, ""));
      const editedBytes = encode(applyEdits(text, edits));
      const realPath = fs.realpathSync(file);
      if (!encode(text).equals(originalBytes))
        problems.push({
          file,
          problem: "it has changed since it was read, or is neither UTF-8 nor UTF-16. Check it and try again",
        });
      else if (replacementsByRealPath.get(realPath)?.editedBytes.equals(editedBytes) === false)
        problems.push({
          file,
          problem: "the same file also gets other edits. Run the command for one input at a time",
        });
      else replacementsByRealPath.set(realPath, { file, originalBytes, editedBytes });
    } catch (error) {
      problems.push(toWriteProblem(file, error));
    }
  }
  return problems.length > 0 ? problems : withSignalsCaught(() => replaceFiles([...replacementsByRealPath.values()]));
}

/**
 * Replaces all files, or rolls back. Synchronous, so that neither a signal handler nor a closed pipe can end the
 * process between two files.
 */
function replaceFiles(replacements: readonly Replacement[]): readonly WriteProblem[] {
  const stagedFiles: StagedFile[] = [];
  const problems: WriteProblem[] = [];
  const attempt = (file: string, step: () => void, toProblem = toWriteProblem): boolean => {
    try {
      step();
      return true;
    } catch (error) {
      problems.push(toProblem(file, error));
      return false;
    }
  };
  // The originals are staged too, so that a rollback works on a full disk.
  const swaps: { readonly file: string; readonly edited: StagedFile; readonly original: Pick<StagedFile, "commit"> }[] =
    [];
  const stage = (file: string, content: Buffer): StagedFile => {
    const stagedFile = stageFile(file, content);
    stagedFiles.push(stagedFile);
    return stagedFile;
  };
  for (const { file, originalBytes, editedBytes } of replacements)
    attempt(file, () => {
      if (originalBytes === undefined) fs.mkdirSync(path.dirname(file), { recursive: true });
      const original = originalBytes === undefined ? { commit: () => fs.rmSync(file) } : stage(file, originalBytes);
      swaps.push({ file, edited: stage(file, editedBytes), original });
    });
  if (problems.length === 0) {
    const failedIndex = swaps.findIndex(({ file, edited }) => !attempt(file, edited.commit));
    for (const { file, original } of swaps.slice(0, Math.max(failedIndex, 0)))
      attempt(file, original.commit, toRollbackProblem);
  }
  for (const stagedFile of stagedFiles) stagedFile.discard();
  return problems;
}

function toWriteProblem(file: string, error: unknown): WriteProblem {
  return {
    file,
    problem: `${getErrorCode(error)}. Check the free space, and the permissions of the file and its folder`,
  };
}

function toRollbackProblem(file: string, error: unknown): WriteProblem {
  return {
    file,
    problem: `${getErrorCode(error)} while restoring it, so it keeps the new content. Undo that edit yourself`,
  };
}
