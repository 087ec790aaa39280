/**
 * The objects that a unit's deployer applied last. The deployer's own record is preferred: the status of its controller object, or the last
 * Helm release. Otherwise they are the live objects that carry the unit's tracking labels or annotations.
 */
import { listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { findReleaseMembership } from "../../shared/manifest/helmMetadata.ts";
import { formatList } from "../../shared/ownership/words.ts";
import type { Cluster, ClusterTarget, ObjectKey, ReleaseObjects } from "../cluster/ports.ts";
import { type Graph, isSameText } from "../common/graph.ts";
import type { NotChecked } from "../deployers/applyUnit.ts";
import { getControllerKey, isTrackedBy, readLiveController } from "../deployers/deployedBy.ts";
import { type Deployer, describeController, isSameTracker, type LastRelease, type Tracker } from "../deployers/deployer.ts";
import { targetId } from "../documents/targets.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { LiveStore } from "./liveStore.ts";
import type { Releases } from "./releases.ts";

export interface Inventory {
  readonly keys: readonly ObjectKey[];
  /** The deployer deletes these even if another unit has taken them over since. */
  readonly ignoresTracking?: boolean;
  /** Why the keys may be incomplete. */
  readonly gap?: NotChecked;
}

export interface Inventories {
  getForController(target: ClusterTarget, deployer: Deployer, controller: DeployerObject): Inventory;
  /** `rendered`: the objects of the chart, which show whether a given manifest is that of this release. */
  getForRelease(target: ClusterTarget, release: Tracker, rendered: readonly ObjectKey[]): Inventory;
  /** Searches the cluster for a release's objects, unless they are known. */
  search(target: ClusterTarget, release: Tracker, rendered: readonly ObjectKey[]): Promise<void>;
  /** The next search asks the cluster again. */
  expire(): void;
  /** Stops the searches and drops their results. */
  clear(): void;
}

interface InventoriesOptions {
  readonly live: LiveStore;
  readonly releases: Pick<Releases, "findLast">;
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly now: () => number;
}

/** A search lists every kind, so it is repeated rarely. */
const maxAgeMs = 300_000;
const nextStep = "Give the last release with --read-release or --released FILE";

export function createInventories(graph: Graph, { live, releases, cluster, now }: InventoriesOptions): Inventories {
  const results = graph.table<ReleaseObjects>(isSameText);
  const searches = new Map<string, { readonly startedAt: number; readonly done: Promise<void> }>();
  let abort = new AbortController();
  const getReleaseId = (target: ClusterTarget, { name, namespace }: Tracker): string => [targetId(target), namespace, name].join("\n");

  function findLastRelease(target: ClusterTarget, release: Tracker, rendered: readonly ObjectKey[]): LastRelease | undefined {
    const last = releases.findLast(target, release);
    return last !== undefined && (last.method !== undefined || rendered.some((key) => last.find(key) !== undefined)) ? last : undefined;
  }

  async function runSearch(target: ClusterTarget, release: Tracker, rendered: readonly ObjectKey[]): Promise<void> {
    const { signal } = abort;
    const loaded = await cluster();
    const context = loaded?.describe(target);
    if (loaded === undefined || context === undefined || "problem" in context) return;
    const identity = { name: release.name, namespace: release.namespace ?? context.namespace };
    const namespaces = rendered.flatMap(({ namespace }) => namespace ?? []);
    const result = await loaded.releaseObjects(target, identity, namespaces, signal);
    if (!signal.aborted) results.set(getReleaseId(target, release), result);
  }

  return {
    getForController(target, deployer, controller) {
      const current = readLiveController(live, target, controller);
      if (current !== undefined) return { keys: deployer.inventory?.(current) ?? [] };
      const key = getControllerKey(controller);
      const answer = key && live.answer(target, key);
      const appliesOtherFolder = answer !== undefined && "live" in answer;
      const keys = appliesOtherFolder
        ? []
        : live.findSaved(target, deployer.manager, (one) => isTrackedBy(controller, one) && isWrittenBy(deployer, one));
      const prunes = deployer.prunePolicy({ controller }, null).keptBecause === undefined;
      if (keys.length > 0 || !prunes || answer?.state === "absent") return { keys };
      // Saved objects stand for the cluster. Those that the deployer wrote without tracking them are never pruned.
      const isUntracked = (one: Value): boolean => isWrittenBy(deployer, one) && deployer.findTracker(one, { controller }) === undefined;
      if (!appliesOtherFolder && live.findSaved(target, deployer.manager, isUntracked).length > 0) return { keys };
      const reason = `${describeController(controller)} ${appliesOtherFolder ? "applies another folder in this cluster" : "was not read from the cluster"}`;
      return { keys, gap: { reason, nextStep: "Compare with the cluster that runs it, or save it with the live objects" } };
    },
    getForRelease(target, release, rendered) {
      const last = findLastRelease(target, release, rendered);
      if (last !== undefined) return { keys: last.keys, ignoresTracking: last.method !== undefined };
      const saved = live.findSaved(target, release.name, (object) => isMemberOf(release, object));
      const found = results.get(getReleaseId(target, release)) ?? {
        problem: `neither release ${release.name} nor its live objects were read`,
      };
      if ("problem" in found) return saved.length > 0 ? { keys: saved } : { keys: [], gap: { reason: found.problem, nextStep } };
      const keys = [...new Map([...saved, ...found.objects].map((key) => [JSON.stringify(key), key])).values()];
      if (found.unlistedKinds.length === 0) return { keys };
      return { keys, gap: { reason: `objects of the kinds ${formatList(found.unlistedKinds)} could not be listed`, nextStep } };
    },
    async search(target, release, rendered) {
      if (findLastRelease(target, release, rendered) !== undefined) return;
      const id = getReleaseId(target, release);
      const previous = searches.get(id);
      const search =
        previous !== undefined && now() - previous.startedAt < maxAgeMs
          ? previous
          : { startedAt: now(), done: runSearch(target, release, rendered) };
      searches.set(id, search);
      await search.done;
    },
    expire: () => searches.clear(),
    clear() {
      abort.abort();
      abort = new AbortController();
      searches.clear();
      results.clear();
    },
  };
}

export function isMemberOf(release: Tracker, object: Value): boolean {
  const membership = findReleaseMembership(object);
  return membership !== undefined && isSameTracker(membership, release);
}

/** Controllers copy tracking labels onto the objects that they generate, so the label alone is not enough. */
function isWrittenBy({ manager }: Deployer, object: Value): boolean {
  return listAt(object, "metadata", "managedFields").some((entry) => stringAt(entry, "manager") === manager);
}
