/**
 * Keeps each unit's table of deletions (`deletionTable.ts`) current: renders the whole unit, reads its inventory, and
 * says which live objects the rows need. Invariants: no other result waits for this work, and a folder is not rendered
 * until its inventory is known.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { deletionLosesData } from "../../checks/rules/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  type Deployer,
  findDeployer,
  isTrackedBy,
  type NotCheckedReason,
  readDeployerConfig,
  type TrackingOwner,
} from "../../desiredState/deployers/public.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import { belongsToRelease, type Inventory } from "../liveState/inventories.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { type ClusterObjectKey, getTargetId } from "../openFiles/targets.ts";
import { type DataScope, fetchOwnedClaims, judgeRemovals, listDeletingVolumes, mayHoldClaims } from "./dataEvidence.ts";
import { type Departures, decideOutcomes, listDepartures, needsRead } from "./deletionTable.ts";
import { type CascadedRemovals, findCascadedRemovals } from "./liveInventories.ts";
import type { PlacementResolver } from "./placements.ts";
import {
  createRemovalFindings,
  type RemovalFindings,
  type RemovedObject,
  type RenderedUnitSummary,
  summarizeUnit,
} from "./removalFindings.ts";

export interface PruneAnalyzer extends RemovalFindings {
  /** Renders a file's unit and reads its inventory, unless both are cached. */
  render(file: OpenFile): Promise<void>;
  /** Call when a text changed, in the editor or on disk. Returns whether anything must be rendered again. */
  invalidate(): boolean;
  /**
   * Lists the objects that a file's unit no longer contains, and those deleted with them by cascade. The caller reads
   * them from the cluster.
   */
  listPruneCandidates(file: OpenFile): readonly ClusterObjectKey[];
  /**
   * Returns what applying the file removes, as the same object while the content is unchanged. Undefined if no deployer
   * applies the file.
   */
  getRemovals(file: OpenFile): Removals | undefined;
  listObjectsReplacedBy(file: OpenFile, key: ObjectKey): readonly RemovedObject[];
  /** Reads the claims that the deleted objects may own. Their volumes then appear among the prune candidates. */
  fetchOwnedClaims(file: OpenFile, maxAgeMs: number): Promise<void>;
}

export interface Removals {
  /**
   * The removals that each get a finding: objects missing from the unit but still in the cluster, and cascaded
   * deletions that lose data.
   */
  readonly objects: readonly RemovedObject[];
  /**
   * The removals that get no finding: the other objects that are deleted by cascade, and generated objects that are
   * only replaced by a copy with a different hash in its name.
   */
  readonly expected: readonly RemovedObject[];
  /** The objects that may hold data or have deployed some, and whose outcome is unknown. */
  readonly unknown: readonly RemovedObject[];
  /** The objects that the caller must read: those of a cascade, and the volumes of deleted claims. */
  readonly cascadeKeysToRead: readonly ObjectKey[];
  /** Why the list of removals may be incomplete. */
  readonly gaps: readonly NotCheckedReason[];
  /** The unit's own release, if that is uninstalled and was not read. The objects that were found may not be all. */
  readonly unreadRelease?: Pick<RemovedObject, "file" | "range"> & Pick<ObjectKey, "name" | "namespace">;
}

/**
 * Renders a file's unit, as far as it can be rendered. Gives undefined if it is not known what that lacks, and "unfinished" while a line is
 * half typed.
 */
export type RenderWholeUnit = (
  file: OpenFile,
  controller: DeployerObject | undefined,
) => Promise<RenderedUnit | "unfinished" | undefined>;

/** One apply unit in one target cluster, whose inventory is compared with its rendering. */
interface UnitInCluster {
  readonly id: string;
  readonly target: ClusterTarget;
  readonly dataKinds: DataScope["dataKinds"];
  readonly unit: ApplyUnit | undefined;
  readonly deployer: Deployer;
  readonly controller: DeployerObject | undefined;
  /** The Helm release, if the inventory comes from Helm rather than from a controller. */
  readonly release: TrackingOwner | undefined;
  /** The namespace of the next release, if the deployer uninstalls `release` first. */
  readonly newNamespace: string | undefined;
}

interface InventoryComparison extends UnitInCluster {
  readonly inventory: Derived<Inventory>;
  readonly departures: Derived<Departures>;
  readonly removals: Derived<Removals>;
}

export function createPruneAnalyzer(
  sources: SessionSources,
  placements: PlacementResolver,
  renderUnit: RenderWholeUnit,
): PruneAnalyzer {
  const { graph, live, inventories, documentCache } = sources;
  const unitSummaries = graph.createInputTable<RenderedUnitSummary & Pick<DataScope, "deletingVolumes">>(
    (before, after) => before.findDisablingHelmValue === after.findDisablingHelmValue && isSameJson(before, after),
  );
  /**
   * The running or finished render of each unit, by subject ID. The value is undefined once the render is out of date.
   */
  const renderPromisesById = new Map<string, Promise<void> | undefined>();
  /**
   * Returns the cache of inventory comparisons for a controller, which all its files share, or for a file without a
   * controller.
   */
  const getComparisonCache = memoize((_: DeployerObject | OpenFile) => new Map<string, InventoryComparison>());

  function createInventoryComparison(subject: UnitInCluster): InventoryComparison {
    const { id, target, deployer, controller, release } = subject;
    const renderedKeys = graph.derived(() => unitSummaries.get(id)?.objects, isSameJson);
    const inventory = graph.derived<Inventory>(() => {
      const isUninstalled =
        subject.unit?.source.kind === "chart" && subject.unit.source.release.upgradeFlags?.uninstalls;
      if (release && isUninstalled && sources.releases.findProblem(target, release)?.cause === "absent")
        return { appliedObjectKeys: [] };
      if (release !== undefined) return inventories.getForRelease(target, release, renderedKeys.get() ?? []);
      return controller === undefined
        ? { appliedObjectKeys: [] }
        : inventories.getForController(target, deployer, controller);
    }, isSameJson);
    const source = { isChart: subject.unit?.source.kind === "chart", newNamespace: subject.newNamespace };
    const departures = graph.derived(
      () => listDepartures(inventory.get().appliedObjectKeys, unitSummaries.get(id), source),
      isSameJson,
    );
    const removals = graph.derived(() => findRemovals(subject, inventory.get(), departures.get()), areSameRemovals);
    return { ...subject, inventory, departures, removals };
  }

  function findRemovals(subject: UnitInCluster, inventory: Inventory, departures: Departures): Removals {
    const { target, deployer, controller, release, dataKinds } = subject;
    const config = readDeployerConfig(live, subject, controller);
    const summary = unitSummaries.get(subject.id);
    const isTracked = (object: Value): boolean =>
      inventory.ignoresTracking === true ||
      (release === undefined
        ? controller !== undefined && isTrackedBy(controller, object, config.settings)
        : belongsToRelease(release, object));
    const read = (key: ObjectKey) => live.answer(target, key);
    const { rows, readGaps } =
      summary === undefined
        ? { rows: [], readGaps: [] }
        : decideOutcomes(departures.objects, { config, summary, dataKinds, read, isTracked });
    const isPruningEnabled = deployer.getPrunePolicy(config, null).notPrunedReason === undefined;
    // List every gap rather than only the first, so that the others still show if the user declares one out of scope.
    const gaps = isPruningEnabled ? [...readGaps, inventory.gap, departures.gap] : [];
    const scope = { target, dataKinds, deletingVolumes: summary?.deletingVolumes };
    const followCascade = (removals: readonly RemovedObject[]): CascadedRemovals =>
      findCascadedRemovals(sources, target, removals, summary?.objects ?? []);

    const removals = rows.filter((row) => "file" in row);
    const cascade = followCascade(removals.filter(isDecided));
    // The cascade of an object in doubt adds no gap to that of the doubt itself.
    const possible = followCascade(removals.filter((row) => !isDecided(row)));
    const objects = [...cascade.objects, ...possible.objects];
    const keysToRead = [...cascade.keysToRead, ...possible.keysToRead];
    const merged = mergeCascadedRemovals(sources, scope, removals, { ...cascade, objects, keysToRead }, gaps);
    // Without any object of the release, it is taken to be gone, or its entry would fail every later run.
    const isUnread = config.upgradeFlags?.uninstalls && !inventory.ignoresTracking && rows.length > 0;
    if (!isUnread || !mayHoldClaims(scope) || release === undefined || summary === undefined) return merged;
    return {
      ...merged,
      unreadRelease: { ...summary.defaultLocation, name: release.name, namespace: release.namespace },
    };
  }

  function getInventoryComparison(
    file: OpenFile,
    controller: DeployerObject | undefined,
  ): InventoryComparison | undefined {
    const { target, unit, dataKinds } = file;
    const config = readDeployerConfig(live, file, controller);
    const deployer = findDeployer(config);
    if (deployer === undefined) return undefined;
    const uninstalledRelease = config.decision?.uninstall?.release;
    const release =
      deployer.inventory === undefined ? config.release && (uninstalledRelease ?? config.release) : undefined;
    const newNamespace = uninstalledRelease && config.release?.namespace;
    // Overlays can give one HelmRelease or Application different values, so each rendered chart is compared by itself.
    const chartUnitId = unit?.source.kind === "chart" ? unit.id : "";
    const id =
      controller === undefined
        ? file.uri
        : [controller.file, deployer.kind, controller.namespace, controller.name, chartUnitId].join("\n");
    const key = [
      getTargetId(target),
      release?.namespace,
      release?.name,
      newNamespace,
      chartUnitId,
      JSON.stringify(dataKinds),
    ].join("\n");
    const subject = { id, target, dataKinds, unit, deployer, controller, release, newNamespace };
    return getOrCompute(getComparisonCache(controller ?? file), key, () => createInventoryComparison(subject));
  }

  /**
   * Picks a file's inventory comparison: that of the first candidate controller with a non-empty inventory in this
   * cluster, or else of the first candidate.
   */
  const deriveInventoryComparison = memoize((file: OpenFile) =>
    graph.derived(() => {
      if (file.role.kind !== "manifest") return undefined;
      const comparisons = (file.deployers.length > 0 ? placements.listPossibleDeployers(file) : [undefined]).flatMap(
        (controller) => getInventoryComparison(file, controller) ?? [],
      );
      return comparisons.find(({ inventory }) => inventory.get().appliedObjectKeys.length > 0) ?? comparisons[0];
    }),
  );
  const getRemovals = (file: OpenFile): Removals | undefined => deriveInventoryComparison(file).get()?.removals.get();

  return {
    getRemovals,
    ...createRemovalFindings(documentCache, (file) => getRemovals(file)?.objects ?? []),
    async render(file) {
      const comparison = deriveInventoryComparison(file).get();
      if (comparison === undefined) return;
      const { id, target, controller, release, inventory } = comparison;
      if (release === undefined && inventory.get().appliedObjectKeys.length === 0) return;
      const renderPromise: Promise<void> =
        renderPromisesById.get(id) ??
        renderUnit(file, controller).then((renderedUnit) => {
          if (renderPromisesById.get(id) !== renderPromise || renderedUnit === "unfinished") return;
          if (renderedUnit === undefined) unitSummaries.delete(id);
          else
            unitSummaries.set(id, {
              ...summarizeUnit(renderedUnit),
              deletingVolumes: listDeletingVolumes(renderedUnit.rendering),
            });
        });
      renderPromisesById.set(id, renderPromise);
      await renderPromise;
      if (release !== undefined)
        await inventories.searchReleaseObjects(target, release, unitSummaries.get(id)?.objects ?? []);
    },
    invalidate() {
      for (const id of renderPromisesById.keys()) renderPromisesById.set(id, undefined);
      return renderPromisesById.size > 0;
    },
    listPruneCandidates(file) {
      const departures = deriveInventoryComparison(file).get()?.departures.get().objects ?? [];
      const keys = departures.flatMap((departure) => (needsRead(departure, file) ? departure.key : []));
      return [...keys, ...(getRemovals(file)?.cascadeKeysToRead ?? [])].map((key) => ({ target: file.target, key }));
    },
    listObjectsReplacedBy: (file, { kind, name, namespace }) =>
      (getRemovals(file)?.objects ?? []).filter(
        ({ successor }) =>
          successor?.kind === kind &&
          successor.name === name &&
          (namespace === undefined || namespace === successor.namespace),
      ),
    async fetchOwnedClaims(file, maxAgeMs) {
      const removals = getRemovals(file);
      if (removals !== undefined) await fetchOwnedClaims(sources, file.target, listAllRemovals(removals), maxAgeMs);
    },
  };
}

/** Joins direct and cascaded removals, and judges what each does to stored data. */
export function mergeCascadedRemovals(
  sources: SessionSources,
  scope: DataScope,
  removals: readonly RemovedObject[],
  cascade: CascadedRemovals,
  gaps: readonly (NotCheckedReason | undefined)[],
): Removals {
  const rows = [...removals, ...cascade.objects];
  const judged = judgeRemovals(sources, scope, rows.filter(isDecided));
  const direct = judged.objects.filter(({ owner }) => owner === undefined);
  const cascaded = judged.objects.filter(({ owner }) => owner !== undefined);
  const unknown = judgeRemovals(
    sources,
    scope,
    rows.filter((row) => !isDecided(row)),
  );
  const isExpected = ({ isRehashed, leftover }: RemovedObject): boolean =>
    isRehashed === true && leftover === undefined;
  // A deletion that the project config exempts from data loss keeps its finding, so that the exemption is visible.
  const isReported = (removal: RemovedObject): boolean =>
    deletionLosesData(removal) || removal.dataImpact?.kind === "exempt";
  return {
    objects: [...direct.filter((removal) => !isExpected(removal)), ...cascaded.filter(isReported)],
    expected: [...cascaded.filter((removal) => !isReported(removal)), ...direct.filter(isExpected)],
    unknown: unknown.objects,
    cascadeKeysToRead: [...cascade.keysToRead, ...judged.keysToRead, ...unknown.keysToRead],
    gaps: [...gaps, ...cascade.gaps, judged.gap].filter((gap) => gap !== undefined),
  };
}

function isDecided({ outcome }: RemovedObject): boolean {
  return outcome.kind !== "unknown";
}

function listAllRemovals({ objects, expected, unknown }: Removals): readonly RemovedObject[] {
  return [...objects, ...expected, ...unknown];
}

function areSameRemovals(before: Removals, after: Removals): boolean {
  const listLiveObjects = (removals: Removals): Value => listAllRemovals(removals).map(({ live }) => live);
  return isSameJson(before, after) && equalValues(listLiveObjects(before), listLiveObjects(after));
}
