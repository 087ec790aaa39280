/** Applies the read policy to a command line's inputs, and accounts for the files that it refuses. */

import path from "node:path";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { assemblePlan, createUnrenderedGap, listFindings } from "../../applyPlan/plan/public.ts";
import type { InputFileText, Plan } from "../../applyPlan/types/public.ts";
import { createRefusedFileUnit } from "../../desiredState/catalog/public.ts";
import {
  findInputRefusal,
  findReadRefusal,
  findRepositoryRoot,
  getErrorCode,
  isKnownToBeAllowed,
  listFolderAndAncestors,
  type ReadRefusal,
  type Revision,
} from "../../io/files/public.ts";
import type { CliEnvironment } from "../model.ts";
import { describeUnreadable } from "./inputs.ts";

interface ScreenedInputs {
  readonly inputs: readonly InputFileText[];
  readonly problems: readonly string[];
  /**
   * The files that were found in a folder and that the read policy refuses. A refused file that the user named directly
   * is reported in `problems` instead.
   */
  readonly refused: readonly ReadRefusal[];
}

/**
 * Reports a problem if the repository to compare is reached through a symbolic link that the read policy refuses. A
 * change can replace an input folder with a link to another repository, and that repository would then be compared by
 * mistake.
 */
export async function listLinkedRootProblems({ root }: Revision, { cwd }: CliEnvironment): Promise<readonly string[]> {
  const refusal = await findReadRefusal(root, { root: findRepositoryRoot(cwd) ?? root }).catch(() => undefined);
  return refusal?.cause === "link" ? [describeUnreadable(path.relative(cwd, root), refusal.message)] : [];
}

/**
 * Sorts input files into those that the read policy allows and those that it refuses. Pass `isUserSupplied` if the user
 * chose the paths, which allows files that Git ignores (see `ReadScope`).
 */
export async function screenInputs(files: readonly InputFileText[], isUserSupplied = false): Promise<ScreenedInputs> {
  const inputs: InputFileText[] = [];
  const problems: string[] = [];
  const refused: ReadRefusal[] = [];
  for (const input of files) {
    const { name, path: file, isNamed, text } = input;
    const refusal =
      file === undefined || isKnownToBeAllowed(file)
        ? undefined
        : await findInputRefusal(file, isUserSupplied).catch(getErrorCode);
    if (file === undefined || refusal === undefined) inputs.push(input);
    else if (typeof refusal === "string") problems.push(describeUnreadable(name, refusal));
    else if (isNamed || isUserSupplied)
      problems.push(describeUnreadable(name, `${refusal.message}. ${refusal.nextStep}`));
    // Report a file that Git ignores only if it looks like a manifest. Most such files, as in node_modules, would not
    // have been checked anyway.
    else if (refusal.cause !== "ignored" || couldBeManifest(text)) refused.push(refusal);
  }
  return { inputs, problems, refused };
}

/**
 * Creates a plan that reports each refused file as not checked, unless an apply unit that reads the file has already
 * reported it. With a `base`, the plan is marked as unaffected if the file is not part of the change. A file that Git
 * ignores is never part of the change.
 */
export function planRefusedInputs(
  refused: readonly ReadRefusal[],
  plans: readonly Plan[],
  repositoryRoots: readonly string[],
  base: Revision | undefined,
): readonly Plan[] {
  if (refused.length === 0) return [];
  const reports = [...plans.flatMap(({ gaps }) => gaps), ...listFindings(plans)];
  const reportedFiles = new Set(reports.map(({ refusedFile }) => refusedFile));
  const changedFiles = new Set(base?.changedFiles);
  return refused.flatMap((refusal) => {
    if (reportedFiles.has(refusal.file)) return [];
    const unit = createRefusedFileUnit(refusal.file, refusal, repositoryRoots);
    const isUnaffected =
      base !== undefined && !listFolderAndAncestors(refusal.file).some((target) => changedFiles.has(target));
    return { ...assemblePlan(unit, [{ gaps: [createUnrenderedGap(unit)] }]), ...(isUnaffected && { isUnaffected }) };
  });
}
