/**
 * Writes the scripts of a migration or retirement, with their patch files beside them.
 * Invariant: one object that is refused does not stop the others, but is named and fails the script.
 */

import { rm } from "node:fs/promises";
import path from "node:path";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { type WriteProblem, writeNewFile } from "./newFile.ts";
import { type PatchFile, writePatchFiles } from "./patchFiles.ts";

export interface Script {
  /** The comment lines at the top of the script. */
  readonly comments: readonly string[];
  readonly patches: readonly PatchFile[];
  /** The message that the script prints after an object's name if its patch fails. */
  readonly failureText: string;
}

export interface ScriptPlace {
  readonly cwd: string;
  /** The name that the user chose with `flag`. Without one, `defaultName` gets a number if it is taken. */
  readonly name: string | undefined;
  readonly defaultName: string;
  readonly flag: string;
}

interface Shell {
  /** The words before a script's name that run it. */
  readonly runner: readonly string[];
  readonly start: readonly string[];
  /** Returns the script line that goes after a command, and that prints `message` if the command failed. */
  composeFailureCheck(message: string): string;
}

const posixShell: Shell = {
  runner: ["sh"],
  start: ['here=$(dirname -- "$0")', "failed=0"],
  composeFailureCheck: (message) => `[ $? -eq 0 ] || { failed=1; echo '${message}' >&2; }`,
};

const powerShell: Shell = {
  // By default, Windows runs no script at all. The option lets this one process run local ones.
  runner:
    process.platform === "win32" ? ["powershell", "-ExecutionPolicy", "RemoteSigned", "-File"] : ["pwsh", "-File"],
  start: ["$here = $PSScriptRoot", "$failed = 0"],
  composeFailureCheck: (message) => `if (-not $?) { $failed = 1; [Console]::Error.WriteLine('${message}') }`,
};

function chooseShell(scriptName: string): Shell {
  return scriptName.toLowerCase().endsWith(".ps1") ? powerShell : posixShell;
}

/** The line that runs a written script. */
export function composeScriptLine(name: string): string {
  const words = [...chooseShell(name).runner, name];
  return composeCommandLine(words) ?? words.join(" ");
}

/** Writes a script, or reuses an identical one. Returns its name or an error. */
export async function writeScript(
  script: Script,
  { cwd, name, defaultName, flag }: ScriptPlace,
): Promise<{ readonly name: string } | WriteProblem> {
  const { scriptExtension } = getShellSyntax();
  const shell = chooseShell(name ?? scriptExtension);
  // Windows PowerShell reads a script without a byte order mark in the local code page.
  const byteOrderMark = shell === powerShell && scriptExtension === ".ps1" ? "\ufeff" : "";
  const text = byteOrderMark + printScript(script, shell);
  const names =
    name === undefined
      ? Array.from(
          { length: 99 },
          (_, index) => `${defaultName}${index === 0 ? "" : `-${index + 1}`}${scriptExtension}`,
        )
      : [name];
  for (const candidate of names) {
    const outcome = await writeNewFile(cwd, candidate, text);
    if (outcome === "taken") continue;
    if (typeof outcome === "object") return outcome;
    const file = path.resolve(cwd, candidate);
    const patches = await writePatchFiles(script.patches, path.dirname(file));
    if (!("problem" in patches)) return { name: candidate };
    // A script without its patches cannot run, and would keep its name from the next attempt.
    if (outcome === "created") await rm(file, { force: true });
    return patches;
  }
  return { problem: `${names.at(-1)} is there already and is not written over: name another file with ${flag}` };
}

function printScript({ comments, patches, failureText }: Script, shell: Shell): string {
  const commands = patches.flatMap(({ object, lineWithoutPatch, name }) => [
    `${lineWithoutPatch} --patch-file "$here/${name}"`,
    // The shells escape quotes differently, so a name keeps only the characters that are inert in both.
    shell.composeFailureCheck(`${formatObjectKey(object).replace(/[^\w ./:@-]/g, "?")} ${failureText}`),
  ]);
  return [...comments.map((comment) => `# ${comment}`), ...shell.start, ...commands, "exit $failed", ""].join("\n");
}
