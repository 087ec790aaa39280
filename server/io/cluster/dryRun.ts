/**
 * Sends the only PATCH in the product: a server-side apply with `dryRun=All`.
 * Invariant: it is sent only after the server confirms dry-run support and our permission, because a server that
 * ignores the parameter would store the object.
 */

import type { DryRunOutcome } from "../../../shared/apply/dryRunOutcome.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson, listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { type ApiAnswer, abortedFailure, type RequestFailure } from "./model.ts";
import type { DryRunAnswer, DryRunRequest } from "./ports.ts";
import { accessReviewPath } from "./refuseWrites.ts";
import { getObjectPath, type RestLocation } from "./restLocation.ts";
import type { OpenApiClient } from "./schemas/openapi.ts";
import { createSingleFlightCache, type SingleFlightCache } from "./singleFlightCache.ts";

export type DryRunSender = (
  location: RestLocation,
  request: DryRunRequest,
  signal: AbortSignal,
) => Promise<DryRunAnswer>;

/**
 * How long a successful SelfSubjectAccessReview is cached. Permissions seldom change, and file saves come in bursts.
 */
const accessTtlMs = 60_000;
const maxCachedAccessReviews = 100;

export function createDryRunSender(
  connection: ApiServerConnection,
  openApi: Pick<OpenApiClient, "supportsDryRun">,
): DryRunSender {
  const accessCache: SingleFlightCache<"allowed" | ApiAnswer> = createSingleFlightCache(
    (result) => (result === "allowed" ? accessTtlMs : 0),
    maxCachedAccessReviews,
  );

  async function reviewAccess(reviewJson: string, signal: AbortSignal): Promise<"allowed" | ApiAnswer> {
    const response = await connection.send(
      { method: "POST", path: accessReviewPath, body: reviewJson, contentType: "application/json" },
      signal,
    );
    return response.state === "ok" && valueAt(response.body, "status", "allowed") === true ? "allowed" : response;
  }

  /**
   * Checks that the server supports dry runs and that the user has permission. Returns the reason not to send the
   * request, if any.
   */
  async function findReasonNotToSend(
    location: RestLocation,
    request: DryRunRequest,
    signal: AbortSignal,
  ): Promise<DryRunAnswer | undefined> {
    const dryRunSupport = await openApi.supportsDryRun(location.key.apiVersion, getPathTemplate(location), signal);
    if (typeof dryRunSupport === "object" && dryRunSupport.state !== "notFound") return dryRunSupport;
    if (dryRunSupport !== true) return { state: "off", message: describeUnsupportedDryRun(location) };
    for (const verb of request.createsObject ? ["patch", "create"] : ["patch"]) {
      const reviewJson = printJson(buildAccessReview(location, verb));
      const accessResult = await accessCache.get(reviewJson, signal, (flightSignal) =>
        reviewAccess(reviewJson, flightSignal),
      );
      if (accessResult === "allowed") continue;
      if (accessResult === undefined) return abortedFailure;
      if (accessResult.state === "notFound") return { state: "unreachable", message: accessResult.message };
      if (accessResult.state !== "ok") return accessResult;
      return {
        state: "denied",
        message: `A dry run needs the right to ${verb} ${describeObject(location)}: nothing was sent`,
      };
    }
    return undefined;
  }

  return async (location, request, signal) => {
    const refusal = await findReasonNotToSend(location, request, signal);
    if (refusal !== undefined) return refusal;
    const { manager, force, object } = request;
    const query = new URLSearchParams({
      dryRun: "All",
      fieldManager: manager,
      force: String(force),
      fieldValidation: "Strict",
    });
    const path = `${getObjectPath(location)}?${query}`;
    const patch = { body: printJson(object), contentType: "application/apply-patch+yaml" };
    return toDryRunAnswer(await connection.send({ method: "PATCH", path, ...patch, answers: "object" }, signal));
  };
}

function toDryRunAnswer(response: ApiAnswer): DryRunAnswer {
  if (response.state === "ok")
    return {
      state: "answered",
      outcome: { kind: "accepted", object: response.body, ...(response.warnings && { warnings: response.warnings }) },
    };
  if (response.state === "notFound")
    return { state: "answered", outcome: { kind: "refused", code: 404, message: response.message, causes: [] } };
  const outcome = readObjectRejection(response);
  return outcome === undefined ? { state: response.state, message: response.message } : { state: "answered", outcome };
}

/** Recognizes a rejection of the object itself, as opposed to overload or an authentication failure. */
function readObjectRejection({ state, status = 0, body }: RequestFailure): DryRunOutcome | undefined {
  const message = stringAt(body, "message");
  if (message === undefined || state === "signedOut" || status === 429 || status === 503) return undefined;
  return { kind: "refused", code: status, message, causes: listAt(body, "details", "causes").map(readCause) };
}

function readCause(cause: Value): { readonly message: string; readonly field: string } {
  return { message: stringAt(cause, "message") ?? "", field: stringAt(cause, "field") ?? "" };
}

/** Returns the OpenAPI path template for the object's kind. */
function getPathTemplate({ key, resource, source }: RestLocation): string {
  return `${toGroupVersionPath(key.apiVersion)}${source.namespace === undefined ? "" : "/namespaces/{namespace}"}/${resource}/{name}`;
}

function describeUnsupportedDryRun({ resource }: RestLocation): string {
  return `The server doesn't say that it can only try an apply of ${resource}, and might store it: nothing was sent`;
}

function buildAccessReview({ key, resource, source }: RestLocation, verb: string): Value {
  const [version = "", group = ""] = key.apiVersion.split("/").reverse();
  const resourceAttributes = {
    group,
    version,
    resource,
    namespace: source.namespace ?? "",
    name: verb === "create" ? "" : key.name,
    verb,
  };
  return fromPlainJson({
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: { resourceAttributes },
  });
}

function describeObject({ key, resource, source }: RestLocation): string {
  return `${resource} "${key.name}"${source.namespace === undefined ? "" : ` in namespace ${source.namespace}`}`;
}
