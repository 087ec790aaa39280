/** Lists all objects of a custom resource, such as Argo CD's Applications. */
import { isMap, listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { Connection } from "./connection.ts";
import type { ListedResource } from "./ports.ts";

const [pageSize, maxPages] = [100, 50];

/**
 * Lists a resource's objects, or returns none if the list cannot be read completely. If listing all namespaces is forbidden, lists only
 * `usualNamespace`.
 */
export async function listObjects(
  connection: Pick<Connection, "get">,
  { apiVersion, kind, plural, usualNamespace }: ListedResource,
  signal: AbortSignal,
): Promise<readonly Value[]> {
  const objects: Value[] = [];
  let [namespacePrefix, continueToken] = ["", ""];
  for (let page = 0; page < maxPages; page++) {
    const response = await connection.get(
      `/apis/${apiVersion}/${namespacePrefix}${plural}?limit=${pageSize}${continueToken && `&continue=${encodeURIComponent(continueToken)}`}`,
      signal,
    );
    if (response.state === "denied" && page === 0) {
      namespacePrefix = `namespaces/${usualNamespace}/`;
      continue;
    }
    if (response.state !== "ok") return [];
    for (const item of listAt(response.body, "items").filter(isMap)) {
      const metadata = item.get("metadata");
      const trimmedMetadata = new Map([...(isMap(metadata) ? metadata : [])].filter(([name]) => name !== "managedFields"));
      objects.push(
        new Map([
          ["apiVersion", apiVersion],
          ["kind", kind],
          ["metadata", trimmedMetadata],
          ["spec", item.get("spec") ?? null],
        ]),
      );
    }
    continueToken = stringAt(response.body, "metadata", "continue") ?? "";
    if (continueToken === "") return objects;
  }
  return [];
}
