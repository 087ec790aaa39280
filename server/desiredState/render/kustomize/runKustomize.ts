/** Runs the user's `kubectl kustomize` or `kustomize` on a sanitized copy. */
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { findTool, type ToolName, type ToolSearchOptions, toolPathEnvVariables } from "../../../io/files/public.ts";
import {
  describeLastStderrLine,
  findUnfinishedRun,
  type IsolationOptions,
  runIsolated,
  withPrivateFolder,
} from "../runIsolated.ts";
import type { KustomizeFiles } from "./copies.ts";
import { findRootCause } from "./errorText.ts";

export interface KustomizeRunOptions extends IsolationOptions, Pick<ToolSearchOptions, "top"> {}

/**
 * The objects as kustomize prints them, or why there are none. `isComplete` is false if a part of the output is
 * unreadable. `shortProblem` is set if `problem` quotes the tool's error. `stderr` may hold Secret values, and is never
 * shown.
 */
export type KustomizeOutput =
  | { readonly objects: readonly Value[]; readonly isComplete: boolean }
  | {
      readonly problem: string;
      readonly shortProblem?: string;
      readonly stderr?: string;
      /** False if kustomize has read the files and refused them. */
      readonly isToolUnavailable: boolean;
      readonly hasCrashed?: boolean;
      readonly isAtLimit?: boolean;
    };

/** How kubectl, its logger and kustomize begin an error. A wrapper that finds no program ends in other ways. */
const errorPattern = /\berror: |"command failed" err=/i;

export async function runKustomize(copy: KustomizeFiles, options: KustomizeRunOptions): Promise<KustomizeOutput> {
  const buildOutput = await withPrivateFolder(copy.files, (folder) =>
    runFirstWorkingTool(folder, copy.folder, options),
  );
  return "unusable" in buildOutput ? { problem: buildOutput.unusable, isToolUnavailable: true } : buildOutput;
}

async function runFirstWorkingTool(
  folder: string,
  layerFolder: string,
  options: KustomizeRunOptions,
): Promise<KustomizeOutput> {
  const { env = process.env, maxMs } = options;
  const toolNames: readonly ToolName[] = env[toolPathEnvVariables.kustomize] ? ["kustomize"] : ["kubectl", "kustomize"];
  const advice = `install one, or name it in ${toolPathEnvVariables.kubectl} or the setting fieldOwnership.tools.kubectl`;
  const shortProblem = "neither kubectl nor kustomize was found in PATH";
  let lastFailure: KustomizeOutput = {
    problem: `${shortProblem}: ${advice}`,
    shortProblem,
    isToolUnavailable: true,
  };
  for (const name of toolNames) {
    const tool = await findTool(name, options);
    if ("problem" in tool) {
      if (tool.isConfigured) return { problem: tool.problem, shortProblem: tool.shortProblem, isToolUnavailable: true };
      continue;
    }
    const args = [name === "kubectl" ? "kustomize" : "build", layerFolder];
    const result = await runIsolated(tool, args, folder, options);
    const { output, stderr, exitCode, failureCode } = result;
    if (exitCode === 0 && failureCode === undefined) {
      const { documents, error } = readDocumentsAsKubectl(output.toString("utf8"));
      return { objects: documents, isComplete: error === undefined };
    }
    const unfinished = findUnfinishedRun(result, maxMs);
    if (unfinished?.isAtLimit)
      return { problem: `${name} ${unfinished.reason}`, isToolUnavailable: true, isAtLimit: true };
    const rootCause = findRootCause(stderr);
    const crash = /^panic: .*/m.exec(stderr)?.[0];
    const isRefusal =
      failureCode === undefined &&
      (crash !== undefined || errorPattern.test(stderr)) &&
      !/unknown command/.test(stderr);
    lastFailure = {
      problem: `${name} ${unfinished?.reason ?? describeLastStderrLine(crash ?? rootCause)}`,
      ...(failureCode === undefined && rootCause.trim() !== "" && { shortProblem: `${name} fails` }),
      stderr,
      isToolUnavailable: !isRefusal,
      hasCrashed: crash !== undefined,
    };
    // Do not try the next program after an error in the kustomization itself, since kubectl and kustomize would report
    // the same.
    if (isRefusal) return lastFailure;
  }
  return lastFailure;
}
