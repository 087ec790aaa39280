/**
 * Discovers every kind of a cluster, with or without aggregated discovery.
 * Invariant: an API version that does not answer is named, so that its kinds are never taken for absent.
 */

import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { isGroupVersion } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import { describeSecretFailure, type ValueOrErrorMessage } from "../model.ts";
import type { ServedApis } from "../ports.ts";
import { fetchAggregatedDiscovery, fetchLegacyDiscovery, type ResourcesByKind } from "../schemas/discovery.ts";

type DiscoveredVersion = readonly [apiVersion: string, resources: ResourcesByKind];

/** Clusters with the providers of Crossplane have a few hundred API versions, and a few thousand kinds. */
const maxLegacyVersions = 2_000;
const maxKinds = 10_000;

export async function discoverServedApis(
  connection: ApiServerConnection,
  signal: AbortSignal,
): Promise<ServedApis | { readonly problem: string }> {
  const roots = await Promise.all(["/api", "/apis"].map((root) => discoverRoot(connection, root, signal)));
  let versions: readonly DiscoveredVersion[] = [];
  for (const root of roots) {
    if ("problem" in root) return root;
    versions = versions.concat(root.value);
  }
  const apis = toServedApis(versions);
  if (apis.kinds.length === 0) return { problem: "the server names no kind that can be listed" };
  return apis.kinds.length > maxKinds ? { problem: `the server has more than ${maxKinds} kinds` } : apis;
}

async function discoverRoot(
  connection: ApiServerConnection,
  root: string,
  signal: AbortSignal,
): Promise<ValueOrErrorMessage<readonly DiscoveredVersion[]>> {
  const aggregated = await fetchAggregatedDiscovery(connection, root, signal);
  if (aggregated.state === "ok") return { value: [...aggregated.versions] };
  if (aggregated.state !== "notFound") return { problem: describeSecretFailure(aggregated) };
  const index = await connection.get(root, signal);
  if (index.state !== "ok") return { problem: describeSecretFailure(index) };
  const apiVersions = listLegacyVersions(index.body);
  if (apiVersions.length === 0) return { problem: `the server names no API version at ${root}` };
  if (apiVersions.length > maxLegacyVersions)
    return { problem: `the server has more than ${maxLegacyVersions} API versions` };
  const discoverVersion = async (apiVersion: string): Promise<DiscoveredVersion> => {
    const result = await fetchLegacyDiscovery(connection, apiVersion, signal);
    return [apiVersion, (result.state === "ok" ? result.versions.get(apiVersion) : undefined) ?? "stale"];
  };
  return { value: await Promise.all(apiVersions.map(discoverVersion)) };
}

/** Reads an APIVersions or an APIGroupList. A group's preferred version comes first, as in aggregated discovery. */
function listLegacyVersions(index: Value): readonly string[] {
  const groupVersions = listAt(index, "groups")
    .flatMap((group) => [valueAt(group, "preferredVersion"), ...listAt(group, "versions")])
    .flatMap((version) => stringAt(version, "groupVersion") ?? []);
  return [...new Set([...stringsAt(index, "versions"), ...groupVersions])].filter(isGroupVersion);
}

function toServedApis(versions: readonly DiscoveredVersion[]): ServedApis {
  const freshVersions = versions.flatMap(([apiVersion, resources]) =>
    resources === "stale" ? [] : { apiVersion, resources },
  );
  const listableKinds = freshVersions
    .flatMap(({ apiVersion, resources }) =>
      [...resources].map(([kind, resource]) => ({ apiVersion, kind, ...resource })),
    )
    .filter(({ verbs }) => verbs.includes("list"));
  return {
    kinds: [...groupBy(listableKinds, getGroupKind).values()].map(([preferredKind]) => preferredKind),
    kindNamesByApiVersion: new Map(
      freshVersions.map(({ apiVersion, resources }) => [apiVersion, new Set(resources.keys())]),
    ),
    undiscoveredVersions: versions.flatMap(([apiVersion, resources]) => (resources === "stale" ? apiVersion : [])),
  };
}
