/**
 * Sends the only PATCH in the product: a server-side apply with `dryRun=All`.
 * Invariant: it is sent only after the server confirms dry-run support and our permission, because a server that ignores the
 * parameter would store the object.
 */
import { printJson } from "../../shared/fieldpath/json.ts";
import { isList, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { DryRunOutcome } from "../../shared/ownership/snapshot.ts";
import { groupVersionPath } from "./apiPaths.ts";
import type { Connection } from "./connection.ts";
import { type ApiAnswer, type Failed, notWaitedFor } from "./model.ts";
import type { OpenApi } from "./openapi.ts";
import type { DryRun, DryRunAnswer } from "./ports.ts";
import { accessReviews } from "./refuseWrites.ts";
import { getObjectPath, type RestLocation } from "./restLocation.ts";
import { createSingleFlightCache, type SingleFlightCache } from "./singleFlightCache.ts";

export interface DryRuns {
  run(place: RestLocation, request: DryRun, signal: AbortSignal): Promise<DryRunAnswer>;
}

/** Cache access reviews: permissions seldom change, and saves come in bursts. */
const keepRightsMs = 60_000;
const maxRights = 100;

export function createDryRuns(connection: Connection, openApi: Pick<OpenApi, "takesDryRun">): DryRuns {
  const rights: SingleFlightCache<"allowed" | ApiAnswer> = createSingleFlightCache(
    (told) => (told === "allowed" ? keepRightsMs : 0),
    maxRights,
  );

  async function ask(review: string, signal: AbortSignal): Promise<"allowed" | ApiAnswer> {
    const got = await connection.send({ method: "POST", path: accessReviews, body: review, contentType: "application/json" }, signal);
    return got.state === "ok" && valueAt(got.body, "status", "allowed") === true ? "allowed" : got;
  }

  /** Why the request may not be sent; undefined where it may. */
  async function refusal(place: RestLocation, request: DryRun, signal: AbortSignal): Promise<DryRunAnswer | undefined> {
    const declared = await openApi.takesDryRun(place.key.apiVersion, getPathTemplate(place), signal);
    if (declared === false) return { state: "off", message: describeUnsupportedDryRun(place) };
    if (declared !== true) return declared.state === "notFound" ? { state: "off", message: describeUnsupportedDryRun(place) } : declared;
    for (const verb of request.creates ? ["patch", "create"] : ["patch"]) {
      const review = printJson(buildAccessReview(place, verb));
      const told = await rights.get(review, signal, (stop) => ask(review, stop));
      if (told === "allowed") continue;
      if (told === undefined) return notWaitedFor;
      if (told.state === "notFound") return { state: "unreachable", message: told.message };
      if (told.state !== "ok") return told;
      return { state: "denied", message: `A dry run needs the right to ${verb} ${nameOf(place)}: nothing was sent` };
    }
    return undefined;
  }

  return {
    async run(place, request, signal) {
      const refused = await refusal(place, request, signal);
      if (refused !== undefined) return refused;
      const { manager, force, object } = request;
      const query = new URLSearchParams({ dryRun: "All", fieldManager: manager, force: String(force), fieldValidation: "Strict" });
      const path = `${getObjectPath(place)}?${query}`;
      const got = await connection.send(
        {
          method: "PATCH",
          path,
          body: printJson(object),
          contentType: "application/apply-patch+yaml",
          answers: "object",
        },
        signal,
      );
      return toDryRunAnswer(got);
    },
  };
}

function toDryRunAnswer(got: ApiAnswer): DryRunAnswer {
  if (got.state === "ok") return { state: "answered", outcome: { kind: "accepted", object: got.body } };
  if (got.state === "notFound") return { state: "answered", outcome: { kind: "refused", code: 404, message: got.message, causes: [] } };
  const outcome = readRejection(got);
  return outcome === undefined ? { state: got.state, message: got.message } : { state: "answered", outcome };
}

/** Recognizes a rejection of the object itself, as opposed to overload or an authentication failure. */
function readRejection({ state, status = 0, body }: Failed): DryRunOutcome | undefined {
  const message = stringAt(body, "message");
  if (message === undefined || state === "signedOut" || status === 429 || status === 503) return undefined;
  const causes = valueAt(body, "details", "causes");
  return { kind: "refused", code: status, message, causes: isList(causes) ? causes.map(readCause) : [] };
}

function readCause(cause: Value): { readonly message: string; readonly field: string } {
  return { message: stringAt(cause, "message") ?? "", field: stringAt(cause, "field") ?? "" };
}

/** Returns the OpenAPI path template for the object's kind. */
function getPathTemplate({ key, resource, source }: RestLocation): string {
  return `${groupVersionPath(key.apiVersion)}${source.namespace === undefined ? "" : "/namespaces/{namespace}"}/${resource}/{name}`;
}

function describeUnsupportedDryRun({ resource }: RestLocation): string {
  return `The server doesn't say that it can only try an apply of ${resource}, and might store it: nothing was sent`;
}

function buildAccessReview({ key, resource, source }: RestLocation, verb: string): Value {
  const [version = "", group = ""] = key.apiVersion.split("/").reverse();
  const attributes = new Map<string, Value>([
    ["group", group],
    ["name", verb === "create" ? "" : key.name],
    ["namespace", source.namespace ?? ""],
    ["resource", resource],
    ["verb", verb],
    ["version", version],
  ]);
  return new Map<string, Value>([
    ["apiVersion", "authorization.k8s.io/v1"],
    ["kind", "SelfSubjectAccessReview"],
    ["spec", new Map([["resourceAttributes", attributes]])],
  ]);
}

function nameOf({ key, resource, source }: RestLocation): string {
  return `${resource} "${key.name}"${source.namespace === undefined ? "" : ` in namespace ${source.namespace}`}`;
}
