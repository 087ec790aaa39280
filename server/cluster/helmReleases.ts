/**
 * Lists Helm releases, and reads a release's manifest, apply method and (on request) values from its release Secret.
 * Invariant: this module returns nothing else from that Secret, and no server message that might quote it.
 * Counterpart in Go: Helm's storage/driver.
 */
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { parseJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import type { ApiServerConnection } from "./connection.ts";
import { describeSecretFailure, type SizeLimit, type UnsuccessfulAnswer } from "./model.ts";
import type { DiscoveredRelease, HelmRelease, ReleaseQuery, StoredRelease, StoredReleaseResult } from "./ports.ts";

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
    const [name, releaseNamespace] = ["name", "namespace"].map((suffix) =>
      stringAt(workload, "metadata", "annotations", `meta.helm.sh/release-${suffix}`),
    );
    if (name === undefined || releaseNamespace === undefined) continue;
    const chartLabel = stringAt(workload, "metadata", "labels", "helm.sh/chart");
    releasesByKey.set(`${releaseNamespace}/${name} ${chartLabel}`, { name, namespace: releaseNamespace, chart: chartLabel });
  }
  return [...releasesByKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, release]) => release);
}

/** The revision statuses to look for, in order. If no revision was deployed, Helm compares an upgrade with the failed one. */
const releaseStatuses = ["deployed", "failed"];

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
    const newestSecret = findNewestRevision(response.body);
    if (newestSecret === undefined) continue;
    return (
      (await decodeRelease(newestSecret, sizeLimit, release)) ?? {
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

/** Returns the release Secret with the highest revision. */
function findNewestRevision(secretList: Value): Value | undefined {
  const items = valueAt(secretList, "items");
  const getRevision = (secret: Value): number => Number(stringAt(secret, "metadata", "labels", "version") ?? 0);
  return isList(items) ? items.toSorted((a, b) => getRevision(b) - getRevision(a))[0] : undefined;
}

/**
 * Decodes a release Secret: Kubernetes' base64, Helm's base64, gzip, then JSON. The size is bounded, since a few KB can expand to
 * gigabytes.
 */
async function decodeRelease(
  secret: Value,
  { bytes, values }: SizeLimit,
  { withValues }: ReleaseQuery,
): Promise<StoredRelease | undefined> {
  const gzippedRelease = Buffer.from(Buffer.from(stringAt(secret, "data", "release") ?? "", "base64").toString("latin1"), "base64");
  const jsonBytes = await promisify(gunzip)(gzippedRelease, { maxOutputLength: bytes }).catch(() => undefined);
  const release = jsonBytes && parseJson(jsonBytes.toString(), "copies", values).value;
  const manifest = stringAt(release, "manifest");
  if (manifest === undefined) return undefined;
  const mapAt = (...keys: readonly string[]): ValueMap => [valueAt(release, ...keys)].find(isMap) ?? new Map();
  return {
    manifest,
    ...(stringAt(release, "apply_method") === "ssa" && { isServerSide: true }),
    ...(withValues && { values: { supplied: mapAt("config"), chartDefaults: mapAt("chart", "values") } }),
  };
}
