/** Plans a commit as `check` does, in this process. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Plan } from "../../server/applyPlan/types/plan.ts";
import { checkCommand } from "../../server/cli/commands/check.ts";
import { chooseExitCode } from "../../server/cli/exitCode.ts";
import type { CheckOptions } from "../../server/cli/flags/arguments.ts";
import { parseCommandLine } from "../../server/cli/flags/program.ts";
import { planInputs } from "../../server/cli/inputs/planInputs.ts";
import { type CliEnvironment, exitCodes } from "../../server/cli/model.ts";
import type { Cluster } from "../../server/io/cluster/ports.ts";
import { toolPathEnvVariables } from "../../server/io/files/programs/findTool.ts";
import { withFiles } from "./folders.ts";
import { printGitDirectory } from "./gitRepository.ts";
import type { Commit } from "./model.ts";

export interface Prediction {
  readonly plans: readonly Plan[];
  /** That of `--fail-on error`, which says whether the apply fails. A loss of data is compared by its objects. */
  readonly exitCode: number;
  readonly stderr: string;
}

/** The cluster that a commit is planned against, and the programs that render it. */
export interface PlanningContext {
  readonly cluster: Cluster;
  readonly kubeconfig: string;
  readonly kubectl: string;
  readonly helm: string | undefined;
}

/** Runs `work` in a checkout of the commit, with the environment of a command line. */
export function withCheckout<T>(
  { files, repository }: Commit,
  { cluster, kubeconfig, kubectl, helm }: PlanningContext,
  print: (text: string) => void,
  work: (environment: CliEnvironment, clusterFlags: readonly string[]) => Promise<T>,
): Promise<T> {
  const gitFiles = Object.entries(repository ? printGitDirectory(repository, files, "clone") : { config: "" });
  return withFiles(
    { ...files, ...Object.fromEntries(gitFiles.map(([name, content]) => [join(".git", name), content])) },
    (cwd) => {
      for (const folder of Object.keys(repository?.submodules ?? {})) mkdirSync(join(cwd, folder), { recursive: true });
      return work(
        {
          cwd,
          variables: {
            PATH: repository ? process.env.PATH : "",
            [toolPathEnvVariables.kubectl]: kubectl,
            [toolPathEnvVariables.helm]: helm,
          },
          isStdoutTerminal: false,
          stdout: print,
          stderr: print,
          stdin: async () => Buffer.alloc(0),
          now: Date.now,
          cluster: async () => ({ ...cluster, dispose: () => undefined }),
          version: () => "0.0.0",
        },
        ["--kubeconfig", kubeconfig],
      );
    },
  );
}

/** Stops short of printing, because no report holds both the verdicts and each object's values and owners. */
export function predict(commit: Commit, context: PlanningContext): Promise<Prediction> {
  const texts: string[] = [];
  return withCheckout(
    commit,
    context,
    (text) => texts.push(text),
    async (environment, clusterFlags) => {
      const invocation = parseCommandLine(["check", ...commit.checkArguments, ...clusterFlags], [checkCommand]);
      if (invocation.kind !== "run")
        throw new Error(`check refuses ${commit.checkArguments.join(" ")}: ${JSON.stringify(invocation)}`);
      const options = invocation.options as CheckOptions;
      const run = await planInputs(options, environment, { states: true, isForReport: true });
      return {
        plans: run?.plans ?? [],
        exitCode: run ? chooseExitCode(run, { ...options, failOn: "error" }) : exitCodes.usage,
        stderr: texts.join(""),
      };
    },
  );
}
