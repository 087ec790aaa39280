import type { UnitRule } from "../rule.ts";

/**
 * A manifest lies beside a kustomization that does not list it, or its entry is commented out. kustomize never reads
 * it, so it is not checked. The same holds for a folder whose entry is commented out, and for what a Flux or Argo CD
 * object in such a file would deploy.
 *
 * With `--base`, it also holds for a subfolder that the kustomization above it does not list, and for what looks like a
 * static Pod.
 *
 * It is reported for files that are found in a folder. A file that you name with `-f` is checked.
 *
 * What to do: list the file if it should be applied, or delete it.
 */
export const unusedFile: UnitRule = {
  code: "unused-file",
  severity: "information",
};
