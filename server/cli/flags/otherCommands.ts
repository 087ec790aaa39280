/** Tells a command after `--` from a list of paths, and shows the working form for a command that is not read. */

import path from "node:path";
import { identifyTool } from "../../../shared/deployCommand/parseCommand.ts";
import { findProgramOutsideRoots, pathExistsSync } from "../../io/files/public.ts";
import type { CliEnvironment } from "../model.ts";
import { describeHelmfileCheck } from "./helmfileCommand.ts";

export type CommandLineContext = Pick<CliEnvironment, "cwd" | "variables" | "newerFlags">;

/** Says how to check what a program deploys. `start` is our own command, and `args` are the program's. */
type CheckAdvice = (start: string, args: readonly string[]) => string;

const adviseInputs =
  (inputs: string): CheckAdvice =>
  (start) =>
    `In its repository, run: ${start} ${inputs}`;

const adviceByProgram: ReadonlyMap<string, CheckAdvice> = new Map([
  ["helmfile", describeHelmfileCheck],
  ["flux", adviseInputs("-R -f .")],
  ["argocd", adviseInputs("-R -f .")],
  ["kustomize", adviseInputs("-k FOLDER")],
]);

/** Whether the words start with Helm or kubectl, and are not just paths such as a folder named `helm`. */
export function startsWithTool(words: readonly string[], cwd: string): boolean {
  return identifyTool(words[0] ?? "") !== undefined && words.length > 1 && !words.every((word) => exists(word, cwd));
}

/** Whether the words are a command of any program. A list with one mistyped path is not. */
export function isCommand(words: readonly string[], { cwd, variables }: CommandLineContext): boolean {
  // A pipe arrives as one quoted word.
  const [program = "", ...args] = words.flatMap((word) => (exists(word, cwd) ? word : word.split(" ")));
  const mayBePath = (word: string): boolean => exists(word, cwd) || /^(?!-)[^=./\\*?[,]*[./\\*?[,]/.test(word);
  if (program === "" || [program, ...args].every(mayBePath)) return false;
  if (adviceByProgram.has(program)) return true;
  const isExecutable = (file: string): boolean =>
    findProgramOutsideRoots(file, [], { ...process.env, ...variables }) !== undefined;
  if (!mayBePath(program)) return !args.every(mayBePath) || isExecutable(program);
  // Some file systems mark every file as executable.
  return !/\.(?:ya?ml|json)$/.test(program) && isExecutable(path.resolve(cwd, program));
}

function exists(name: string, cwd: string): boolean {
  return name === "-" || pathExistsSync(path.resolve(cwd, name));
}

/** Quotes no word but a known program's name, since any other may be a secret. */
export function describeUnreadCommand(words: readonly string[], ownCommand: string): string {
  const program = path.basename(words[0]?.split(" ", 1)[0] ?? "", ".exe");
  const advise = adviceByProgram.get(program);
  const start = `kubectl ownership ${ownCommand}`;
  return advise === undefined
    ? `the command after -- must be helm upgrade, helm install or kubectl apply, without quotes. For a pipe, run: COMMAND | ${start} -- kubectl apply -f -`
    : `a command of ${program} is not read. ${advise(start, words.slice(1))}`;
}
