/**
 * Finds the objects that a deployer applied and its unit no longer has. They are in no file, so the whole unit is
 * rendered and compared with its inventory. The missing objects are then read, since an annotation on each may keep
 * it. Invariants: no other answer waits for this, and a folder is not rendered until its inventory is known.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type Graph, isSameText } from "../common/graph.ts";
import type { ApplyUnit, NotChecked } from "../deployers/applyUnit.ts";
import { isTrackedBy, readDeployerConfig } from "../deployers/deployedBy.ts";
import type { Deployer, Tracker } from "../deployers/deployer.ts";
import { diffInventory, type InventoryDiff } from "../deployers/inventory.ts";
import { findDeployer, hasCascade } from "../deployers/registry.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { type TargetedKey, targetId } from "../documents/targets.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import { type Inventories, type Inventory, isMemberOf } from "../live/inventories.ts";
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
  /** Renders a file's unit and reads its inventory, unless they are known. */
  render(file: OpenFile): Promise<void>;
  /** Call when a text changed, in the editor or on disk. Returns whether anything must be rendered again. */
  invalidate(): boolean;
  /** The objects that a file's unit no longer has and those that go with them, which the caller reads. */
  missing(file: OpenFile): readonly TargetedKey[];
  /** Keeps its identity while its content is the same. Undefined where no deployer applies the file. */
  getRemovals(file: OpenFile): Removals | undefined;
  /** Returns the live objects that the given object replaces. */
  replacedBy(file: OpenFile, key: ObjectKey): readonly Value[];
}

export interface Removals {
  /** The missing objects that are still in the cluster, and those that go with them and hold data. Each gets a finding. */
  readonly objects: readonly Removal[];
  /** The other objects that go with them. */
  readonly cascaded: readonly Removal[];
  /** See `CascadedRemovals.keys`. */
  readonly cascadedKeys: readonly ObjectKey[];
  /** Why the apply may delete more. */
  readonly gap: NotChecked | undefined;
}

export interface PruningOptions {
  readonly live: LiveStore;
  readonly inventories: Inventories;
  readonly documentCache: DocumentCache;
  /** The unit with all its objects; undefined where some cannot be rendered. `unfinished`: the user is in the middle of a line. */
  readonly renderUnit: (file: OpenFile, controller: DeployerObject | undefined) => Promise<RenderedUnit | "unfinished" | undefined>;
}

/** One unit in one cluster. */
interface Subject {
  readonly id: string;
  readonly target: ClusterTarget;
  readonly unit: ApplyUnit | undefined;
  readonly deployer: Deployer;
  readonly controller: DeployerObject | undefined;
  /** Present where Helm keeps the inventory. */
  readonly release: Tracker | undefined;
}

interface Comparison extends Subject {
  readonly inventory: Derived<Inventory>;
  readonly diff: Derived<InventoryDiff>;
  readonly removals: Derived<Removals>;
}

export function createPruning(graph: Graph, { live, inventories, documentCache, renderUnit }: PruningOptions): Pruning {
  const summaries = graph.table<UnitSummary>((before, after) => before.findCause === after.findCause && isSameText(before, after));
  /** Undefined where a rendering is out of date. */
  const renderings = new Map<string, Promise<void> | undefined>();
  /** Shared between all files of a controller. */
  const getComparisonCache = memoize((_: DeployerObject | OpenFile) => new Map<string, Comparison>());

  function compare(subject: Subject): Comparison {
    const { id, target, deployer, controller, release } = subject;
    const rendered = graph.derived(() => summaries.get(id)?.objects, isSameText);
    const inventory = graph.derived<Inventory>(() => {
      if (release !== undefined) return inventories.getForRelease(target, release, rendered.get() ?? []);
      return controller === undefined ? { keys: [] } : inventories.getForController(target, deployer, controller);
    }, isSameText);
    const diff = graph.derived<InventoryDiff>(() => {
      const [{ keys }, objects] = [inventory.get(), rendered.get()];
      if (keys.length === 0) return { missing: [] };
      if (objects === undefined) return { missing: [], incompleteReason: "not all of the unit's objects are known" };
      // The plan has a gap for these kinds already.
      const certain = keys.filter(({ kind }) => !summaries.get(id)?.incompleteKinds.includes(kind));
      return diffInventory(certain, objects, subject.unit?.source.kind === "chart" ? "chart" : "folder");
    }, isSameText);
    return {
      ...subject,
      inventory,
      diff,
      removals: graph.derived(() => findRemovals(subject, inventory.get(), diff.get()), areSameRemovals),
    };
  }

  function findRemovals(subject: Subject, inventory: Inventory, { missing, incompleteReason }: InventoryDiff): Removals {
    const { target, deployer, controller, release } = subject;
    const config = readDeployerConfig(live, subject, controller);
    const summary = summaries.get(subject.id);
    const isTracked = (object: Value): boolean =>
      release === undefined ? controller !== undefined && isTrackedBy(controller, object, config.settings) : isMemberOf(release, object);
    const unread: string[] = [];
    const objects = missing.flatMap(({ key, successor }): readonly Removal[] => {
      const answer = live.answer(target, key);
      const object = getCurrentObject(answer);
      if (object === undefined && answer.state !== "absent" && answer.state !== "noSuchKind") unread.push(formatObjectKey(key));
      if (object === undefined || summary === undefined || !("source" in answer)) return [];
      if (stringAt(object, "metadata", "deletionTimestamp") !== undefined || !(inventory.ignoresTracking || isTracked(object))) return [];
      const cause = summary.findCause?.(key);
      const location = { ...(cause ?? locateWithoutCause(summary, object)), successor: cause === undefined ? successor : undefined };
      return [
        { ...deployer.prunePolicy(config, object), ...location, key, live: object, source: answer.source, cascades: hasCascade(object) },
      ];
    });
    const prunes = deployer.prunePolicy(config, null).keptBecause === undefined;
    const gap = prunes ? (describeUnread(unread) ?? inventory.gap ?? describeDoubt(incompleteReason)) : undefined;
    return joinRemovals(objects, followCascades(live, target, objects, summary?.objects ?? []), gap);
  }

  function getComparison(file: OpenFile, controller: DeployerObject | undefined): Comparison | undefined {
    const { target, unit } = file;
    const config = readDeployerConfig(live, file, controller);
    const deployer = findDeployer(config);
    if (deployer === undefined) return undefined;
    const release = deployer.inventory === undefined ? config.release : undefined;
    // Overlays can give one HelmRelease or Application different values, so each rendered chart is compared by itself.
    const chart = unit?.source.kind === "chart" ? unit.id : "";
    const id =
      controller === undefined ? file.uri : [controller.file, deployer.kind, controller.namespace, controller.name, chart].join("\n");
    const [cache, key] = [getComparisonCache(controller ?? file), [targetId(target), release?.namespace, release?.name, chart].join("\n")];
    const comparison = cache.get(key) ?? compare({ id, target, unit, deployer, controller, release });
    cache.set(key, comparison);
    return comparison;
  }

  /** Of the controllers that may apply a file, the first that has applied something in this cluster. */
  const deriveComparison = memoize((file: OpenFile) =>
    graph.derived(() => {
      if (file.role.kind !== "manifest") return undefined;
      const all = (file.deployers.length > 0 ? file.deployers : [undefined]).flatMap((controller) => getComparison(file, controller) ?? []);
      return all.find(({ inventory }) => inventory.get().keys.length > 0) ?? all[0];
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
      const rendering: Promise<void> =
        renderings.get(id) ??
        renderUnit(file, controller).then((renderedUnit) => {
          if (renderings.get(id) !== rendering || renderedUnit === "unfinished") return;
          if (renderedUnit === undefined) summaries.delete(id);
          else summaries.set(id, summarizeUnit(renderedUnit));
        });
      renderings.set(id, rendering);
      await rendering;
      if (release !== undefined) await inventories.search(target, release, summaries.get(id)?.objects ?? []);
    },
    invalidate() {
      for (const id of renderings.keys()) renderings.set(id, undefined);
      return renderings.size > 0;
    },
    missing(file) {
      const keys = (deriveComparison(file).get()?.diff.get().missing ?? []).map(({ key }) => key);
      return [...keys, ...(getRemovals(file)?.cascadedKeys ?? [])].map((key) => ({ target: file.target, key }));
    },
    replacedBy: (file, { kind, name, namespace }) =>
      (getRemovals(file)?.objects ?? []).flatMap(({ successor, live }) =>
        successor?.kind === kind && successor.name === name && (namespace === undefined || namespace === successor.namespace) ? [live] : [],
      ),
  };
}

export function joinRemovals(direct: readonly Removal[], cascade: CascadedRemovals, gap: NotChecked | undefined): Removals {
  return {
    objects: [...direct, ...cascade.objects.filter(losesData)],
    cascaded: cascade.objects.filter((one) => !losesData(one)),
    cascadedKeys: cascade.keys,
    gap: gap ?? cascade.gap,
  };
}

function describeUnread(names: readonly string[]): NotChecked | undefined {
  if (names.length === 0) return undefined;
  return {
    reason: `${formatList(names)}, no longer in the files, could not be read`,
    nextStep: "Check with kubectl whether that still exists",
  };
}

function describeDoubt(reason: string | undefined): NotChecked | undefined {
  return reason === undefined ? undefined : { reason, nextStep: "Compare with the deployer's own diff" };
}

function areSameRemovals(before: Removals, after: Removals): boolean {
  const listLive = ({ objects, cascaded }: Removals): Value => [...objects, ...cascaded].map(({ live }) => live);
  return isSameText(before, after) && equalValues(listLive(before), listLive(after));
}
