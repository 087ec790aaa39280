/** Opens the commit that the user's changes start from, and the workspaces that are kept until that commit changes. */
import type { ChangeBase } from "../../../shared/changeBase.ts";
import {
  findBaseOfRepository,
  listCommittedFiles,
  openRevision,
  type Revision,
  toMountPath,
} from "../../io/files/public.ts";
import { openServiceWorkspaces, type WorkspaceOptions } from "../../repositoryPlan/planner/public.ts";
import { isInputIn, readTexts, type TextsByPath, UnreadableInputError } from "./changedTexts.ts";
import { type KeptWorkspace, keepWorkspace } from "./keptWorkspace.ts";
import { withSavedObjectsOf } from "./oldProblems.ts";

/** The state that is kept between plans for as long as the user's changes start from the same commit. */
export interface Baseline {
  readonly commit: string;
  /** `files` are the input files in the commit, and `texts` holds the text of each file that could be read. */
  readonly files: ReadonlySet<string>;
  readonly texts: TextsByPath;
  readonly head: KeptWorkspace;
  readonly base: KeptWorkspace;
  /** The changed files as the head's indexes last saw them. */
  states: TextsByPath;
  /** Whether the kept renderings were made for a comparison with the cluster or with the base. */
  renderedFor?: BaselineKind;
}

/** What the changes are compared with. */
export type BaselineKind = "cluster" | "base";

/**
 * Records whether the changes are compared with the cluster or with the base. If that choice has switched, drops the
 * renderings that depend on the cluster, since they may contain values that were looked up there.
 */
export function renderFor(baseline: Baseline, reference: BaselineKind): void {
  if ((baseline.renderedFor ?? reference) !== reference)
    for (const side of [baseline.head, baseline.base]) side.forgetRenderings(true);
  baseline.renderedFor = reference;
}

type OpenedBase = { readonly base: ChangeBase } & ({ readonly revision: Revision } | { readonly problem: string });

/**
 * Opens the merge base of HEAD and the branch that it will be merged into. Undefined if the repository has no commit.
 */
export async function openEditorBase(
  root: string,
  { settings, disk, catalog }: WorkspaceOptions,
): Promise<OpenedBase | undefined> {
  const gitRequest = { roots: disk.roots, env: catalog?.env ?? process.env };
  const chosenRef = settings["changes.base"];
  const base: ChangeBase | undefined =
    chosenRef === "" ? await findBaseOfRepository(root, gitRequest) : { ref: chosenRef };
  if (base === undefined) return undefined;
  const revision = await openRevision(root, base.ref, { ...gitRequest, isMergeBase: true });
  return "problem" in revision ? { base, ...revision } : { base, revision };
}

/**
 * Whether a baseline is still valid for a revision. The base's unchanged files are read from the working tree, so a
 * file that was saved during that read has given the baseline a wrong text.
 */
export async function holdsFor(
  { commit, files, texts }: Baseline,
  revision: Revision,
  changedInputs: readonly string[],
): Promise<boolean> {
  if (commit !== revision.commit) return false;
  const committedTexts = await readTexts(changedInputs, (file) => toMountPath(revision, file));
  return changedInputs.every((file) => !files.has(file) || committedTexts.get(file) === texts.get(file));
}

export async function listBaseInputs(
  { root, commit }: Revision,
  options: WorkspaceOptions,
): Promise<readonly string[]> {
  const { roots } = options.disk;
  const committedFiles = await listCommittedFiles(root, commit, { roots, env: options.catalog?.env ?? process.env });
  if (committedFiles === undefined) throw new UnreadableInputError(`git could not list the files of ${commit}`);
  return committedFiles.filter((file) => isInputIn(roots, file));
}

export async function openBaseline(
  revision: Revision,
  options: WorkspaceOptions,
  inputFiles: readonly string[],
): Promise<Baseline> {
  const { head, openRevisionWorkspace } = openServiceWorkspaces(options);
  const base = await keepWorkspace(withSavedObjectsOf(openRevisionWorkspace(revision), head));
  const texts = await readTexts(inputFiles, (file) => toMountPath(revision, file));
  return {
    commit: revision.commit,
    files: new Set(inputFiles),
    texts,
    head: await keepWorkspace(head),
    base,
    states: new Map(),
  };
}
