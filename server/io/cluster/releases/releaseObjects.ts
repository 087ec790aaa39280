/**
 * Finds the live objects that carry a Helm release's annotations, for when its Secret may not be read.
 * Only metadata is requested, and only object names and chart labels leave this file. All releases of a cluster share
 * the same lists.
 */

import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../../shared/manifest/helmMetadata.ts";
import {
  type InstalledRelease,
  type ReleaseMember,
  toInstalledReleases,
  toReleaseMember,
} from "../../../../shared/ownership/owners/installedReleases.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import { mapConcurrently } from "../../async/mapConcurrently.ts";
import { createSemaphore } from "../../async/semaphore.ts";
import { isValidPathSegment, toGroupVersionPath } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import { createListGate } from "../listGate.ts";
import type { ObjectKey, ReleaseObjects, ReleaseSearch } from "../ports.ts";
import type { DiscoveryClient, ListableKind } from "../schemas/discovery.ts";
import { createSingleFlightCache } from "../singleFlightCache.ts";

export interface ReleaseObjectFinder {
  /**
   * Finds a release's live objects. Kinds that are not listed cluster-wide are searched for in the namespaces that it
   * deploys to.
   */
  find(release: HelmRelease, search: ReleaseSearch, signal: AbortSignal): Promise<ReleaseObjects>;
  /**
   * Lists the releases that have objects of the common kinds. A kind that is not listed cluster-wide is listed in
   * `namespace`.
   */
  listReleases(namespace: string, signal: AbortSignal): Promise<readonly InstalledRelease[]>;
  clear(): void;
}

interface HelmReleaseObject extends ReleaseMember {
  readonly uid: string | undefined;
}

type ReleaseObjectListing = readonly HelmReleaseObject[] | "denied" | "failed";

/** Kinds whose objects are too numerous or too sensitive to list across all namespaces. */
const perNamespaceKinds = new Set(["Secret", "Pod", "ReplicaSet", "Endpoints", "EndpointSlice"]);
/** Kinds that no Helm chart creates. */
const skippedKinds = new Set([
  "Event",
  "Node",
  "CSINode",
  "VolumeAttachment",
  "IPAddress",
  "ControllerRevision",
  "CSIStorageCapacity",
]);
/** The kinds that charts create most, all of which the built-in role `view` may list. */
const commonKinds = [
  "Deployment",
  "Service",
  "ConfigMap",
  "ServiceAccount",
  "StatefulSet",
  "DaemonSet",
  "PersistentVolumeClaim",
  "Job",
  "CronJob",
  "Ingress",
  "NetworkPolicy",
  "HorizontalPodAutoscaler",
  "PodDisruptionBudget",
];
/** The kinds that charts often create, but that a limited role often may not list. */
const privilegedKinds = new Set(["Secret", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"]);
/** The Accept header for metadata-only lists. It has no plain JSON fallback, so that no server sends Secret data. */
export const metadataOnlyAccept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
const helmLabelQuery = `labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=250`;
const maxRefusalsPerScope = 3;
const maxKinds = 2_000;
const maxPages = 100;
const cacheTtlMs = 60_000;
/** Three of the connection's four request slots, which leaves one for reads that a user is waiting for. */
const maxConcurrentLists = 3;

export function createReleaseObjectFinder(
  connection: Pick<ApiServerConnection, "send">,
  discovery: Pick<DiscoveryClient, "listableKinds">,
): ReleaseObjectFinder {
  const listingCache = createSingleFlightCache<ReleaseObjectListing>(
    (listing) => (listing === "failed" ? 0 : cacheTtlMs),
    2 * maxKinds,
  );
  const requestSlots = createSemaphore(maxConcurrentLists);
  let gate = createListGate(connection, maxRefusalsPerScope);
  let gateCreatedAt = performance.now();

  function forgetRefusals(): void {
    gate = createListGate(connection, maxRefusalsPerScope);
    gateCreatedAt = performance.now();
  }

  async function readPages(
    kind: ListableKind,
    namespace: string | undefined,
    path: string,
    signal: AbortSignal,
  ): Promise<ReleaseObjectListing> {
    let members: readonly HelmReleaseObject[] = [];
    let continueParameter = "";
    for (let page = 0; page < maxPages; page++) {
      const request = { path: `${path}?${helmLabelQuery}${continueParameter}`, accept: metadataOnlyAccept };
      const response = await gate.pass(kind, namespace, () => connection.send(request, signal));
      if (response === undefined) return "denied";
      if (response.state === "notFound") return [];
      if (response.state !== "ok") return response.state === "denied" ? "denied" : "failed";
      members = members.concat(listAt(response.body, "items").flatMap((item) => toHelmReleaseObject(kind, item) ?? []));
      const continueToken = stringAt(response.body, "metadata", "continue");
      if (!continueToken) return members;
      continueParameter = `&${new URLSearchParams({ continue: continueToken })}`;
    }
    return "failed";
  }

  async function listCollection(
    kind: ListableKind,
    namespace: string | undefined,
    signal: AbortSignal,
  ): Promise<ReleaseObjectListing> {
    if (namespace !== undefined && !isValidPathSegment(namespace)) return [];
    const namespacePath = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    const path = `${toGroupVersionPath(kind.apiVersion)}${namespacePath}/${encodeURIComponent(kind.resource)}`;
    return (
      (await listingCache.get(path, signal, (flightSignal) =>
        requestSlots.run(() => readPages(kind, namespace, path, flightSignal)),
      )) ?? "failed"
    );
  }

  async function listObjectsOfKind(
    kind: ListableKind,
    [releaseNamespace, ...otherNamespaces]: readonly string[],
    { purpose }: ReleaseSearch,
    signal: AbortSignal,
  ): Promise<readonly ReleaseObjectListing[]> {
    // `gate` may allow only a few forbidden LIST requests. Once a request has been forbidden, reserve the remaining
    // attempts for the search for deleted objects, which knows the chart's kinds. Other searches then list only the
    // common kinds.
    const list = async (namespace: string | undefined): Promise<ReleaseObjectListing> =>
      purpose !== "deletions" && gate.hasRefusal() && !isCommonKind(kind)
        ? "denied"
        : listCollection(kind, namespace, signal);
    if (!kind.namespaced || !perNamespaceKinds.has(kind.kind)) {
      const clusterWideListing = await list(undefined);
      if (clusterWideListing !== "denied" || !kind.namespaced) return [clusterWideListing];
    }
    const listing = await list(releaseNamespace);
    return listing === "denied" ? [listing] : [listing, ...(await Promise.all(otherNamespaces.map(list)))];
  }

  return {
    clear() {
      listingCache.evictAll();
      forgetRefusals();
    },
    async listReleases(namespace, signal) {
      if (performance.now() - gateCreatedAt > cacheTtlMs) forgetRefusals();
      const kinds = sortByLikelihood((await discovery.listableKinds(signal))?.filter(isCommonKind) ?? [], []);
      const listKind = (kind: ListableKind) => listObjectsOfKind(kind, [namespace], { purpose: "existence" }, signal);
      const listings = (await Promise.all(kinds.map(listKind))).flat();
      // Return no releases if any list failed. A partial result could omit a release, and another release would then
      // look like the only release of that chart.
      if (listings.includes("failed")) return [];
      return toInstalledReleases(listings.flatMap((listing) => (typeof listing === "string" ? [] : listing)));
    },
    async find({ name, namespace }, search, signal) {
      if (performance.now() - gateCreatedAt > cacheTtlMs) forgetRefusals();
      const kinds = (await discovery.listableKinds(signal))?.filter(({ kind }) => !skippedKinds.has(kind));
      if (kinds === undefined) return { problem: "the cluster does not list its kinds" };
      if (kinds.length > maxKinds) return { problem: `the cluster has more than ${maxKinds} kinds` };
      const renderedKeys = search.purpose === "deletions" ? search.renderedKeys : [];
      const namespaces = [...new Set([namespace, ...renderedKeys.flatMap((key) => key.namespace ?? [])])];
      const indexesByKind = new Map(kinds.map((kind, index) => [getGroupKind(kind), index]));
      const keysById = new Map<string | ObjectKey, ObjectKey>();
      const unlistedKinds: string[] = [];
      let hasFailedRequest = false;
      const listKind = async (kind: ListableKind) => ({
        kind,
        listings: await listObjectsOfKind(kind, namespaces, search, signal),
      });
      // Queue enough kinds that the other request slots stay busy while one slow list is awaited.
      const queueLength = search.purpose === "existence" ? maxConcurrentLists : 2 * maxConcurrentLists;
      for await (const { kind, listings } of mapConcurrently(
        sortByLikelihood(kinds, renderedKeys),
        queueLength,
        listKind,
      )) {
        if (listings.some((listing) => typeof listing === "string")) unlistedKinds.push(kind.kind);
        hasFailedRequest ||= listings.includes("failed");
        // Deduplicate by UID, because two API groups may serve the same object, as OpenShift does with roles. The kind
        // that `sortByLikelihood` ranks first is kept.
        for (const { release, uid, key } of listings.flatMap((listing) => (typeof listing === "string" ? [] : listing)))
          if (release.name === name && release.namespace === namespace && !keysById.has(uid ?? key))
            keysById.set(uid ?? key, key);
        if (search.purpose === "existence" && keysById.size > 0) break;
      }
      const getDiscoveryIndex = (key: ObjectKey): number => indexesByKind.get(getGroupKind(key)) ?? 0;
      const objects = [...keysById.values()].sort((a, b) => getDiscoveryIndex(a) - getDiscoveryIndex(b));
      return { objects, ...(hasFailedRequest && { hasFailedRequest }), unlistedKinds };
    },
  };
}

function isCommonKind({ apiVersion, kind }: ListableKind): boolean {
  return commonKinds.includes(kind) && findBundledKind(apiVersion, kind) !== undefined;
}

/**
 * Sorts the kinds for a search, which may end early after a few forbidden requests. A kind comes earlier if a release
 * probably has objects of that kind, and if a user with limited permissions may probably list it.
 */
function sortByLikelihood(kinds: readonly ListableKind[], renderedKeys: readonly ObjectKey[]): readonly ListableKind[] {
  const renderedKinds = new Set(renderedKeys.map(getGroupKind));
  function getRank(kind: ListableKind): number {
    if (isCommonKind(kind)) return commonKinds.indexOf(kind.kind) - commonKinds.length;
    const isBuiltIn = findBundledKind(kind.apiVersion, kind.kind) !== undefined;
    if (renderedKinds.has(getGroupKind(kind))) return isBuiltIn ? 1 : 0;
    if (!isBuiltIn) return 3;
    return privilegedKinds.has(kind.kind) ? 2 : 4;
  }
  return kinds.toSorted((a, b) => getRank(a) - getRank(b));
}

function toHelmReleaseObject({ apiVersion, kind }: ListableKind, item: Value): HelmReleaseObject | undefined {
  const namespace = stringAt(item, "metadata", "namespace");
  const name = stringAt(item, "metadata", "name") ?? "";
  const member = toReleaseMember({ apiVersion, kind, namespace, name }, item);
  return member && { ...member, uid: stringAt(item, "metadata", "uid") };
}
