/**
 * Commands that mean the same in Windows PowerShell 5.1 and in PowerShell 7. Version 5.1 has no `&&`, pipes text as
 * ASCII, and does not escape the double quotes in a program's arguments.
 */
import type { ShellSyntax } from "./shellSyntax.ts";

/** Without it, a pipe turns every other character than ASCII into "?". Version 5.1 reads only the global variable. */
const useUtf8 = "$global:OutputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new()";

/** `$?` misses a failure inside a block, and the exit code misses a program that was not found. */
const hasSucceeded = "$? -and $LASTEXITCODE -eq 0";

export const powerShellSyntax: ShellSyntax = {
  scriptExtension: ".ps1",
  composeLine,
  quote,
  joinPipeline: (lines) => (lines.length > 1 ? `${useUtf8}; ${lines.join(" | ")}` : lines.join("")),
  joinSteps: (lines) =>
    lines.map((line, index) => (index === 0 ? line : `if (${hasSucceeded}) { ${line} }`)).join("; "),
  runInFolder: (folder, line) => `& { Push-Location -LiteralPath ${folder}; if ($?) { ${line}; Pop-Location } }`,
};

function composeLine(words: readonly string[]): string | undefined {
  const args = words.map(toProgramArgument);
  if (!args.every((argument) => argument !== undefined)) return undefined;
  const line = args.map((argument) => (isPlainWord(argument) ? argument : quote(argument))).join(" ");
  // Version 7.3 and newer would escape the quotes once more. The setting ends with the block.
  return args.some((argument) => argument.includes('"'))
    ? `& { $PSNativeCommandArgumentPassing = 'Legacy'; $input | ${line} }`
    : line;
}

/** PowerShell splits a word such as `-a.b`, and gives a meaning to a comma and to a leading `@`. */
function isPlainWord(word: string): boolean {
  return /^(?:-[a-z-]*|(?:--)?[\w./][\w@+=:./-]*)$/i.test(word);
}

/** A single-quoted string also ends at the typographic quotes U+2018 to U+201B. */
function quote(text: string): string {
  return `'${text.replace(/['\u2018-\u201b]/g, "$&$&")}'`;
}

/**
 * Escapes a word as a Windows program expects it on its command line. Undefined for the words that the versions pass on
 * differently: an empty one, `--%`, and one with a double quote that is not JSON.
 */
function toProgramArgument(word: string): string | undefined {
  if (word === "" || word === "--%") return undefined;
  if (!word.includes('"')) return word;
  // Version 5.1 splits an argument at a space between escaped quotes. JSON has another way to spell it.
  const json = word.replace(/\s/g, (space) => `\\u${space.charCodeAt(0).toString(16).padStart(4, "0")}`);
  if (!isJsonCollection(word) || !isJsonCollection(json)) return undefined;
  return json.replace(/\\+"?|"/g, (run) => (run.endsWith('"') ? `${run.slice(0, -1).repeat(2)}\\"` : run));
}

function isJsonCollection(text: string): boolean {
  try {
    return typeof JSON.parse(text) === "object";
  } catch {
    return false;
  }
}
