/**
 * Writes JSON patches to files for `kubectl patch --patch-file`. That command is short and has no nested quotes, so it
 * works in every shell. Invariant: a file is named after its content, so none is ever overwritten.
 */
import { createHash } from "node:crypto";
import { mkdir, rm, rmdir } from "node:fs/promises";
import path from "node:path";
import type { AdvisedCommand, PatchCommand } from "../../../shared/ownership/model/finding.ts";
import { composeCommandLine, patchFolder } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { escapeInvisibleCharacters } from "../../checks/printers/public.ts";
import { type WriteProblem, writeNewFile } from "./newFile.ts";

export interface PatchFile extends Pick<PatchCommand, "object" | "lineWithoutPatch"> {
  /** Relative to the folder that it is written for, with forward slashes. It needs no quoting. */
  readonly name: string;
  readonly text: string;
}

/** With `.json`, `kubectl apply -R`, Flux and Argo CD would take a patch for a manifest. */
const patchExtension = ".json-patch";

/** A patch is run once and may hold live values, so it must not be committed. The file ignores itself too. */
const ignoreText = `/.gitignore\n*${patchExtension}\n`;

export function toPatchFile({ object, lineWithoutPatch, body }: PatchCommand, prefix: "" | "undo-" = ""): PatchFile {
  const text = `${escapeInvisibleCharacters(body)}\n`;
  const digest = createHash("sha256").update(text).digest("hex").slice(0, 10);
  const stem = `${object.kind}-${object.name}`
    .toLowerCase()
    .replace(/[^a-z\d-]/g, "-")
    .slice(0, 60);
  return { object, lineWithoutPatch, name: `${patchFolder}/${prefix}${stem}-${digest}${patchExtension}`, text };
}

export function toUndoFile(patch: PatchCommand): PatchFile | undefined {
  return patch.undoBody === undefined ? undefined : toPatchFile({ ...patch, body: patch.undoBody }, "undo-");
}

/**
 * Returns the command line that sends a patch file with `--patch-file`. `folder` is the folder that the file's name is
 * relative to, as a path from the directory in which the command will run.
 */
export function composePatchFileLine({ lineWithoutPatch, name }: PatchFile, folder = "."): string {
  const file = path.posix.join(folder.replaceAll(path.sep, "/"), name);
  return `${lineWithoutPatch} --patch-file ${composeCommandLine([file]) ?? name}`;
}

interface WrittenPatches {
  /** Removes what the write has created, for a caller whose next write fails. */
  readonly remove: () => Promise<void>;
}

/** Writes all files or none. */
export async function writePatchFiles(
  files: readonly PatchFile[],
  folder: string,
): Promise<WrittenPatches | WriteProblem> {
  if (files.length === 0) return { remove: async () => undefined };
  const folderPath = path.join(folder, patchFolder);
  // The folder may exist already. Any other error is reported for the first file.
  const isFolderNew = await mkdir(folderPath).then(
    () => true,
    () => false,
  );
  const createdNames: string[] = [];
  async function remove(): Promise<void> {
    await Promise.allSettled(createdNames.map((name) => rm(path.join(folder, name))));
    if (isFolderNew) await rmdir(folderPath).catch(() => undefined);
  }
  const ignoreFile = { name: `${patchFolder}/.gitignore`, text: ignoreText };
  for (const file of [ignoreFile, ...files]) {
    const { name, text } = file;
    const outcome = await writeNewFile(folder, name, text);
    if (outcome === "created") createdNames.push(name);
    // A .gitignore of the user's stays as it is.
    else if (outcome !== "present" && !(outcome === "taken" && file === ignoreFile)) {
      await remove();
      return outcome === "taken"
        ? { problem: `${name} is there already with another patch, and is not written over` }
        : outcome;
    }
  }
  return { remove };
}

export interface PastableCommand {
  readonly command: AdvisedCommand;
  /** The command line, with `--patch-file` if it sends a JSON patch. Other commands keep their original line. */
  readonly line: string;
  /** The command line that undoes the command, if there is one. It works only until the next apply. */
  readonly undoLine: string | undefined;
}

/**
 * Writes the patches of these commands and their undos below `folder`. Returns the lines for all commands, in their
 * order. `shownFolder` is the path of that folder from where they are run.
 */
export async function writeCommandFiles(
  commands: readonly AdvisedCommand[],
  folder: string,
  shownFolder = ".",
): Promise<(WrittenPatches & { readonly commands: readonly PastableCommand[] }) | WriteProblem> {
  const planned = commands.map((command) => ({
    command,
    file: command.patch && toPatchFile(command.patch),
    undoFile: command.patch && toUndoFile(command.patch),
  }));
  const files = planned.flatMap(({ file, undoFile }) => [undoFile, file]).filter((file) => file !== undefined);
  const written = await writePatchFiles(files, folder);
  if ("problem" in written) return written;
  return {
    ...written,
    commands: planned.map(({ command, file, undoFile }) => ({
      command,
      line: file === undefined ? command.line : composePatchFileLine(file, shownFolder),
      undoLine: undoFile && composePatchFileLine(undoFile, shownFolder),
    })),
  };
}
