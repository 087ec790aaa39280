/** Finds the namespaces that have an object of a given kind and name. Only metadata is read. */

import { listAt, stringAt } from "../../../shared/fieldpath/value.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { metadataOnlyAccept } from "./releases/releaseObjects.ts";
import type { RestLocation } from "./restLocation.ts";

const maxListed = 100;
/** Each may be a refused request, which the cluster's audit log records. */
const maxTriedNamespaces = 30;

/** A user who may not list the kind everywhere gets the namespaces in which they may. Undefined if a request fails. */
export async function findNamespaces(
  connection: Pick<ApiServerConnection, "send">,
  { key, resource }: RestLocation,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  const list = (path: string) => connection.send({ path, accept: metadataOnlyAccept }, signal);
  const selector = encodeURIComponent(`metadata.name=${key.name.replace(/[\\,=]/g, "\\$&")}`);

  async function search(scope: string): Promise<readonly string[] | "denied" | "failed"> {
    const query = `fieldSelector=${selector}&limit=${maxListed}`;
    const response = await list(`${toGroupVersionPath(key.apiVersion)}${scope}/${resource}?${query}`);
    if (response.state !== "ok") return response.state === "denied" ? "denied" : "failed";
    const items = listAt(response.body, "items").filter((item) => stringAt(item, "metadata", "name") === key.name);
    return items.slice(0, maxListed).flatMap((item) => stringAt(item, "metadata", "namespace") ?? []);
  }

  const everywhere = await search("");
  if (everywhere === "failed") return undefined;
  if (everywhere !== "denied") return everywhere.filter(isValidPathSegment);
  const response = await list(`/api/v1/namespaces?limit=${maxListed}`);
  if (response.state !== "ok") return response.state === "denied" ? [] : undefined;
  const names = listAt(response.body, "items")
    .flatMap((item) => stringAt(item, "metadata", "name") ?? [])
    .filter(isValidPathSegment)
    .slice(0, maxTriedNamespaces);
  const found: string[] = [];
  // One request at a time leaves the connection's other slots to the reads that a hover waits for.
  for (const name of names) {
    const hits = await search(`/namespaces/${encodeURIComponent(name)}`);
    if (hits === "failed") return found.length > 0 ? found : undefined;
    if (hits !== "denied" && hits.length > 0) found.push(name);
  }
  return found;
}
