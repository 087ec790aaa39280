/**
 * Fetches schemas from the `/openapi/v3` index and the kind's group-version document. Documents are cached in memory and on disk
 * by their content-hashed URL.
 * Invariant: an unchanged type keeps its identity, and is shared with the bundled type if equal. So unrelated changes invalidate
 * nothing, and a server of the bundled version costs no memory.
 */
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { kindKey, type OpenApiSchema } from "../../shared/schema/fromOpenApi.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { equalTypes } from "../../shared/schema/sameType.ts";
import { groupVersionPath, isFreeOfTraversal } from "./apiPaths.ts";
import type { Connection } from "./connection.ts";
import { type ApiAnswer, abortedFailure, defaultLimits, type NotOk } from "./model.ts";
import { convertDefinitionsOf, joinDefinitions, splitDefinitions } from "./openApiDocument.ts";
import type { Log } from "./ports.ts";
import type { SchemaFiles } from "./schemaFiles.ts";
import { createSingleFlightCache } from "./singleFlightCache.ts";

export interface OpenApi {
  /** Returns a kind's schema; undefined if none is published. If the server is unavailable, returns the last result or "unknown". */
  getType(apiVersion: string, kind: string, signal: AbortSignal): Promise<KnownType>;
  /** Whether the server says that a PATCH of `path`, such as `/api/v1/nodes/{name}`, can be a dry run; or why that is not known. */
  supportsDryRun(apiVersion: string, path: string, signal: AbortSignal): Promise<boolean | NotOk>;
  /** Invalidates the cached index. */
  refresh(): void;
}

export interface OpenApiOptions {
  /** The on-disk document cache. */
  readonly files: SchemaFiles | undefined;
  /** The target's identity digest (`reach.ts`), so that a server that imitates another's address can't poison its cache. */
  readonly identity: string;
  /** Called when the index changes, since kinds may have been added, removed or modified. */
  readonly onChange: () => void;
  readonly log?: Log | undefined;
}

const indexPath = "/openapi/v3";
/** Short enough to notice a changed CRD within a minute. */
const indexTtlMs = 25_000;
/** The TTL of a document whose URL has no content hash. */
const unhashedTtlMs = 55_000;
const documentTtlMs = 600_000;
const failureTtlMs = 5_000;
/** The maximum age of an index from which a kind may be reported missing. */
const maxAgeForMissingMs = 1_000;
/** The number of whole documents to cache. Types already extracted survive eviction. */
const maxDocuments = 8;
const maxValues = defaultLimits.body.values;

export function createOpenApi(connection: Connection, { files, identity, onChange, log }: OpenApiOptions): OpenApi {
  const indexes = createSingleFlightCache<Index>(({ got }) => (got.state === "ok" ? indexTtlMs : failureTtlMs), 1);
  const documents = createSingleFlightCache<Document>(
    ({ definitions, address }) => (definitions === undefined ? failureTtlMs : getCacheTtl(address)),
    maxDocuments,
  );
  const dryRuns = createSingleFlightCache<DryRunPaths>(({ got, address }) => (got.state === "ok" ? getCacheTtl(address) : 0), maxDocuments);
  const types = new Map<string, { readonly address: string | undefined; readonly type: SchemaType | undefined }>();
  let lastIndex: string | undefined;

  async function readIndex(signal: AbortSignal): Promise<Index> {
    const got = await connection.get(indexPath, signal);
    if (got.state === "ok") {
      const index = printJson(got.body);
      if (lastIndex !== undefined && index !== lastIndex) onChange();
      lastIndex = index;
    }
    return { got, readAt: performance.now() };
  }

  async function readDocument(address: string, signal: AbortSignal): Promise<Document> {
    const key = `${identity}\n${address}`;
    const isHashed = hasContentHash(address);
    const cached = splitDefinitions((isHashed ? await files?.read(key) : undefined) ?? "", maxValues);
    if (cached.problem === undefined) return { address, definitions: cached.value };
    const got = await connection.send({ path: address, parse: splitDefinitions }, signal);
    if (got.state !== "ok") return { address, definitions: undefined };
    if (isHashed) void files?.write(key, joinDefinitions(got.body));
    return { address, definitions: got.body };
  }

  /** Looks up a kind's schema through the given index. */
  async function lookUpType(index: ApiAnswer, apiVersion: string, kind: string, signal: AbortSignal): Promise<KnownType> {
    const key = kindKey(apiVersion, kind);
    const previous = types.get(key);
    const last = previous === undefined ? "unknown" : previous.type;
    // Treat a missing or forbidden index as publishing no schema.
    if (index.state === "notFound" || index.state === "denied") return previous?.type;
    if (index.state !== "ok") return last;
    const address = readDocumentAddress(index, apiVersion);
    if (previous !== undefined && previous.address === address && (address === undefined || hasContentHash(address))) return previous.type;
    const document =
      address === undefined ? undefined : await documents.get(address, signal, (flightSignal) => readDocument(address, flightSignal));
    const schema = document?.definitions === undefined ? undefined : convertDefinitionsOf(kind, document.definitions, maxValues);
    if (address !== undefined && schema === undefined) return last;
    const fresh = schema && discardUnusableSchema(schema, key, log);
    const type = fresh && ([previous?.type, findBundledKind(apiVersion, kind)?.type].find((one) => one && equalTypes(one, fresh)) ?? fresh);
    types.set(key, { address, type });
    return type;
  }

  return {
    async getType(apiVersion, kind, signal) {
      const index = await indexes.get(indexPath, signal, readIndex);
      const result = await lookUpType(index?.got ?? abortedFailure, apiVersion, kind, signal);
      // The kind's CRD may be newer than the cached index.
      if (result !== undefined || index?.got.state !== "ok" || performance.now() - index.readAt < maxAgeForMissingMs) return result;
      indexes.evict(index);
      const newer = await indexes.get(indexPath, signal, readIndex);
      return lookUpType(newer?.got ?? abortedFailure, apiVersion, kind, signal);
    },
    async supportsDryRun(apiVersion, path, signal) {
      const index = await indexes.get(indexPath, signal, readIndex);
      const result = index?.got ?? abortedFailure;
      if (result.state !== "ok") return result;
      const address = readDocumentAddress(result, apiVersion);
      if (address === undefined) return false;
      // Fetch from the server, since the disk cache holds only schemas, not paths.
      const found = await dryRuns.get(address, signal, async (flightSignal) => {
        const got = await connection.get(address, flightSignal);
        return { address, got: got.state === "ok" ? { state: "ok", paths: listDryRunPaths(got.body) } : got };
      });
      if (found === undefined) return abortedFailure;
      return found.got.state === "ok" ? found.got.paths.has(path) : found.got;
    },
    refresh: indexes.evictAll,
  };
}

interface DryRunPaths {
  readonly address: string;
  readonly got: { readonly state: "ok"; readonly paths: ReadonlySet<string> } | NotOk;
}

/** The paths whose PATCH has the parameter `dryRun`. */
function listDryRunPaths(document: Value): ReadonlySet<string> {
  const paths = valueAt(document, "paths");
  const declares = ([, item]: readonly [string, Value]): boolean => {
    const parameters = valueAt(item, "patch", "parameters");
    return isList(parameters) && parameters.some((one) => stringAt(one, "name") === "dryRun" && stringAt(one, "in") === "query");
  };
  return new Set(isMap(paths) ? [...paths].filter(declares).map(([path]) => path) : []);
}

type KnownType = SchemaType | undefined | "unknown";

interface Index {
  readonly got: ApiAnswer;
  readonly readAt: number;
}

interface Document {
  readonly address: string;
  /** The result of `splitDefinitions`; undefined where the document could not be read. */
  readonly definitions: Value | undefined;
}

/** Only an address of this server, below the index, is followed. A proxy's prefix is trimmed, since the connection adds it again. */
function readDocumentAddress(index: Extract<ApiAnswer, { readonly state: "ok" }>, apiVersion: string): string | undefined {
  const address = stringAt(index.body, "paths", groupVersionPath(apiVersion).slice(1), "serverRelativeURL");
  const start = address?.indexOf(`${indexPath}/`) ?? -1;
  return address !== undefined && start >= 0 && !address.startsWith("//") && isFreeOfTraversal(address) ? address.slice(start) : undefined;
}

function hasContentHash(address: string): boolean {
  return /[?&]hash=./.test(address);
}

function getCacheTtl(address: string): number {
  return hasContentHash(address) ? documentTtlMs : unhashedTtlMs;
}

/** Discards a schema that the server can't use either, since the server then deduces the kind's types. */
function discardUnusableSchema({ kinds, problems }: OpenApiSchema, key: string, log: Log | undefined): SchemaType | undefined {
  const type = kinds.get(key);
  const name = type?.type.named;
  const problem = problems.find((one) => one.startsWith(`${name}:`) || one.startsWith(`${name}.`));
  if (problem === undefined) return type;
  log?.("warn", `The server's schema of a kind cannot be used: ${problem}`);
  return undefined;
}
