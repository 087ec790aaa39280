/** Finds out which major version of Helm a unit's controller renders with, from objects that the plan reads anyway. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Cluster, ClusterTarget, DeployersHelm, ObjectKey } from "../cluster/ports.ts";
import { createLruCache } from "../common/lruCache.ts";
import { findDeployersHelm } from "../deployers/helmMajor.ts";
import type { WorkspaceFiles } from "../files/files.ts";
import type { DeployerObject } from "../files/index/gitOps.ts";

type FindDeployersHelm = (
  controller: DeployerObject,
  target: ClusterTarget,
  cluster: Cluster | undefined,
) => Promise<DeployersHelm | undefined>;

/** Each keystroke renders again, and all Applications ask for the same objects. */
const [maxAgeMs, timeoutMs] = [300_000, 10_000];

export function createDeployersHelmFinder(files: Pick<WorkspaceFiles, "findSavedLiveObject">): FindDeployersHelm {
  const reads = createLruCache<string, { readonly object: Promise<Value | undefined>; readonly expiresAt: number }>(256);

  function read(key: ObjectKey, target: ClusterTarget, cluster: Cluster | undefined): Promise<Value | undefined> {
    const savedObject = target.insteadOf === undefined ? files.findSavedLiveObject(key)?.value() : undefined;
    if (savedObject !== undefined || cluster === undefined) return Promise.resolve(savedObject);
    const id = JSON.stringify([cluster.describe(target), key]);
    const cached = reads.get(id);
    if (cached !== undefined && cached.expiresAt > performance.now()) return cached.object;
    const object = cluster.get(target, key, AbortSignal.timeout(timeoutMs)).then(
      (answer) => (answer.state === "live" ? answer.object : undefined),
      () => undefined,
    );
    reads.set(id, { object, expiresAt: performance.now() + maxAgeMs });
    return object;
  }

  return (controller, target, cluster) => findDeployersHelm(controller, (key) => read(key, target, cluster));
}
