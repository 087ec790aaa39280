import { setMaxListeners } from "node:events";
import { availableParallelism } from "node:os";
import path from "node:path";
import { getUnitEntryFile } from "../catalog/units.ts";
import type { Cluster } from "../cluster/ports.ts";
import { createGraph } from "../common/graph.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { createTargetResolver } from "../documents/targets.ts";
import { createChartTargets } from "../live/chartTargets.ts";
import { createClusterAccess } from "../live/clusters.ts";
import { readObjectKey } from "../live/liveStore.ts";
import type { InputFileText, OwnershipService, Plan, PlanOptions } from "../model/plan.ts";
import type { PlanningSession, SessionOptions } from "../model/session.ts";
import { getUnitOrdering } from "../plan/commit/unitOrder.ts";
import { withDecisionOnFailedBuild } from "../plan/comparedDecision.ts";
import { isForOtherCluster } from "../plan/otherCluster.ts";
import { applyScope } from "../plan/scope.ts";
import { createDuplicateCreationCheck } from "../plan/sharedCreations.ts";
import { filterUnitsByChangesAndShard } from "./affectedUnits.ts";
import { areAllInputsEmpty, withEmptyInputGap } from "./emptyInputs.ts";
import { narrowByCluster } from "./narrowByCluster.ts";
import { createUnitPlacer, type PlanInCluster } from "./placeUnits.ts";
import { type CommitContext, type CommitUnit, planCommit } from "./planCommit.ts";
import { planGeneratorDeletions } from "./planGenerators.ts";
import { type Planner, planSelectedUnit } from "./planSelection.ts";
import { selectReleasesUsingInputs } from "./selectConfigured.ts";
import { selectUnits, type UnitSelection, type Workspace } from "./selectUnits.ts";
import { createSession } from "./session.ts";
import { createStoredControllers } from "./storedControllers.ts";
import { type FormerTexts, readCommittedVersions } from "./unitEvidence.ts";
import { createUnitFilesFactory } from "./unitFiles.ts";
import { createCrashPlan } from "./unplannedInputs.ts";

/** Higher than the core count, because units also wait for the cluster, and concurrent reads are batched into one LIST request. */
const maxUnitsAtOnce = Math.min(64, 8 * availableParallelism());

export function createOwnershipService(workspace: Workspace, options: Omit<SessionOptions, "files" | "renderings">): OwnershipService {
  const { files, catalog } = workspace;
  const selectionsByUnitId = new Map<string, UnitSelection>();
  const inputs: InputFileText[] = [];
  const inputTextsByPath = new Map<string, string>();
  const indexedFiles = new Set<string>();
  const getFilesForUnit = createUnitFilesFactory(files, inputs);
  const { cluster: loadCluster } = options;
  let clusterPromise: Promise<Cluster> | undefined;
  let generatorSession: PlanningSession | undefined;
  let gitOpsScan: Promise<unknown> | undefined;
  let hasIndexed = false;
  let formerTexts: Promise<FormerTexts> | undefined;
  let planInCluster: PlanInCluster | undefined;

  const loadSharedCluster =
    loadCluster &&
    (async (): Promise<Cluster> => {
      clusterPromise ??= loadCluster();
      return { ...(await clusterPromise), dispose: () => undefined };
    });

  const { settings, folders = [], trusted, contexts = {}, flags = false, now: clock, capabilities: givenCapabilities } = options;
  const sessionConfig = { settings, folders, trusted, contexts: new Map(Object.entries(contexts)) };
  const targets = createTargetResolver(createGraph(), { getSessionConfig: () => sessionConfig, isFromCliFlags: flags, clock });
  const clusters = createClusterAccess({ ...options, files, ...(loadSharedCluster && { cluster: loadSharedCluster }) });
  const chartTargets = createChartTargets({ files, targets, clusters, given: givenCapabilities });
  catalog.setChartClusterLookup(chartTargets);

  const planner: Planner = {
    ...workspace,
    getRuleConfig: createRuleConfig(workspace, options),
    render: (unit, context) => catalog.render(unit, { ...context, open: inputTextsByPath }),
    readLastRelease: chartTargets.readLastRelease,
    prefetchRelease: options.released ? async () => undefined : chartTargets.prefetchRelease,
    openSession: (rendered, { states, snapshots, detailsFor, earlierResults, runsHere } = {}) =>
      createSession({
        ...options,
        earlierResults,
        runsHere,
        ...(loadSharedCluster && { cluster: loadSharedCluster }),
        files: getFilesForUnit(rendered),
        allowsAnyNamespace: rendered?.release !== undefined || rendered?.unit.deployer !== undefined,
        keepsFresh: false,
        isBatch: true,
        keepsSnapshots: (states === true || snapshots === true) && detailsFor === undefined,
        debounceMs: 0,
        objectsPerFile: Number.POSITIVE_INFINITY,
      }),
  };

  /** Indexes the repository around these files, unless their folders are already indexed. */
  async function indexFiles(paths: readonly string[]): Promise<void> {
    const indexedFolders = new Set([...indexedFiles].map((file) => path.dirname(file)));
    const unindexedFiles = paths.filter((file) => path.isAbsolute(file) && !indexedFolders.has(path.dirname(file)));
    if (hasIndexed && unindexedFiles.length === 0) return;
    hasIndexed = true;
    // Stdin has no repository around it, so the scan waits for the first file on disk.
    if (unindexedFiles.length > 0) gitOpsScan ??= files.refreshRepositoryIndex();
    await gitOpsScan;
    for (const file of unindexedFiles) indexedFiles.add(file);
    await files.refresh([...indexedFiles]);
  }

  async function discoverUnits(): Promise<void> {
    const session = planner.openSession(undefined);
    await catalog.discover({ open: inputTextsByPath, listLiveObjects: session.listLiveObjects }).finally(() => session.dispose());
  }

  const getSession = (): PlanningSession => (generatorSession ??= planner.openSession(undefined));
  const commitContext: Omit<CommitContext, "findStoredSpec"> = {
    getSettings: planner.getRuleConfig,
    async isMissing(file, { apiVersion, kind, namespace = "", name }) {
      // The commit may add it through a unit that is not part of this run.
      if ((await files.index.getRepository(file)).findObjects(kind, name).length > 0) return false;
      const resource = { apiVersion, kind, plural: `${kind.toLowerCase()}s`, usualNamespace: namespace };
      const keys = (await getSession().listLiveObjects(file, resource)).map(readObjectKey).filter((key) => key.namespace === namespace);
      return keys.length > 0 && !keys.some((key) => key.name === name);
    },
  };

  function bindPlanAgain(selection: UnitSelection, planOptions: PlanOptions): CommitUnit["planAgain"] {
    return async (earlierResults, changesFolder, storedSpec) => {
      const deployer = selection.unit.deployer && {
        ...selection.unit.deployer,
        ...(changesFolder && { changesFolder }),
        ...(storedSpec && { storedSpec }),
      };
      const unit = deployer && (changesFolder || storedSpec) ? { ...selection.unit, deployer } : selection.unit;
      return (await planSelectedUnit(planner, { ...selection, unit }, { ...planOptions, ...(earlierResults && { earlierResults }) })).plan;
    };
  }

  const loadFormerTexts = (): Promise<FormerTexts> =>
    (formerTexts ??= readCommittedVersions(trusted ? files.getWorkspaceScope().repositoryRoots : []));

  async function planWithGenerators(requestedSelection: UnitSelection, planOptions: PlanOptions) {
    planInCluster ??= createUnitPlacer(planner, [], { loadFormerTexts, hasBase: false });
    const { selection, ...plannedSelection } = await planInCluster(requestedSelection, planOptions);
    if (isForOtherCluster(plannedSelection.plan)) return { ...plannedSelection, selection, generated: [] };
    const generatorPlans = await planGeneratorDeletions(planner, getSession, selection, plannedSelection.plan, planOptions).catch(
      (error: unknown) => [createCrashPlan(selection, error)],
    );
    return { ...plannedSelection, selection, generated: generatorPlans };
  }

  return {
    async findUnits(namedInputs, { only, whole = false, ...filter } = {}) {
      for (const input of namedInputs) {
        inputs.push(input);
        inputTextsByPath.set(input.path ?? input.name, input.text);
      }
      await indexFiles([
        ...inputTextsByPath.keys(),
        ...(filter.changed?.files.map(({ file }) => file) ?? []),
        ...(only === undefined ? [] : listEntryFiles(only)),
      ]);
      if (only === undefined) await discoverUnits();
      const inputSelections = only
        ? [{ unit: only, inputs: namedInputs, isWhole: true, isRequested: true as const }]
        : await selectUnits(workspace, namedInputs, options.applySetMode === "applied");
      await indexFiles(inputSelections.flatMap(({ unit }) => listEntryFiles(unit)));
      if (filter.changed) formerTexts = Promise.resolve(new Map(filter.changed.files.map(({ file, formerText }) => [file, formerText])));
      const narrowedSelections = await narrowByCluster(planner, inputSelections, loadFormerTexts);
      const configuredSelections = only ? [] : await selectReleasesUsingInputs(planner, narrowedSelections);
      for (const selection of [...narrowedSelections, ...configuredSelections])
        selectionsByUnitId.set(selection.unit.id, { ...selection, isWhole: whole || selection.isWhole });
      planInCluster = createUnitPlacer(planner, [...selectionsByUnitId.values()], {
        loadFormerTexts,
        hasBase: filter.changed !== undefined,
      });
      return filterUnitsByChangesAndShard(
        { ...planner, index: (units) => indexFiles(units.flatMap(listEntryFiles)) },
        selectionsByUnitId,
        filter,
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
        await indexFiles(currentLevel.flatMap(listEntryFiles));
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
          storedControllers.record(plan);
          if (getUnitOrdering(plan.unit) === undefined || isForOtherCluster(plan)) yield finishPlan(plan);
          else commitUnits.push({ plan, prerequisites, planAgain: bindPlanAgain(selection, planOptions) });
          yield* generated;
        }
        currentLevel = nextLevel;
      }
      for (const plan of await planCommit(commitUnits, { ...commitContext, ...storedControllers }))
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

/** Creates a lookup of the rule severities and ignores for files that are not open in any session. */
function createRuleConfig(
  { files }: Workspace,
  { settings, folders = [], trusted, now }: Pick<SessionOptions, "settings" | "folders" | "trusted" | "now">,
) {
  const sessionConfig = { settings, folders, trusted, contexts: new Map<string, string>() };
  const targets = createTargetResolver(createGraph(), { getSessionConfig: () => sessionConfig, isFromCliFlags: false, clock: now });
  return (file: string) => ({
    levels: targets.resolveSeverities(file, files.getRules(file)),
    ignores: targets.listActiveIgnores(files.getRules(file)),
  });
}

/** Lists the files whose paths determine which `.field-ownership.yaml` settings apply to a unit. */
function listEntryFiles(unit: ApplyUnit): readonly string[] {
  return [unit.declaredAt.file, getUnitEntryFile(unit)];
}
