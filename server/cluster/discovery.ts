/**
 * API discovery: maps a kind to its resource, scope, verbs and subresources. Takes two requests with aggregated discovery
 * (Kubernetes 1.26+), otherwise one per group-version.
 * Invariant: a kind is reported missing only from a fresh response, since it may just have been installed.
 * Counterpart in Go: client-go discovery, RESTMapper.
 */
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { isCalled } from "../../shared/schema/kindNames.ts";
import { groupVersionPath, isGroupVersion, isSegment } from "./apiPaths.ts";
import type { Connection } from "./connection.ts";
import type { NotOk } from "./model.ts";
import type { KindName } from "./ports.ts";
import { createSingleFlightCache, type SingleFlightCache } from "./singleFlightCache.ts";

export interface Resource {
  /** Path of the resource, for example "deployments". */
  readonly resource: string;
  readonly namespaced: boolean;
  /** The verbs that the resource supports, such as "get", "patch" and "watch". */
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
  readonly shortNames?: readonly string[];
  /** All served versions of the kind; absent if discovery was incomplete. */
  readonly served?: readonly string[];
}

export type FoundResource = { readonly state: "found"; readonly resource: Resource } | NotOk;

export type ListableKind = KindName & Resource;

export interface Discovery {
  find(apiVersion: string, kind: string, signal: AbortSignal): Promise<FoundResource | undefined>;
  /** Resolves a resource name as typed by a user; undefined if there is no match or discovery is incomplete. */
  findByName(name: string, signal: AbortSignal): Promise<KindName | undefined>;
  /** Each kind that can be listed and deleted, at its preferred version. Undefined where the server has no aggregated discovery. */
  listableKinds(signal: AbortSignal): Promise<readonly ListableKind[] | undefined>;
  /** Each group version, alone and with each of its kinds; undefined where the server does not list them all. */
  listApiVersions(signal: AbortSignal): Promise<readonly string[] | undefined>;
  /** Invalidates the cache. */
  invalidate(): void;
}

/** Resources by kind; "stale" where the server behind an APIService did not answer the API server. */
type Kinds = ReadonlyMap<string, Resource> | "stale";

/** A discovery result, with kinds keyed by apiVersion. */
type DiscoveryResult = { readonly state: "ok"; readonly versions: ReadonlyMap<string, Kinds>; readonly readAt: number } | NotOk;

/** A long TTL is safe because the OpenAPI index reveals changes much sooner; see `invalidate`. */
const ttlMs = 600_000;
const failureTtlMs = 5_000;
/** The maximum age of a response from which a kind may be reported missing. */
const maxAgeForMissingMs = 5_000;
const aggregated = ["v2", "v2beta1"].map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`);
const accept = [...aggregated, "application/json"].join(",");

export function createDiscovery(connection: Connection): Discovery {
  const lists: SingleFlightCache<DiscoveryResult> = createSingleFlightCache((list) => (list.state === "ok" ? ttlMs : failureTtlMs), 200);

  /** All kinds below a root, or of the one group-version. */
  async function list(apiVersion: string, signal: AbortSignal): Promise<DiscoveryResult | undefined> {
    const root = apiVersion.includes("/") ? "/apis" : "/api";
    const all = await lists.get(root, signal, (flightSignal) => listAll(connection, root, flightSignal));
    // If aggregated discovery is unsupported or forbidden, fall back to the single group-version.
    if (all === undefined || !["denied", "notFound"].includes(all.state)) return all;
    return lists.get(apiVersion, signal, (flightSignal) => listOne(connection, apiVersion, flightSignal));
  }

  return {
    async find(apiVersion, kind, signal) {
      if (!isGroupVersion(apiVersion)) {
        return { state: "notFound", name: undefined, message: `${JSON.stringify(apiVersion.slice(0, 60))} is no GROUP/VERSION` };
      }
      for (;;) {
        const found = await list(apiVersion, signal);
        if (found === undefined || (found.state !== "ok" && found.state !== "notFound")) return found;
        const kinds = found.state === "ok" ? found.versions.get(apiVersion) : undefined;
        const resource = kinds === "stale" ? undefined : kinds?.get(kind);
        if (resource !== undefined) {
          const served = found.state === "ok" ? listServedVersions(found.versions, apiVersion, kind) : undefined;
          return { state: "found", resource: served === undefined ? resource : { ...resource, served } };
        }
        if (found.state === "ok" && performance.now() - found.readAt > maxAgeForMissingMs) lists.evict(found);
        else if (kinds === "stale")
          return { state: "unreachable", message: `the server behind ${apiVersion} does not answer the API server` };
        else return { state: "notFound", name: undefined, message: describeMissingKind(found, apiVersion, kind) };
      }
    },
    async findByName(name, signal) {
      for (const root of ["/api", "/apis"]) {
        const all = await lists.get(root, signal, (flightSignal) => listAll(connection, root, flightSignal));
        for (const [apiVersion, kinds] of all?.state === "ok" ? all.versions : []) {
          const found = kinds === "stale" ? undefined : [...kinds].find(([kind, own]) => isCalled(name, { apiVersion, kind, ...own }));
          if (found !== undefined) return { apiVersion, kind: found[0] };
        }
      }
      return undefined;
    },
    async listableKinds(signal) {
      const roots = await Promise.all(
        ["/api", "/apis"].map((root) => lists.get(root, signal, (flightSignal) => listAll(connection, root, flightSignal))),
      );
      if (!roots.every((root) => root?.state === "ok")) return undefined;
      const found = new Map<string, ListableKind>();
      for (const [apiVersion, kinds] of roots.flatMap(({ versions }) => [...versions])) {
        for (const [kind, resource] of kinds === "stale" ? [] : kinds) {
          const id = `${getGroup(apiVersion)}/${kind}`;
          if (!found.has(id)) found.set(id, { apiVersion, kind, ...resource });
        }
      }
      return [...found.values()].filter(({ verbs }) => verbs.includes("list") && verbs.includes("delete"));
    },
    async listApiVersions(signal) {
      const roots = await Promise.all(
        ["/api", "/apis"].map((root) => lists.get(root, signal, (flightSignal) => listAll(connection, root, flightSignal))),
      );
      if (roots.some((root) => root?.state !== "ok")) return undefined;
      return roots
        .flatMap((root) => (root?.state === "ok" ? [...root.versions] : []))
        .flatMap(([version, kinds]) => (kinds === "stale" ? [] : [version, ...[...kinds.keys()].map((kind) => `${version}/${kind}`)]));
    },
    invalidate: lists.evictAll,
  };
}

async function listAll(connection: Connection, root: string, signal: AbortSignal): Promise<DiscoveryResult> {
  const response = await connection.send({ path: root, accept }, signal);
  if (response.state !== "ok") return response;
  if (stringAt(response.body, "kind") !== "APIGroupDiscoveryList") return { state: "notFound", name: undefined, message: "not aggregated" };
  const versions = new Map<string, Kinds>();
  for (const group of listAt(response.body, "items")) {
    const name = stringAt(group, "metadata", "name") ?? "";
    for (const version of listAt(group, "versions")) {
      const apiVersion = [name, stringAt(version, "version") ?? ""].filter((part) => part !== "").join("/");
      if (!isGroupVersion(apiVersion)) continue;
      const resources = listAt(version, "resources");
      const stale = stringAt(version, "freshness") === "Stale" && resources.length === 0;
      versions.set(apiVersion, stale ? "stale" : indexByKind(resources.map(fromAggregated)));
    }
  }
  return { state: "ok", versions, readAt: performance.now() };
}

function fromAggregated(item: Value): readonly [kind: string, Resource] {
  const subresources = listAt(item, "subresources").map((one) => stringAt(one, "subresource") ?? "");
  const resource = stringAt(item, "resource") ?? "";
  const namespaced = stringAt(item, "scope") === "Namespaced";
  return [stringAt(item, "responseKind", "kind") ?? "", { resource, ...readResourceFields(item), namespaced, subresources }];
}

/** Reads the fields common to aggregated and legacy discovery. */
function readResourceFields(item: Value): Pick<Resource, "verbs" | "shortNames"> {
  const shortNames = textsAt(item, "shortNames");
  return { verbs: textsAt(item, "verbs"), ...(shortNames.length > 0 && { shortNames }) };
}

async function listOne(connection: Connection, apiVersion: string, signal: AbortSignal): Promise<DiscoveryResult> {
  const response = await connection.get(groupVersionPath(apiVersion), signal);
  if (response.state !== "ok") return response;
  const items = listAt(response.body, "resources");
  const names = items.map((item) => stringAt(item, "name") ?? "");
  const resources = items.flatMap((item): (readonly [string, Resource])[] => {
    const resource = stringAt(item, "name") ?? "";
    if (resource.includes("/")) return [];
    const subresources = names.filter((name) => name.startsWith(`${resource}/`)).map((name) => name.slice(resource.length + 1));
    const namespaced = valueAt(item, "namespaced") === true;
    return [[stringAt(item, "kind") ?? "", { resource, ...readResourceFields(item), namespaced, subresources }]];
  });
  return { state: "ok", versions: new Map([[apiVersion, indexByKind(resources)]]), readAt: performance.now() };
}

/** Keeps the first resource of each kind, since the others are views of it. A resource without verbs only has subresources. */
function indexByKind(resources: readonly (readonly [kind: string, Resource])[]): ReadonlyMap<string, Resource> {
  return new Map(resources.filter(([kind, { resource, verbs }]) => kind !== "" && isSegment(resource) && verbs.length > 0).toReversed());
}

function describeMissingKind(list: DiscoveryResult, apiVersion: string, kind: string): string {
  const group = getGroup(apiVersion);
  const sameGroup = [...(list.state === "ok" ? list.versions : [])].filter(([other]) => getGroup(other) === group);
  const versionsWithKind = sameGroup.filter(([, kinds]) => kinds !== "stale" && kinds.has(kind)).map(([other]) => other);
  const others = sameGroup.map(([other]) => other).filter((other) => other !== apiVersion);
  if (versionsWithKind.length > 0)
    return `the server knows no kind ${kind} in ${apiVersion}, only in ${formatFirstVersions(versionsWithKind)}`;
  const served = others.length > 0 ? ` (of this group it serves ${formatFirstVersions(others)})` : "";
  return `the server knows no kind ${kind} in ${apiVersion}${served}`;
}

function formatFirstVersions(versions: readonly string[]): string {
  return versions.slice(0, 5).join(", ");
}

/** Undefined where only a part of the group was listed, or did not answer. */
function listServedVersions(versions: ReadonlyMap<string, Kinds>, apiVersion: string, kind: string): readonly string[] | undefined {
  if (versions.size < 2) return undefined;
  const group = [...versions].filter(([other]) => getGroup(other) === getGroup(apiVersion));
  if (group.some(([, kinds]) => kinds === "stale")) return undefined;
  return group.filter(([, kinds]) => kinds !== "stale" && kinds.has(kind)).map(([version]) => version);
}

function getGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}
