/**
 * Opens the units of one revision for planning: indexes its repository once, and selects the units of the input files.
 */

import path from "node:path";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import { isPodPolicy, toPodPolicyChange } from "../../../shared/ownership/model/admission.ts";
import { createChartTargets, createSessionEnvironment } from "../../applyPlan/liveState/public.ts";
import { describeUnansweredList } from "../../applyPlan/plan/public.ts";
import { createUnitSession } from "../../applyPlan/session/session.ts";
import type { InputFileText, SessionOptions } from "../../applyPlan/types/public.ts";
import { getUnitEntryFile, type ListLiveObjects, type Workspace } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getToolProfile, type NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { Cluster } from "../../io/cluster/ports.ts";
import type { HistoryReader, Revision } from "../../io/files/public.ts";
import { createOtherClusterTest } from "../placement/environments.ts";
import type { KeptSessions } from "../planner/keptSessions.ts";
import { createUnitFilesFactory } from "../planner/unitFiles.ts";
import { selectUnits } from "./selectUnits.ts";
import type { UnitTree } from "./unitTree.ts";

export interface ServiceOptions extends Omit<SessionOptions, "files" | "renderings"> {
  readonly keptSessions?: KeptSessions;
  /** Opens this workspace at another Git revision. */
  openRevisionWorkspace(revision: Revision): Workspace;
}

/** What the base of a change knows about the units of the head. */
interface BaseAnswers {
  /** Whether a unit's Helm release exists, in place of the cluster. */
  hasRelease(unit: ApplyUnit): boolean | undefined;
  /** `unit` is undefined for plain manifests. */
  confirmDataKinds(
    unit: ApplyUnit | undefined,
    file: string,
    settings: DataKindSettings | undefined,
  ): DataKindSettings | undefined;
}

export function openUnitTree(workspace: Workspace, options: ServiceOptions, baseAnswers?: BaseAnswers): UnitTree {
  const { files, catalog } = workspace;
  const inputs: InputFileText[] = [];
  const inputTexts = new Map<string, string>();
  const indexedFiles = new Set<string>();
  const indexedFolders = new Set<string>();
  const historyReaders = new Map<string, HistoryReader>();
  const getFilesForUnit = createUnitFilesFactory(files, inputs, createOtherClusterTest(workspace));
  let gitOpsScan: Promise<unknown> | undefined;
  let hasIndexed = false;

  const environment = createSessionEnvironment({ ...options, files });
  const chartTargets = createChartTargets(environment);
  catalog.setChartClusterLookup({
    ...chartTargets,
    hasRelease: async (unit, release) => baseAnswers?.hasRelease(unit) ?? chartTargets.hasRelease(unit, release),
  });

  /** Indexes the repository around these files, unless their folders are already indexed. */
  async function indexFiles(paths: readonly string[]): Promise<void> {
    const unindexedFiles = paths.filter((file) => path.isAbsolute(file) && !indexedFolders.has(path.dirname(file)));
    // The folders may be loaded already: an earlier refresh also loaded the folders of the objects that declare its
    // files' units.
    const isLoaded = hasIndexed && unindexedFiles.every((file) => files.hasLoaded(path.dirname(file)));
    hasIndexed = true;
    // Stdin has no repository around it, so the scan waits for the first file on disk.
    if (unindexedFiles.length > 0) gitOpsScan ??= files.refreshRepositoryIndex();
    await gitOpsScan;
    for (const file of unindexedFiles) {
      indexedFiles.add(file);
      indexedFolders.add(path.dirname(file));
    }
    if (!isLoaded) await files.refresh([...indexedFiles]);
  }

  const tree: UnitTree = {
    ...workspace,
    inputs,
    inputTexts,
    selections: new Map(),
    indexFiles,
    openRevision: (revision) => keepRenderings(openUnitTree(options.openRevisionWorkspace(revision), options)),
    index: (units) => indexFiles(units.flatMap(listEntryFiles)),
    getRuleConfig: (file) => ({
      levels: environment.targets.resolveSeverities(file, files.getRules(file)),
      ignores: environment.targets.listActiveIgnores(files.getRules(file)),
    }),
    render: (unit, context) => catalog.render(unit, { ...context, open: inputTexts }),
    keptSessions: options.keptSessions,
    contentStore: options.contentStore,
    readsReleases: options.readsReleases,
    readLastRelease: chartTargets.readLastRelease,
    prefetchRelease: options.released ? async () => undefined : chartTargets.prefetchRelease,
    openSession(rendered, sessionOptions = {}, views) {
      const { states, snapshots, detailsFor, commit, formerKeys, runsHere, onEarlyFinding, readReleases } =
        sessionOptions;
      const { cluster: loadCluster } = options;
      return createUnitSession({
        ...options,
        ...(rendered?.unit.deployer !== undefined && withoutGivenApply(options)),
        commit,
        podPolicies: (rendered?.rendering.objects ?? []).flatMap(({ value }) => {
          const key = readObjectKey(value);
          return isPodPolicy(key) ? toPodPolicyChange(key, rendered?.release?.namespace, value) : [];
        }),
        formerKeys,
        runsHere,
        onEarlyFinding,
        readsReleasesOfObjects: readReleases !== undefined || options.readsReleases === true,
        async renderKustomization(file) {
          const [unit, otherUnit] = catalog.findUnitsUsing(file);
          return unit === undefined || otherUnit !== undefined ? undefined : catalog.render(unit, { open: inputTexts });
        },
        ...(baseAnswers && {
          confirmDataKinds: (file, settings) => baseAnswers.confirmDataKinds(rendered?.unit, file, settings),
        }),
        ...(loadCluster && views && { cluster: (): Promise<Cluster> => loadCluster().then(views.wrapCluster) }),
        files: views?.wrapFiles(getFilesForUnit(rendered)) ?? getFilesForUnit(rendered),
        allowsAnyNamespace: rendered?.release !== undefined || rendered?.unit.deployer !== undefined,
        keepsFresh: false,
        isBatch: true,
        historyReaders,
        keepsSnapshots: (states === true || snapshots === true) && detailsFor === undefined,
        debounceMs: 0,
        objectsPerFile: Number.POSITIVE_INFINITY,
      });
    },
    async selectUnits(namedInputs, only, isSimulated = false) {
      for (const input of namedInputs) {
        inputs.push(input);
        inputTexts.set(input.path ?? input.name, input.text);
      }
      await indexFiles([...inputTexts.keys(), ...(only === undefined ? [] : listEntryFiles(only))]);
      if (only !== undefined) return [{ unit: only, inputs: namedInputs, isWhole: true, isRequested: true }];
      const session = tree.openSession(undefined);
      let unknownDeployer: NotCheckedReason | undefined;
      const listLiveObjects: ListLiveObjects = async (file, resource) => {
        const list = await session.listLiveObjects(file, resource);
        unknownDeployer ??= describeUnansweredList(list, resource, `an ${resource.kind} of the cluster may deploy it`);
        return list;
      };
      await catalog.discover({ open: inputTexts, listLiveObjects }).finally(() => session.dispose());
      const selections = await selectUnits(workspace, namedInputs, {
        isSingleApply: options.applySetMode === "applied",
        isSimulated,
      });
      await tree.index(selections.map(({ unit }) => unit));
      return selections.map((selection) =>
        unknownDeployer && getToolProfile(selection.unit).isAssumed ? { ...selection, unknownDeployer } : selection,
      );
    },
  };
  return tree;
}

/** No edit changes the base, so the editor renders each of its units once. A plan's own context is not kept. */
function keepRenderings(base: UnitTree): UnitTree {
  const { keptSessions } = base;
  if (keptSessions === undefined) return base;
  return {
    ...base,
    render(unit, context) {
      const { trace, ...ownContext } = context;
      const render = () => base.render(unit, context);
      const request = ["rendering", unit.id, unit.declaration?.value, unit.deployer?.value, trace];
      return Object.keys(ownContext).length > 0 ? render() : keptSessions.getOrComputeForBase(request, render);
    },
  };
}

/** Lists the files whose paths determine which `.field-ownership.yaml` settings apply to a unit. */
export function listEntryFiles(unit: ApplyUnit): readonly string[] {
  return [unit.declaredAt.file, getUnitEntryFile(unit)];
}

/** A deploy command applies a Flux or Argo CD object, and says nothing about how that object's own unit is applied. */
function withoutGivenApply({ isApplyGiven, settings }: ServiceOptions): Partial<ServiceOptions> {
  if (!isApplyGiven) return {};
  const detected = {
    "apply.manager": "auto",
    "apply.with": "auto",
    "apply.force": "auto",
    "cluster.namespace": "",
  } as const;
  return { isApplyGiven: false, upgradeFlags: undefined, settings: { ...settings, ...detected } };
}
