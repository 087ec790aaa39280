/** Writes the shell scripts of a migration or retirement. Invariant: an existing file is never overwritten. */
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  addUidTest,
  composeKubectlCommand,
  formatResourceArgument,
  type KubectlObjectTarget,
} from "../../../shared/ownership/text/kubectlCommands.ts";
import { escapeInvisibleCharacters } from "../../checks/printers/public.ts";
import { getErrorCode, readRegularFile } from "../../io/files/public.ts";

/** Builds a `kubectl patch` with a here-document, since managedFields can exceed the size limit of an argument. */
export function composePatchFromStdin(target: KubectlObjectTarget, operations: readonly Value[]): string | undefined {
  const command = composeKubectlCommand(target, ["patch", formatResourceArgument(target), "--type=json", "--patch-file=/dev/stdin"]);
  return command && `${command} <<'END'\n${escapeInvisibleCharacters(printJson(addUidTest(target, operations)))}\nEND`;
}

export interface ScriptPlace {
  readonly cwd: string;
  /** The name that the user chose with `flag`. Without one, `defaultName` gets a number if it is taken. */
  readonly name: string | undefined;
  readonly defaultName: string;
  readonly flag: string;
}

/** Writes a script, or reuses an identical one. Returns its name or an error. */
export async function writeScript(
  parts: readonly string[],
  { cwd, name, defaultName, flag }: ScriptPlace,
): Promise<{ readonly name: string } | { readonly problem: string }> {
  if (parts.reduce((sum, { length }) => sum + length, 0) > maxScriptLength)
    return { problem: "the managedFields of so many objects don't fit into one file: migrate fewer at a time" };
  const text = parts.map((part) => `${part}\n`).join("");
  const names =
    name === undefined ? Array.from({ length: 99 }, (_, index) => `${defaultName}${index === 0 ? "" : `-${index + 1}`}.sh`) : [name];
  for (const candidate of names) {
    const file = path.resolve(cwd, candidate);
    try {
      await writeFile(file, text, { flag: "wx" });
      return { name: candidate };
    } catch (error) {
      if (getErrorCode(error) !== "EEXIST")
        return { problem: `cannot write ${candidate}: ${error instanceof Error ? error.message : String(error)}` };
      const existingText = await readRegularFile(file, maxScriptLength).then(String, () => undefined);
      if (existingText === text) return { name: candidate };
    }
  }
  return { problem: `${names.at(-1)} is there already and is not written over: name another file with ${flag}` };
}

/** Enough for tens of thousands of objects. */
const maxScriptLength = 100 * 1024 * 1024;
