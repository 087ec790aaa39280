/** Lists all objects of a custom resource, such as Argo CD's Applications. */
import { asMap, isMap, listAt, stringAt, type Value, valueAt, withEntry } from "../../../shared/fieldpath/value.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { ListableCustomResource, ObjectList } from "./ports.ts";

const pageSize = 100;
const maxPages = 50;

/**
 * Lists a resource's objects in `namespace`, or else in all namespaces. A partial list is a failure, unless
 * `maxItems` asks for one.
 */
export async function listObjects(
  connection: Pick<ApiServerConnection, "get">,
  { apiVersion, kind, plural, isWhole, keepsManagedFields, isProbe, labelSelector, maxItems }: ListableCustomResource,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<ObjectList> {
  if (namespace !== undefined && !isValidPathSegment(namespace))
    return { problem: "the namespace is not a valid name" };
  const namespacePrefix = namespace === undefined ? "" : `namespaces/${encodeURIComponent(namespace)}/`;
  const query = `limit=${isProbe ? 1 : (maxItems ?? pageSize)}${labelSelector ? `&labelSelector=${encodeURIComponent(labelSelector)}` : ""}`;
  const objects: Value[] = [];
  let continueToken = "";
  for (let page = 0; page < maxPages; page++) {
    const response = await connection.get(
      `${toGroupVersionPath(apiVersion)}/${namespacePrefix}${plural}?${query}${continueToken && `&continue=${encodeURIComponent(continueToken)}`}`,
      signal,
    );
    if (response.state === "notFound" && page === 0 && !isProbe) return { objects };
    if (response.state === "denied") return { problem: response.message, isDenied: true };
    if (response.state !== "ok")
      return { problem: signal.aborted ? "it took too long" : response.message, isUnanswered: true };
    const items = listAt(response.body, "items").filter(isMap);
    if (isProbe && items.length > 0) return { objects: [new Map()] };
    for (const item of items.slice(0, maxItems)) {
      const fields = isWhole ? item : new Map([["spec", item.get("spec") ?? null], ...listEnforcedBounds(kind, item)]);
      const metadata = asMap(item.get("metadata"));
      objects.push(
        new Map([
          ...fields,
          ["apiVersion", apiVersion],
          ["kind", kind],
          ["metadata", keepsManagedFields ? metadata : withEntry(metadata, "managedFields", undefined)],
        ]),
      );
    }
    continueToken = stringAt(response.body, "metadata", "continue") ?? "";
    if (maxItems !== undefined) return { objects, isPartial: continueToken !== "" || items.length > maxItems };
    if (continueToken === "") return { objects };
  }
  return { problem: `there are more than ${pageSize * maxPages}` };
}

/**
 * Keeps a ResourceQuota's `status.hard`, which admission enforces. `status.used` is left out, since it changes all the
 * time.
 */
function listEnforcedBounds(kind: string, item: Value): readonly (readonly [string, Value])[] {
  const hard = kind === "ResourceQuota" ? valueAt(item, "status", "hard") : undefined;
  return hard === undefined ? [] : [["status", new Map([["hard", hard]])]];
}
