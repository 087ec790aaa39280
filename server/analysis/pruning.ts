/**
 * Finds the objects that a deployer would prune: those it applied earlier that its unit no longer contains. They are in no file, so the
 * whole unit is rendered and compared with the deployer's inventory. Each missing object is then read from the cluster, since an annotation
 * may protect it. Invariants: no other result waits for this work, and a folder is not rendered until its inventory is known.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type Graph, isSameJson } from "../common/graph.ts";
import type { ApplyUnit, NotCheckedReason } from "../deployers/applyUnit.ts";
import { isTrackedBy, readDeployerConfig } from "../deployers/deployedBy.ts";
import type { Deployer, Tracker } from "../deployers/deployer.ts";
import { diffInventory, type InventoryDiff } from "../deployers/inventory.ts";
import { findDeployer, hasCascade } from "../deployers/registry.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { getTargetId, type TargetedKey } from "../documents/targets.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import { belongsToRelease, type Inventories, type Inventory } from "../live/inventories.ts";
import type { LiveStore } from "../live/liveStore.ts";
import { losesData } from "../rules/removesObject.ts";
import { type CascadedRemovals, followCascades } from "./cascade.ts";
import {
  createRemovalFindings,
  locateWithoutCause,
  type Removal,
  type RemovalFindings,
  summarizeUnit,
  type UnitSummary,
} from "./removalFindings.ts";

export interface Pruning extends RemovalFindings {
  /** Renders a file's unit and reads its inventory, unless both are cached. */
  render(file: OpenFile): Promise<void>;
  /** Call when a text changed, in the editor or on disk. Returns whether anything must be rendered again. */
  invalidate(): boolean;
  /**
   * Lists the objects that a file's unit no longer contains, and those deleted with them by cascade. The caller reads them from the
   * cluster.
   */
  listMissingObjects(file: OpenFile): readonly TargetedKey[];
  /**
   * Returns what applying the file removes, as the same object while the content is unchanged. Undefined if no deployer applies the file.
   */
  getRemovals(file: OpenFile): Removals | undefined;
  /** Returns the live objects that the given object replaces. */
  listReplacedObjects(file: OpenFile, key: ObjectKey): readonly Value[];
}

export interface Removals {
  /**
   * The removals that each get a finding: objects missing from the unit but still in the cluster, and cascaded deletions that lose data.
   */
  readonly objects: readonly Removal[];
  /** The remaining objects deleted by cascade, which lose no data and get no finding. */
  readonly cascaded: readonly Removal[];
  /** See `CascadedRemovals.keys`. */
  readonly cascadedKeys: readonly ObjectKey[];
  /** Why the list of removals may be incomplete. */
  readonly gap: NotCheckedReason | undefined;
}

export interface PruningOptions {
  readonly live: LiveStore;
  readonly inventories: Inventories;
  readonly documentCache: DocumentCache;
  /**
   * Renders a file's whole unit. Resolves to undefined if some objects cannot be rendered, and to "unfinished" while the user is in the
   * middle of typing a line.
   */
  readonly renderUnit: (file: OpenFile, controller: DeployerObject | undefined) => Promise<RenderedUnit | "unfinished" | undefined>;
}

/** One apply unit in one target cluster, whose inventory is compared with its rendering. */
interface PruningSubject {
  readonly id: string;
  readonly target: ClusterTarget;
  readonly unit: ApplyUnit | undefined;
  readonly deployer: Deployer;
  readonly controller: DeployerObject | undefined;
  /** The Helm release, if the inventory comes from Helm rather than from a controller. */
  readonly release: Tracker | undefined;
}

interface InventoryComparison extends PruningSubject {
  readonly inventory: Derived<Inventory>;
  readonly diff: Derived<InventoryDiff>;
  readonly removals: Derived<Removals>;
}

export function createPruning(graph: Graph, { live, inventories, documentCache, renderUnit }: PruningOptions): Pruning {
  const unitSummaries = graph.table<UnitSummary>((before, after) => before.findCause === after.findCause && isSameJson(before, after));
  /** The running or finished render of each unit, by subject ID. The value is undefined once the render is out of date. */
  const renderPromisesById = new Map<string, Promise<void> | undefined>();
  /** Returns the cache of inventory comparisons for a controller, which all its files share, or for a file without a controller. */
  const getComparisonCache = memoize((_: DeployerObject | OpenFile) => new Map<string, InventoryComparison>());

  function createComparison(subject: PruningSubject): InventoryComparison {
    const { id, target, deployer, controller, release } = subject;
    const renderedKeys = graph.derived(() => unitSummaries.get(id)?.objects, isSameJson);
    const inventory = graph.derived<Inventory>(() => {
      if (release !== undefined) return inventories.getForRelease(target, release, renderedKeys.get() ?? []);
      return controller === undefined ? { keys: [] } : inventories.getForController(target, deployer, controller);
    }, isSameJson);
    const diff = graph.derived<InventoryDiff>(() => {
      const [{ keys }, objects] = [inventory.get(), renderedKeys.get()];
      if (keys.length === 0) return { missing: [] };
      if (objects === undefined) return { missing: [], incompleteReason: "not all of the unit's objects are known" };
      // Skip the kinds that were rendered incompletely: the plan already reports them as not checked.
      const comparableKeys = keys.filter(({ kind }) => !unitSummaries.get(id)?.incompleteKinds.includes(kind));
      return diffInventory(comparableKeys, objects, subject.unit?.source.kind === "chart" ? "chart" : "folder");
    }, isSameJson);
    return {
      ...subject,
      inventory,
      diff,
      removals: graph.derived(() => findRemovals(subject, inventory.get(), diff.get()), areSameRemovals),
    };
  }

  function findRemovals(subject: PruningSubject, inventory: Inventory, { missing, incompleteReason }: InventoryDiff): Removals {
    const { target, deployer, controller, release } = subject;
    const config = readDeployerConfig(live, subject, controller);
    const summary = unitSummaries.get(subject.id);
    const isTracked = (object: Value): boolean =>
      release === undefined
        ? controller !== undefined && isTrackedBy(controller, object, config.settings)
        : belongsToRelease(release, object);
    const unreadNames: string[] = [];
    const objects = missing.flatMap(({ key, successor }): readonly Removal[] => {
      const answer = live.answer(target, key);
      const object = getCurrentObject(answer);
      if (object === undefined && answer.state !== "absent" && answer.state !== "noSuchKind") unreadNames.push(formatObjectKey(key));
      if (object === undefined || summary === undefined || !("source" in answer)) return [];
      if (stringAt(object, "metadata", "deletionTimestamp") !== undefined || !(inventory.ignoresTracking || isTracked(object))) return [];
      const cause = summary.findCause?.(key);
      const location = { ...(cause ?? locateWithoutCause(summary, object)), successor: cause === undefined ? successor : undefined };
      return [
        { ...deployer.prunePolicy(config, object), ...location, key, live: object, source: answer.source, cascades: hasCascade(object) },
      ];
    });
    const isPruningEnabled = deployer.prunePolicy(config, null).keptBecause === undefined;
    const gap = isPruningEnabled
      ? (describeUnreadObjects(unreadNames) ?? inventory.gap ?? describeIncompleteDiff(incompleteReason))
      : undefined;
    return joinRemovals(objects, followCascades(live, target, objects, summary?.objects ?? []), gap);
  }

  function getComparison(file: OpenFile, controller: DeployerObject | undefined): InventoryComparison | undefined {
    const { target, unit } = file;
    const config = readDeployerConfig(live, file, controller);
    const deployer = findDeployer(config);
    if (deployer === undefined) return undefined;
    const release = deployer.inventory === undefined ? config.release : undefined;
    // Overlays can give one HelmRelease or Application different values, so each rendered chart is compared by itself.
    const chartUnitId = unit?.source.kind === "chart" ? unit.id : "";
    const id =
      controller === undefined ? file.uri : [controller.file, deployer.kind, controller.namespace, controller.name, chartUnitId].join("\n");
    const [cache, key] = [
      getComparisonCache(controller ?? file),
      [getTargetId(target), release?.namespace, release?.name, chartUnitId].join("\n"),
    ];
    const comparison = cache.get(key) ?? createComparison({ id, target, unit, deployer, controller, release });
    cache.set(key, comparison);
    return comparison;
  }

  /**
   * Picks a file's inventory comparison: that of the first candidate controller with a non-empty inventory in this cluster, or else of the
   * first candidate.
   */
  const deriveComparison = memoize((file: OpenFile) =>
    graph.derived(() => {
      if (file.role.kind !== "manifest") return undefined;
      const comparisons = (file.deployers.length > 0 ? file.deployers : [undefined]).flatMap(
        (controller) => getComparison(file, controller) ?? [],
      );
      return comparisons.find(({ inventory }) => inventory.get().keys.length > 0) ?? comparisons[0];
    }),
  );
  const getRemovals = (file: OpenFile): Removals | undefined => deriveComparison(file).get()?.removals.get();

  return {
    getRemovals,
    ...createRemovalFindings(documentCache, (file) => getRemovals(file)?.objects ?? []),
    async render(file) {
      const comparison = deriveComparison(file).get();
      if (comparison === undefined) return;
      const { id, target, controller, release, inventory } = comparison;
      if (release === undefined && inventory.get().keys.length === 0) return;
      const renderPromise: Promise<void> =
        renderPromisesById.get(id) ??
        renderUnit(file, controller).then((renderedUnit) => {
          if (renderPromisesById.get(id) !== renderPromise || renderedUnit === "unfinished") return;
          if (renderedUnit === undefined) unitSummaries.delete(id);
          else unitSummaries.set(id, summarizeUnit(renderedUnit));
        });
      renderPromisesById.set(id, renderPromise);
      await renderPromise;
      if (release !== undefined) await inventories.search(target, release, unitSummaries.get(id)?.objects ?? []);
    },
    invalidate() {
      for (const id of renderPromisesById.keys()) renderPromisesById.set(id, undefined);
      return renderPromisesById.size > 0;
    },
    listMissingObjects(file) {
      const keys = (deriveComparison(file).get()?.diff.get().missing ?? []).map(({ key }) => key);
      return [...keys, ...(getRemovals(file)?.cascadedKeys ?? [])].map((key) => ({ target: file.target, key }));
    },
    listReplacedObjects: (file, { kind, name, namespace }) =>
      (getRemovals(file)?.objects ?? []).flatMap(({ successor, live }) =>
        successor?.kind === kind && successor.name === name && (namespace === undefined || namespace === successor.namespace) ? [live] : [],
      ),
  };
}

export function joinRemovals(directRemovals: readonly Removal[], cascade: CascadedRemovals, gap: NotCheckedReason | undefined): Removals {
  return {
    objects: [...directRemovals, ...cascade.objects.filter(losesData)],
    cascaded: cascade.objects.filter((removal) => !losesData(removal)),
    cascadedKeys: cascade.keys,
    gap: gap ?? cascade.gap,
  };
}

function describeUnreadObjects(names: readonly string[]): NotCheckedReason | undefined {
  if (names.length === 0) return undefined;
  return {
    reason: `${formatList(names)}, no longer in the files, could not be read`,
    nextStep: "Check with kubectl whether that still exists",
  };
}

function describeIncompleteDiff(reason: string | undefined): NotCheckedReason | undefined {
  return reason === undefined ? undefined : { reason, nextStep: "Compare with the deployer's own diff" };
}

function areSameRemovals(before: Removals, after: Removals): boolean {
  const listLiveObjects = ({ objects, cascaded }: Removals): Value => [...objects, ...cascaded].map(({ live }) => live);
  return isSameJson(before, after) && equalValues(listLiveObjects(before), listLiveObjects(after));
}
