/**
 * Finds the live objects that carry a Helm release's annotations, for when its Secret may not be read.
 * Only metadata is requested, and only object names leave this file. All releases of a cluster share the same lists.
 */
import { listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { findOwningHelmRelease } from "../../shared/manifest/helmMetadata.ts";
import { createSemaphore } from "../common/semaphore.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { DiscoveryClient, ListableKind } from "./discovery.ts";
import type { HelmRelease, ObjectKey, ReleaseObjects } from "./ports.ts";
import { createSingleFlightCache } from "./singleFlightCache.ts";

export interface ReleaseObjectFinder {
  /** Finds a release's live objects. Kinds that are not listed cluster-wide are searched for in `namespaces`. */
  find(release: HelmRelease, namespaces: readonly string[], signal: AbortSignal): Promise<ReleaseObjects>;
  clear(): void;
}

interface HelmReleaseObject {
  readonly key: ObjectKey;
  readonly uid: string | undefined;
  readonly release: HelmRelease;
}

type ReleaseObjectListing = readonly HelmReleaseObject[] | "denied" | "failed";

/** Kinds whose objects are too numerous or too sensitive to list across all namespaces. */
const perNamespaceKinds = new Set(["Secret", "Pod", "ReplicaSet", "ControllerRevision", "Endpoints", "EndpointSlice"]);
/** Kinds that no Helm chart creates. */
const skippedKinds = new Set(["Event", "Node", "CSINode", "VolumeAttachment", "IPAddress"]);
/** The Accept header for metadata-only lists. It has no plain JSON fallback, so that no server sends Secret data. */
export const metadataOnlyAccept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
const helmLabelQuery = `labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=250`;
const [maxKinds, maxPages, cacheTtlMs] = [2_000, 100, 60_000];

export function createReleaseObjectFinder(
  connection: Pick<ApiServerConnection, "send">,
  discovery: Pick<DiscoveryClient, "listableKinds">,
): ReleaseObjectFinder {
  const listingCache = createSingleFlightCache<ReleaseObjectListing>((listing) => (listing === "failed" ? 0 : cacheTtlMs), 2 * maxKinds);
  // Use only three of the connection's four request slots, leaving one for reads that a user is waiting for.
  const requestSlots = createSemaphore(3);

  async function readPages(kind: ListableKind, path: string, signal: AbortSignal): Promise<ReleaseObjectListing> {
    let members: readonly HelmReleaseObject[] = [];
    let continueParameter = "";
    for (let page = 0; page < maxPages; page++) {
      const response = await connection.send({ path: `${path}?${helmLabelQuery}${continueParameter}`, accept: metadataOnlyAccept }, signal);
      if (response.state === "notFound") return [];
      if (response.state !== "ok") return response.state === "denied" ? "denied" : "failed";
      members = members.concat(listAt(response.body, "items").flatMap((item) => toHelmReleaseObject(kind, item) ?? []));
      const continueToken = stringAt(response.body, "metadata", "continue");
      if (!continueToken) return members;
      continueParameter = `&${new URLSearchParams({ continue: continueToken })}`;
    }
    return "failed";
  }

  async function listCollection(kind: ListableKind, namespace: string | undefined, signal: AbortSignal): Promise<ReleaseObjectListing> {
    if (namespace !== undefined && !isValidPathSegment(namespace)) return [];
    const namespacePath = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    const path = `${toGroupVersionPath(kind.apiVersion)}${namespacePath}/${encodeURIComponent(kind.resource)}`;
    return (
      (await listingCache.get(path, signal, (flightSignal) => requestSlots.run(() => readPages(kind, path, flightSignal)))) ?? "failed"
    );
  }

  async function listObjectsOfKind(
    kind: ListableKind,
    namespaces: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly ReleaseObjectListing[]> {
    if (!kind.namespaced || !perNamespaceKinds.has(kind.kind)) {
      const clusterWideListing = await listCollection(kind, undefined, signal);
      if (clusterWideListing !== "denied" || !kind.namespaced) return [clusterWideListing];
    }
    return Promise.all(namespaces.map((namespace) => listCollection(kind, namespace, signal)));
  }

  return {
    clear: listingCache.evictAll,
    async find({ name, namespace }, namespaces, signal) {
      const kinds = (await discovery.listableKinds(signal))?.filter(({ kind }) => !skippedKinds.has(kind));
      if (kinds === undefined) return { problem: "the cluster does not list its kinds" };
      if (kinds.length > maxKinds) return { problem: `the cluster has more than ${maxKinds} kinds` };
      const searchNamespaces = [...new Set([namespace, ...namespaces])];
      const listingsPerKind = await Promise.all(kinds.map((kind) => listObjectsOfKind(kind, searchNamespaces, signal)));
      const members = listingsPerKind.flat().flatMap((listing) => (typeof listing === "string" ? [] : listing));
      const releaseMembers = members.filter(({ release }) => release.name === name && release.namespace === namespace);
      // Two API groups may serve the same object, as OpenShift does with roles. The group with the higher priority comes first.
      const keysByUid = new Map(releaseMembers.toReversed().map(({ uid, key }) => [uid ?? key, key]));
      return {
        objects: [...keysByUid.values()].reverse(),
        ...(listingsPerKind.flat().includes("failed") && { hasFailedRequest: true }),
        unlistedKinds: kinds
          .filter((_, index) => listingsPerKind[index]?.some((listing) => typeof listing === "string"))
          .map(({ kind }) => kind),
      };
    },
  };
}

function toHelmReleaseObject({ apiVersion, kind }: ListableKind, item: Value): HelmReleaseObject | undefined {
  const release = findOwningHelmRelease(item);
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(item, "metadata", key));
  return release && { release, uid: stringAt(item, "metadata", "uid"), key: { apiVersion, kind, namespace, name } };
}
