/** Tells the exports that the user wants checked or cleaned from the dumps that lie among the manifests. */

import path from "node:path";
import { hasManagedFields, readSavedDocuments } from "../../../shared/manifest/savedDocuments.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";

/** Naming a folder that holds nothing but exports is as good as naming each. */
export function nameFolderOfExports(inputs: readonly InputFileText[]): readonly InputFileText[] {
  return inputs.some(({ isNamed }) => !isNamed) && areOnlyExports(inputs)
    ? inputs.map((input) => ({ ...input, isNamed: true }))
    : inputs;
}

/** Whether `-f` and `--live` name the same exports, so that there is no manifest which they could be the dump for. */
export function isOwnDump(options: CheckOptions, inputs: readonly InputFileText[], cwd: string): boolean {
  const { live, inputs: names } = options;
  if (live === undefined || names.length === 0) return false;
  return names.every((name) => path.resolve(cwd, name) === path.resolve(cwd, live)) && areOnlyExports(inputs);
}

function areOnlyExports(inputs: readonly InputFileText[]): boolean {
  return (
    inputs.length > 0 &&
    inputs.every(
      ({ isNamed, isInNamedFolder, text }) => (isNamed || isInNamedFolder) && text.includes("managedFields"),
    ) &&
    inputs.every(({ text }) => readSavedDocuments(text).objects.some(hasManagedFields))
  );
}
