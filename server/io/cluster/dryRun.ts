/**
 * Sends the only PATCH in the product: an apply or a client's patch with `dryRun=All`.
 * Invariant: it is sent only after the server confirms dry-run support and our permission, because a server that
 * ignores the parameter would store the object.
 */

import type { DryRunOutcome } from "../../../shared/apply/dryRunOutcome.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { type AccessQuestion, reviewAccess } from "./accessReview.ts";
import { toGroupVersionPath } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { type ApiAnswer, abortedFailure, describeSecretFailure, type RequestFailure } from "./model.ts";
import type { DryRunAnswer, DryRunRequest } from "./ports.ts";
import { withRefusalOrigin } from "./refusalOrigin.ts";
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

  function ask(question: AccessQuestion, signal: AbortSignal): Promise<"allowed" | ApiAnswer | undefined> {
    return accessCache.get(JSON.stringify(question), signal, async (flightSignal) => {
      const response = await reviewAccess(connection, question, flightSignal);
      return response.state === "ok" && valueAt(response.body, "status", "allowed") === true ? "allowed" : response;
    });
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
      // One answer covers all objects of a kind. Only a role that names objects needs a question for each.
      let accessResult = await ask(buildQuestion(location, verb, ""), signal);
      if (verb === "patch" && typeof accessResult === "object" && accessResult.state === "ok")
        accessResult = await ask(buildQuestion(location, verb, location.key.name), signal);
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
    const { manager, force, object, patchType, dropsUnknownFields } = request;
    const query = new URLSearchParams({
      dryRun: "All",
      fieldManager: manager,
      ...(patchType === undefined && { force: String(force) }),
      fieldValidation: dropsUnknownFields ? "Ignore" : "Strict",
    });
    const path = `${getObjectPath(location)}?${query}`;
    const contentType =
      patchType === undefined ? "application/apply-patch+yaml" : `application/${patchType}-patch+json`;
    const patch = { body: printJson(object), contentType };
    return toDryRunAnswer(
      await connection.send({ method: "PATCH", path, ...patch, answers: "object" }, signal),
      location,
    );
  };
}

function toDryRunAnswer(response: ApiAnswer, { key }: RestLocation): DryRunAnswer {
  if (response.state === "ok")
    return {
      state: "answered",
      outcome: { kind: "accepted", object: response.body, ...(response.warnings && { warnings: response.warnings }) },
    };
  if (response.state === "notFound")
    return {
      state: "answered",
      outcome: withRefusalOrigin({ kind: "refused", code: 404, message: response.message, causes: [] }),
    };
  const outcome = readObjectRejection(response);
  if (outcome !== undefined) return { state: "answered", outcome };
  return { state: response.state, message: key.kind === "Secret" ? describeSecretFailure(response) : response.message };
}

/** Recognizes a rejection of the object itself, as opposed to overload or an authentication failure. */
function readObjectRejection({ state, status = 0, body }: RequestFailure): DryRunOutcome | undefined {
  const message = stringAt(body, "message");
  if (message === undefined || state === "signedOut" || status === 429 || status === 503) return undefined;
  return withRefusalOrigin({
    kind: "refused",
    code: status,
    message,
    causes: listAt(body, "details", "causes").map(readCause),
  });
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

function buildQuestion({ key, resource, source }: RestLocation, verb: string, name: string): AccessQuestion {
  const [version = "", group = ""] = key.apiVersion.split("/").reverse();
  return { resourceAttributes: { group, version, resource, namespace: source.namespace ?? "", name, verb } };
}

function describeObject({ key, resource, source }: RestLocation): string {
  return `${resource} "${key.name}"${source.namespace === undefined ? "" : ` in namespace ${source.namespace}`}`;
}
