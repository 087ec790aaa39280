/**
 * Opens the Git revision given by `--base` or `--changed-since`, and reads the command line's inputs as they were in
 * that revision.
 */

import path from "node:path";
import { isAddress } from "../../../shared/util/address.ts";
import type { BaseOfChange } from "../../applyPlan/types/public.ts";
import {
  confineReads,
  createIgnoreLookup,
  findRepositoryRoot,
  isWithin,
  listSubmodules,
  openRevision,
  pathExistsSync,
  toMountPath,
  toWorkingTreePath,
} from "../../io/files/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { describeUnreadable } from "./inputs.ts";
import { findMergeTarget } from "./mergeCommit.ts";
import { expandArguments, splitAtCommas } from "./pathArguments.ts";
import { readCheckInputs } from "./subject.ts";

interface OpenBase extends BaseOfChange {
  /** The revision as messages name it. */
  readonly name: string;
  /**
   * Whether the same read error also occurs in the base revision. Only files that were found by listing a folder count.
   */
  hadProblem(problem: string): boolean;
  /** Whether `-f` names the file or a folder that contains it. The file may since have been deleted. */
  isInScope(file: string): boolean;
  close(): void;
}

/** Merges the roots into one if they are a repository and its submodules, since a revision includes its submodules. */
export async function mergeSubmoduleRoots(roots: readonly string[], cwd: string): Promise<readonly string[]> {
  for (const root of roots.length > 1 ? [findRepositoryRoot(cwd) ?? cwd, ...roots] : []) {
    const { repositories } = await listSubmodules(root);
    if (roots.every((other) => repositories.has(other))) return [root];
  }
  return roots;
}

/**
 * Opens the base revision and reads its inputs. Returns undefined if neither `--base` nor `--changed-since` is given.
 * Until the caller closes the base, file reads are confined to the repository's content.
 */
export async function openBase(
  options: CheckOptions,
  repositoryRoots: readonly string[],
  environment: CliEnvironment,
): Promise<OpenBase | { readonly problem: string } | undefined> {
  const ref = options.base ?? options.changedSince;
  if (ref === undefined) return undefined;
  const fail = (problem: string) => ({
    problem: `${options.base === undefined ? "--changed-since" : "--base"}: ${problem}`,
  });
  const [root, ...otherRoots] = repositoryRoots;
  if (root === undefined || otherRoots.length > 0) return fail("the inputs must be files of one Git repository");
  const env = { ...process.env, ...environment.variables };
  const mergeTarget = await findMergeTarget(root, ref, env);
  const revision = await openRevision(root, mergeTarget ?? ref, { roots: [root], env, isMergeBase: true });
  if ("problem" in revision) return fail(revision.problem);
  if (options.base !== undefined && !revision.isComplete) {
    revision.close();
    return fail(
      `this partial clone lacks the files of ${ref}. Clone without a filter, or fetch them with "git diff ${revision.commit}"`,
    );
  }

  const { cwd } = environment;
  const toBasePath = (name: string): string =>
    name === "-" || isAddress(name) ? name : toMountPath(revision, path.resolve(cwd, name));
  const toBasePaths = (names: readonly string[]): readonly string[] =>
    names.flatMap((name) => splitAtCommas(name, cwd)).map(toBasePath);
  const { inputs, kustomize, helmfile, chart } = options;
  const baseOptions: CheckOptions = {
    ...options,
    inputs: toBasePaths(inputs),
    kustomize: kustomize && toBasePath(kustomize),
    ...(helmfile !== undefined && { helmfile: toBasePath(helmfile) }),
    chart: chart && {
      ...chart,
      folder: pathExistsSync(path.resolve(cwd, chart.folder)) ? toBasePath(chart.folder) : chart.folder,
      values: listExistingValues(toBasePaths(chart.values)),
      // The change may be the one that adds the post-renderer.
      postRenderer: chart.postRenderer && [toBasePath(chart.postRenderer)].find((folder) => pathExistsSync(folder)),
    },
  };
  // Read errors in the base are not reported: such an input is either new in the change, or was unreadable before.
  const subject = await readCheckInputs(baseOptions, { ...environment, cwd: toBasePath(cwd) });
  const isNewChart = baseOptions.chart?.folder !== chart?.folder && !pathExistsSync(baseOptions.chart?.folder ?? "");
  // A read error for a path that the user typed is reported even if the base revision has the same error. The base
  // names its files by their absolute paths.
  const formerProblems = new Set(
    subject.unreadable?.flatMap(({ name: file, reason }) => {
      const headFile = toWorkingTreePath(revision, file);
      if (headFile === file || baseOptions.inputs.length === 0 || baseOptions.inputs.includes(file)) return [];
      return [headFile, path.relative(cwd, headFile)].map((name) => describeUnreadable(name, reason));
    }),
  );
  // A pattern also names the files that it matches only in the base.
  const namedPaths = (await expandArguments([...inputs, ...baseOptions.inputs], cwd)).flatMap((name) =>
    name === "-" ? [] : toWorkingTreePath(revision, path.resolve(cwd, name)),
  );
  const endConfinement = confineReads(revision, createIgnoreLookup({ roots: [revision.root], env }, revision));
  return {
    revision,
    name: mergeTarget === undefined ? ref : `${mergeTarget.slice(0, 12)} (the target of this merge)`,
    hadProblem: (problem) => formerProblems.has(problem),
    isInScope: (file) =>
      namedPaths.some((named) =>
        options.recursive ? isWithin(file, named) : [file, path.dirname(file)].includes(named),
      ),
    inputs: isNewChart ? [] : subject.inputs,
    only: isNewChart ? undefined : subject.unit,
    isSimulated: options.base !== undefined,
    keepsUnaffected: options.changedSince === undefined,
    close() {
      endConfinement();
      revision.close();
    },
  };
}

/**
 * Drops the values files that do not exist in the base revision. A file that the change adds cannot have been passed to
 * the base's Helm release.
 */
function listExistingValues(files: readonly string[]): readonly string[] {
  return files.filter((file) => file === "-" || isAddress(file) || pathExistsSync(file));
}

export function describeSimulation(ref: string): string {
  return `Compared with ${ref}, not with a cluster: other managers' fields were not seen`;
}
