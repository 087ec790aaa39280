/** Runs the user's `kubectl kustomize` or `kustomize` on a sanitized copy. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { findTool, type ToolName, toolVariables } from "../../files/findTool.ts";
import { describeLastError, describeProgramFailure, type IsolationOptions, runIsolated, withPrivateFolder } from "../runIsolated.ts";
import type { Copy } from "./copies.ts";
import { findRootCause } from "./errorText.ts";

/** The objects as kustomize prints them, or why there are none. */
export type KustomizeOutput = { readonly objects: readonly Value[] } | { readonly problem: string; readonly isMissing: boolean };

export interface Kustomize {
  build(copy: Copy): Promise<KustomizeOutput>;
}

export function createKustomize(options: IsolationOptions): Kustomize {
  const { env = process.env, maxMs } = options;
  const names: readonly ToolName[] = env[toolVariables.kustomize] ? ["kustomize"] : ["kubectl", "kustomize"];
  return {
    async build(copy) {
      const built = await withPrivateFolder(copy.files, (folder) => run(folder, copy.folder));
      return "unusable" in built ? { problem: built.unusable, isMissing: true } : built;
    },
  };

  async function run(folder: string, layer: string): Promise<KustomizeOutput> {
    const advice = `install one, or name it in ${toolVariables.kubectl} or the setting fieldOwnership.tools.kubectl`;
    let last: KustomizeOutput = { problem: `neither kubectl nor kustomize was found in PATH: ${advice}`, isMissing: true };
    for (const name of names) {
      const tool = await findTool(name, options);
      if ("problem" in tool) {
        if (tool.isConfigured) return { problem: tool.problem, isMissing: true };
        continue;
      }
      const { output, stderr, exitCode, failure } = await runIsolated(
        tool,
        [name === "kubectl" ? "kustomize" : "build", layer],
        folder,
        options,
      );
      if (exitCode === 0 && failure === undefined) return { objects: readDocumentsAsKubectl(output.toString("utf8")).documents };
      last = {
        problem: `${name} ${describeProgramFailure(failure, maxMs) ?? describeLastError(findRootCause(stderr))}`,
        isMissing: failure !== undefined,
      };
      // An error about the kustomization itself would be the same with the other program.
      if (failure === undefined && /\berror: |^Error: /im.test(stderr) && !/unknown command/.test(stderr)) return last;
    }
    return last;
  }
}
