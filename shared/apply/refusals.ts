/**
 * Why the API server refuses an apply before it merges, or right after.
 * Invariant: status codes and messages match the server's, except for Go internals. Only the server's first error is returned.
 * Counterpart in Go: managedfields/internal structuredmerge.go, apiserver's patch handler.
 */
import { fieldPath } from "../fieldpath/pathElement.ts";
import { has } from "../fieldpath/set.ts";
import { isList, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { printProblems } from "../typed/problem.ts";
import { validate } from "../typed/validate.ts";
import { findUnreadableValues } from "./goValues.ts";
import { isOfGroup } from "./identity.ts";
import { withoutManagedFields } from "./liveObject.ts";
import type { ApplyOutcome, ApplyRequest } from "./model.ts";

type Refusal = Extract<ApplyOutcome, { verdict: "refused" }>;

/** Checks in the server's order: undecodable entries, managedFields in the manifest, schema errors, removed API versions. */
export function checkBeforeMerge(request: ApplyRequest): Refusal | undefined {
  const { live, config, type } = request;
  const [undecodable] = live?.problems ?? [];
  if (undecodable !== undefined) return refuse(500, `failed to decode managed fields: ${undecodable}`);
  if (isList(valueAt(config, "metadata", "managedFields"))) return refuse(400, "metadata.managedFields must be nil");
  const problems = validate(config, type, { allowDuplicates: false });
  const [first] = problems;
  if (first !== undefined) {
    return { ...refuse(500, `failed to create typed patch object (${describe(request)}): ${printProblems(problems)}`), path: first.path };
  }
  return refuseUnconvertible(request);
}

/**
 * Rejects a value that the Go type of a built-in kind cannot read. Where entries at another version make the server convert, it finds this
 * out before it looks for conflicts.
 */
export function refuseUnreadableValue(request: ApplyRequest, converts: boolean): Refusal | undefined {
  const [found] = findUnreadableValues(request.config, request.type);
  if (found === undefined) return undefined;
  const { groupVersion, kind } = formatGroupVersionKind(request.config);
  const what = converts ? "" : ` (${describe(request)}) to proper version`;
  const message = `failed to convert new object${what}: unable to convert unstructured object to ${groupVersion}, Kind=${kind}: ${found.reason}`;
  return { ...refuse(500, message), path: found.path };
}

/** Rejects a manifest that has no name, or whose uid or resourceVersion does not match the live object. */
export function refuseStaleObject({
  live,
  config,
  resetFields,
}: Pick<ApplyRequest, "live" | "config" | "resetFields">): Refusal | undefined {
  const name = stringAt(live?.object, "metadata", "name") ?? stringAt(config, "metadata", "name") ?? "";
  if (name === "") return refuse(400, "the name of the object was undeterminable: name must be provided");
  const named = { apiVersion: stringAt(config, "apiVersion") ?? "", kind: stringAt(config, "kind") ?? "", name };
  const uid = stringAt(config, "metadata", "uid") ?? "";
  const version = stringAt(config, "metadata", "resourceVersion") ?? "";
  if (live === undefined) {
    const reason = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    return uid === "" ? undefined : refuse(409, formatPreconditionError(named, reason));
  }
  if (version !== "" && version !== stringAt(live.object, "metadata", "resourceVersion")) {
    return refuse(409, formatPreconditionError(named, modified));
  }
  if (uid === "" || uid === stringAt(live.object, "metadata", "uid") || has(resetFields, fieldPath("metadata"))) return undefined;
  return refuse(422, formatInvalidObjectError(live.object, `metadata.uid: Invalid value: "${uid}": field is immutable`));
}

/** The server's error message for an object that fails validation. */
export function formatInvalidObjectError(object: Value, reasons: string): string {
  const [kind, name] = [stringAt(object, "kind") ?? "", stringAt(object, "metadata", "name") ?? ""];
  return `${kind}${dotGroup(stringAt(object, "apiVersion") ?? "")} "${name}" is invalid: ${reasons}`;
}

/** The server's error message for a stale resourceVersion. */
export const modified = "the object has been modified; please apply your changes to the latest version and try again";

interface NamedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
}

/** The server's error message for a failed precondition. */
export function formatPreconditionError(object: NamedObject, reason: string): string {
  return `Operation cannot be fulfilled on ${getResourceName(object)} "${object.name}": ${reason}`;
}

/** The qualified resource name, "deployments.apps". Custom kinds are assumed to have a regular plural. */
export function getResourceName({ apiVersion, kind }: Omit<NamedObject, "name">): string {
  return `${findBundledKind(apiVersion, kind)?.resource ?? `${kind.toLowerCase()}s`}${dotGroup(apiVersion)}`;
}

function dotGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? `.${apiVersion.slice(0, apiVersion.indexOf("/"))}` : "";
}

/** Entries at other API versions make the server convert the live object, which fails on duplicate keys and removed versions. */
function refuseUnconvertible({ live, config, type, versions }: ApplyRequest): Refusal | undefined {
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  const builtIn = findBundledKind(apiVersion, stringAt(config, "kind") ?? "") !== undefined;
  // The server silently drops a built-in kind's entries from another API group.
  const others = live?.managedFields.filter((entry) => entry.apiVersion !== apiVersion && (!builtIn || isOfGroup(entry, apiVersion))) ?? [];
  if (live === undefined || others.length === 0) return undefined;
  const lost = others.find((entry) => versions?.includes(entry.apiVersion) === false);
  if (lost !== undefined && !builtIn) {
    return refuse(500, `request to convert CR to an invalid group/version: ${lost.apiVersion}`);
  }
  const problems = validate(withoutManagedFields(live.object), type, { allowDuplicates: false });
  return problems.length === 0 ? undefined : refuse(500, `failed to convert the live object: ${printProblems(problems)}`);
}

/** The group, version and kind as Go prints them: "/v1" for the core group. */
function formatGroupVersionKind(config: Value): { readonly groupVersion: string; readonly kind: string } {
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  return { groupVersion: apiVersion.includes("/") ? apiVersion : `/${apiVersion}`, kind: stringAt(config, "kind") ?? "" };
}

function describe({ config }: ApplyRequest): string {
  const { groupVersion, kind } = formatGroupVersionKind(config);
  const namespace = stringAt(config, "metadata", "namespace") ?? "";
  const name = stringAt(config, "metadata", "name") ?? "";
  return `${namespace}/${name}; ${groupVersion}, Kind=${kind}`;
}

function refuse(code: number, message: string): Refusal {
  return { verdict: "refused", code, message };
}
