/** Tells a person at a terminal from a pipeline, which may have a terminal that nobody watches. */

import type { CliEnvironment } from "../model.ts";

/** Azure Pipelines, Jenkins, TeamCity, CodeBuild and Bamboo do not always set `CI`. */
const pipelineVariables = ["CI", "TF_BUILD", "BUILD_NUMBER", "CODEBUILD_BUILD_ID", "bamboo_buildKey"];

export function isPipeline({ variables }: Pick<CliEnvironment, "variables">): boolean {
  return pipelineVariables.some((name) => variables[name]);
}

/** Stdout says nothing about this, since a person may send it to `less` or `jq`. */
export function isPersonPresent(
  environment: Pick<CliEnvironment, "isStdinTerminal" | "stderrTerminal" | "variables">,
): boolean {
  return (environment.isStdinTerminal === true || environment.stderrTerminal === true) && !isPipeline(environment);
}
