/**
 * Writes JSON patches to files for `kubectl patch --patch-file`. That command is short and has no nested quotes, so it
 * works in every shell. Invariant: a file is named after its content, so none is ever overwritten.
 */
import { createHash } from "node:crypto";
import { mkdir } from "node:fs/promises";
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

/** Undefined if all files are there afterwards. */
export async function writePatchFiles(files: readonly PatchFile[], folder: string): Promise<WriteProblem | undefined> {
  if (files.length === 0) return undefined;
  // Ignore an error of mkdir: the folder may exist already, and otherwise the first patch reports the problem.
  await mkdir(path.join(folder, patchFolder)).catch(() => undefined);
  // The same holds for this write, which also leaves a .gitignore of the user's as it is.
  await writeNewFile(folder, `${patchFolder}/.gitignore`, ignoreText);
  for (const { name, text } of files) {
    const outcome = await writeNewFile(folder, name, text);
    if (outcome === "taken") return { problem: `${name} is there already with another patch, and is not written over` };
    if (outcome !== "written") return outcome;
  }
  return undefined;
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
): Promise<{ readonly commands: readonly PastableCommand[] } | WriteProblem> {
  const planned = commands.map((command) => ({
    command,
    file: command.patch && toPatchFile(command.patch),
    undoFile: command.patch && toUndoFile(command.patch),
  }));
  const files = planned.flatMap(({ file, undoFile }) => [undoFile, file]).filter((file) => file !== undefined);
  return (
    (await writePatchFiles(files, folder)) ?? {
      commands: planned.map(({ command, file, undoFile }) => ({
        command,
        line: file === undefined ? command.line : composePatchFileLine(file, shownFolder),
        undoLine: undoFile && composePatchFileLine(undoFile, shownFolder),
      })),
    }
  );
}
