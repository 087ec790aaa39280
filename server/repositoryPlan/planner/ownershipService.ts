import { setMaxListeners } from "node:events";
import path from "node:path";
import { applyScope, createDuplicateCreationCheck, isForOtherCluster, toPlan } from "../../applyPlan/plan/public.ts";
import { sharePodPolicyReads } from "../../applyPlan/session/podPolicyReads.ts";
import type {
  BaseOfChange,
  OwnershipService,
  Plan,
  PlanningSession,
  PlanOptions,
  PredictedUnit,
  UnitFilter,
} from "../../applyPlan/types/public.ts";
import type { Workspace } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit, ObjectId } from "../../desiredState/deployers/public.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import type { CommitView } from "../../io/files/public.ts";
import type { ChangeSinceBase } from "../causes/findCause.ts";
import { createCauseLocator } from "../causes/locateCauses.ts";
import { findAffectedUnits } from "../changes/affectedUnits.ts";
import { type BaseComparison, createBaseComparison } from "../changes/againstBase.ts";
import { confirmDataKinds } from "../changes/dataKinds.ts";
import { createCommit } from "../ordering/commit.ts";
import type { CommitUnit } from "../ordering/model.ts";
import { getControllerId } from "../ordering/unitOrder.ts";
import { createEnvironmentLabeler } from "../placement/lookAlikes.ts";
import { narrowByCluster } from "../placement/narrowByCluster.ts";
import { createUnitPlacer, type PlanInCluster } from "../placement/placeUnits.ts";
import { type FormerTexts, readCommittedVersions, readFormerTexts } from "../placement/unitEvidence.ts";
import { confirmInnerOverlays } from "../selection/confirmInnerOverlays.ts";
import { listEntryFiles, openUnitTree, type ServiceOptions } from "../selection/openUnitTree.ts";
import { selectReleasesUsingInputs } from "../selection/selectConfigured.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { discoverChildUnits, isInShard, listShardContext } from "../selection/shards.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { areAllInputsEmpty, createCrashPlan, withEmptyInputGap } from "../selection/unplannedInputs.ts";
import { type FindClusterView, simulateBase } from "../simulation/simulateBase.ts";
import { withSimulatedCluster } from "../simulation/simulatedCluster.ts";
import { acceptNamedLosses } from "./acceptLosses.ts";
import { createCommitContext } from "./commitContext.ts";
import { mapUnits, maxUnitsAtOnce } from "./concurrency.ts";
import { compareWithDeployedRevision } from "./deployedRevision.ts";
import { planGeneratorDeletions } from "./planGenerators.ts";
import { type Planner, planSelectedUnit } from "./planSelection.ts";
import { createReferenceContext } from "./referenceContext.ts";
import { addUnrenderedDeletions, listRedefinedObjects } from "./unrenderedDeletions.ts";

/** The view for a unit outside the run, which is predicted only to resolve references to and from its objects. */
const otherUnitView: CommitView = { isProbe: true };

export function createOwnershipService(workspace: Workspace, serviceOptions: ServiceOptions): OwnershipService {
  const { files } = workspace;
  const { cluster: loadCluster, trusted, flags = false } = serviceOptions;
  let clusterPromise: Promise<Cluster> | undefined;
  let generatorSession: PlanningSession | undefined;
  let formerTexts: Promise<FormerTexts> | undefined;
  let planInCluster: PlanInCluster | undefined;
  /** The units that the change affects, if there is a base to compare with. */
  let affectedIds: ReadonlySet<string> | undefined;
  /** The units that are predicted only because those of the run may depend on them. */
  let contextUnits: readonly ApplyUnit[] = [];
  let ownShard: UnitFilter["shard"];
  let acceptedCauses: readonly string[] = [];
  let findClusterView: FindClusterView | undefined;
  let baseComparison: BaseComparison | undefined;
  const nameEnvironment = createEnvironmentLabeler(workspace);
  let change: ChangeSinceBase | undefined;

  const loadSharedCluster =
    loadCluster &&
    (async (): Promise<Cluster> => {
      clusterPromise ??= loadCluster().then(sharePodPolicyReads);
      return { ...(await clusterPromise), dispose: () => undefined };
    });
  const options = { ...serviceOptions, ...(loadSharedCluster && { cluster: loadSharedCluster }) };
  const planner = openUnitTree(workspace, options, {
    hasRelease: (unit) => findClusterView?.(unit).hasRelease,
    confirmDataKinds: (unit, file, settings) => (change ? confirmDataKinds(change, unit, file, settings) : settings),
  });
  const { selections: selectionsByUnitId, inputs } = planner;
  const getPlanner = (selection: UnitSelection): Planner =>
    findClusterView === undefined ? planner : withSimulatedCluster(planner, selection, findClusterView(selection.unit));

  let readReleases: PlanOptions["readReleases"];
  const getSession = (): PlanningSession => (generatorSession ??= planner.openSession(undefined, { readReleases }));

  /** Renders and predicts a unit again, taking into account what the other units of the commit do. */
  async function predictInCommit(
    selection: UnitSelection,
    commit: CommitView,
    { onDryRun, ...planOptions }: PlanOptions,
  ) {
    const { deployer } = selection.unit;
    const unit = deployer ? { ...selection.unit, deployer: { ...deployer, commit } } : selection.unit;
    const viewOptions = { commit, ...(onDryRun && !commit.isProbe && { onDryRun }) };
    return planSelectedUnit(getPlanner(selection), { ...selection, unit }, { ...planOptions, ...viewOptions });
  }

  const loadFormerTexts = (): Promise<FormerTexts> =>
    (formerTexts ??= readCommittedVersions(trusted ? files.getWorkspaceScope().repositoryRoots : []));

  async function planWithGenerators(requestedSelection: UnitSelection, planOptions: PlanOptions) {
    const unitPlanner = getPlanner(requestedSelection);
    const isSimulated = unitPlanner !== planner;
    planInCluster ??= createUnitPlacer(planner, [], { loadFormerTexts, hasBase: false });
    const { selection, ...plannedSelection } = isSimulated
      ? { ...(await planSelectedUnit(unitPlanner, requestedSelection, planOptions)), selection: requestedSelection }
      : await planInCluster(requestedSelection, planOptions);
    if (isForOtherCluster(plannedSelection.plan)) return { ...plannedSelection, selection, generated: [] };
    let ownSession: PlanningSession | undefined;
    const getUnitSession = isSimulated
      ? (): PlanningSession => (ownSession ??= unitPlanner.openSession(undefined))
      : getSession;
    const generatorPlans = await planGeneratorDeletions(
      planner,
      getUnitSession,
      selection,
      plannedSelection.plan,
      planOptions,
    )
      .catch((error: unknown) => [createCrashPlan(selection, error)])
      .finally(() => ownSession?.dispose());
    return { ...plannedSelection, selection, generated: generatorPlans };
  }

  const listAccepted = (file: string): readonly string[] =>
    (path.isAbsolute(file) && files.getRules(file)?.outOfScope) || [];

  function listAcceptedForUnit(unit: ApplyUnit): readonly string[] {
    const { source } = unit;
    const acceptedByRelease = (source.kind === "chart" && source.release.rules?.outOfScope) || [];
    return [...acceptedByRelease, ...(source.kind === "files" ? [] : listEntryFiles(unit).flatMap(listAccepted))];
  }

  const isOtherClusterInScope = (unit: ApplyUnit): boolean =>
    ![...acceptedCauses, ...listAcceptedForUnit(unit)].includes("other-target");

  async function openBaseTree(
    { revision, inputs: baseInputs, only, isSimulated }: BaseOfChange,
    whole: boolean,
  ): Promise<UnitTree> {
    const tree = planner.openRevision(revision);
    await addSelections(tree, await tree.selectUnits(baseInputs, only, isSimulated), whole);
    return tree;
  }

  return {
    async findUnits(namedInputs, { only, whole = false, base, shard, accepted = [] } = {}) {
      if (base !== undefined) formerTexts = readFormerTexts(base.revision);
      const inputSelections = await planner.selectUnits(namedInputs, only, base?.isSimulated);
      if (base !== undefined) prefetchChangedUnit(planner, inputSelections, new Set(base.revision.changedFiles));
      const baseTree = base && (await openBaseTree(base, whole));
      const narrowedSelections = base?.isSimulated
        ? await confirmInnerOverlays(planner, inputSelections, false)
        : await narrowByCluster(planner, inputSelections, loadFormerTexts);
      await addSelections(planner, narrowedSelections, whole);
      planInCluster = createUnitPlacer(planner, [...selectionsByUnitId.values()], {
        loadFormerTexts,
        hasBase: base !== undefined,
      });
      if (base !== undefined && baseTree !== undefined) {
        const sides = { head: planner, base: baseTree, revision: base.revision };
        const changes = await findAffectedUnits(sides);
        affectedIds = changes.affectedIds;
        change = { ...sides, findFormerUnit: changes.findFormerUnit, formerTexts: await loadFormerTexts() };
        if (base.isSimulated) findClusterView = await simulateBase(sides, changes);
        baseComparison = createBaseComparison(sides, changes, findClusterView);
      }
      ownShard = shard;
      acceptedCauses = accepted;
      const keptIds = base?.keepsUnaffected ? undefined : affectedIds;
      if (shard !== undefined && keptIds === undefined) await discoverChildUnits(planner);
      const keptSelections = [...selectionsByUnitId.values()].filter(({ unit }) => keptIds?.has(unit.id) ?? true);
      const units = keptSelections.flatMap(({ unit }) => (isInShard(unit, shard) ? unit : []));
      contextUnits = listShardContext(keptSelections, units).filter(({ id }) => affectedIds?.has(id) ?? true);
      return units;
    },
    async *analyze(units, planOptions = {}, { cache, onlyUnitId } = {}) {
      const { signal, onProgress } = planOptions;
      readReleases = planOptions.readReleases;
      if (signal !== undefined) setMaxListeners(0, signal);
      // Mark all discovered units as seen: one that was not passed in `units` belongs to another shard, even if a unit
      // of this shard declares it.
      const seenUnitIds = new Set([...selectionsByUnitId.keys(), ...units.map(({ id }) => id)]);
      const contextIds = new Set(contextUnits.map(({ id }) => id));
      const isReported = (unitId: string): boolean => !contextIds.has(unitId);
      const checkSharedCreations = createDuplicateCreationCheck(planner.getRuleConfig);
      const hasOnlyEmptyInputs = flags && areAllInputsEmpty(inputs);
      const locateCauses = createCauseLocator(planner, change, !flags);
      const commitContext = createCommitContext(planner, getSession, getPlanner, change?.revision.commit);
      const redefinedIds = new Set<ObjectId>();
      /** Whether a unit's inputs change what it deploys to a real cluster, which shows even without its rendering. */
      function hasChangedInputs(run: PredictedUnit): boolean {
        const unit = run.unrenderedUnit ?? run.unit;
        const isRedefined = unit.deployer !== undefined && redefinedIds.has(getControllerId({ ...run, unit }));
        return findClusterView === undefined && (isRedefined || baseComparison?.hasChangedInputs(run.unit) === true);
      }
      /** Completes a unit's table of deletions with what its own prediction could not know. */
      async function completeDeletions(run: PredictedUnit, runs: readonly PredictedUnit[]): Promise<PredictedUnit> {
        const { id, deployer } = run.unit;
        // Whoever names a release without a base revision is about to upgrade it.
        const isUpgraded = change === undefined && deployer === undefined && selectionsByUnitId.get(id)?.isRequested;
        const isInDoubt = run.unrenderedUnit !== undefined || Boolean(run.unknownDeletions?.length);
        const files = change === undefined && isInDoubt && (await compareWithDeployedRevision(run, commitContext));
        const isChanged = hasChangedInputs(run) || (run.unrenderedUnit && isUpgraded) || files === "differs";
        const own = isChanged ? await addUnrenderedDeletions(planner, run, runs, planOptions) : run;
        const hasStates = planOptions.states === true;
        const completed = (await baseComparison?.deletions.addTo(own, runs, { hasStates })) ?? own;
        const unknownDeletions = completed.unknownDeletions?.map((unknown) => ({ ...unknown, isSignOfChange: true }));
        return (isChanged || files === "unknown") && unknownDeletions ? { ...completed, unknownDeletions } : completed;
      }
      async function* finish(predictedRun: PredictedUnit, runs: readonly PredictedUnit[] = []): AsyncIterable<Plan> {
        const { unit } = predictedRun;
        if (isForOtherCluster(predictedRun) && isReported(unit.id) && isOtherClusterInScope(unit)) {
          const deletions = await baseComparison?.deletions.planOtherCluster(predictedRun);
          if (deletions !== undefined) yield* finish(deletions);
        }
        const hasStates = planOptions.states === true;
        const run = await completeDeletions(predictedRun, runs);
        const environment = nameEnvironment(run.unit);
        const plan = checkSharedCreations({ ...toPlan(await locateCauses(run)), ...(environment && { environment }) });
        if (!isReported(plan.unit.id) || (onlyUnitId ?? plan.unit.id) !== plan.unit.id) return;
        const finished = await acceptNamedLosses(
          (await baseComparison?.completePlan(plan, hasStates)) ?? plan,
          planner,
        );
        yield hasOnlyEmptyInputs ? withEmptyInputGap(finished) : finished;
      }
      /**
       * Predicts a unit, through the cache if there is one. Units that are not reported get no details. The unit of
       * `onlyUnitId` bypasses the cache, since its details are not worth keeping.
       */
      function predict<Result extends { readonly plan: PredictedUnit }>(
        unit: ApplyUnit,
        view: CommitView,
        predictFresh: (options: PlanOptions) => Promise<Result>,
      ): Promise<Result> {
        const { id } = unit;
        async function predictWith(options: PlanOptions): Promise<Result> {
          const formerKeys = await baseComparison?.listFormerKeys(unit);
          const result = await predictFresh({ ...options, formerKeys });
          return baseComparison === undefined || !isPlanned
            ? result
            : { ...result, plan: await baseComparison.refine(unit, result.plan) };
        }
        const isPlanned = view !== otherUnitView;
        const links = findClusterView === undefined || affectedIds?.has(id) ? "affected" : "unaffected";
        // The plan of a generator's deletions (ID "…@parent") is made while its parent is predicted.
        if (isPlanned && (onlyUnitId === id || onlyUnitId?.endsWith(`@${id}`)))
          return predictWith({ ...planOptions, links });
        const hasDetails = isReported(id) && onlyUnitId === undefined && isPlanned;
        const options: PlanOptions = { ...(hasDetails ? planOptions : signal && { signal }), links };
        return cache === undefined ? predictWith(options) : cache.getOrPredict(id, view, () => predictWith(options));
      }
      const predictAlone = (selection: UnitSelection, view: CommitView) =>
        predict(selection.unit, view, (options) => planWithGenerators(selection, options));
      const commit = createCommit(maxUnitsAtOnce);
      const completeIds = new Set<string>();
      // Sort the units into the same order in every shard. If two units create the same object, the later unit gets the
      // warning, so the shards must agree on which is later.
      const positionsById = new Map([...seenUnitIds].map((id, position) => [id, position]));
      const firstLevel = [...units, ...contextUnits].sort(
        (a, b) => (positionsById.get(a.id) ?? 0) - (positionsById.get(b.id) ?? 0),
      );
      let doneCount = 0;
      let totalCount = firstLevel.length;
      for (let currentLevel = firstLevel; currentLevel.length > 0;) {
        await planner.index(currentLevel);
        const nextLevel: ApplyUnit[] = [];
        const levelSelections = currentLevel.map(
          (unit) => selectionsByUnitId.get(unit.id) ?? { unit, inputs: [], isWhole: true },
        );
        const results = mapUnits(levelSelections, (selection) => predictAlone(selection, {}));
        for await (const { plan: prediction, childUnits, generated, selection, prerequisites = [] } of results) {
          if (signal?.aborted) return;
          const { unit } = selection;
          const newChildren = childUnits.filter(({ id }) => !seenUnitIds.has(id) && seenUnitIds.add(id));
          nextLevel.push(...newChildren);
          if (!isReported(unit.id))
            for (const { id } of [...newChildren, ...generated.map((plan) => plan.unit)]) contextIds.add(id);
          totalCount += newChildren.length;
          onProgress?.(++doneCount, totalCount);
          for (const id of listRedefinedObjects(prediction)) redefinedIds.add(id);
          if (selection.isWhole) completeIds.add(unit.id);
          if (findClusterView !== undefined && !affectedIds?.has(unit.id)) {
            const ownRun = commit.addUnaffected(prediction);
            if (isReported(unit.id)) yield toPlan(ownRun);
            continue;
          }
          const predictAgain: CommitUnit["predictAgain"] = async (view) =>
            (await predict(unit, view, (options) => predictInCommit(selection, view, options))).plan;
          const finalRun = commit.add({ prediction, prerequisites, predictAgain }, generated);
          if (finalRun !== undefined) yield* finish(finalRun);
        }
        currentLevel = nextLevel;
      }
      const referenceContext = createReferenceContext(
        planner,
        completeIds,
        async (other) => (await predictAlone(other, otherUnitView)).plan,
      );
      const runs = await commit.finish(commitContext, referenceContext);
      const removedRoots = (await baseComparison?.deletions.planRemovedRoots()) ?? [];
      for (const run of [...runs, ...removedRoots.filter(({ unit }) => isInShard(unit, ownShard))])
        if (!signal?.aborted) yield* finish(run, runs);
    },
    findOnlyRelease: async ({ source }) =>
      source.kind === "chart"
        ? workspace.catalog.findOnlyRelease(source.release, { open: planner.inputTexts })
        : undefined,
    accountForFiles: async (request) => (await baseComparison?.accountForFiles(request)) ?? [],
    planFormerUnit: async (unit) => baseComparison?.planFormerUnit(unit),
    listEditedObjects: async (unit) => baseComparison?.listEditedObjects(unit),
    applyScope(plan, accepted = []) {
      const acceptedForUnit = [...accepted, ...listAcceptedForUnit(plan.unit)];
      return applyScope(plan, (file) => [...acceptedForUnit, ...listAccepted(file)]);
    },
    dispose() {
      generatorSession?.dispose();
      void clusterPromise?.then((loadedCluster) => loadedCluster.dispose()).catch(() => undefined);
    },
  };
}

/** Adds the selections to the tree, with the releases that take values from their inputs. */
async function addSelections(tree: UnitTree, selections: readonly UnitSelection[], whole: boolean): Promise<void> {
  const configuredSelections = selections.some(({ isRequested }) => isRequested)
    ? []
    : await selectReleasesUsingInputs(tree, selections);
  for (const selection of [...selections, ...configuredSelections])
    tree.selections.set(selection.unit.id, { ...selection, isWhole: whole || selection.isWhole });
}

/**
 * Starts building a changed child unit and its parent while the base is being indexed. Fields are traced, since the
 * unit's children and findings will need that.
 */
function prefetchChangedUnit(
  head: UnitTree,
  selections: readonly UnitSelection[],
  changedFiles: ReadonlySet<string>,
): void {
  const child = selections.find(
    ({ unit, inputs }) => unit.parent && inputs.some(({ path: file = "" }) => changedFiles.has(file)),
  )?.unit;
  if (child?.source.kind === "kustomization") head.render(child, { trace: "fields" }).catch(() => undefined);
}
