/** Applies the read policy to a command line's inputs, and accounts for the files that it refuses. */

import path from "node:path";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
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
import { createRefusedFileUnit } from "../../repository/catalog/public.ts";
import { assemblePlan, createUnrenderedGap, listFindings } from "../../unit/plan/public.ts";
import type { InputFileText, Plan } from "../../unit/types/public.ts";
import type { CliEnvironment } from "../model.ts";
import { describeUnreadable } from "./inputs.ts";

interface RefusedInput extends ReadRefusal {
  readonly file: string;
}

interface ScreenedInputs {
  readonly inputs: readonly InputFileText[];
  readonly problems: readonly string[];
  /** The refused files that were found in a folder. One that was named is among the problems instead. */
  readonly refused: readonly RefusedInput[];
}

/**
 * A change can replace a named folder with a link to another repository, which would then be taken for the one to
 * compare.
 */
export async function listLinkedRootProblems({ root }: Revision, { cwd }: CliEnvironment): Promise<readonly string[]> {
  const refusal = await findReadRefusal(root, { root: findRepositoryRoot(cwd) ?? root }).catch(() => undefined);
  return refusal?.cause === "link" ? [describeUnreadable(path.relative(cwd, root), refusal.message)] : [];
}

/** `isUserSupplied` is as in `ReadScope`. */
export async function screenInputs(files: readonly InputFileText[], isUserSupplied = false): Promise<ScreenedInputs> {
  const inputs: InputFileText[] = [];
  const problems: string[] = [];
  const refused: RefusedInput[] = [];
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
    // Most ignored files, such as those in node_modules, would not have been checked anyway.
    else if (refusal.cause !== "ignored" || couldBeManifest(text)) refused.push({ ...refusal, file });
  }
  return { inputs, problems, refused };
}

/**
 * Creates a plan with a gap for each refused file, unless a unit that reads the file has reported it. With a `base`, a
 * file that is no part of the change, as an ignored one never is, counts as unaffected.
 */
export function planRefusedInputs(
  refused: readonly RefusedInput[],
  plans: readonly Plan[],
  repositoryRoots: readonly string[],
  base: Revision | undefined,
): readonly Plan[] {
  if (refused.length === 0) return [];
  const gapReasons = plans.flatMap(({ gaps }) => gaps.map(({ reason }) => reason));
  const reported = new Set([...gapReasons, ...listFindings(plans).map(({ detail }) => detail)]);
  const changedFiles = new Set(base?.changedFiles);
  return refused.flatMap((refusal) => {
    if (reported.has(refusal.message)) return [];
    const unit = createRefusedFileUnit(refusal.file, refusal, repositoryRoots);
    const isUnaffected =
      base !== undefined && !listFolderAndAncestors(refusal.file).some((target) => changedFiles.has(target));
    return { ...assemblePlan(unit, [{ gaps: [createUnrenderedGap(unit)] }]), ...(isUnaffected && { isUnaffected }) };
  });
}
