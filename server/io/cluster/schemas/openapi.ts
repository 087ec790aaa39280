/**
 * Fetches schemas from the `/openapi/v3` index and the kind's group-version document. Documents are cached in memory
 * and on disk by their content-hashed URL.
 *
 * Invariant: if a kind's schema has not changed, the same JavaScript object is returned, so a change to another kind
 * invalidates no cache. If the schema equals the bundled one, the bundled object is returned, so a server of the
 * bundled Kubernetes version costs no extra memory.
 */
import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";
import { asMap, isList, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { type OpenApiSchema, toKindKey } from "../../../../shared/schema/fromOpenApi.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { equalTypes } from "../../../../shared/schema/sameType.ts";
import { isFreeOfTraversal, toGroupVersionPath } from "../apiPaths.ts";
import type { ApiServerConnection } from "../connection.ts";
import { type ApiAnswer, abortedFailure, defaultLimits, type UnsuccessfulAnswer } from "../model.ts";
import type { Log } from "../ports.ts";
import { createSingleFlightCache } from "../singleFlightCache.ts";
import { buildKindSchema, joinOpenApiDefinitions, splitOpenApiDefinitions } from "./openApiDocument.ts";
import type { SchemaDiskCache } from "./schemaFiles.ts";

export interface OpenApiClient {
  /**
   * Returns a kind's schema; undefined if none is published. If the server is unavailable, returns the last result or
   * "unknown".
   */
  getSchemaType(apiVersion: string, kind: string, signal: AbortSignal): Promise<SchemaLookup>;
  /**
   * Returns whether the server declares dry-run support for a PATCH of `path`, such as `/api/v1/nodes/{name}`, or the
   * failure that prevented the check.
   */
  supportsDryRun(apiVersion: string, path: string, signal: AbortSignal): Promise<boolean | UnsuccessfulAnswer>;
  /** Invalidates the cached index. */
  refresh(): void;
}

export interface OpenApiOptions {
  /** The on-disk document cache. */
  readonly files: SchemaDiskCache | undefined;
  /**
   * The target's identity digest (`reach.ts`), so that a server that imitates another's address can't poison its cache.
   */
  readonly identity: string;
  /** Called when the index changes, since kinds may have been added, removed or modified. */
  readonly onIndexChange: () => void;
  readonly log?: Log | undefined;
}

const indexPath = "/openapi/v3";
/** The TTL of the OpenAPI index, short enough to notice a changed CRD within a minute. */
const indexTtlMs = 25_000;
/** The TTL of a document whose URL has no content hash. */
const unhashedDocumentTtlMs = 55_000;
const documentTtlMs = 600_000;
const failureTtlMs = 5_000;
/** The maximum age of an index from which a kind may be reported missing. */
const maxAgeToReportMissingMs = 1_000;
/** The number of whole documents to cache. Types already extracted survive eviction. */
const maxDocuments = 8;
const maxValues = defaultLimits.body.values;

export function createOpenApiClient(
  connection: ApiServerConnection,
  { files, identity, onIndexChange, log }: OpenApiOptions,
): OpenApiClient {
  const indexCache = createSingleFlightCache<OpenApiIndex>(
    ({ response }) => (response.state === "ok" ? indexTtlMs : failureTtlMs),
    1,
  );
  const documentCache = createSingleFlightCache<OpenApiDocument>(
    ({ definitions, documentUrl }) => (definitions === undefined ? failureTtlMs : getCacheTtl(documentUrl)),
    maxDocuments,
  );
  const dryRunPathsCache = createSingleFlightCache<DryRunPaths>(
    ({ response, documentUrl }) => (response.state === "ok" ? getCacheTtl(documentUrl) : 0),
    maxDocuments,
  );
  const typesByKindKey = new Map<
    string,
    { readonly documentUrl: string | undefined; readonly type: SchemaType | undefined }
  >();
  let lastIndexJson: string | undefined;

  async function readIndex(signal: AbortSignal): Promise<OpenApiIndex> {
    const response = await connection.get(indexPath, signal);
    if (response.state === "ok") {
      const indexJson = printJson(response.body);
      if (lastIndexJson !== undefined && indexJson !== lastIndexJson) onIndexChange();
      lastIndexJson = indexJson;
    }
    return { response, readAt: performance.now() };
  }

  async function readDocument(documentUrl: string, signal: AbortSignal): Promise<OpenApiDocument> {
    const cacheKey = `${identity}\n${documentUrl}`;
    const isHashed = hasContentHash(documentUrl);
    const cachedDefinitions = splitOpenApiDefinitions(
      (isHashed ? await files?.read(cacheKey) : undefined) ?? "",
      maxValues,
    );
    if (cachedDefinitions.problem === undefined) return { documentUrl, definitions: cachedDefinitions.value };
    const response = await connection.send({ path: documentUrl, parse: splitOpenApiDefinitions }, signal);
    if (response.state !== "ok") return { documentUrl, definitions: undefined };
    if (isHashed) void files?.write(cacheKey, joinOpenApiDefinitions(response.body));
    return { documentUrl, definitions: response.body };
  }

  /** The paths have a cache entry of their own, so that a run without dry runs never parses them. */
  async function readDryRunPaths(documentUrl: string, signal: AbortSignal): Promise<DryRunPaths> {
    const cacheKey = `${identity}\n${documentUrl}\ndry-run paths`;
    const cache = hasContentHash(documentUrl) ? files : undefined;
    const cached = parseJson((await cache?.read(cacheKey)) ?? "", "copies", maxValues);
    if (cached.problem === undefined && isList(cached.value))
      return { documentUrl, response: { state: "ok", paths: new Set(stringsAt(cached.value)) } };
    const response = await connection.get(documentUrl, signal);
    if (response.state !== "ok") return { documentUrl, response };
    const paths = listDryRunPaths(response.body);
    void cache?.write(cacheKey, JSON.stringify([...paths]));
    return { documentUrl, response: { state: "ok", paths } };
  }

  /** Looks up a kind's schema through the given index. */
  async function lookUpSchemaType(
    indexResponse: ApiAnswer,
    apiVersion: string,
    kind: string,
    signal: AbortSignal,
  ): Promise<SchemaLookup> {
    const key = toKindKey(apiVersion, kind);
    const previousEntry = typesByKindKey.get(key);
    const fallbackType = previousEntry === undefined ? "unknown" : previousEntry.type;
    // Treat a missing or forbidden index as publishing no schema.
    if (indexResponse.state === "notFound" || indexResponse.state === "denied") return previousEntry?.type;
    if (indexResponse.state !== "ok") return fallbackType;
    const documentUrl = readDocumentUrl(indexResponse, apiVersion);
    const isUnchanged =
      previousEntry?.documentUrl === documentUrl && (documentUrl === undefined || hasContentHash(documentUrl));
    if (previousEntry !== undefined && isUnchanged) return previousEntry.type;
    let type: SchemaType | undefined;
    if (documentUrl !== undefined) {
      const document = await documentCache.get(documentUrl, signal, (flightSignal) =>
        readDocument(documentUrl, flightSignal),
      );
      const schema =
        document?.definitions === undefined ? undefined : buildKindSchema(kind, document.definitions, maxValues);
      if (schema === undefined) return fallbackType;
      const fetchedType = discardUnusableSchema(schema, key, log);
      const knownTypes = [previousEntry?.type, findBundledKind(apiVersion, kind)?.type];
      type =
        fetchedType && (knownTypes.find((knownType) => knownType && equalTypes(knownType, fetchedType)) ?? fetchedType);
    }
    typesByKindKey.set(key, { documentUrl, type });
    return type;
  }

  return {
    async getSchemaType(apiVersion, kind, signal) {
      const index = await indexCache.get(indexPath, signal, readIndex);
      const schemaType = await lookUpSchemaType(index?.response ?? abortedFailure, apiVersion, kind, signal);
      // The kind's CRD may be newer than the cached index.
      if (
        schemaType !== undefined ||
        index?.response.state !== "ok" ||
        performance.now() - index.readAt < maxAgeToReportMissingMs
      )
        return schemaType;
      indexCache.evict(index);
      const refreshedIndex = await indexCache.get(indexPath, signal, readIndex);
      return lookUpSchemaType(refreshedIndex?.response ?? abortedFailure, apiVersion, kind, signal);
    },
    async supportsDryRun(apiVersion, path, signal) {
      const index = await indexCache.get(indexPath, signal, readIndex);
      const indexResponse = index?.response ?? abortedFailure;
      if (indexResponse.state !== "ok") return indexResponse;
      const documentUrl = readDocumentUrl(indexResponse, apiVersion);
      if (documentUrl === undefined) return false;
      const dryRunPaths = await dryRunPathsCache.get(documentUrl, signal, (flightSignal) =>
        readDryRunPaths(documentUrl, flightSignal),
      );
      if (dryRunPaths === undefined) return abortedFailure;
      return dryRunPaths.response.state === "ok" ? dryRunPaths.response.paths.has(path) : dryRunPaths.response;
    },
    refresh: indexCache.evictAll,
  };
}

interface DryRunPaths {
  readonly documentUrl: string;
  readonly response: { readonly state: "ok"; readonly paths: ReadonlySet<string> } | UnsuccessfulAnswer;
}

/** The paths whose PATCH has the parameter `dryRun`. */
function listDryRunPaths(document: Value): ReadonlySet<string> {
  const isDryRun = (parameter: Value): boolean =>
    stringAt(parameter, "name") === "dryRun" && stringAt(parameter, "in") === "query";
  const pathItems = [...asMap(valueAt(document, "paths"))];
  return new Set(
    pathItems.flatMap(([path, pathItem]) => (listAt(pathItem, "patch", "parameters").some(isDryRun) ? path : [])),
  );
}

type SchemaLookup = SchemaType | undefined | "unknown";

interface OpenApiIndex {
  readonly response: ApiAnswer;
  readonly readAt: number;
}

interface OpenApiDocument {
  readonly documentUrl: string;
  /** The result of `splitOpenApiDefinitions`; undefined if the document could not be read. */
  readonly definitions: Value | undefined;
}

/**
 * Returns the URL of a group-version's OpenAPI document, accepting only paths under /openapi/v3 on this server. A
 * proxy's path prefix is trimmed, since the connection adds it again.
 */
function readDocumentUrl(index: Extract<ApiAnswer, { readonly state: "ok" }>, apiVersion: string): string | undefined {
  const documentUrl = stringAt(index.body, "paths", toGroupVersionPath(apiVersion).slice(1), "serverRelativeURL");
  const pathStart = documentUrl?.indexOf(`${indexPath}/`) ?? -1;
  return documentUrl !== undefined && pathStart >= 0 && !documentUrl.startsWith("//") && isFreeOfTraversal(documentUrl)
    ? documentUrl.slice(pathStart)
    : undefined;
}

function hasContentHash(documentUrl: string): boolean {
  return /[?&]hash=./.test(documentUrl);
}

function getCacheTtl(documentUrl: string): number {
  return hasContentHash(documentUrl) ? documentTtlMs : unhashedDocumentTtlMs;
}

/**
 * Returns a kind's schema, or undefined if the schema has a problem. The API server cannot use such a schema either,
 * and deduces the field types from the object instead.
 */
function discardUnusableSchema(
  { kinds, problems }: OpenApiSchema,
  key: string,
  log: Log | undefined,
): SchemaType | undefined {
  const type = kinds.get(key);
  const problem = problems.find(({ definitionName }) => definitionName === type?.type.named);
  if (problem === undefined) return type;
  log?.("warn", `The server's schema of a kind cannot be used: ${problem.message}`);
  return undefined;
}
