/**
 * Lists the metadata of all objects of a kind, page by page.
 * Invariants: no annotation's value leaves this file, except last-applied on request. That of a Secret never does, since
 * it holds the whole Secret. A list counts as complete only if its last page says so.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import {
  asMap,
  isList,
  listAt,
  mapValues,
  stringAt,
  type Value,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { isValidPathSegment, toGroupVersionPath } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import type { ListGate } from "../listGate.ts";
import { type ApiAnswer, describeSecretFailure, mayBeTooLarge, type UnsuccessfulAnswer } from "../model.ts";
import type { MetadataListFailure, MetadataPageHandler, MetadataQuery } from "../ports.ts";
import { metadataOnlyAccept } from "../releases/releaseObjects.ts";

type Connection = Pick<ApiServerConnection, "send">;

const initialPageSize = 500;
/**
 * The smallest page size that is tried. One object's metadata can exceed a megabyte, and twenty such objects still fit
 * within the response size limit.
 */
const minPageSize = 20;
const pageSizeDivisor = 5;
const maxRequests = 2_000;
const maxBackoffWaitMs = 2_000;
const notPermitted: MetadataListFailure = { cause: "not-permitted", message: "no permission to list" };

export async function listMetadata(
  connection: Connection,
  gate: ListGate,
  query: MetadataQuery,
  onPage: MetadataPageHandler,
  signal: AbortSignal,
): Promise<MetadataListFailure | undefined> {
  if (query.namespace !== undefined && !isValidPathSegment(query.namespace))
    return { cause: "unreachable", message: "the namespace is not a valid name" };
  let pageSize = initialPageSize;
  let continueToken = "";
  for (let requestCount = 0; requestCount < maxRequests; requestCount++) {
    const path = toPagePath(query, pageSize, continueToken);
    const answer = await gate.pass(query.kind, query.namespace, () => requestPage(connection, path, signal));
    if (answer === undefined) return notPermitted;
    if (mayBeTooLarge(answer) && pageSize > minPageSize) {
      pageSize /= pageSizeDivisor;
      continue;
    }
    const nextToken = readContinueToken(answer);
    if (answer.state === "ok") {
      if (!isMetadataList(answer.body)) return { cause: "unreachable", message: "the server sent no list of metadata" };
      const failure = onPage(listAt(answer.body, "items").map((item) => toMetadataObject(query, item)));
      if (failure !== undefined || nextToken === "") return failure;
    } else if (nextToken === "") return toListFailure(answer, query, continueToken === "");
    if (nextToken === continueToken) return { cause: "unreachable", message: "the server repeats a page" };
    continueToken = nextToken;
  }
  return { cause: "too-large", message: `the list has more than ${maxRequests} pages` };
}

function toPagePath(
  { kind, namespace, labelSelector }: MetadataQuery,
  pageSize: number,
  continueToken: string,
): string {
  const namespacePath = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
  const parameters = new URLSearchParams({
    limit: String(pageSize),
    ...(labelSelector !== undefined && { labelSelector }),
    ...(continueToken !== "" && { continue: continueToken }),
  });
  return `${toGroupVersionPath(kind.apiVersion)}${namespacePath}/${encodeURIComponent(kind.resource)}?${parameters}`;
}

/**
 * Requests one page, and retries once after the connection's backoff if that backoff is short. The retry is needed
 * because a throttled or timed-out request for any kind makes all requests on the connection fail fast for a while.
 */
async function requestPage(connection: Connection, path: string, signal: AbortSignal): Promise<ApiAnswer> {
  const request = { path, accept: metadataOnlyAccept };
  const answer = await connection.send(request, signal);
  const backoffMs = answer.state === "unreachable" || answer.state === "slow" ? answer.retryAfterMs : undefined;
  if (backoffMs === undefined || backoffMs > maxBackoffWaitMs) return answer;
  // A timer may fire a moment before the backoff's own clock has run out.
  await sleep(backoffMs + 10);
  return connection.send(request, signal);
}

/**
 * Returns the continue token for the next page, or "" if there is none.
 *
 * If a token has expired, the server responds with 410 and a new token. The new token continues after the same object,
 * but in a newer snapshot, so the list misses only objects that were created meanwhile.
 */
function readContinueToken(answer: ApiAnswer): string {
  const hasToken = answer.state === "ok" || (answer.state === "unreachable" && answer.status === 410);
  return (hasToken ? stringAt(answer.body, "metadata", "continue") : undefined) ?? "";
}

function isMetadataList(body: Value): boolean {
  const items = valueAt(body, "items") ?? [];
  return (
    stringAt(body, "kind") === "PartialObjectMetadataList" &&
    isList(items) &&
    items.every((item) => stringAt(item, "metadata", "name") !== undefined)
  );
}

function toMetadataObject({ kind: { apiVersion, kind }, keepsLastApplied }: MetadataQuery, item: Value): Value {
  const dropValue = (value: Value, key: string): Value =>
    keepsLastApplied && kind !== "Secret" && key === lastAppliedAnnotation ? value : "";
  const metadata = asMap(valueAt(item, "metadata"));
  const annotations = metadata.has("annotations")
    ? mapValues(asMap(metadata.get("annotations")), dropValue)
    : undefined;
  return new Map<string, Value>([
    ["apiVersion", apiVersion],
    ["kind", kind],
    ["metadata", withEntry(metadata, "annotations", annotations)],
  ]);
}

function toListFailure(
  answer: UnsuccessfulAnswer,
  { labelSelector }: MetadataQuery,
  isFirstPage: boolean,
): MetadataListFailure {
  if (answer.state === "denied") return notPermitted;
  if (answer.state === "notFound")
    return { cause: "unreachable", message: "the server announces the kind, but does not serve it" };
  if (answer.status === 400 && isFirstPage && labelSelector !== undefined)
    return { cause: "invalid-selector", message: stringAt(answer.body, "message") ?? answer.message };
  if (answer.status === 406) return { cause: "unreachable", message: "the server cannot list metadata alone" };
  if (answer.status === 410) return { cause: "unreachable", message: "the list expired before its last page" };
  return { cause: "unreachable", message: describeSecretFailure(answer) };
}
