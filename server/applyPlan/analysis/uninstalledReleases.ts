/**
 * Says what the uninstall of a deployer object's Helm release deletes. The object's own inventory is preferred, and
 * Helm's release has the same list where that is missing.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { LiveSource } from "../../../shared/ownership/model/snapshot.ts";
import { findCascadingDeletion } from "../../desiredState/deployers/public.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { SessionSources } from "../liveState/sources.ts";

export interface ReleaseSources {
  readonly releases: Pick<SessionSources["releases"], "findLast" | "findProblem">;
  readonly options: Pick<SessionSources["options"], "readsReleasesOfObjects">;
}

/** A deployer object in the cluster, and where it was read. */
interface Owner {
  readonly live: Value;
  readonly source?: LiveSource | undefined;
}

interface ManagedObjects {
  /** Undefined if nothing lists them, or not yet. */
  readonly keys: readonly ObjectKey[] | undefined;
  /** Set if a release is certainly uninstalled, and cannot be read. It may then hold any data. */
  readonly isUnreadable?: boolean;
}

export function listManagedObjects(sources: ReleaseSources, target: ClusterTarget, owner: Owner): ManagedObjects {
  const { managedObjectKeys, release } = findCascadingDeletion(owner.live) ?? {};
  // The base revision stands in for the releases of a simulated cluster.
  if (release === undefined || (owner.source?.from === "cluster" && owner.source.isSimulated))
    return { keys: managedObjectKeys };
  if (findReadableRelease(sources, owner) === undefined) return { keys: undefined, isUnreadable: release.isInstalled };
  const last = sources.releases.findLast(target, release);
  // Only a manifest that was read from the cluster has a method. One that the user gave is of another release.
  if (last?.method !== undefined)
    return { keys: last.objectKeys.map((key) => ({ ...key, namespace: key.namespace ?? release.namespace })) };
  const problem = sources.releases.findProblem(target, release);
  if (problem?.cause === "absent") return { keys: [] };
  return { keys: undefined, isUnreadable: problem !== undefined && release.isInstalled };
}

/** Reads the releases that `listManagedObjects` needs for these owners. */
export async function fetchUninstalledReleases(
  sources: SessionSources,
  target: ClusterTarget,
  owners: readonly Owner[],
): Promise<void> {
  const { releases } = sources;
  const unread = owners
    .flatMap((owner) => findReadableRelease(sources, owner) ?? [])
    .filter(
      (release) => (releases.findLast(target, release)?.method ?? releases.findProblem(target, release)) === undefined,
    );
  await Promise.all(
    unread.map((release) => releases.readReleaseSecret(target, { ...release, isKnown: false, isOfController: true })),
  );
}

function findReadableRelease({ options }: ReleaseSources, { live, source }: Owner) {
  const release = findCascadingDeletion(live)?.release;
  const isInCluster = source?.from === "cluster" && !source.isSimulated && release?.isRemote === false;
  return isInCluster && options.readsReleasesOfObjects ? release : undefined;
}
