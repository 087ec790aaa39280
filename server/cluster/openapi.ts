/**
 * Schemas as the server publishes them: the index of `/openapi/v3`, then the document of the kind's group-version, kept in memory and on
 * disk under its address, which changes with its content.
 * Invariant: a type is the same object as before, and as the bundled one, as long as it says the same; so a change that does not touch a
 * kind changes nothing for it, and a server of the bundled version costs no memory.
 */
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { bundledKind } from "../../shared/schema/bundled.ts";
import { kindKey, type OpenApiSchema, schemaFromOpenApi } from "../../shared/schema/fromOpenApi.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { sameType } from "../../shared/schema/sameType.ts";
import { groupVersionPath, isDirect } from "./apiPaths.ts";
import type { Connection } from "./connection.ts";
import { type ApiAnswer, type NotOk, notWaitedFor } from "./model.ts";
import type { Log } from "./ports.ts";
import type { SchemaFiles } from "./schemaFiles.ts";
import { singleFlightCache } from "./singleFlightCache.ts";

export interface OpenApi {
  /**
   * The schema of a kind; undefined where the server publishes none. Where it can't be asked now, what it said last; "unknown" if nothing yet.
   */
  typeOf(apiVersion: string, kind: string, signal: AbortSignal): Promise<KnownType>;
  /** Whether the server says that a PATCH of `path`, such as `/api/v1/nodes/{name}`, can be a dry run; or why that is not known. */
  takesDryRun(apiVersion: string, path: string, signal: AbortSignal): Promise<boolean | NotOk>;
  /** The next question reads the index again. */
  refresh(): void;
}

export interface OpenApiOptions {
  /** Documents of earlier runs. */
  readonly files: SchemaFiles | undefined;
  /** Digest of all that decides who answers (`reach.ts`): who merely imitates a server's address can't put a schema under its name. */
  readonly identity: string;
  /** The index is another than the last: kinds may have come, gone or changed. */
  readonly onChange: () => void;
  readonly log?: Log | undefined;
}

const indexPath = "/openapi/v3";
/** Half of the minute within which a changed CustomResourceDefinition is noticed. */
const keepIndexMs = 25_000;
/** A document whose address does not tell its content. */
const keepUnnamedMs = 55_000;
const keepDocumentMs = 600_000;
const keepFailureMs = 5_000;
/** How old an index may be that a kind is missing from. */
const missingMs = 1_000;
/** Documents that are kept whole; a type that was asked for stays without. */
const maxDocuments = 8;

export function createOpenApi(connection: Connection, { files, identity, onChange, log }: OpenApiOptions): OpenApi {
  const indexes = singleFlightCache<Index>(({ got }) => (got.state === "ok" ? keepIndexMs : keepFailureMs), 1);
  const documents = singleFlightCache<Document>(
    ({ schema, address }) => (schema === undefined ? keepFailureMs : lifeOf(address)),
    maxDocuments,
  );
  const dryRuns = singleFlightCache<DryRunPaths>(({ got, address }) => (got.state === "ok" ? lifeOf(address) : 0), maxDocuments);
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
    const named = isNamed(address);
    const kept = named ? await files?.read(key) : undefined;
    if (kept !== undefined) return { address, schema: schemaFromOpenApi(kept) };
    const got = await connection.get(address, signal);
    if (got.state !== "ok") return { address, schema: undefined };
    if (named) void files?.write(key, got.body);
    return { address, schema: schemaFromOpenApi(got.body) };
  }

  /** What an index says of a kind. */
  async function typeIn(index: ApiAnswer, apiVersion: string, kind: string, signal: AbortSignal): Promise<KnownType> {
    const key = kindKey(apiVersion, kind);
    const known = types.get(key);
    const last = known === undefined ? "unknown" : known.type;
    // A server that has no index, or shows it to others only, publishes no schema.
    if (index.state === "notFound" || index.state === "denied") return known?.type;
    if (index.state !== "ok") return last;
    const address = addressIn(index, apiVersion);
    if (known !== undefined && known.address === address && (address === undefined || isNamed(address))) return known.type;
    const document = address === undefined ? undefined : await documents.get(address, signal, (flight) => readDocument(address, flight));
    if (address !== undefined && document?.schema === undefined) return last;
    const fresh = document?.schema && usable(document.schema, key, log);
    const type = fresh && ([known?.type, bundledKind(apiVersion, kind)?.type].find((one) => one && sameType(one, fresh)) ?? fresh);
    types.set(key, { address, type });
    return type;
  }

  return {
    async typeOf(apiVersion, kind, signal) {
      const index = await indexes.get(indexPath, signal, readIndex);
      const told = await typeIn(index?.got ?? notWaitedFor, apiVersion, kind, signal);
      // Its definition may be newer than the index.
      if (told !== undefined || index?.got.state !== "ok" || performance.now() - index.readAt < missingMs) return told;
      indexes.forget(index);
      const newer = await indexes.get(indexPath, signal, readIndex);
      return typeIn(newer?.got ?? notWaitedFor, apiVersion, kind, signal);
    },
    async takesDryRun(apiVersion, path, signal) {
      const index = await indexes.get(indexPath, signal, readIndex);
      const told = index?.got ?? notWaitedFor;
      if (told.state !== "ok") return told;
      const address = addressIn(told, apiVersion);
      if (address === undefined) return false;
      // The files of earlier runs hold schemas only.
      const found = await dryRuns.get(address, signal, async (flight) => {
        const got = await connection.get(address, flight);
        return { address, got: got.state === "ok" ? { state: "ok", paths: dryRunPaths(got.body) } : got };
      });
      if (found === undefined) return notWaitedFor;
      return found.got.state === "ok" ? found.got.paths.has(path) : found.got;
    },
    refresh: indexes.forgetAll,
  };
}

interface DryRunPaths {
  readonly address: string;
  readonly got: { readonly state: "ok"; readonly paths: ReadonlySet<string> } | NotOk;
}

/** The paths whose PATCH has the parameter `dryRun`. */
function dryRunPaths(document: Value): ReadonlySet<string> {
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
  /** Undefined where it could not be read. */
  readonly schema: OpenApiSchema | undefined;
}

/** Only an address of this server, below the index, is followed. A proxy's prefix is trimmed, since the connection adds it again. */
function addressIn(index: Extract<ApiAnswer, { readonly state: "ok" }>, apiVersion: string): string | undefined {
  const address = stringAt(index.body, "paths", groupVersionPath(apiVersion).slice(1), "serverRelativeURL");
  const start = address?.indexOf(`${indexPath}/`) ?? -1;
  return address !== undefined && start >= 0 && !address.startsWith("//") && isDirect(address) ? address.slice(start) : undefined;
}

function isNamed(address: string): boolean {
  return /[?&]hash=./.test(address);
}

function lifeOf(address: string): number {
  return isNamed(address) ? keepDocumentMs : keepUnnamedMs;
}

/** A schema that the server itself could not use is none: it deduces the kind's types. */
function usable({ kinds, problems }: OpenApiSchema, key: string, log: Log | undefined): SchemaType | undefined {
  const type = kinds.get(key);
  const name = type?.type.named;
  const problem = problems.find((one) => one.startsWith(`${name}:`) || one.startsWith(`${name}.`));
  if (problem === undefined) return type;
  log?.("warn", `The server's schema of a kind cannot be used: ${problem}`);
  return undefined;
}
