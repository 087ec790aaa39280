/**
 * Who a manager is, as text.
 * Invariant: two entries are one manager exactly if these texts are equal; conflicts are listed in the order of these texts.
 * Counterpart in Go: managedfields `BuildManagerIdentifier`.
 */
import { printJsonString } from "../fieldpath/json.ts";
import type { ManagerIdentity } from "./model.ts";

/** The identity as the JSON text under which the API server keeps it: an applier is the same at every version. */
export function identityText({ manager, operation, apiVersion, subresource }: ManagerIdentity): string {
  const version = operation === "Update" ? apiVersion : "";
  const all =
    member("manager", manager) + member("operation", operation) + member("apiVersion", version) + member("subresource", subresource);
  return `{${all.slice(1)}}`;
}

/** With a comma before it. What is empty is left out. */
function member(key: string, value: string): string {
  return value === "" ? "" : `,"${key}":${printJsonString(value, true)}`;
}

/** Whether a record was made through the API group of a version. */
export function isOfGroup(entry: ManagerIdentity, apiVersion: string): boolean {
  return groupOf(entry.apiVersion) === groupOf(apiVersion);
}

/** "" for the core group. */
function groupOf(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}
