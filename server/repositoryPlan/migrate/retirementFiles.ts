/** Writes the patches of a retirement, its undo script and, for several objects or on request, its script. */
import path from "node:path";
import type { PatchCommand } from "../../../shared/ownership/model/finding.ts";
import type { WriteProblem } from "./newFile.ts";
import { composePatchFileLine, toPatchFile, toUndoFile, writePatchFiles } from "./patchFiles.ts";
import { composeScriptLine, writeScript } from "./scripts.ts";

export interface RetirementFiles {
  /** The names of the scripts. */
  readonly undo: string;
  readonly script: string | undefined;
  /** The line that carries out the whole retirement, and the one that undoes it. */
  readonly line: string;
  readonly undoLine: string;
  /** The line that sends each patch's file. */
  readonly linesByPatch: ReadonlyMap<PatchCommand, string>;
}

export interface RetirementPlace {
  readonly cwd: string;
  /** The names that the user chose. */
  readonly undoName: string | undefined;
  readonly scriptName: string | undefined;
}

/** The undo is written first, so that there is no patch without one. */
export async function writeRetirementFiles(
  patches: readonly PatchCommand[],
  { cwd, undoName, scriptName }: RetirementPlace,
): Promise<RetirementFiles | WriteProblem> {
  const filesByPatch = new Map(patches.map((patch) => [patch, toPatchFile(patch)]));
  const files = [...filesByPatch.values()];
  const undoFiles = patches.flatMap((patch) => toUndoFile(patch) ?? []);
  const undo = await writeScript(
    { ...undoTexts, patches: undoFiles },
    { cwd, name: undoName, defaultName: "undo-retirement", flag: "--undo" },
  );
  if ("problem" in undo) return undo;
  const composeLines = (folder: string): ReadonlyMap<PatchCommand, string> =>
    new Map([...filesByPatch].map(([patch, file]) => [patch, composePatchFileLine(file, folder)]));
  const [onlyFile, secondFile] = files;
  const [onlyUndoFile] = undoFiles;
  if (onlyFile !== undefined && onlyUndoFile !== undefined && secondFile === undefined && scriptName === undefined) {
    const folder = path.dirname(undo.name);
    const lines = {
      line: composePatchFileLine(onlyFile, folder),
      undoLine: composePatchFileLine(onlyUndoFile, folder),
    };
    const written = await writePatchFiles(files, path.resolve(cwd, folder));
    if ("problem" in written) return written;
    return { undo: undo.name, script: undefined, ...lines, linesByPatch: composeLines(folder) };
  }
  const script = await writeScript(
    { ...scriptTexts, patches: files },
    { cwd, name: scriptName, defaultName: "retirement", flag: "--script" },
  );
  if ("problem" in script) return script;
  const lines = { line: composeScriptLine(script.name), undoLine: composeScriptLine(undo.name) };
  return { undo: undo.name, script: script.name, ...lines, linesByPatch: composeLines(path.dirname(script.name)) };
}

const scriptTexts = {
  comments: ["Removes old field managers. Each patch first tests that its object is still as it was in the preview."],
  failureText:
    "was not patched. If the server rejected the request, the object has changed: preview again with migrate --retire",
};

const undoTexts = {
  comments: [
    "Restores the old field managers. Run it before the next apply.",
    "It does not restore the values that an apply has deleted since.",
  ],
  failureText:
    "was not restored. If the server rejected the request, the object has changed since the manager was removed",
};
