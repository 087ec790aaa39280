/** Finds out which major version of Helm a unit's controller renders with, from objects that the plan reads anyway. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { findDeployersHelm } from "../../desiredState/deployers/public.ts";
import { createDeadline } from "../../io/async/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { Cluster, ClusterTarget, DeployersHelm, ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject, WorkspaceFiles } from "../../io/files/public.ts";

type FindDeployersHelm = (
  controller: DeployerObject,
  target: ClusterTarget,
  cluster: Cluster | undefined,
) => Promise<DeployersHelm | undefined>;

/** Reads are cached for `maxAgeMs`, since each keystroke renders again and all Applications read the same objects. */
const maxAgeMs = 300_000;
const timeoutMs = 10_000;

export function createDeployersHelmFinder(files: Pick<WorkspaceFiles, "findSavedLiveObject">): FindDeployersHelm {
  const reads = new LRUCache<string, Promise<Value | undefined>>({ max: 256, ttl: maxAgeMs, ttlResolution: 0 });

  function read(key: ObjectKey, target: ClusterTarget, cluster: Cluster | undefined): Promise<Value | undefined> {
    const savedObject = target.insteadOf === undefined ? files.findSavedLiveObject(key)?.value() : undefined;
    if (savedObject !== undefined || cluster === undefined) return Promise.resolve(savedObject);
    return getOrCompute(reads, JSON.stringify([cluster.describe(target), key]), async () => {
      const answer = await cluster.get(target, key, createDeadline(timeoutMs)).catch(() => undefined);
      return answer?.state === "live" ? answer.object : undefined;
    });
  }

  return (controller, target, cluster) => findDeployersHelm(controller, (key) => read(key, target, cluster));
}
