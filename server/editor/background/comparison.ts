import type { ChangeBase } from "../../../shared/changeBase.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { selectListedFiles } from "../../applyPlan/plan/public.ts";
import type { OwnershipService, Plan, PlanOptions, PredictionCache } from "../../applyPlan/types/public.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import { isWithin, type ResolvedProjectConfig, type Revision, toMountPath } from "../../io/files/public.ts";
import {
  createKeptSessions,
  createOwnershipService,
  createPredictionCache,
  type WorkspaceOptions,
} from "../../repositoryPlan/planner/public.ts";
import { createUnknownCluster } from "../../repositoryPlan/simulation/unknownCluster.ts";
import {
  type Baseline,
  type BaselineKind,
  holdsFor,
  listBaseInputs,
  openBaseline,
  openEditorBase,
  renderFor,
} from "./baseline.ts";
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
import { type ClusterFailures, createClusterFailures } from "./clusterFailures.ts";
import { addSupplements, findSupplements, hasCheckedObject, mayHideChange } from "./fallback.ts";
import { maxRenewedAgeMs } from "./liveReads.ts";
import type { ChangesQueries, RepositoryComparison } from "./model.ts";
import { markOldProblems } from "./oldProblems.ts";
import { analyzeInSlices, classifyInSlices, yieldToTyping } from "./yielding.ts";

export interface ComparisonRequest {
  readonly options: WorkspaceOptions;
  readonly openTexts: TextsByPath;
  readonly mayDiskHaveChanged: boolean;
  hasLiveObjects(file: string, rules: ResolvedProjectConfig | undefined): Promise<boolean>;
  /** Called if the last plan turns out to be outdated. */
  onOutdated(): void;
  /**
   * Provides an uncached client for retrying failed reads. `onChange` is called when a retry has a different result.
   */
  readonly recovery?: { loadCluster(): Promise<Cluster>; onChange(): void };
  readonly signal: AbortSignal;
}

export interface ComparisonPlanner extends Pick<ChangesQueries, "planUnit"> {
  /** Undefined if Git has no commit to compare with. Calls must not overlap. */
  plan(request: ComparisonRequest): Promise<RepositoryComparison | undefined>;
  /**
   * Reads the base revision in advance, so that the first edit of a manifest need not wait for that read. Must not run
   * at the same time as `plan`.
   */
  prepare(options: WorkspaceOptions, openTexts: TextsByPath): Promise<void>;
  /** See `KeptWorkspace.forgetRenderings`. */
  forgetPredictions(isOnlyCluster: boolean): void;
  dispose(): void;
}

/** The state of the files that one plan is about. */
interface Sides {
  readonly baseline: Baseline;
  readonly opened: Revision;
  readonly changedFiles: readonly string[];
  readonly changedTexts: TextsByPath;
  readonly ref: string;
}

interface Planned
  extends Pick<RepositoryComparison, "plans" | "isSimulated" | "clusterProblem">,
    Pick<OwnershipService, "accountForFiles"> {
  planUnit(unitId: string, options: PlanOptions): Promise<readonly Plan[]>;
}

const maxChangedInputs = 5_000;
/** In a repository with more inputs than this, the base is not read in advance. */
const maxPreparedInputs = 5_000;
const firstPatienceMs = 10_000;
const readsSimulatedReleases: PlanOptions = { readReleases: { scope: "all", passesCredentials: true } };

export function createComparisonPlanner(root: string): ComparisonPlanner {
  let baseline: Baseline | undefined;
  let onDisk: { readonly base: ChangeBase; readonly revision: Revision; readonly unsavedNames: string } | undefined;
  const predictions = new Map<BaselineKind, { readonly cache: PredictionCache; readonly scope: string }>();
  const sessionsByReference = { cluster: createKeptSessions(), base: createKeptSessions() };
  /** Set while one unsaved file is all that changes from plan to plan. Only then are sessions kept. */
  let typedFile: string | undefined;
  /** Frees the sessions once their live objects cannot be renewed any more. */
  const typingPause = setTimeout(dropSessions, maxRenewedAgeMs).unref();
  /** The reads that failed while the cached predictions were made. */
  let failures: ClusterFailures | undefined;
  /**
   * The changed files (joined by newlines) whose cluster is known to be down; undefined if there is no outage. Further
   * edits of the same files then do not wait for the cluster again.
   */
  let outageScope: string | undefined;
  let patienceMs = firstPatienceMs;
  let last: { readonly comparison: RepositoryComparison; readonly planUnit: Planned["planUnit"] } | undefined;
  /** The functions that dispose of the last plan's services and stop its retries. */
  const cleanUps: (() => void)[] = [];
  let isLastValid = false;

  function forgetLast(): void {
    for (const cleanUp of cleanUps.splice(0)) cleanUp();
    last = undefined;
  }

  function dropSessions(): void {
    for (const sessions of Object.values(sessionsByReference)) sessions.clear();
  }

  /** A session has read the other files once, and knows whether its file is saved. */
  function followTyping([file = "", otherFile]: readonly string[], unsavedTexts: TextsByPath): void {
    const nextFile = otherFile === undefined && unsavedTexts.has(file) ? file : undefined;
    if (nextFile !== typedFile) dropSessions();
    typedFile = nextFile;
    typingPause.refresh();
  }

  function forgetPredictions(isOnlyCluster: boolean): void {
    predictions.clear();
    dropSessions();
    isLastValid = false;
    // Remember a known outage if the only reason for this call is that cached live objects have expired. The background
    // retries will notice when the outage ends.
    if (!isOnlyCluster || outageScope === undefined) {
      failures = undefined;
      outageScope = undefined;
    }
    baseline?.head.forgetRenderings(isOnlyCluster);
    baseline?.base.forgetRenderings(isOnlyCluster);
  }

  async function plan(request: ComparisonRequest): Promise<RepositoryComparison | undefined> {
    const { options, openTexts } = request;
    if (request.mayDiskHaveChanged) for (const sessions of Object.values(sessionsByReference)) sessions.onDiskChange();
    let empty: RepositoryComparison = { ref: "the base branch", isSimulated: false, changedFiles: [], plans: [] };
    try {
      const unsavedTexts = await findUnsavedTexts(new Map([...openTexts].filter(([file]) => isWithin(file, root))));
      const unsavedNames = [...unsavedTexts.keys()].join("\n");
      // Git need not be asked again while the user goes on typing in the same files.
      if (
        onDisk === undefined ||
        request.mayDiskHaveChanged ||
        unsavedNames === "" ||
        unsavedNames !== onDisk.unsavedNames
      ) {
        const found = await openEditorBase(root, options);
        onDisk?.revision.close();
        onDisk = undefined;
        if (found === undefined || "problem" in found)
          return found && { ...empty, ...found.base, problem: found.problem };
        onDisk = { ...found, unsavedNames };
      }
      const { base, revision } = onDisk;
      const { ref } = base;
      empty = { ...empty, ...base };
      const opened = {
        ...revision,
        changedFiles: [...new Set([...revision.changedFiles, ...unsavedTexts.keys()])].sort(),
      };
      const changedFiles = opened.changedFiles.filter((file) =>
        options.disk.roots.some((folder) => isWithin(file, folder)),
      );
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
        forgetPredictions(true);
        baseline = await openBaseline(opened, options, await listBaseInputs(opened, options));
      }
      const { states: formerStates, head, texts } = baseline;
      const touchedFiles = [...new Set([...formerStates.keys(), ...states.keys()])].filter(
        (file) => formerStates.get(file) !== states.get(file),
      );
      if (touchedFiles.length === 0 && isLastValid && last !== undefined) return { ...last.comparison, ...base };
      request.onOutdated();
      forgetLast();
      baseline.states = states;
      followTyping(touchedFiles, unsavedTexts);
      for (const { cache } of predictions.values()) cache.invalidate(touchedFiles);
      const isManifest = (file: string): boolean =>
        changedTexts.has(file) &&
        (formerStates.has(file) ? !formerStates.get(file)?.startsWith("\0") : texts.has(file));
      await head.update({ touchedFiles, isRearranged: !touchedFiles.every(isManifest), unsavedTexts });
      return { ...(await planChanges(request, { baseline, opened, changedFiles, changedTexts, ref })), ...base };
    } catch (error) {
      if (error instanceof UnreadableInputError) return { ...empty, problem: error.message };
      throw error;
    }
  }

  async function planChanges(request: ComparisonRequest, sides: Sides): Promise<RepositoryComparison> {
    const { changedFiles, changedTexts, ref } = sides;
    const { head, texts } = sides.baseline;
    await head.files.refresh(changedFiles);
    try {
      const hasLiveObjects = await someAsync(changedFiles, (file) =>
        request.hasLiveObjects(file, head.files.getRules(file)),
      );
      const { planUnit, accountForFiles, ...result } = await (hasLiveObjects
        ? planWithFallback(request, sides)
        : planAgainst("base", request, sides));
      const { plans } = result;
      const skippedFiles = changedFiles.flatMap((file) => {
        const reason = explainSkippedInput(request.options.disk.roots, file, changedTexts.get(file) ?? texts.get(file));
        const isCovered = (): boolean =>
          head.files.getRole(file).kind === "savedLive" || plans.some((one) => one.texts.files.includes(file));
        return reason === undefined || isCovered() ? [] : { file, reason };
      });
      const changed = new Set(changedFiles);
      const skipped = new Set(skippedFiles.map(({ file }) => file));
      const accounts = await accountForFiles({ plans, isInScope: (file) => changed.has(file) && !skipped.has(file) });
      const comparison = { ...result, ref, changedFiles, skippedFiles, uncheckedFiles: selectListedFiles(accounts) };
      last = { comparison, planUnit };
      isLastValid = true;
      return comparison;
    } catch (error) {
      forgetLast();
      throw error;
    }
  }

  /** Plans against the cluster, and falls back to the base revision for the objects that could not be read. */
  async function planWithFallback(request: ComparisonRequest, sides: Sides): Promise<Planned> {
    const scope = sides.changedFiles.join("\n");
    // Forget the outage when other files have changed, since they may belong to another cluster.
    if (outageScope !== undefined && outageScope !== scope) forgetPredictions(false);
    // Double the timeout each time it expires, so that a cluster that is merely slow is read in the end.
    failures ??= createClusterFailures(patienceMs, () => (patienceMs *= 2));
    const { observe, getWorst, hasAnswer, isAbsent, retry } = failures;
    const { options, recovery } = request;
    const { cluster: loadCluster } = options;
    const observedOptions = { ...options, ...(loadCluster && { cluster: () => loadCluster().then(observe) }) };
    const live =
      outageScope === undefined
        ? await planAgainst("cluster", { ...request, options: observedOptions }, sides)
        : undefined;
    const failure = getWorst();
    const isUnseen = !hasAnswer() && !live?.plans.some(hasCheckedObject);
    const isDown = isUnseen && failure?.state !== "refused";
    if (live !== undefined && (failure === undefined || !(isDown || live.plans.some(mayHideChange)))) return live;

    if (recovery !== undefined) cleanUps.push(retry(recovery.loadCluster, recovery.onChange));
    if (live !== undefined && !sides.opened.isComplete) return live;
    if (isDown) outageScope = scope;
    const simulated = {
      ...(await planAgainst("base", request, sides)),
      ...(failure && { clusterProblem: failure.message }),
    };
    if (live === undefined || isUnseen) return simulated;
    const supplements = findSupplements(live.plans, simulated.plans, isAbsent);
    if (supplements.size === 0) return live;
    return {
      ...simulated,
      plans: addSupplements(live.plans, simulated.plans, supplements),
      accountForFiles: live.accountForFiles,
      async planUnit(unitId, planOptions) {
        const livePlans = supplements.get(unitId) === "whole" ? [] : await live.planUnit(unitId, planOptions);
        return addSupplements(
          livePlans,
          supplements.has(unitId) ? await simulated.planUnit(unitId, planOptions) : [],
          supplements,
        );
      },
    };
  }

  async function planAgainst(
    reference: BaselineKind,
    { options, signal }: ComparisonRequest,
    sides: Sides,
  ): Promise<Planned> {
    const { opened, changedFiles, changedTexts, ref } = sides;
    const { head, base, texts } = sides.baseline;
    const isSimulated = reference === "base";
    if (isSimulated && !opened.isComplete)
      throw new UnreadableInputError(`this partial clone lacks the files of ${ref}`);
    const simulation: Partial<WorkspaceOptions> = {
      settings: { ...options.settings, "cluster.connect": "auto" },
      cluster: async () => createUnknownCluster(ref),
    };
    const service = createOwnershipService(yieldToTyping(head, signal), {
      ...options,
      ...(isSimulated && simulation),
      keptSessions: sessionsByReference[reference],
      openRevisionWorkspace: () => yieldToTyping(base, signal),
    });
    cleanUps.push(service.dispose);
    signal.throwIfAborted();
    renderFor(sides.baseline, reference);
    const changed = new Set(changedFiles);
    const inputs = toInputs([...[...texts].filter(([file]) => !changed.has(file)), ...changedTexts]);
    const baseInputs = toInputs([...texts].map(([file, text]) => [toMountPath(opened, file), text]));
    await classifyInSlices(head, inputs, signal);
    const units = await service.findUnits(inputs, {
      whole: true,
      base: { revision: opened, inputs: baseInputs, only: undefined, isSimulated, keepsUnaffected: false },
    });
    signal.throwIfAborted();
    // Cached predictions are valid only for the same affected units and changed files: a unit's view of the base
    // depends on the other units, and a new file can join any unit.
    const scope = JSON.stringify([units.map(({ id }) => id), changedFiles, changedTexts.size]);
    const kept = predictions.get(reference);
    const cache = kept?.scope === scope ? kept.cache : createPredictionCache();
    predictions.set(reference, { scope, cache });
    if (kept?.cache !== cache) sessionsByReference[reference].clear();
    async function analyze(planOptions: PlanOptions, onlyUnitId?: string): Promise<readonly Plan[]> {
      renderFor(sides.baseline, reference);
      const plans: Plan[] = [];
      const reuse = { cache, ...(onlyUnitId !== undefined && { onlyUnitId }) };
      for await (const unitPlan of analyzeInSlices(
        service,
        units,
        { ...planOptions, ...(isSimulated && readsSimulatedReleases) },
        reuse,
      ))
        if (!unitPlan.isUnaffected) plans.push(unitPlan);
      return plans;
    }
    // Cancel only between units. Passing the signal would also cut predictions short, and those could not be cached.
    const plans = await markOldProblems(
      await analyze({ keepsSessions: typedFile !== undefined, onProgress: () => signal.throwIfAborted() }),
      opened,
      service,
      signal,
    );
    return {
      plans,
      isSimulated,
      accountForFiles: service.accountForFiles,
      planUnit: (id, planOptions) => analyze(planOptions, id),
    };
  }

  return {
    plan,
    planUnit: async (unitId, options) =>
      last?.comparison.plans.some(({ unit }) => unit.id === unitId)
        ? (await last.planUnit(unitId, options))[0]
        : undefined,
    async prepare(options, openTexts) {
      const openFiles = [...openTexts]
        .filter(([file, text]) => isWithin(file, root) && couldBeManifest(text))
        .map(([file]) => file);
      if (baseline !== undefined || onDisk?.revision.changedFiles.length !== 0 || openFiles.length === 0) return;
      const { revision } = onDisk;
      const inputFiles = await listBaseInputs(revision, options);
      if (inputFiles.length > maxPreparedInputs) return;
      const prepared = await openBaseline(revision, options, inputFiles);
      const toBase = (file: string): string => toMountPath(revision, file);
      await prepared.head.prepare(prepared.texts, openFiles);
      await prepared.base.prepare(
        new Map([...prepared.texts].map(([file, text]) => [toBase(file), text])),
        openFiles.map(toBase),
      );
      // The base was read from the working tree, so discard it if a file was saved meanwhile.
      const current = await openEditorBase(root, options);
      if (current === undefined || "problem" in current) return;
      current.revision.close();
      if (current.revision.commit === revision.commit && current.revision.changedFiles.length === 0)
        baseline = prepared;
    },
    forgetPredictions,
    dispose() {
      forgetLast();
      dropSessions();
      clearTimeout(typingPause);
      onDisk?.revision.close();
    },
  };
}

async function someAsync<Item>(items: readonly Item[], test: (item: Item) => Promise<boolean>): Promise<boolean> {
  for (const item of items) if (await test(item)) return true;
  return false;
}
