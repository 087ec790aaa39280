/**
 * Lists Helm releases, and reads the manifest, the apply method and on request the values of one from its Secret.
 * Invariant: nothing else of that Secret leaves this file, and no text of a server that may quote it.
 * Counterpart in Go: Helm's storage/driver.
 */
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { parseJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import type { Connection } from "./connection.ts";
import type { NotOk, Size } from "./model.ts";
import type { HelmRelease, ReleaseAnswer, ReleaseQuery, SeenRelease, StoredRelease } from "./ports.ts";
import { describeHttpFailure } from "./restLocation.ts";

const maxListed = 500;

/** The releases that workloads belong to, once for each chart label: of all namespaces, or where that is denied, of this one. */
export async function listHelmReleases(
  connection: Pick<Connection, "get">,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly SeenRelease[]> {
  async function list(resource: string): Promise<readonly Value[]> {
    const query = `${resource}?labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=${maxListed}`;
    let response = await connection.get(`/apis/apps/v1/${query}`, signal);
    if (response.state === "denied")
      response = await connection.get(`/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/${query}`, signal);
    return response.state === "ok" ? listAt(response.body, "items") : [];
  }
  const workloads = await Promise.all(["deployments", "statefulsets", "daemonsets"].map(list));
  const found = new Map<string, SeenRelease>();
  for (const object of workloads.flat()) {
    const [name, inNamespace] = ["name", "namespace"].map((what) =>
      stringAt(object, "metadata", "annotations", `meta.helm.sh/release-${what}`),
    );
    if (name === undefined || inNamespace === undefined) continue;
    const chart = stringAt(object, "metadata", "labels", "helm.sh/chart");
    found.set(`${inNamespace}/${name} ${chart}`, { name, namespace: inNamespace, chart });
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, release]) => release);
}

/** Where the first release failed, Helm compares the next one with that. */
const statuses = ["deployed", "failed"];

export async function releasedManifest(
  connection: Pick<Connection, "get">,
  release: ReleaseQuery,
  max: Size,
  signal: AbortSignal,
): Promise<ReleaseAnswer> {
  const { name, namespace } = release;
  // Validate both names, since they come from untrusted annotations.
  if (![name, namespace].every((part) => /^[a-z0-9](?:[-.a-z0-9]{0,61}[a-z0-9])?$/.test(part)))
    return { problem: "the object is marked with a release whose name Helm does not allow" };
  for (const status of statuses) {
    const labels = encodeURIComponent(`owner=helm,name=${name},status=${status}`);
    const response = await connection.get(`/api/v1/namespaces/${namespace}/secrets?labelSelector=${labels}`, signal);
    if (response.state !== "ok") return { problem: describeListFailure(response, release) };
    const newest = findNewestRevision(response.body);
    if (newest === undefined) continue;
    return (
      (await decodeRelease(newest, max, release)) ?? { problem: `the Secret of release ${name} holds nothing that Helm wrote, or too much` }
    );
  }
  return { problem: `namespace ${namespace} has no Secret of a release ${name}: Helm may keep it elsewhere (HELM_DRIVER)` };
}

function describeListFailure(response: NotOk, { name, namespace }: HelmRelease): string {
  if (response.state !== "denied") return describeHttpFailure(response.message);
  return `you may not list Secrets in namespace ${namespace}, where Helm keeps release ${name}. Let somebody who may save what "helm get manifest ${name} -n ${namespace}" prints, and run "kubectl ownership check" with --released FILE`;
}

/** Returns the release Secret with the highest revision. */
function findNewestRevision(list: Value): Value | undefined {
  const items = valueAt(list, "items");
  const getRevision = (secret: Value): number => Number(stringAt(secret, "metadata", "labels", "version") ?? 0);
  return isList(items) ? items.toSorted((a, b) => getRevision(b) - getRevision(a))[0] : undefined;
}

/**
 * Decodes a release Secret: Kubernetes' base64, Helm's base64, gzip, then JSON. The size is bounded, since a few KB can expand to
 * gigabytes.
 */
async function decodeRelease(secret: Value, { bytes, values }: Size, { withValues }: ReleaseQuery): Promise<StoredRelease | undefined> {
  const packed = Buffer.from(Buffer.from(stringAt(secret, "data", "release") ?? "", "base64").toString("latin1"), "base64");
  const text = await promisify(gunzip)(packed, { maxOutputLength: bytes }).catch(() => undefined);
  const release = text && parseJson(text.toString(), "copies", values).value;
  const manifest = stringAt(release, "manifest");
  if (manifest === undefined) return undefined;
  const mapAt = (...keys: readonly string[]): ValueMap => [valueAt(release, ...keys)].find(isMap) ?? new Map();
  return {
    manifest,
    ...(stringAt(release, "apply_method") === "ssa" && { isServerSide: true }),
    ...(withValues && { values: { supplied: mapAt("config"), chartDefaults: mapAt("chart", "values") } }),
  };
}
