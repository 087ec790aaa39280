/**
 * Serializes a field manager's identity.
 * Invariant: two entries are one manager exactly if these texts are equal; conflicts are listed in the order of these texts.
 * Counterpart in Go: managedfields `BuildManagerIdentifier`.
 */
import { printJsonString } from "../fieldpath/json.ts";
import type { ManagerIdentity } from "./model.ts";

/** The JSON key under which the API server tracks a manager. Apply entries omit the API version. */
export function serializeIdentity({ manager, operation, apiVersion, subresource }: ManagerIdentity): string {
  const version = operation === "Update" ? apiVersion : "";
  const all =
    printMember("manager", manager) +
    printMember("operation", operation) +
    printMember("apiVersion", version) +
    printMember("subresource", subresource);
  return `{${all.slice(1)}}`;
}

/** Prints a JSON member with a leading comma, or nothing for an empty value. */
function printMember(key: string, value: string): string {
  return value === "" ? "" : `,"${key}":${printJsonString(value, true)}`;
}

/** Whether a managedFields entry belongs to the API group of `apiVersion`. */
export function isOfGroup(entry: ManagerIdentity, apiVersion: string): boolean {
  return getGroup(entry.apiVersion) === getGroup(apiVersion);
}

/** "" for the core group. */
function getGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}
