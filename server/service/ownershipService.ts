import { setMaxListeners } from "node:events";
import path from "node:path";
import type { Cluster } from "../cluster/ports.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Revision } from "../files/revision.ts";
import { readObjectKey } from "../live/liveStore.ts";
import type { BaseOfChange, OwnershipService, Plan, PlanOptions } from "../model/plan.ts";
import type { PlanningSession } from "../model/session.ts";
import { getUnitOrdering } from "../plan/commit/unitOrder.ts";
import { withDecisionOnFailedBuild } from "../plan/comparedDecision.ts";
import { isForOtherCluster } from "../plan/otherCluster.ts";
import { applyScope } from "../plan/scope.ts";
import { createDuplicateCreationCheck } from "../plan/sharedCreations.ts";
import { findAffectedUnits } from "./changes/affectedUnits.ts";
import { maxUnitsAtOnce } from "./concurrency.ts";
import { confirmInnerOverlays } from "./confirmInnerOverlays.ts";
import { areAllInputsEmpty, withEmptyInputGap } from "./emptyInputs.ts";
import { findLiveController } from "./liveController.ts";
import { narrowByCluster } from "./narrowByCluster.ts";
import { listEntryFiles, openUnitTree, type ServiceOptions } from "./openUnitTree.ts";
import { createUnitPlacer, type PlanInCluster } from "./placeUnits.ts";
import { type CommitContext, type CommitUnit, planCommit } from "./planCommit.ts";
import { planGeneratorDeletions } from "./planGenerators.ts";
import { type Planner, planSelectedUnit } from "./planSelection.ts";
import { selectReleasesUsingInputs } from "./selectConfigured.ts";
import type { UnitSelection, Workspace } from "./selectUnits.ts";
import { discoverChildUnits, isInShard } from "./shards.ts";
import { type FindClusterView, simulateBase } from "./simulation/simulateBase.ts";
import { withSimulatedCluster } from "./simulation/simulatedCluster.ts";
import { createStoredControllers } from "./storedControllers.ts";
import { type FormerTexts, readCommittedVersions, readFormerTexts } from "./unitEvidence.ts";
import { createUnitHistories } from "./unitHistories.ts";
import type { UnitTree } from "./unitTree.ts";
import { createCrashPlan } from "./unplannedInputs.ts";

/** `openRevisionWorkspace` gives the same workspace as another revision has it. */
export function createOwnershipService(
  workspace: Workspace,
  serviceOptions: ServiceOptions,
  openRevisionWorkspace: (revision: Revision) => Workspace,
): OwnershipService {
  const { files } = workspace;
  const { cluster: loadCluster, trusted, flags = false } = serviceOptions;
  let clusterPromise: Promise<Cluster> | undefined;
  let generatorSession: PlanningSession | undefined;
  let formerTexts: Promise<FormerTexts> | undefined;
  let planInCluster: PlanInCluster | undefined;
  /** The units that the change affects, if there is a base to compare with. */
  let affectedIds: ReadonlySet<string> | undefined;
  let findClusterView: FindClusterView | undefined;

  const loadSharedCluster =
    loadCluster &&
    (async (): Promise<Cluster> => {
      clusterPromise ??= loadCluster();
      return { ...(await clusterPromise), dispose: () => undefined };
    });
  const options = { ...serviceOptions, ...(loadSharedCluster && { cluster: loadSharedCluster }) };
  const planner = openUnitTree(workspace, options, (unit) => findClusterView?.(unit).hasRelease);
  const { selections: selectionsByUnitId, inputs } = planner;
  const getPlanner = (selection: UnitSelection): Planner =>
    findClusterView === undefined ? planner : withSimulatedCluster(planner, selection, findClusterView(selection.unit));

  const getSession = (): PlanningSession => (generatorSession ??= planner.openSession(undefined));
  const commitContext: Omit<CommitContext, "findStoredSpecs" | "getHistory"> = {
    getSettings: planner.getRuleConfig,
    fetchLiveController: async ({ unit: { deployer, declaredAt } }) =>
      deployer && findLiveController(getSession(), deployer, declaredAt.file),
    async isMissing(file, { apiVersion, kind, namespace = "", name }) {
      // The commit may add it through a unit that is not part of this run.
      if ((await files.index.getRepository(file)).findObjects(kind, name).length > 0) return false;
      const resource = { apiVersion, kind, plural: `${kind.toLowerCase()}s`, usualNamespace: namespace };
      const keys = (await getSession().listLiveObjects(file, resource)).map(readObjectKey).filter((key) => key.namespace === namespace);
      return keys.length > 0 && !keys.some((key) => key.name === name);
    },
  };

  function bindPlanAgain(selection: UnitSelection, planOptions: PlanOptions): CommitUnit["planAgain"] {
    return async (earlierResults, changesFolder, stored) => {
      const deployer = selection.unit.deployer && {
        ...selection.unit.deployer,
        ...(changesFolder && { changesFolder }),
        ...(stored && { stored }),
      };
      const unit = deployer && (changesFolder || stored) ? { ...selection.unit, deployer } : selection.unit;
      return (
        await planSelectedUnit(getPlanner(selection), { ...selection, unit }, { ...planOptions, ...(earlierResults && { earlierResults }) })
      ).plan;
    };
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
    const getUnitSession = isSimulated ? (): PlanningSession => (ownSession ??= unitPlanner.openSession(undefined)) : getSession;
    const generatorPlans = await planGeneratorDeletions(planner, getUnitSession, selection, plannedSelection.plan, planOptions)
      .catch((error: unknown) => [createCrashPlan(selection, error)])
      .finally(() => ownSession?.dispose());
    return { ...plannedSelection, selection, generated: generatorPlans };
  }

  async function openBaseTree({ revision, inputs: baseInputs, only }: BaseOfChange, whole: boolean): Promise<UnitTree> {
    const tree = openUnitTree(openRevisionWorkspace(revision), options);
    await addSelections(tree, await tree.selectUnits(baseInputs, only), whole);
    return tree;
  }

  return {
    async findUnits(namedInputs, { only, whole = false, base, shard } = {}) {
      if (base !== undefined) formerTexts = readFormerTexts(base.revision);
      const [inputSelections, baseTree] = await Promise.all([planner.selectUnits(namedInputs, only), base && openBaseTree(base, whole)]);
      const narrowedSelections = base?.isSimulated
        ? await confirmInnerOverlays(planner, inputSelections, false)
        : await narrowByCluster(planner, inputSelections, loadFormerTexts);
      await addSelections(planner, narrowedSelections, whole);
      planInCluster = createUnitPlacer(planner, [...selectionsByUnitId.values()], { loadFormerTexts, hasBase: base !== undefined });
      if (base !== undefined && baseTree !== undefined) {
        const sides = { head: planner, base: baseTree, revision: base.revision };
        const changes = await findAffectedUnits(sides);
        affectedIds = changes.affectedIds;
        if (base.isSimulated) findClusterView = await simulateBase(sides, changes);
      }
      const keptIds = base?.keepsUnaffected ? undefined : affectedIds;
      if (shard !== undefined && keptIds === undefined) await discoverChildUnits(planner);
      return [...selectionsByUnitId.values()].flatMap(({ unit }) =>
        (keptIds?.has(unit.id) ?? true) && isInShard(unit, shard) ? unit : [],
      );
    },
    async *analyze(units, planOptions = {}) {
      const { signal, onProgress } = planOptions;
      if (signal !== undefined) setMaxListeners(0, signal);
      // Mark all discovered units as seen: one that was not passed in `units` belongs to another shard, even if a unit of this shard
      // declares it.
      const seenUnitIds = new Set([...selectionsByUnitId.keys(), ...units.map(({ id }) => id)]);
      const checkSharedCreations = createDuplicateCreationCheck(planner.getRuleConfig);
      const hasOnlyEmptyInputs = flags && areAllInputsEmpty(inputs);
      /** The units whose result depends on others. They are yielded last, once all are planned. */
      const commitUnits: CommitUnit[] = [];
      const storedControllers = createStoredControllers();
      const finishPlan = (plan: Plan): Plan => {
        const checkedPlan = checkSharedCreations(withDecisionOnFailedBuild(plan));
        return hasOnlyEmptyInputs ? withEmptyInputGap(checkedPlan) : checkedPlan;
      };
      let [doneCount, totalCount] = [0, units.length];
      for (let currentLevel = units; currentLevel.length > 0; ) {
        await planner.index(currentLevel);
        const nextLevel: ApplyUnit[] = [];
        const levelSelections = currentLevel.map((unit) => selectionsByUnitId.get(unit.id) ?? { unit, inputs: [], isWhole: true });
        for await (const { plan, childUnits, generated, selection, prerequisites = [] } of mapConcurrently(
          levelSelections,
          maxUnitsAtOnce,
          (selection) => planWithGenerators(selection, planOptions),
        )) {
          if (signal?.aborted) return;
          for (const child of childUnits) {
            if (seenUnitIds.has(child.id)) continue;
            seenUnitIds.add(child.id);
            nextLevel.push(child);
            totalCount++;
          }
          onProgress?.(++doneCount, totalCount);
          if (findClusterView !== undefined && !affectedIds?.has(selection.unit.id)) {
            yield { ...plan, isUnaffected: true };
            continue;
          }
          storedControllers.record(plan);
          if (getUnitOrdering(plan.unit) === undefined || isForOtherCluster(plan)) yield finishPlan(plan);
          else commitUnits.push({ plan, prerequisites, planAgain: bindPlanAgain(selection, planOptions) });
          // A generated unit of another name may take over what these delete.
          for (const deletions of generated) commitUnits.push({ plan: deletions, prerequisites: [], planAgain: async () => deletions });
        }
        currentLevel = nextLevel;
      }
      for (const plan of await planCommit(commitUnits, {
        ...commitContext,
        ...storedControllers,
        getHistory: createUnitHistories(files, getSession),
      }))
        if (!signal?.aborted) yield finishPlan(plan);
    },
    applyScope(plan, accepted = []) {
      const { source } = plan.unit;
      const listAccepted = (file: string): readonly string[] => (path.isAbsolute(file) && files.getRules(file)?.outOfScope) || [];
      const acceptedByRelease = (source.kind === "chart" && source.release.rules?.outOfScope) || [];
      const acceptedForUnit = [
        ...accepted,
        ...acceptedByRelease,
        ...(source.kind === "files" ? [] : listEntryFiles(plan.unit).flatMap(listAccepted)),
      ];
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
  const configuredSelections = selections.some(({ isRequested }) => isRequested) ? [] : await selectReleasesUsingInputs(tree, selections);
  for (const selection of [...selections, ...configuredSelections])
    tree.selections.set(selection.unit.id, { ...selection, isWhole: whole || selection.isWhole });
}
