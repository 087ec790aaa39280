/**
 * Lists Helm releases, and reads a release's manifest, apply method and (on request) values from its release Secret.
 * Invariant: this module returns nothing else from that Secret, and no server message that might quote it.
 * Counterpart in Go: Helm's storage/driver.
 */
import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type HelmRelease, readReleaseAnnotations } from "../../../../shared/manifest/helmMetadata.ts";
import { decodeReleaseSecret, findNewestRevision, releaseStatuses } from "../../files/releaseSecret.ts";
import type { ApiServerConnection } from "../connection.ts";
import { describeSecretFailure, type SizeLimit, type UnsuccessfulAnswer } from "../model.ts";
import type { DiscoveredRelease, ReleaseQuery, StoredReleaseResult } from "../ports.ts";

const maxListedWorkloads = 500;

/**
 * Lists the Helm releases named in workloads' annotations, with one entry per release and chart label. Searches all namespaces, or only
 * `namespace` if that is forbidden.
 */
export async function listHelmReleases(
  connection: Pick<ApiServerConnection, "get">,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly DiscoveredRelease[]> {
  async function listWorkloads(resource: string): Promise<readonly Value[]> {
    const query = `${resource}?labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=${maxListedWorkloads}`;
    let response = await connection.get(`/apis/apps/v1/${query}`, signal);
    if (response.state === "denied")
      response = await connection.get(`/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/${query}`, signal);
    return response.state === "ok" ? listAt(response.body, "items") : [];
  }
  const workloads = await Promise.all(["deployments", "statefulsets", "daemonsets"].map(listWorkloads));
  const releasesByKey = new Map<string, DiscoveredRelease>();
  for (const workload of workloads.flat()) {
    const release = readReleaseAnnotations(workload);
    if (release === undefined) continue;
    const chartLabel = stringAt(workload, "metadata", "labels", "helm.sh/chart");
    releasesByKey.set(`${release.namespace}/${release.name} ${chartLabel}`, { ...release, chart: chartLabel });
  }
  return [...releasesByKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, release]) => release);
}

export async function readStoredRelease(
  connection: Pick<ApiServerConnection, "get">,
  release: ReleaseQuery,
  sizeLimit: SizeLimit,
  signal: AbortSignal,
): Promise<StoredReleaseResult> {
  const { name, namespace } = release;
  if (!isValidRelease(release)) return { problem: "the object is marked with a release whose name Helm does not allow" };
  for (const status of releaseStatuses) {
    const labelSelector = encodeURIComponent(`owner=helm,name=${name},status=${status}`);
    const response = await connection.get(`/api/v1/namespaces/${namespace}/secrets?labelSelector=${labelSelector}`, signal);
    if (response.state !== "ok") return { problem: describeSecretListFailure(response, release) };
    const newestSecret = findNewestRevision(listAt(response.body, "items"));
    if (newestSecret === undefined) continue;
    return (
      (await decodeReleaseSecret(newestSecret, sizeLimit, release.withValues === true)) ?? {
        problem: `the Secret of release ${name} holds nothing that Helm wrote, or too much`,
      }
    );
  }
  return { problem: `namespace ${namespace} has no Secret of a release ${name}: Helm may keep it elsewhere (HELM_DRIVER)` };
}

/** Whether the release's name and namespace are safe in a request. They come from untrusted annotations and files. */
export function isValidRelease({ name, namespace }: HelmRelease): boolean {
  return [name, namespace].every((identifier) => /^[a-z0-9](?:[-.a-z0-9]{0,61}[a-z0-9])?$/.test(identifier));
}

function describeSecretListFailure(response: UnsuccessfulAnswer, { name, namespace }: HelmRelease): string {
  if (response.state !== "denied") return describeSecretFailure(response);
  return `you may not list Secrets in namespace ${namespace}, where Helm keeps release ${name}. Let somebody who may save what "helm get manifest ${name} -n ${namespace}" prints, and run "kubectl ownership check" with --released FILE`;
}
