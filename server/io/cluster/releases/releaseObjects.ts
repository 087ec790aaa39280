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
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import { mapConcurrently } from "../../async/mapConcurrently.ts";
import { createSemaphore } from "../../async/semaphore.ts";
import { isValidPathSegment, toGroupVersionPath } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import { createListGate } from "../listGate.ts";
import { describeSecretFailure, type UnsuccessfulAnswer } from "../model.ts";
import type { ListFailure, ObjectKey, ReleaseObjects, ReleaseSearch } from "../ports.ts";
import type { DiscoveryClient, ListableKind } from "../schemas/discovery.ts";
import { createSingleFlightCache } from "../singleFlightCache.ts";
import {
  isCommonKind,
  isCustomKind,
  mayBelongToRelease,
  selectCommonKinds,
  selectFirstKinds,
  selectLikelyKinds,
} from "./searchedKinds.ts";

export interface ReleaseObjectFinder {
  /**
   * Finds a release's live objects. Kinds that are not listed cluster-wide are searched for in the namespaces that it
   * deploys to.
   */
  find(release: HelmRelease, search: ReleaseSearch, signal: AbortSignal): Promise<ReleaseObjects>;
  /**
   * Lists the releases that have objects of the common kinds. A kind that is not listed cluster-wide is listed in
   * `namespace`. Undefined if a request fails.
   */
  listReleases(namespace: string, signal: AbortSignal): Promise<readonly InstalledRelease[] | undefined>;
  clear(): void;
}

interface HelmReleaseObject extends ReleaseMember {
  readonly uid: string | undefined;
}

type ReleaseObjectListing = readonly HelmReleaseObject[] | "denied" | ListFailure;

/** Kinds whose objects are too numerous or too sensitive to list across all namespaces. */
const perNamespaceKinds = new Set(["Secret", "Pod", "ReplicaSet", "Endpoints", "EndpointSlice"]);
/** The Accept header for metadata-only lists. It has no plain JSON fallback, so that no server sends Secret data. */
export const metadataOnlyAccept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
const helmLabelQuery = `labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=250`;
const maxRefusalsPerScope = 3;
/** Custom kinds that the chart does not render are searched only if the user may list no more than this many. */
const maxOtherCustomKinds = 16;
const maxCachedListings = 4_000;
const maxPages = 100;
const cacheTtlMs = 60_000;
/** Three of the connection's four request slots, which leaves one for reads that a user is waiting for. */
const maxConcurrentLists = 3;

export function createReleaseObjectFinder(
  connection: Pick<ApiServerConnection, "send">,
  discovery: Pick<DiscoveryClient, "listableKinds">,
): ReleaseObjectFinder {
  const listingCache = createSingleFlightCache<ReleaseObjectListing>(
    (listing) => (isFailure(listing) ? 0 : cacheTtlMs),
    maxCachedListings,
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
      if (response.state === "denied") return "denied";
      if (response.state !== "ok") return { problem: describeSecretFailure(response) };
      members = members.concat(listAt(response.body, "items").flatMap((item) => toHelmReleaseObject(kind, item) ?? []));
      const continueToken = stringAt(response.body, "metadata", "continue");
      if (!continueToken) return members;
      continueParameter = `&${new URLSearchParams({ continue: continueToken })}`;
    }
    return { problem: `there are more than ${maxPages} pages` };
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
      )) ?? { problem: "it took too long" }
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

  /** Returns none if there are too many, since nothing tells which of them a release may have had. */
  async function selectFewCustomKinds(
    kinds: readonly ListableKind[],
    namespace: string,
  ): Promise<readonly ListableKind[]> {
    const granted: ListableKind[] = [];
    for (const kind of kinds.filter(isCustomKind))
      if (await gate.isGranted(kind, kind.namespaced ? namespace : undefined)) granted.push(kind);
    return granted.length > maxOtherCustomKinds ? [] : granted;
  }

  return {
    clear() {
      listingCache.evictAll();
      forgetRefusals();
    },
    async listReleases(namespace, signal) {
      if (performance.now() - gateCreatedAt > cacheTtlMs) forgetRefusals();
      const kinds = await discovery.listableKinds(signal);
      if ("state" in kinds) return undefined;
      const listKind = (kind: ListableKind) => listObjectsOfKind(kind, [namespace], { purpose: "existence" }, signal);
      const listings = (await Promise.all(selectCommonKinds(kinds).map(listKind))).flat();
      // A partial result could omit a release, and another release would then look like the only release of that chart.
      if (listings.some(isFailure)) return undefined;
      return toInstalledReleases(listings.filter(isListed).flat());
    },
    async find({ name, namespace }, search, signal) {
      if (performance.now() - gateCreatedAt > cacheTtlMs) forgetRefusals();
      const servedKinds = await discovery.listableKinds(signal);
      if ("state" in servedKinds) return describeDiscoveryFailure(servedKinds);
      const kinds = servedKinds.filter(mayBelongToRelease);
      const renderedKeys = search.purpose === "deletions" ? search.renderedKeys : [];
      const namespaces = [...new Set([namespace, ...renderedKeys.flatMap((key) => key.namespace ?? [])])];
      const indexesByKind = new Map(kinds.map((kind, index) => [getGroupKind(kind), index]));
      const keysById = new Map<string | ObjectKey, ObjectKey>();
      const unlistedKinds: string[] = [];
      let failure: string | undefined;
      const listKind = async (kind: ListableKind) => ({
        kind,
        listings: await listObjectsOfKind(kind, namespaces, search, signal),
      });
      // Queue enough kinds that the other request slots stay busy while one slow list is awaited.
      const queueLength = search.purpose === "existence" ? maxConcurrentLists : 2 * maxConcurrentLists;
      const unsearchedKinds = new Set(kinds);
      async function searchKinds(selection: readonly ListableKind[]): Promise<void> {
        for await (const { kind, listings } of mapConcurrently(selection, queueLength, listKind)) {
          unsearchedKinds.delete(kind);
          if (!listings.every(isListed)) unlistedKinds.push(kind.kind);
          failure ??= listings.find(isFailure)?.problem;
          // Deduplicate by UID, because two API groups may serve the same object, as OpenShift does with roles. The
          // kind that is searched first is kept.
          for (const { release, uid, key } of listings.filter(isListed).flat())
            if (release.name === name && release.namespace === namespace && !keysById.has(uid ?? key))
              keysById.set(uid ?? key, key);
          if (search.purpose === "existence" && keysById.size > 0) break;
        }
      }
      await searchKinds(selectFirstKinds(kinds, renderedKeys));
      if (search.purpose !== "existence" && keysById.size > 0)
        await searchKinds(selectLikelyKinds([...unsearchedKinds]));
      if (search.purpose === "deletions" && keysById.size > 0)
        await searchKinds(await selectFewCustomKinds([...unsearchedKinds], namespace));
      const getDiscoveryIndex = (key: ObjectKey): number => indexesByKind.get(getGroupKind(key)) ?? 0;
      const objects = [...keysById.values()].sort((a, b) => getDiscoveryIndex(a) - getDiscoveryIndex(b));
      return {
        objects,
        ...(failure !== undefined && { failure }),
        unlistedKinds,
        unsearchedKinds: [...unsearchedKinds].map(({ kind }) => kind),
      };
    },
  };
}

function isListed(listing: ReleaseObjectListing): listing is readonly HelmReleaseObject[] {
  return Array.isArray(listing);
}

function isFailure(listing: ReleaseObjectListing): listing is ListFailure {
  return listing !== "denied" && !isListed(listing);
}

function describeDiscoveryFailure({ state, message }: UnsuccessfulAnswer): ListFailure {
  const statement = "the cluster does not list its kinds";
  if (state === "notFound") return { problem: statement };
  return { problem: `${statement}: ${message}`, ...(state === "denied" ? { isDenied: true } : { isUnanswered: true }) };
}

function toHelmReleaseObject({ apiVersion, kind }: ListableKind, item: Value): HelmReleaseObject | undefined {
  const namespace = stringAt(item, "metadata", "namespace");
  const name = stringAt(item, "metadata", "name") ?? "";
  const member = toReleaseMember({ apiVersion, kind, namespace, name }, item);
  return member && { ...member, uid: stringAt(item, "metadata", "uid") };
}
