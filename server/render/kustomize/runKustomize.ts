/** The user's own `kubectl kustomize`, or `kustomize`, on copies of ours. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { documentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { findProgramOutside } from "../../files/findProgram.ts";
import { type IsolationOptions, inPrivateFolder, lastError, runIsolated, whatHappened } from "../runIsolated.ts";
import type { Copy } from "./copies.ts";

/** The objects as kustomize prints them, or why there are none. */
export type Built = { readonly objects: readonly Value[] } | { readonly problem: string; readonly isMissing: boolean };

export interface Kustomize {
  build(copy: Copy): Promise<Built>;
}

/** Both copies of a kustomization at once. */
const turns = createSemaphore(2);

const programs: readonly (readonly [program: string, command: string])[] = [
  ["kubectl", "kustomize"],
  ["kustomize", "build"],
];

export function createKustomize({ roots, env = process.env, maxMs }: IsolationOptions): Kustomize {
  return {
    build: (copy) =>
      turns.run(async () => {
        const built = await inPrivateFolder(copy.files, (folder) => run(folder, copy.folder));
        return "unusable" in built ? { problem: built.unusable, isMissing: true } : built;
      }),
  };

  async function run(folder: string, layer: string): Promise<Built> {
    let last: Built = { problem: "neither kubectl nor kustomize was found in PATH", isMissing: true };
    for (const [name, command] of programs) {
      const program = findProgramOutside(name, roots, env);
      if (program === undefined) continue;
      const { output, said, exitCode, failure } = await runIsolated(program, [command, layer], folder, maxMs);
      if (exitCode === 0 && failure === undefined) return { objects: documentsAsKubectl(output.toString("utf8")).documents };
      // A program that does not know kustomizations says so at once; one that does may be right about this one.
      last = { problem: `${name} ${whatHappened(failure, maxMs) ?? lastError(said)}`, isMissing: failure !== undefined };
      if (failure === undefined && /\berror: |^Error: /im.test(said) && !/unknown command/.test(said)) return last;
    }
    return last;
  }
}
