/**
 * Quotes and joins the commands that are printed for the user to copy. They are for one shell per process, which each
 * entry point sets.
 */
import { powerShellSyntax } from "./powerShellSyntax.ts";
import type { ShellSyntax } from "./shellSyntax.ts";

const posixSyntax: ShellSyntax = {
  scriptExtension: ".sh",
  composeLine: (words) => words.map(quotePosixWord).join(" "),
  quote: (text) => `'${text.replaceAll("'", "'\\''")}'`,
  joinPipeline: (lines) => lines.join(" | "),
  joinSteps: (lines) => lines.join(" && "),
  runInFolder: (folder, line) => `(cd ${folder} && ${line})`,
};

let currentSyntax = posixSyntax;

/** Chooses PowerShell on Windows, except in Git Bash, which sets `MSYSTEM`. */
export function setShellForPlatform(platform: string, env: Readonly<Record<string, string | undefined>>): void {
  currentSyntax = platform === "win32" && !env.MSYSTEM ? powerShellSyntax : posixSyntax;
}

export function getShellSyntax(): ShellSyntax {
  return currentSyntax;
}

/** Quotes a path. A leading dash gets `./`, so that the path is not taken for an option. */
export function quoteShellPath(name: string): string {
  return /^[\w./][\w./-]*$/.test(name) ? name : currentSyntax.quote(name.replace(/^-/, "./-"));
}

/** The word stays inert in PowerShell, which also ends a single-quoted string at the quotes U+2018 to U+201B. */
function quotePosixWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replace(/['\u2018-\u201b]/g, `'"$&"'`)}'`;
}
