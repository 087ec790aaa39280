/**
 * The objects that a unit's deployer applied last. The deployer's own record is preferred: the status of its controller
 * object, or the last Helm release. Otherwise they are the live objects that carry the unit's tracking labels or
 * annotations, and the objects that the unit had in the base revision of a change.
 */

import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  adviseOnLastManifest,
  describeScopeFlag,
  extendNextStep,
  type NextStep,
} from "../../../shared/ownership/model/nextStep.ts";
import { isReleaseInstalled } from "../../../shared/ownership/model/releaseState.ts";
import { findOwningHelmRelease } from "../../../shared/ownership/owners/owningRelease.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import {
  type Deployer,
  describeController,
  getControllerKey,
  indexObjectKeys,
  isSameTrackingOwner,
  isTrackedBy,
  type LastHelmRelease,
  type NotCheckedReason,
  readLiveController,
  type TrackingOwner,
} from "../../desiredState/deployers/public.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget, ObjectKey, ReleaseObjects } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import type { SessionEnvironment } from "./environment.ts";
import { getGapCauseOfList, getGapCauseOfRead } from "./liveAnswers.ts";
import type { LiveObjectStore } from "./liveStore.ts";
import { getReleaseId, type HelmReleaseStore } from "./releases.ts";

export interface Inventory {
  readonly appliedObjectKeys: readonly ObjectKey[];
  /** Whether the deployer deletes these objects even if another unit has since taken them over. */
  readonly ignoresTracking?: boolean;
  /** Why the keys may be incomplete. */
  readonly gap?: NotCheckedReason;
}

export interface InventoryLookup {
  getForController(target: ClusterTarget, deployer: Deployer, controller: DeployerObject): Inventory;
  /**
   * Returns a Helm release's inventory. `renderedKeys` are the chart's objects, used to check that a manifest supplied
   * by the user belongs to this release.
   */
  getForRelease(target: ClusterTarget, release: TrackingOwner, renderedKeys: readonly ObjectKey[]): Inventory;
  /** Searches the cluster for a release's objects, unless its last manifest is already known. */
  searchReleaseObjects(
    target: ClusterTarget,
    release: TrackingOwner,
    renderedKeys: readonly ObjectKey[],
  ): Promise<void>;
  /**
   * Pauses the cluster searches for release objects until the returned function is called. A caller that is about to
   * read the last releases uses this, since their manifests make the searches unnecessary.
   */
  pauseSearches(): () => void;
  /** Marks all searches as expired, so that the next one queries the cluster again. */
  expireSearches(): void;
  /** Stops the searches and drops their results. */
  clear(): void;
}

/** How long a search result is reused. A search lists many kinds, so it should be repeated rarely. */
const searchMaxAgeMs = 300_000;

export function createInventoryLookup(
  environment: SessionEnvironment,
  live: LiveObjectStore,
  releases: HelmReleaseStore,
): InventoryLookup {
  const { graph, clusters, now, options } = environment;
  const objectsByRelease = graph.createInputTable<ReleaseObjects>(isSameJson);
  const searchesByRelease = new Map<string, { readonly startedAt: number; readonly done: Promise<void> }>();
  let abortController = new AbortController();
  let isPaused = false;

  function findLastRelease(
    target: ClusterTarget,
    release: TrackingOwner,
    renderedKeys: readonly ObjectKey[],
  ): LastHelmRelease | undefined {
    const lastRelease = releases.findLast(target, release);
    return lastRelease !== undefined &&
      (lastRelease.method !== undefined || renderedKeys.some((key) => lastRelease.findManifest(key) !== undefined))
      ? lastRelease
      : undefined;
  }

  function mayHaveRecord(target: ClusterTarget, { name, namespace }: TrackingOwner): boolean {
    if (namespace === undefined) return false;
    const { history } = releases.getUnreadState(target, { name, namespace });
    return isReleaseInstalled(history) || releases.findListingFailure(target, { name, namespace }) !== undefined;
  }

  /** A search covers only some kinds, whereas an object of the base revision can be looked up by its name. */
  function withFormerKeys(foundKeys: readonly ObjectKey[]): readonly ObjectKey[] {
    const found = indexObjectKeys(foundKeys);
    return [...foundKeys, ...(options.formerKeys ?? []).filter((key) => !found.has(key))];
  }

  async function runSearch(
    target: ClusterTarget,
    release: TrackingOwner,
    renderedKeys: readonly ObjectKey[],
  ): Promise<void> {
    const { signal } = abortController;
    const connection = await clusters.openTarget(target);
    if (connection === undefined) return;
    const releaseIdentity = { name: release.name, namespace: release.namespace ?? connection.namespace };
    const result = await connection.client.findReleaseObjects(
      target,
      releaseIdentity,
      { purpose: "deletions", renderedKeys },
      signal,
    );
    if (!signal.aborted) objectsByRelease.set(getReleaseId(target, release), result);
  }

  return {
    getForController(target, deployer, controller) {
      const liveController = readLiveController(live, target, controller);
      if (liveController !== undefined) return { appliedObjectKeys: deployer.inventory?.(liveController) ?? [] };
      const key = getControllerKey(controller);
      const answer = key && live.answer(target, key);
      const appliesOtherFolder = answer !== undefined && "live" in answer;
      const keys = appliesOtherFolder
        ? []
        : live.findSavedObjectKeys(
            target,
            deployer.manager,
            (object) => isTrackedBy(controller, object) && isWrittenBy(deployer, object),
          );
      const isPruningEnabled = deployer.getPrunePolicy({ controller }, null).notPrunedReason === undefined;
      if (keys.length > 0 || !isPruningEnabled || answer?.state === "absent") return { appliedObjectKeys: keys };
      // Saved objects replace the cluster. If they include an object that the deployer wrote without tracking
      // metadata, report no gap: the deployer never prunes such objects.
      const isUntracked = (object: Value): boolean =>
        isWrittenBy(deployer, object) && deployer.findTrackingOwner(object, { controller }) === undefined;
      if (!appliesOtherFolder && live.findSavedObjectKeys(target, deployer.manager, isUntracked).length > 0)
        return { appliedObjectKeys: keys };
      const failure = answer && "source" in answer && "message" in answer ? `: ${answer.message}` : "";
      const reason = `${describeController(controller)} ${appliesOtherFolder ? "applies another folder in this cluster" : `was not read from the cluster${failure}`}`;
      return {
        appliedObjectKeys: appliesOtherFolder ? keys : withFormerKeys(keys),
        gap: {
          cause: appliesOtherFolder ? "other-target" : getGapCauseOfRead(answer ?? { state: "off" }),
          reason,
          nextStep: "Compare with the cluster that runs it, or save it with the live objects",
        },
      };
    },
    getForRelease(target, release, renderedKeys) {
      const lastRelease = findLastRelease(target, release, renderedKeys);
      if (lastRelease !== undefined)
        return {
          appliedObjectKeys: lastRelease.objectKeys,
          ignoresTracking: releases.isManifestOf(target, release, lastRelease),
        };
      const provideReleaseHint = adviseOnLastManifest(releases.findProblem(target, release) !== undefined);
      const savedKeys = live.findSavedObjectKeys(target, release.name, (object) => belongsToRelease(release, object));
      const searchResult = objectsByRelease.get(getReleaseId(target, release)) ?? {
        problem: `neither release ${release.name} nor its live objects were read`,
      };
      if ("problem" in searchResult)
        return savedKeys.length > 0
          ? { appliedObjectKeys: savedKeys }
          : {
              appliedObjectKeys: withFormerKeys([]),
              gap: {
                cause: getGapCauseOfList(searchResult) ?? "no-live-object",
                reason: searchResult.problem,
                nextStep: provideReleaseHint,
              },
            };
      const keys = [
        ...new Map([...savedKeys, ...searchResult.objects].map((key) => [JSON.stringify(key), key])).values(),
      ];
      const gap = describeUnlistedKinds(
        searchResult,
        keys.length > 0 || mayHaveRecord(target, release),
        provideReleaseHint,
      );
      return { appliedObjectKeys: withFormerKeys(keys), ...(gap && { gap }) };
    },
    async searchReleaseObjects(target, release, renderedKeys) {
      if (isPaused || findLastRelease(target, release, renderedKeys) !== undefined) return;
      const id = getReleaseId(target, release);
      const previousSearch = searchesByRelease.get(id);
      const search =
        previousSearch !== undefined && now() - previousSearch.startedAt < searchMaxAgeMs
          ? previousSearch
          : { startedAt: now(), done: runSearch(target, release, renderedKeys) };
      searchesByRelease.set(id, search);
      await search.done;
    },
    pauseSearches() {
      isPaused = true;
      return () => {
        isPaused = false;
      };
    },
    expireSearches: () => searchesByRelease.clear(),
    clear() {
      abortController.abort();
      abortController = new AbortController();
      searchesByRelease.clear();
      objectsByRelease.clear();
    },
  };
}

/**
 * Describes the gap for the kinds that were not listed. An installed release nearly always has this gap, which
 * therefore has its own cause, `unlisted-kinds`, that the user can put out of scope.
 */
function describeUnlistedKinds(
  { unlistedKinds, unsearchedKinds = [], failure }: Exclude<ReleaseObjects, { problem: string }>,
  mayBeInstalled: boolean,
  provideReleaseHint: NextStep,
): NotCheckedReason | undefined {
  // A first install deletes nothing, whatever kinds were left out.
  const otherKinds = mayBeInstalled ? unsearchedKinds : [];
  const kinds = [...unlistedKinds, ...otherKinds];
  if (kinds.length === 0) return undefined;
  const subject = `objects of the ${pluralize(unlistedKinds.length, "kind", "kinds")} ${formatList(unlistedKinds)}`;
  if (failure !== undefined)
    return { cause: "unreachable", reason: `${subject} could not be listed: ${failure}`, nextStep: provideReleaseHint };
  const nextStep = extendNextStep(
    provideReleaseHint,
    `, or accept this with ${describeScopeFlag(...(kinds.length === 1 ? kinds : ["unlisted-kinds"]))}`,
  );
  const reason =
    unlistedKinds.length === 0
      ? "the last release was not read, so only the chart's kinds and common ones were searched"
      : `you may not list every kind, so ${subject} were not looked for${otherKinds.length > 0 ? ", nor uncommon kinds that the chart lacks" : ""}`;
  return { cause: "unlisted-kinds", kinds, reason, nextStep };
}

export function belongsToRelease(release: TrackingOwner, object: Value): boolean {
  const membership = findOwningHelmRelease(object);
  return membership !== undefined && isSameTrackingOwner(membership, release);
}

/**
 * Whether the deployer's field manager wrote the object. A tracking label alone is not enough, because controllers copy
 * labels onto the objects that they generate.
 */
function isWrittenBy({ manager }: Deployer, object: Value): boolean {
  return listAt(object, "metadata", "managedFields").some((entry) => stringAt(entry, "manager") === manager);
}
