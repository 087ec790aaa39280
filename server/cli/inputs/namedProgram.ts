/**
 * Follows the program that a deploy command names, such as `helm3` or a path. That program renders, and its version
 * decides how the command is read. It never gets the command itself.
 */

import { realpathSync } from "node:fs";
import path from "node:path";
import { findWord } from "../../../shared/deployCommand/fields.ts";
import { identifyTool } from "../../../shared/deployCommand/parseCommand.ts";
import { findKubercVariables } from "../../io/cluster/config/kubercSupport.ts";
import { findProgramOutsideRoots, findRepositoryRoot, isWithin, toolPathEnvVariables } from "../../io/files/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { startsWithTool } from "../flags/otherCommands.ts";
import { helmPathVariablesByFlag } from "../flags/toolDefaults.ts";
import type { CliEnvironment } from "../model.ts";
import { printLine } from "../terminal/printable.ts";
import { findNewerFlags } from "./newerFlags.ts";

/**
 * Adds the variables that select the named program and the kuberc that the user's kubectl reads, and the flags that
 * only that program knows.
 */
export async function selectPrograms(args: readonly string[], environment: CliEnvironment): Promise<CliEnvironment> {
  const { cwd } = environment;
  const inputFolders = new Set(args.map((arg) => path.resolve(cwd, arg.slice(arg.indexOf("=") + 1))));
  const words = args.includes("--") ? args.slice(args.indexOf("--") + 1) : [];
  const usesHelmfile = args.some((arg) => /^--helmfile(?:=|$)/.test(arg));
  const helmOfHelmfile = usesHelmfile ? { ...process.env, ...environment.variables }.HELMFILE_HELM_BINARY : undefined;
  const [program = ""] = startsWithTool(words, cwd) ? words : [helmOfHelmfile];
  // Homebrew keeps its programs in a Git repository, which is no input.
  inputFolders.delete(path.resolve(cwd, program));
  const roots = [findRepositoryRoot(cwd) ?? cwd, ...[...inputFolders].flatMap((one) => findRepositoryRoot(one) ?? [])];
  const variables = { ...environment.variables, ...selectNamedProgram(program, roots, environment) };
  const search = { roots, env: { ...process.env, ...variables } };
  const [kubercVariables, newerFlags] = await Promise.all([findKubercVariables(search), findNewerFlags(words, search)]);
  return { ...environment, variables: { ...variables, ...kubercVariables }, newerFlags };
}

function selectNamedProgram(
  program: string,
  roots: readonly string[],
  { cwd, variables, stderr }: CliEnvironment,
): CliEnvironment["variables"] {
  const tool = identifyTool(program);
  // A tool's plain name is looked up as without a command. oc has version numbers of its own, so kubectl stands in.
  if (tool === undefined || program.replace(/\.exe$/, "") === tool || !path.basename(program).startsWith(tool))
    return {};
  const env = { ...process.env, ...variables };
  const variable = toolPathEnvVariables[tool];
  const file = findProgramOutsideRoots(/[\\/]/.test(program) ? path.resolve(cwd, program) : program, [], env);
  // A pull request may have replaced a program of the workspace, or linked it to any other.
  const isOutside = (candidate: string): boolean => !roots.some((root) => isWithin(candidate, root));
  const safeFile = file && [file, realpathSync(file)].find((one) => isOutside(one) && identifyTool(one) === tool);
  if (safeFile !== undefined) return { [variable]: safeFile };
  const reason = file === undefined ? "was not found" : `is in the workspace and not named in ${variable}`;
  if (!env[variable]) printLine(stderr, `warning: ${program} ${reason}, so the ${tool} on the PATH is used`);
  return {};
}

/**
 * With an explicit chart, the helm on the user's PATH is used wherever it is. For a chart that was only discovered, one
 * inside the repository is never run.
 */
export function createToolEnvironment(
  { chart }: Pick<CheckOptions, "chart">,
  { cwd, variables }: Pick<CliEnvironment, "cwd" | "variables">,
): NodeJS.ProcessEnv {
  const env = { ...process.env, ...variables };
  if (chart !== undefined) env[toolPathEnvVariables.helm] ||= findProgramOutsideRoots("helm", [], env);
  for (const [flag, variable] of helmPathVariablesByFlag) {
    const given = findWord(chart?.listDownloadFlags?.() ?? [], flag);
    if (given !== undefined) env[variable] = given.text;
  }
  // Helm downloads in a folder of its own.
  for (const variable of [...helmPathVariablesByFlag.values(), "HELM_CACHE_HOME", "HELM_CONFIG_HOME"])
    if (env[variable]) env[variable] = path.resolve(cwd, env[variable]);
  return env;
}
