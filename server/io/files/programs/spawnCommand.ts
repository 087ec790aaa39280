import path from "node:path";
import { createErrorWithCode } from "../fileCalls.ts";

export interface SpawnCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly windowsVerbatimArguments: boolean;
}

/**
 * What to spawn for a program. Node refuses to spawn Windows batch files, so they go through cmd.exe with every
 * argument quoted.
 */
export function toSpawnCommand(
  program: string,
  args: readonly string[],
  platform: NodeJS.Platform = process.platform,
): SpawnCommand {
  if (platform !== "win32" || !/\.(?:cmd|bat)$/i.test(program))
    return { file: program, args, windowsVerbatimArguments: false };
  const commandLine = [program, ...args].map(quoteForCmd).join(" ");
  return {
    file: findSystemProgram("cmd.exe"),
    args: ["/d", "/e:on", "/v:off", "/s", "/c", `"${commandLine}"`],
    windowsVerbatimArguments: true,
  };
}

export function findSystemProgram(name: string): string {
  return path.win32.join(process.env.SystemRoot ?? "C:\\Windows", "System32", name);
}

function quoteForCmd(argument: string): string {
  // cmd.exe cannot quote a line break.
  if (/[\r\n]/.test(argument)) throw createErrorWithCode("EINVAL");
  // Backslashes are doubled only before a quote, including the closing one.
  const escaped = `${argument}"`.replace(/(\\+)("?)/g, (match, backslashes: string, quote: string) =>
    quote ? backslashes + match : match,
  );
  // An empty substring of %cd% after each percent sign keeps cmd.exe from expanding %NAME%.
  return `"${escaped.slice(0, -1).replaceAll('"', '""').replaceAll("%", "%%cd:~,%")}"`;
}
