/** Lists all objects of a custom resource, such as Argo CD's Applications. */
import { isMap, listAt, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { Connection } from "./connection.ts";
import type { ListedResource } from "./ports.ts";

const [pageSize, maxPages] = [100, 50];

/** Empty unless the list is complete. Where the user may not list all namespaces, only the resource's usual one is listed. */
export async function listObjects(
  connection: Pick<Connection, "get">,
  { apiVersion, kind, plural, usualNamespace }: ListedResource,
  signal: AbortSignal,
): Promise<readonly Value[]> {
  const objects: Value[] = [];
  let [scope, token] = ["", ""];
  for (let page = 0; page < maxPages; page++) {
    const response = await connection.get(
      `/apis/${apiVersion}/${scope}${plural}?limit=${pageSize}${token && `&continue=${encodeURIComponent(token)}`}`,
      signal,
    );
    if (response.state === "denied" && page === 0) {
      scope = `namespaces/${usualNamespace}/`;
      continue;
    }
    if (response.state !== "ok") return [];
    for (const item of listAt(response.body, "items").filter(isMap)) {
      const metadata = item.get("metadata");
      const identity = new Map([...(isMap(metadata) ? metadata : [])].filter(([name]) => name !== "managedFields"));
      objects.push(
        new Map([
          ["apiVersion", apiVersion],
          ["kind", kind],
          ["metadata", identity],
          ["spec", item.get("spec") ?? null],
        ]),
      );
    }
    token = stringAt(response.body, "metadata", "continue") ?? "";
    if (token === "") return objects;
  }
  return [];
}
