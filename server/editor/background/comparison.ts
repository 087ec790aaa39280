/**
 * Plans the changes in one repository as `check --changed-since` does, or without live objects as `check --base` does. The indexes, the
 * renderers' caches and the predictions are kept between plans, so that an edit costs only what it reaches.
 */
import { setImmediate } from "node:timers/promises";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { createOwnershipService } from "../../commit/planner/ownershipService.ts";
import { createPredictionCache } from "../../commit/planner/predictionCache.ts";
import { openServiceWorkspaces, type WorkspaceOptions } from "../../commit/planner/workspaces.ts";
import { createUnknownCluster } from "../../commit/simulation/unknownCluster.ts";
import { isWithin } from "../../io/files/findFiles.ts";
import { findBaseRef, listCommittedFiles } from "../../io/files/git/changeBase.ts";
import { openRevision, type Revision } from "../../io/files/git/revision.ts";
import { toMountPath } from "../../io/files/mounts.ts";
import type { ResolvedProjectConfig } from "../../io/files/projectConfig.ts";
import { selectListedFiles } from "../../unit/plan/openChanges.ts";
import type { Plan, PlanOptions, PredictionCache } from "../../unit/types/plan.ts";
import {
  describeStates,
  explainSkippedInput,
  findUnsavedTexts,
  isInputIn,
  readTexts,
  type TextsByPath,
  toInputs,
  UnreadableInputError,
} from "./changedTexts.ts";
import { type KeptWorkspace, keepWorkspace } from "./keptWorkspace.ts";
import type { ChangesQueries, Comparison } from "./model.ts";
import { classifyInSlices, yieldToTyping } from "./yielding.ts";

export interface ComparisonRequest {
  readonly options: WorkspaceOptions;
  readonly openTexts: TextsByPath;
  readonly mayDiskHaveChanged: boolean;
  hasLiveObjects(file: string, rules: ResolvedProjectConfig | undefined): Promise<boolean>;
  /** Called if the last plan turns out not to hold. */
  onOutdated(): void;
  readonly signal: AbortSignal;
}

export interface ComparisonPlanner extends Pick<ChangesQueries, "planUnit"> {
  /** Undefined if Git has no commit to compare with. Calls must not overlap. */
  plan(request: ComparisonRequest): Promise<Comparison | undefined>;
  /** Does the reading that the first edit of an open manifest would wait for. It must not overlap with `plan`. */
  prepare(options: WorkspaceOptions, openTexts: TextsByPath): Promise<void>;
  /** See `KeptWorkspace.forgetRenderings`. */
  forgetPredictions(isOnlyCluster: boolean): void;
  dispose(): void;
}

/** What holds as long as the changes start from the same commit. */
interface Baseline {
  readonly commit: string;
  /** The commit's inputs, and the texts of those that could be read. */
  readonly files: ReadonlySet<string>;
  readonly texts: TextsByPath;
  readonly head: KeptWorkspace;
  readonly base: KeptWorkspace;
  /** The changed files as the head's indexes last saw them. */
  states: TextsByPath;
}

const maxChangedInputs = 5_000;
/** A larger repository is not read on the chance of an edit. */
const maxPreparedInputs = 5_000;
const readsSimulatedReleases: PlanOptions = { readReleases: { onRead: () => undefined, onProblem: () => undefined } };

export function createComparisonPlanner(root: string): ComparisonPlanner {
  let baseline: Baseline | undefined;
  let onDisk: { readonly ref: string; readonly revision: Revision; readonly unsavedNames: string } | undefined;
  let predictions: { readonly cache: PredictionCache; readonly scope: string } | undefined;
  let last: { readonly comparison: Comparison; readonly planUnit: ChangesQueries["planUnit"]; dispose(): void } | undefined;
  let isLastValid = false;

  function forgetLast(): void {
    last?.dispose();
    last = undefined;
  }

  async function plan(request: ComparisonRequest): Promise<Comparison | undefined> {
    const { options, openTexts } = request;
    let empty: Comparison = { ref: "the base", isSimulated: false, changedFiles: [], plans: [] };
    try {
      const unsavedTexts = await findUnsavedTexts(new Map([...openTexts].filter(([file]) => isWithin(file, root))));
      const unsavedNames = [...unsavedTexts.keys()].join("\n");
      // Git need not be asked again while the user goes on typing in the same files.
      if (onDisk === undefined || request.mayDiskHaveChanged || unsavedNames === "" || unsavedNames !== onDisk.unsavedNames) {
        const found = await openBase(root, options);
        onDisk?.revision.close();
        onDisk = undefined;
        if (found === undefined || "problem" in found) return found && { ...empty, ...found };
        onDisk = { ...found, unsavedNames };
      }
      const { ref, revision } = onDisk;
      empty = { ...empty, ref };
      const opened = { ...revision, changedFiles: [...new Set([...revision.changedFiles, ...unsavedTexts.keys()])].sort() };
      const changedFiles = opened.changedFiles.filter((file) => options.disk.roots.some((folder) => isWithin(file, folder)));
      if (changedFiles.length === 0) {
        forgetLast();
        return empty;
      }
      const changedInputs = changedFiles.filter((file) => isInputIn(options.disk.roots, file));
      if (changedInputs.length > maxChangedInputs)
        return { ...empty, problem: `more than ${maxChangedInputs} manifests differ from ${ref}` };
      const changedTexts = new Map([...(await readTexts(changedInputs)), ...unsavedTexts]);
      const states = await describeStates(opened.changedFiles, changedTexts);
      if (baseline === undefined || !(await holdsFor(baseline, opened, changedInputs))) {
        request.onOutdated();
        baseline = await openBaseline(opened, options, await listBaseInputs(opened, options));
        [predictions, isLastValid] = [undefined, false];
      }
      const { states: formerStates, head, texts } = baseline;
      const touchedFiles = [...new Set([...formerStates.keys(), ...states.keys()])].filter(
        (file) => formerStates.get(file) !== states.get(file),
      );
      if (touchedFiles.length === 0 && isLastValid && last !== undefined) return { ...last.comparison, ref };
      request.onOutdated();
      forgetLast();
      baseline.states = states;
      predictions?.cache.invalidate(touchedFiles);
      const isManifest = (file: string): boolean =>
        changedTexts.has(file) && (formerStates.has(file) ? !formerStates.get(file)?.startsWith("\0") : texts.has(file));
      await head.update({ touchedFiles, isRearranged: !touchedFiles.every(isManifest), unsavedTexts });
      return await planAffectedUnits(request, { ...empty, changedFiles }, baseline, opened, changedTexts);
    } catch (error) {
      if (error instanceof UnreadableInputError) return { ...empty, problem: error.message };
      throw error;
    }
  }

  async function planAffectedUnits(
    { options, hasLiveObjects, signal }: ComparisonRequest,
    { ref, changedFiles }: Comparison,
    { head, base, texts }: Baseline,
    opened: Revision,
    changedTexts: TextsByPath,
  ): Promise<Comparison> {
    isLastValid = true;
    await head.files.refresh(changedFiles);
    const isSimulated = !(await someAsync(changedFiles, (file) => hasLiveObjects(file, head.files.getRules(file))));
    if (isSimulated && !opened.isComplete) throw new UnreadableInputError(`this partial clone lacks the files of ${ref}`);
    const simulation: Partial<WorkspaceOptions> = {
      settings: { ...options.settings, "cluster.connect": "auto" },
      cluster: async () => createUnknownCluster(ref),
    };
    const service = createOwnershipService(yieldToTyping(head, signal), {
      ...options,
      ...(isSimulated && simulation),
      openRevisionWorkspace: () => yieldToTyping(base, signal),
    });
    try {
      signal.throwIfAborted();
      const changed = new Set(changedFiles);
      const inputs = toInputs([...[...texts].filter(([file]) => !changed.has(file)), ...changedTexts]);
      const baseInputs = toInputs([...texts].map(([file, text]) => [toMountPath(opened, file), text]));
      await classifyInSlices(head, inputs, signal);
      const units = await service.findUnits(inputs, {
        whole: true,
        base: { revision: opened, inputs: baseInputs, only: undefined, isSimulated, keepsUnaffected: false },
      });
      signal.throwIfAborted();
      // What a unit sees of the base depends on which other units are affected, and a new file can join any unit.
      const scope = JSON.stringify([isSimulated, units.map(({ id }) => id), changedFiles, changedTexts.size]);
      if (predictions?.scope !== scope) predictions = { scope, cache: createPredictionCache() };
      const { cache } = predictions;
      async function analyze(planOptions: PlanOptions, onlyUnitId?: string): Promise<readonly Plan[]> {
        const plans: Plan[] = [];
        const reuse = { cache, ...(onlyUnitId !== undefined && { onlyUnitId }) };
        for await (const unitPlan of service.analyze(units, { ...planOptions, ...(isSimulated && readsSimulatedReleases) }, reuse)) {
          if (!unitPlan.isUnaffected) plans.push(service.applyScope(unitPlan));
          // Yield to the event loop, so that keystrokes are answered.
          await setImmediate();
        }
        return plans;
      }
      // The plan stops between units. A signal would also cut predictions short, which could then not be kept.
      const plans = await analyze({ onProgress: () => signal.throwIfAborted() });
      const skippedFiles = changedFiles.flatMap((file) => {
        const reason = explainSkippedInput(options.disk.roots, file, changedTexts.get(file) ?? texts.get(file));
        const isCovered = (): boolean =>
          head.files.getRole(file).kind === "savedLive" || plans.some((one) => one.texts.files.includes(file));
        return reason === undefined || isCovered() ? [] : { file, reason };
      });
      const skipped = new Set(skippedFiles.map(({ file }) => file));
      const accounts = await service.accountForFiles({ plans, isInScope: (file) => changed.has(file) && !skipped.has(file) });
      const comparison = { ref, isSimulated, changedFiles, plans, skippedFiles, uncheckedFiles: selectListedFiles(accounts) };
      last = { comparison, planUnit: async (id, planOptions) => (await analyze(planOptions, id))[0], dispose: service.dispose };
      return comparison;
    } catch (error) {
      service.dispose();
      throw error;
    }
  }

  return {
    plan,
    planUnit: async (unitId, options) =>
      last?.comparison.plans.some(({ unit }) => unit.id === unitId) ? last.planUnit(unitId, options) : undefined,
    async prepare(options, openTexts) {
      const openFiles = [...openTexts].flatMap(([file, text]) => (isWithin(file, root) && couldBeManifest(text) ? file : []));
      if (baseline !== undefined || onDisk?.revision.changedFiles.length !== 0 || openFiles.length === 0) return;
      const { revision } = onDisk;
      const inputFiles = await listBaseInputs(revision, options);
      if (inputFiles.length > maxPreparedInputs) return;
      const prepared = await openBaseline(revision, options, inputFiles);
      const toBase = (file: string): string => toMountPath(revision, file);
      await prepared.head.prepare(prepared.texts, openFiles);
      await prepared.base.prepare(new Map([...prepared.texts].map(([file, text]) => [toBase(file), text])), openFiles.map(toBase));
      // The base was read from the working tree, so a file that was saved meanwhile spoils it.
      const current = await openBase(root, options);
      if (current === undefined || "problem" in current) return;
      current.revision.close();
      if (current.revision.commit === revision.commit && current.revision.changedFiles.length === 0) baseline = prepared;
    },
    forgetPredictions(isOnlyCluster) {
      [predictions, isLastValid] = [undefined, false];
      baseline?.head.forgetRenderings(isOnlyCluster);
      baseline?.base.forgetRenderings(isOnlyCluster);
    },
    dispose() {
      forgetLast();
      onDisk?.revision.close();
    },
  };
}

/** Opens the merge base of HEAD and the branch that it will be merged into. Undefined if the repository has no commit. */
async function openBase(root: string, { settings, disk, catalog }: WorkspaceOptions) {
  const gitRequest = { roots: disk.roots, env: catalog?.env ?? process.env };
  const ref = settings["changes.base"] || (await findBaseRef(root, gitRequest));
  if (ref === undefined) return undefined;
  const revision = await openRevision(root, ref, { ...gitRequest, isMergeBase: true });
  return "problem" in revision ? { ref, ...revision } : { ref, revision };
}

/** The base is read from the working tree where that had not changed, so a file that changed during the reading spoils the baseline. */
async function holdsFor({ commit, files, texts }: Baseline, revision: Revision, changedInputs: readonly string[]): Promise<boolean> {
  if (commit !== revision.commit) return false;
  const committedTexts = await readTexts(changedInputs, (file) => toMountPath(revision, file));
  return changedInputs.every((file) => !files.has(file) || committedTexts.get(file) === texts.get(file));
}

async function listBaseInputs({ root, commit }: Revision, options: WorkspaceOptions): Promise<readonly string[]> {
  const { roots } = options.disk;
  const committedFiles = await listCommittedFiles(root, commit, { roots, env: options.catalog?.env ?? process.env });
  if (committedFiles === undefined) throw new UnreadableInputError(`git could not list the files of ${commit}`);
  return committedFiles.filter((file) => isInputIn(roots, file));
}

async function openBaseline(revision: Revision, options: WorkspaceOptions, inputFiles: readonly string[]): Promise<Baseline> {
  const { head, openRevisionWorkspace } = openServiceWorkspaces(options);
  const base = await keepWorkspace(openRevisionWorkspace(revision));
  const texts = await readTexts(inputFiles, (file) => toMountPath(revision, file));
  return { commit: revision.commit, files: new Set(inputFiles), texts, head: await keepWorkspace(head), base, states: new Map() };
}

async function someAsync<Item>(items: readonly Item[], test: (item: Item) => Promise<boolean>): Promise<boolean> {
  for (const item of items) if (await test(item)) return true;
  return false;
}
