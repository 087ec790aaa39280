/** Finds the namespaces that have an object of a given kind and name. Only metadata is read. */

import { listAt, stringAt } from "../../../shared/fieldpath/value.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { metadataOnlyAccept } from "./releases/releaseObjects.ts";
import type { RestLocation } from "./restLocation.ts";

const maxListed = 100;
/** Each may be a refused request, which the cluster's audit log records. */
const maxTriedNamespaces = 30;

/** A user who may not list the kind everywhere gets the namespaces in which they may. A failed request finds nothing. */
export async function findNamespaces(
  connection: Pick<ApiServerConnection, "send">,
  { key, resource }: RestLocation,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const list = (path: string) => connection.send({ path, accept: metadataOnlyAccept }, signal);
  const selector = encodeURIComponent(`metadata.name=${key.name.replace(/[\\,=]/g, "\\$&")}`);

  /** Undefined if the list is refused. */
  async function search(scope: string): Promise<readonly string[] | undefined> {
    const query = `fieldSelector=${selector}&limit=${maxListed}`;
    const response = await list(`${toGroupVersionPath(key.apiVersion)}${scope}/${resource}?${query}`);
    if (response.state !== "ok") return response.state === "denied" ? undefined : [];
    const items = listAt(response.body, "items").filter((item) => stringAt(item, "metadata", "name") === key.name);
    return items.slice(0, maxListed).flatMap((item) => stringAt(item, "metadata", "namespace") ?? []);
  }

  const everywhere = await search("");
  if (everywhere !== undefined) return everywhere.filter(isValidPathSegment);
  const response = await list(`/api/v1/namespaces?limit=${maxListed}`);
  const names = listAt(response.state === "ok" ? response.body : undefined, "items")
    .flatMap((item) => stringAt(item, "metadata", "name") ?? [])
    .filter(isValidPathSegment)
    .slice(0, maxTriedNamespaces);
  const found: string[] = [];
  // One request at a time leaves the connection's other slots to the reads that a hover waits for.
  for (const name of names) if ((await search(`/namespaces/${encodeURIComponent(name)}`))?.length) found.push(name);
  return found;
}
