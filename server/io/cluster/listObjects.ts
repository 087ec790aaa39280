/** Lists all objects of a custom resource, such as Argo CD's Applications. */
import { asMap, isMap, listAt, stringAt, type Value, valueAt, withEntry } from "../../../shared/fieldpath/value.ts";
import { isValidPathSegment, toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { describeSecretFailure, mayBeTooLarge } from "./model.ts";
import type { ListableCustomResource, ObjectList } from "./ports.ts";

/** A page that is too large to read is asked for again, in the next size. */
const pageSizes: readonly number[] = [100, 20, 4];
/** Limits the objects that are kept whole. */
const maxObjects = 5_000;
const maxRequests = 2_000;

/**
 * Lists a resource's objects in `namespace`, or else in all namespaces. A partial list is a failure, unless
 * `maxItems` asks for one.
 */
export async function listObjects(
  connection: Pick<ApiServerConnection, "get">,
  resource: ListableCustomResource,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<ObjectList> {
  const { apiVersion, kind, plural, isWhole, keepsManagedFields, isProbe, labelSelector, maxItems, shrink } = resource;
  if (namespace !== undefined && !isValidPathSegment(namespace))
    return { problem: "the namespace is not a valid name" };
  const namespacePrefix = namespace === undefined ? "" : `namespaces/${encodeURIComponent(namespace)}/`;
  const selector = labelSelector ? `&labelSelector=${encodeURIComponent(labelSelector)}` : "";
  const objects: Value[] = [];
  let sizes = isProbe ? [1] : maxItems === undefined ? pageSizes : [maxItems];
  let continueToken = "";
  for (let requestCount = 0; requestCount < maxRequests; requestCount++) {
    const response = await connection.get(
      `${toGroupVersionPath(apiVersion)}/${namespacePrefix}${plural}?limit=${sizes[0]}${selector}${continueToken && `&continue=${encodeURIComponent(continueToken)}`}`,
      signal,
    );
    if (mayBeTooLarge(response) && sizes.length > 1 && !signal.aborted) {
      sizes = sizes.slice(1);
      continue;
    }
    if (response.state === "notFound" && continueToken === "" && !isProbe) return { objects };
    if (response.state === "denied") return { problem: response.message, isDenied: true };
    if (response.state !== "ok") {
      const message = kind === "Secret" ? describeSecretFailure(response) : response.message;
      return { problem: signal.aborted ? "it took too long" : message, isUnanswered: true };
    }
    const items = listAt(response.body, "items").filter(isMap);
    if (isProbe && items.length > 0) return { objects: [new Map()] };
    for (const item of items.slice(0, maxItems)) {
      const fields = isWhole ? item : new Map([["spec", item.get("spec") ?? null], ...listEnforcedBounds(kind, item)]);
      const metadata = asMap(item.get("metadata"));
      const object = new Map([
        ...fields,
        ["apiVersion", apiVersion],
        ["kind", kind],
        ["metadata", keepsManagedFields ? metadata : withEntry(metadata, "managedFields", undefined)],
      ]);
      objects.push(shrink?.(object) ?? object);
    }
    continueToken = stringAt(response.body, "metadata", "continue") ?? "";
    if (maxItems !== undefined) return { objects, isPartial: continueToken !== "" || items.length > maxItems };
    if (continueToken === "") return { objects };
    if (shrink === undefined && objects.length >= maxObjects) break;
  }
  return { problem: `there are more than ${objects.length}` };
}

/**
 * Keeps a ResourceQuota's `status.hard`, which admission enforces. `status.used` is left out, since it changes all the
 * time.
 */
function listEnforcedBounds(kind: string, item: Value): readonly (readonly [string, Value])[] {
  const hard = kind === "ResourceQuota" ? valueAt(item, "status", "hard") : undefined;
  return hard === undefined ? [] : [["status", new Map([["hard", hard]])]];
}
