/**
 * Finds the live objects that carry a Helm release's annotations, for when its Secret may not be read.
 * Only metadata is requested, and only object names leave this file. All releases of a cluster share the same lists.
 */
import { listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { findReleaseMembership } from "../../shared/manifest/helmMetadata.ts";
import { createSemaphore } from "../common/semaphore.ts";
import { groupVersionPath, isSegment } from "./apiPaths.ts";
import type { Connection } from "./connection.ts";
import type { Discovery, ListableKind } from "./discovery.ts";
import type { HelmRelease, ObjectKey, ReleaseObjects } from "./ports.ts";
import { createSingleFlightCache } from "./singleFlightCache.ts";

export interface ReleaseObjectFinder {
  /** `namespaces`: where to look for kinds that are not listed across all namespaces. */
  find(release: HelmRelease, namespaces: readonly string[], signal: AbortSignal): Promise<ReleaseObjects>;
  clear(): void;
}

interface Member {
  readonly key: ObjectKey;
  readonly uid: string | undefined;
  readonly release: HelmRelease;
}

type Listing = readonly Member[] | "denied" | "failed";

/** Too numerous or too sensitive to list across all namespaces. */
const localKinds = new Set(["Secret", "Pod", "ReplicaSet", "ControllerRevision", "Endpoints", "EndpointSlice"]);
/** No chart creates these. */
const skippedKinds = new Set(["Event", "Node", "CSINode", "VolumeAttachment", "IPAddress"]);
/** Without a fallback to plain JSON, so that no server sends the data of Secrets. */
const accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
const query = `labelSelector=${encodeURIComponent("app.kubernetes.io/managed-by=Helm")}&limit=250`;
const [maxKinds, maxPages, cacheMs] = [2_000, 100, 60_000];

export function createReleaseObjectFinder(
  connection: Pick<Connection, "send">,
  discovery: Pick<Discovery, "listableKinds">,
): ReleaseObjectFinder {
  const listings = createSingleFlightCache<Listing>((listing) => (listing === "failed" ? 0 : cacheMs), 2 * maxKinds);
  // Leaves one of the connection's slots to the reads that a user is waiting for.
  const slots = createSemaphore(3);

  async function readPages(kind: ListableKind, path: string, signal: AbortSignal): Promise<Listing> {
    let members: readonly Member[] = [];
    let next = "";
    for (let page = 0; page < maxPages; page++) {
      const answer = await connection.send({ path: `${path}?${query}${next}`, accept }, signal);
      if (answer.state === "notFound") return [];
      if (answer.state !== "ok") return answer.state === "denied" ? "denied" : "failed";
      members = members.concat(listAt(answer.body, "items").flatMap((item) => toMember(kind, item) ?? []));
      const token = stringAt(answer.body, "metadata", "continue");
      if (!token) return members;
      next = `&${new URLSearchParams({ continue: token })}`;
    }
    return "failed";
  }

  async function list(kind: ListableKind, namespace: string | undefined, signal: AbortSignal): Promise<Listing> {
    if (namespace !== undefined && !isSegment(namespace)) return [];
    const scope = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
    const path = `${groupVersionPath(kind.apiVersion)}${scope}/${encodeURIComponent(kind.resource)}`;
    return (await listings.get(path, signal, (flight) => slots.run(() => readPages(kind, path, flight)))) ?? "failed";
  }

  async function listKind(kind: ListableKind, namespaces: readonly string[], signal: AbortSignal): Promise<readonly Listing[]> {
    if (!kind.namespaced || !localKinds.has(kind.kind)) {
      const everywhere = await list(kind, undefined, signal);
      if (everywhere !== "denied" || !kind.namespaced) return [everywhere];
    }
    return Promise.all(namespaces.map((namespace) => list(kind, namespace, signal)));
  }

  return {
    clear: listings.evictAll,
    async find({ name, namespace }, namespaces, signal) {
      const kinds = (await discovery.listableKinds(signal))?.filter(({ kind }) => !skippedKinds.has(kind));
      if (kinds === undefined) return { problem: "the cluster does not list its kinds" };
      if (kinds.length > maxKinds) return { problem: `the cluster has more than ${maxKinds} kinds` };
      const scopes = [...new Set([namespace, ...namespaces])];
      const results = await Promise.all(kinds.map((kind) => listKind(kind, scopes, signal)));
      const members = results.flat().flatMap((listing) => (typeof listing === "string" ? [] : listing));
      const own = members.filter(({ release }) => release.name === name && release.namespace === namespace);
      // Two API groups may serve the same object, as OpenShift does with roles. The group with the higher priority comes first.
      const keysByUid = new Map(own.toReversed().map(({ uid, key }) => [uid ?? key, key]));
      return {
        objects: [...keysByUid.values()].reverse(),
        unlistedKinds: kinds.filter((_, index) => results[index]?.some((listing) => typeof listing === "string")).map(({ kind }) => kind),
      };
    },
  };
}

function toMember({ apiVersion, kind }: ListableKind, item: Value): Member | undefined {
  const release = findReleaseMembership(item);
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(item, "metadata", key));
  return release && { release, uid: stringAt(item, "metadata", "uid"), key: { apiVersion, kind, namespace, name } };
}
