/**
 * API discovery: maps a kind to its resource, scope, verbs and subresources. Takes two requests with aggregated
 * discovery (Kubernetes 1.26+), otherwise one per group-version.
 * Invariant: a kind is reported missing only from a fresh response, since it may just have been installed.
 * Counterpart in Go: client-go discovery, RESTMapper.
 */

import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { describeUnknownKind } from "../../../../shared/ownership/wording/words.ts";
import { getApiGroup, isNameOfKind } from "../../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { isGroupVersion, isValidPathSegment, toGroupVersionPath } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import { abortedFailure, type UnsuccessfulAnswer } from "../model.ts";
import type { ApiVersionKind, ClusterKind, KindLookup } from "../ports.ts";
import { createSingleFlightCache, type SingleFlightCache } from "../singleFlightCache.ts";

export interface ApiResource extends Omit<ClusterKind, "type"> {
  readonly shortNames?: readonly string[];
}

export type ResourceLookup = { readonly state: "found"; readonly resource: ApiResource } | UnsuccessfulAnswer;

export type ListableKind = ApiVersionKind & ApiResource;

export interface DiscoveryClient {
  findResource(apiVersion: string, kind: string, signal: AbortSignal): Promise<ResourceLookup | undefined>;
  /** Resolves a resource name as typed by a user; undefined if there is no match or discovery is incomplete. */
  findKindByName(name: string, signal: AbortSignal): Promise<KindLookup>;
  /**
   * Returns every kind that supports list and delete, at its preferred version. That needs aggregated
   * discovery.
   */
  listableKinds(signal: AbortSignal): Promise<readonly ListableKind[] | UnsuccessfulAnswer>;
  /**
   * Lists all group-versions and their kinds, such as "apps/v1" and "apps/v1/Deployment". Undefined if discovery is
   * incomplete.
   */
  listApiVersions(signal: AbortSignal): Promise<readonly string[] | undefined>;
  /** Invalidates the cache. */
  invalidate(): void;
}

/**
 * The resources of one group-version by kind, or "stale" if its aggregated API server (APIService) is not responding.
 */
export type ResourcesByKind = ReadonlyMap<string, ApiResource> | "stale";

/** A discovery result, with kinds keyed by apiVersion. */
type DiscoveryResult =
  | { readonly state: "ok"; readonly versions: ReadonlyMap<string, ResourcesByKind>; readonly readAt: number }
  | UnsuccessfulAnswer;

/**
 * A long TTL is safe because a change in the OpenAPI index, which is reread much more often, invalidates the discovery
 * cache.
 */
const ttlMs = 600_000;
const failureTtlMs = 5_000;
/** The maximum age of a response from which a kind may be reported missing. */
const maxAgeToReportMissingMs = 5_000;
const aggregatedMediaTypes = ["v2", "v2beta1"].map(
  (version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`,
);
const apiRoots = ["/api", "/apis"];
const wrongAddressMessage =
  "the server has no Kubernetes API at this address (HTTP 404 for /api/v1): check server in the kubeconfig";
const acceptHeader = [...aggregatedMediaTypes, "application/json"].join(",");

export function createDiscoveryClient(connection: ApiServerConnection): DiscoveryClient {
  const discoveryCache: SingleFlightCache<DiscoveryResult> = createSingleFlightCache(
    (result) => (result.state === "ok" ? ttlMs : failureTtlMs),
    200,
  );

  const discoverRoot = (apiRoot: string, signal: AbortSignal): Promise<DiscoveryResult | undefined> =>
    discoveryCache.get(apiRoot, signal, (flightSignal) => fetchAggregatedDiscovery(connection, apiRoot, flightSignal));

  /** Discovers all group-versions under /api and /apis. Fails unless aggregated discovery succeeds for both. */
  async function discoverAllVersions(
    signal: AbortSignal,
  ): Promise<ReturnType<typeof listFreshVersions> | UnsuccessfulAnswer> {
    const results = await Promise.all(
      apiRoots.map(async (root) => (await discoverRoot(root, signal)) ?? abortedFailure),
    );
    return results.find((result) => result.state !== "ok") ?? results.flatMap(listFreshVersions);
  }

  /** Discovers all kinds under /api or /apis, or only those of `apiVersion` if aggregated discovery is unavailable. */
  async function discoverKinds(apiVersion: string, signal: AbortSignal): Promise<DiscoveryResult | undefined> {
    const aggregatedResult = await discoverRoot(apiVersion.includes("/") ? "/apis" : "/api", signal);
    // If aggregated discovery is unsupported or forbidden, fall back to the single group-version.
    if (aggregatedResult === undefined || !["denied", "notFound"].includes(aggregatedResult.state))
      return aggregatedResult;
    return discoveryCache.get(apiVersion, signal, (flightSignal) =>
      fetchLegacyDiscovery(connection, apiVersion, flightSignal),
    );
  }

  return {
    async findResource(apiVersion, kind, signal) {
      if (!isGroupVersion(apiVersion)) {
        return {
          state: "notFound",
          name: undefined,
          message: `${JSON.stringify(apiVersion.slice(0, 60))} is no GROUP/VERSION`,
        };
      }
      for (;;) {
        const discoveryResult = await discoverKinds(apiVersion, signal);
        if (discoveryResult === undefined || (discoveryResult.state !== "ok" && discoveryResult.state !== "notFound"))
          return discoveryResult;
        // Every API server has the core group.
        if (discoveryResult.state === "notFound" && (await discoverKinds("v1", signal))?.state === "notFound")
          return { state: "unreachable", message: wrongAddressMessage };
        const resourcesByKind = discoveryResult.state === "ok" ? discoveryResult.versions.get(apiVersion) : undefined;
        const resource = resourcesByKind === "stale" ? undefined : resourcesByKind?.get(kind);
        if (resource !== undefined) {
          const servedVersions =
            discoveryResult.state === "ok" ? listServedVersions(discoveryResult.versions, apiVersion, kind) : undefined;
          return {
            state: "found",
            resource: servedVersions === undefined ? resource : { ...resource, served: servedVersions },
          };
        }
        if (discoveryResult.state === "ok" && performance.now() - discoveryResult.readAt > maxAgeToReportMissingMs)
          discoveryCache.evict(discoveryResult);
        else if (resourcesByKind === "stale")
          return { state: "unreachable", message: `the server behind ${apiVersion} does not answer the API server` };
        else
          return {
            state: "notFound",
            name: undefined,
            message: describeMissingKind(discoveryResult, apiVersion, kind),
          };
      }
    },
    async findKindByName(name, signal) {
      for (const root of apiRoots) {
        const result = await discoverRoot(root, signal);
        if (result !== undefined && result.state !== "ok" && result.state !== "notFound")
          return { problem: result.message };
        for (const [apiVersion, kinds] of listFreshVersions(result))
          for (const [kind, resource] of kinds)
            if (isNameOfKind(name, { apiVersion, kind, ...resource })) return { apiVersion, kind };
      }
      return undefined;
    },
    async listableKinds(signal) {
      const versions = await discoverAllVersions(signal);
      if ("state" in versions) return versions;
      const allKinds = versions.flatMap(([apiVersion, kinds]) =>
        [...kinds].map(([kind, resource]) => ({ apiVersion, kind, ...resource })),
      );
      const versionsByKind = groupBy(allKinds, ({ apiVersion, kind }) => `${getApiGroup(apiVersion)}/${kind}`);
      const preferredKinds = [...versionsByKind.values()].map(([preferredKind]) => preferredKind);
      return preferredKinds.filter(({ verbs }) => verbs.includes("list") && verbs.includes("delete"));
    },
    async listApiVersions(signal) {
      const versions = await discoverAllVersions(signal);
      if ("state" in versions) return undefined;
      return versions.flatMap(([version, kinds]) => [
        version,
        ...[...kinds.keys()].map((kind) => `${version}/${kind}`),
      ]);
    },
    invalidate: discoveryCache.evictAll,
  };
}

function listFreshVersions(
  result: DiscoveryResult | undefined,
): readonly (readonly [string, ReadonlyMap<string, ApiResource>])[] {
  return [...(result?.state === "ok" ? result.versions : [])].flatMap(([version, kinds]) =>
    kinds === "stale" ? [] : [[version, kinds]],
  );
}

export async function fetchAggregatedDiscovery(
  connection: ApiServerConnection,
  apiRoot: string,
  signal: AbortSignal,
): Promise<DiscoveryResult> {
  const response = await connection.send({ path: apiRoot, accept: acceptHeader }, signal);
  if (response.state !== "ok") return response;
  if (stringAt(response.body, "kind") !== "APIGroupDiscoveryList")
    return { state: "notFound", name: undefined, message: "not aggregated" };
  const kindsByApiVersion = new Map<string, ResourcesByKind>();
  for (const group of listAt(response.body, "items")) {
    const groupName = stringAt(group, "metadata", "name") ?? "";
    for (const version of listAt(group, "versions")) {
      const apiVersion = [groupName, stringAt(version, "version") ?? ""].filter((part) => part !== "").join("/");
      if (!isGroupVersion(apiVersion)) continue;
      const resources = listAt(version, "resources");
      const isStale = stringAt(version, "freshness") === "Stale" && resources.length === 0;
      kindsByApiVersion.set(apiVersion, isStale ? "stale" : indexByKind(resources.map(parseAggregatedResource)));
    }
  }
  return { state: "ok", versions: kindsByApiVersion, readAt: performance.now() };
}

function parseAggregatedResource(item: Value): readonly [kind: string, ApiResource] {
  const subresources = listAt(item, "subresources").map((subresource) => stringAt(subresource, "subresource") ?? "");
  const resource = stringAt(item, "resource") ?? "";
  const namespaced = stringAt(item, "scope") === "Namespaced";
  return [
    stringAt(item, "responseKind", "kind") ?? "",
    { resource, ...readResourceFields(item), namespaced, subresources },
  ];
}

/** Reads the fields common to aggregated and legacy discovery. */
function readResourceFields(item: Value): Pick<ApiResource, "verbs" | "shortNames"> {
  const shortNames = stringsAt(item, "shortNames");
  return { verbs: stringsAt(item, "verbs"), ...(shortNames.length > 0 && { shortNames }) };
}

export async function fetchLegacyDiscovery(
  connection: ApiServerConnection,
  apiVersion: string,
  signal: AbortSignal,
): Promise<DiscoveryResult> {
  const response = await connection.get(toGroupVersionPath(apiVersion), signal);
  if (response.state !== "ok") return response;
  const items = listAt(response.body, "resources");
  const resourceNames = items.map((item) => stringAt(item, "name") ?? "");
  const resources = items.flatMap((item): (readonly [string, ApiResource])[] => {
    const resource = stringAt(item, "name") ?? "";
    if (resource.includes("/")) return [];
    const subresources = resourceNames
      .filter((name) => name.startsWith(`${resource}/`))
      .map((name) => name.slice(resource.length + 1));
    const namespaced = valueAt(item, "namespaced") === true;
    return [[stringAt(item, "kind") ?? "", { resource, ...readResourceFields(item), namespaced, subresources }]];
  });
  return { state: "ok", versions: new Map([[apiVersion, indexByKind(resources)]]), readAt: performance.now() };
}

/**
 * Indexes API resources by kind. If several resources have the same kind, the first is kept, since the others are only
 * views of the first. A resource without verbs is skipped, because it exists only to hold subresources.
 */
function indexByKind(resources: readonly (readonly [kind: string, ApiResource])[]): ReadonlyMap<string, ApiResource> {
  return new Map(
    resources
      .filter(([kind, { resource, verbs }]) => kind !== "" && isValidPathSegment(resource) && verbs.length > 0)
      .toReversed(),
  );
}

function describeMissingKind(discoveryResult: DiscoveryResult, apiVersion: string, kind: string): string {
  const group = getApiGroup(apiVersion);
  const groupVersions = [...(discoveryResult.state === "ok" ? discoveryResult.versions : [])].filter(
    ([version]) => getApiGroup(version) === group,
  );
  const versionsWithKind = groupVersions
    .filter(([, kinds]) => kinds !== "stale" && kinds.has(kind))
    .map(([version]) => version);
  const otherVersions = groupVersions.map(([version]) => version).filter((version) => version !== apiVersion);
  if (versionsWithKind.length > 0)
    return `${describeUnknownKind({ apiVersion, kind })}, only in ${formatFirstVersions(versionsWithKind)}`;
  const servedVersionsHint =
    otherVersions.length > 0 ? ` (of this group it serves ${formatFirstVersions(otherVersions)})` : "";
  return `${describeUnknownKind({ apiVersion, kind })}${servedVersionsHint}`;
}

function formatFirstVersions(versions: readonly string[]): string {
  return versions.slice(0, 5).join(", ");
}

/**
 * Lists the apiVersions that serve a kind. Undefined if only part of its API group was discovered, or a version is
 * stale.
 */
function listServedVersions(
  kindsByApiVersion: ReadonlyMap<string, ResourcesByKind>,
  apiVersion: string,
  kind: string,
): readonly string[] | undefined {
  if (kindsByApiVersion.size < 2) return undefined;
  const groupVersions = [...kindsByApiVersion].filter(([version]) => getApiGroup(version) === getApiGroup(apiVersion));
  if (groupVersions.some(([, kinds]) => kinds === "stale")) return undefined;
  return groupVersions.filter(([, kinds]) => kinds !== "stale" && kinds.has(kind)).map(([version]) => version);
}
