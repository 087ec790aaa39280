/** Searches a workspace folder for deploy commands. What is too large, or cannot be read, is passed over. */

import path from "node:path";
import type { DeployCommand } from "../../../../shared/deployCommand/command.ts";
import type { Word } from "../../../../shared/deployCommand/flagSyntax.ts";
import { identifyTool, parseDeployCommand } from "../../../../shared/deployCommand/parseCommand.ts";
import { maxFileBytes, mebibyte } from "../../../../shared/inputLimits.ts";
import { isWithin, listFolder, listFolderAndAncestors, readTextWithin } from "../../../io/files/public.ts";
import { findScriptKind, type ScriptKind } from "./fileNames.ts";
import { listMakefileCommands } from "./makefile.ts";
import { listMarkdownCommands } from "./markdown.ts";
import { listShellCommands, type ShellCommand } from "./shell.ts";
import { listWorkflowCommands } from "./workflow.ts";

export interface FoundCommand extends Pick<ShellCommand, "isConditional"> {
  readonly command: DeployCommand;
  /** The Makefile, script, workflow or Markdown file. Undefined for a pasted command. */
  readonly file: string | undefined;
  /** The folders in which it may run, the likeliest first. */
  readonly folders: readonly string[];
  /** The addresses that `helm repo add` gives names to in the same file. */
  readonly repositories: ReadonlyMap<string, string>;
}

const maxFolders = 2_000;
const maxScripts = 200;
const maxMarkdownFiles = 100;
const maxTotalLength = 4 * mebibyte;
const maxCommandsPerFile = 100;
const skippedFolderNames: ReadonlySet<string> = new Set([".git", "node_modules", "vendor"]);

/** The commands nearest to `root` come first, and those of Markdown files last. */
export async function findDeployCommands(root: string): Promise<readonly FoundCommand[]> {
  const commands: FoundCommand[] = [];
  let totalLength = 0;
  for (const { file, kind } of await listScripts(root)) {
    const read = await readTextWithin(file, root, maxFileBytes.deployScript);
    if (read.kind !== "text") continue;
    totalLength += read.text.length;
    if (totalLength > maxTotalLength) break;
    if (!/helm|kubectl/.test(read.text)) continue;
    // A workflow runs at the top of its repository. A script is started in its own folder, or in one above.
    const folders = listFolderAndAncestors(path.dirname(file)).filter(
      (folder) => isWithin(folder, root) && (kind !== "workflow" || !/[\\/]\.(?:github|circleci)\b/.test(folder)),
    );
    commands.push(...readCommands(readersByKind[kind], read.text, file, folders));
  }
  return commands;
}

/** Reads what the user has pasted. It may have run in any folder from `root` down to that of `openFile`. */
export function readPastedCommands(text: string, openFile: string, root: string): readonly FoundCommand[] {
  const folders = listFolderAndAncestors(path.dirname(openFile)).filter((folder) => isWithin(folder, root));
  // An input box turns each line break into a space, which leaves the backslash of a continued line behind.
  const line = text.replace(/^\$ /, "").replaceAll(" \\ ", " ");
  return readCommands(readersByKind.shell, line, undefined, folders.toReversed());
}

const readersByKind: Readonly<Record<ScriptKind, (text: string) => readonly ShellCommand[]>> = {
  makefile: listMakefileCommands,
  shell: (text) => listShellCommands([{ text: text.replaceAll("\r\n", "\n") }]),
  workflow: listWorkflowCommands,
  markdown: listMarkdownCommands,
};

/** Searches breadth first, so that the limits cut off the deepest folders. Links are not followed. */
async function listScripts(root: string): Promise<readonly { readonly file: string; readonly kind: ScriptKind }[]> {
  const scripts: { readonly file: string; readonly kind: ScriptKind }[] = [];
  const markdownFiles: typeof scripts = [];
  const folders = [root];
  for (const folder of folders) {
    if (scripts.length >= maxScripts) break;
    const entries = await listFolder(folder).catch(() => []);
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = path.join(folder, entry.name);
      const kind = entry.isFile() ? findScriptKind(file) : undefined;
      if (kind !== undefined) (kind === "markdown" ? markdownFiles : scripts).push({ file, kind });
      else if (entry.isDirectory() && !skippedFolderNames.has(entry.name) && folders.length < maxFolders)
        folders.push(file);
    }
  }
  return [...scripts.slice(0, maxScripts), ...markdownFiles.slice(0, maxMarkdownFiles)];
}

function readCommands(
  listCommands: (text: string) => readonly ShellCommand[],
  text: string,
  file: string | undefined,
  startFolders: readonly string[],
): readonly FoundCommand[] {
  const shellCommands = listCommands(text).map(dropWrappers);
  const repositories = new Map(shellCommands.flatMap(({ words }) => readRepositoryAddition(words)));
  const deployCommands = shellCommands.flatMap(({ words, readEnvironment, ...place }) => {
    const command = parseDeployCommand(words);
    if (command === undefined) return [];
    const inherited = command.action === "apply" ? undefined : readEnvironment("HELM_NAMESPACE");
    const namespace = command.namespace ?? (inherited?.text === "" ? undefined : inherited);
    return { command: { ...command, namespace }, ...place };
  });
  return deployCommands.slice(0, maxCommandsPerFile).map(({ command, folder, isConditional }) => ({
    command,
    isConditional,
    file,
    folders: startFolders.map((start) => path.join(start, folder)),
    repositories,
  }));
}

const wrapperPrograms: readonly string[] = ["sudo", "env", "exec", "command", "microk8s", "k3s"];

/** Drops the programs that only start the next word. The variables that they set join the environment. */
function dropWrappers(command: ShellCommand): ShellCommand {
  const { words } = command;
  const start = words.findIndex(({ text }) => !wrapperPrograms.includes(text) && !/^\w{1,99}=/.test(text));
  if (start <= 0) return command;
  return {
    ...command,
    words: words.slice(start),
    readEnvironment(name) {
      const word = words.slice(0, start).findLast(({ text }) => text.startsWith(`${name}=`));
      return word === undefined ? command.readEnvironment(name) : { ...word, text: word.text.slice(name.length + 1) };
    },
  };
}

function readRepositoryAddition(words: readonly Word[]): readonly (readonly [name: string, address: string])[] {
  const [program, group, action, name, address] = words.filter(({ text }) => !text.startsWith("-"));
  const isAddition =
    identifyTool(program?.text ?? "") !== undefined && group?.text === "repo" && action?.text === "add";
  if (!isAddition || name === undefined || address === undefined || address.isUnknown) return [];
  return /^https?:\/\//.test(address.text) ? [[name.text, address.text]] : [];
}
