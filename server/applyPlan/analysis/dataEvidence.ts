/**
 * Gathers what the cluster and the project config say about the data of deleted objects: the claims that they own, and
 * their volumes.
 */

import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import {
  dependsOnOwnedClaims,
  judgeDeletion,
  mayHoldData,
} from "../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataImpact, DeletedClaim } from "../../../shared/ownership/model/data.ts";
import { mayBeDeleted } from "../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  findCascadingDeletion,
  findDeployer,
  isSameTrackingOwner,
  type NotCheckedReason,
  toControllerObject,
} from "../../desiredState/deployers/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import type { ClusterTarget, ListFailure, ObjectKey } from "../../io/cluster/ports.ts";
import { getGapCauseOfList } from "../liveState/liveAnswers.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { FileConfig } from "../openFiles/openFile.ts";
import type { RemovedObject } from "./removalFindings.ts";
import { fetchUninstalledReleases, listManagedObjects } from "./uninstalledReleases.ts";

export interface DataScope extends Pick<FileConfig, "target" | "dataKinds"> {
  /**
   * The names of the PersistentVolumes whose reclaim policy the same apply sets to `Delete`, regardless of their
   * current policy.
   */
  readonly deletingVolumes?: readonly string[] | undefined;
}

interface JudgedRemovals {
  readonly objects: readonly RemovedObject[];
  /** The volumes that the caller must read from the cluster. */
  readonly keysToRead: readonly ObjectKey[];
  readonly gap: NotCheckedReason | undefined;
}

const claimKind = "PersistentVolumeClaim";

/** Whether the project config leaves PVCs among the kinds that hold data. */
export function mayHoldClaims(scope: Pick<DataScope, "dataKinds">): boolean {
  return mayHoldData({ apiVersion: "v1", kind: claimKind, namespace: undefined, name: "" }, scope);
}

/** Sets each removal's `dataImpact`, which says whether the deletion loses data. */
export function judgeRemovals(
  sources: SessionSources,
  scope: DataScope,
  removals: readonly RemovedObject[],
): JudgedRemovals {
  const { target, dataKinds, deletingVolumes = [] } = scope;
  const keysToRead: ObjectKey[] = [];
  const unresolvedNames: string[] = [];

  function findRetainedVolume(claim: Value): string | undefined {
    const name = stringAt(claim, "spec", "volumeName");
    if (!name || deletingVolumes.includes(name)) return undefined;
    const key = { apiVersion: "v1", kind: "PersistentVolume", namespace: undefined, name };
    keysToRead.push(key);
    const volume = getUpToDateLiveObject(sources.live.answer(target, key));
    return stringAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Retain" ? name : undefined;
  }

  function judge(removal: RemovedObject): RemovedObject {
    if (!mayBeDeleted(removal)) return removal;
    const { key, live, successor } = removal;
    if (listManagedObjects(sources, target, removal).isUnreadable && mayHoldClaims(scope))
      return { ...removal, dataImpact: { kind: "atRisk", reason: "its Helm release could not be read" } };
    const liveClaims = listDeletedClaims(sources, target, removal);
    // Ignore a retained volume if the object is being renamed: the new object does not get that volume, and starts
    // empty.
    const claims = liveClaims?.map(
      (claim): DeletedClaim => ({
        name: stringAt(claim, "metadata", "name") ?? "",
        retainedVolume: successor === undefined ? findRetainedVolume(claim) : undefined,
      }),
    );
    const type = dependsOnOwnedClaims(live)
      ? sources.kinds.getKindInfo(target, key.apiVersion, key.kind).type
      : undefined;
    const dataImpact = judgeDeletion(live, { dataKinds, type, claims });
    if (claims === undefined && restsOnMissingEvidence(dataImpact)) unresolvedNames.push(formatObjectKey(key));
    return { ...removal, dataImpact };
  }

  const objects = removals.map(judge);
  if (unresolvedNames.length === 0) return { objects, keysToRead, gap: undefined };
  const [failure] = removals.flatMap(
    ({ key }) => sources.resourcePolicies.findFailure(target, key.namespace ?? "", claimKind) ?? [],
  );
  return { objects, keysToRead, gap: describeUnlistedClaims(unresolvedNames, failure) };
}

function describeUnlistedClaims(ownerNames: readonly string[], failure: ListFailure | undefined): NotCheckedReason {
  const statement = `PVCs could not be listed, and some may go with ${formatList(ownerNames)}`;
  return {
    cause: (failure && getGapCauseOfList(failure)) ?? "unknown-input",
    kinds: [claimKind],
    reason: failure?.isUnanswered ? `${statement}: ${failure.problem}` : statement,
    nextStep: "Get permission to list PersistentVolumeClaims, or look at their ownerReferences",
  };
}

/** Finds the claims that a deleted deployer object without an inventory has deployed. */
export function listTrackedClaims(
  { resourcePolicies, live }: SessionSources,
  target: ClusterTarget,
  removal: RemovedObject,
): { readonly keys: readonly ObjectKey[]; readonly gap: NotCheckedReason | undefined } {
  const namespace = findCascadingDeletion(removal.live)?.claimNamespace;
  if (namespace === undefined) return { keys: [], gap: undefined };
  const controller = toControllerObject(removal.live);
  function isTracked(claim: Value): boolean {
    const tracker = findDeployer({ controller })?.findTrackingOwner(claim, { controller });
    return tracker !== undefined && isSameTrackingOwner(tracker, controller);
  }
  const claims = isDeletedInCluster(removal)
    ? resourcePolicies.get(target, namespace, claimKind)
    : live.listSavedObjects(target, claimKind);
  const failure = resourcePolicies.findFailure(target, namespace, claimKind);
  return {
    keys: (claims ?? []).filter((claim) => isTracked(claim)).map(readObjectKey),
    gap: failure && describeUnlistedClaims([formatObjectKey(removal.key)], failure),
  };
}

export function listDeletingVolumes({ objects }: Rendering): readonly string[] {
  return objects
    .filter(({ value }) => stringAt(value, "spec", "persistentVolumeReclaimPolicy") === "Delete")
    .flatMap(({ value }) => stringAt(value, "metadata", "name") ?? []);
}

function restsOnMissingEvidence(impact: DataImpact): boolean {
  return impact.kind === "none" && !impact.isCertain;
}

/**
 * Reads the releases that deleted objects uninstall. Then lists the claims of the namespaces in which a deleted custom
 * resource may own some, or have deployed some.
 */
export async function fetchOwnedClaims(
  sources: SessionSources,
  target: ClusterTarget,
  removals: readonly RemovedObject[],
  maxAgeMs: number,
): Promise<void> {
  const { resourcePolicies } = sources;
  await fetchUninstalledReleases(sources, target, removals.filter(mayBeDeleted));
  const listNamespaces = ({ key, live }: RemovedObject): readonly (string | undefined)[] => [
    dependsOnOwnedClaims(live) ? (key.namespace ?? "") : undefined,
    findCascadingDeletion(live)?.claimNamespace,
  ];
  const namespaces = new Set(
    removals
      .filter(isDeletedInCluster)
      .flatMap(listNamespaces)
      .filter((namespace) => namespace !== undefined),
  );
  await Promise.all([...namespaces].map((namespace) => resourcePolicies.fetchClaims(target, namespace, maxAgeMs)));
}

/** A simulated cluster runs no operator, so it has no owned claims. */
function isDeletedInCluster(removal: RemovedObject): boolean {
  const { source } = removal;
  return mayBeDeleted(removal) && source?.from === "cluster" && !source.isSimulated;
}

/**
 * Lists the PersistentVolumeClaims that a removal deletes: the object itself, or the claims that it owns. Undefined if
 * the cluster's claims could not be listed.
 */
function listDeletedClaims(
  sources: SessionSources,
  target: ClusterTarget,
  removal: RemovedObject,
): readonly Value[] | undefined {
  const { key, live } = removal;
  if (key.kind === claimKind) return [live];
  if (!dependsOnOwnedClaims(live)) return [];
  const claims = isDeletedInCluster(removal)
    ? sources.resourcePolicies.get(target, key.namespace ?? "", claimKind)
    : sources.live.listSavedObjects(target, claimKind);
  return claims?.filter((claim) => namesAsOwner(claim, live));
}

function namesAsOwner(claim: Value, owner: Value): boolean {
  const namespace = stringAt(owner, "metadata", "namespace");
  if (namespace !== undefined && namespace !== stringAt(claim, "metadata", "namespace")) return false;
  const uid = stringAt(owner, "metadata", "uid");
  return listAt(claim, "metadata", "ownerReferences").some(
    (reference) =>
      stringAt(reference, "kind") === stringAt(owner, "kind") &&
      stringAt(reference, "name") === stringAt(owner, "metadata", "name") &&
      (uid === undefined || stringAt(reference, "uid") === uid),
  );
}
