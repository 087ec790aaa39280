/**
 * Serializes a field manager's identity.
 * Invariant: two managedFields entries are the same manager exactly if their serialized identities are equal, and conflicts are sorted by
 * that string.
 * Counterpart in Go: managedfields `BuildManagerIdentifier`.
 */

import { printJsonString } from "../fieldpath/json.ts";
import { getApiGroup } from "../schema/kindNames.ts";
import type { ManagerIdentity } from "./model.ts";

/** The JSON key under which the API server tracks a manager. Apply entries omit the API version. */
export function serializeManagerIdentity({ manager, operation, apiVersion, subresource }: ManagerIdentity): string {
  const version = operation === "Update" ? apiVersion : "";
  const membersJson =
    printJsonMember("manager", manager) +
    printJsonMember("operation", operation) +
    printJsonMember("apiVersion", version) +
    printJsonMember("subresource", subresource);
  return `{${membersJson.slice(1)}}`;
}

/** Prints a JSON member with a leading comma, or nothing for an empty value. */
function printJsonMember(key: string, value: string): string {
  return value === "" ? "" : `,"${key}":${printJsonString(value, true)}`;
}

/** Whether a managedFields entry belongs to the API group of `apiVersion`. */
export function isInSameApiGroup(entry: ManagerIdentity, apiVersion: string): boolean {
  return getApiGroup(entry.apiVersion) === getApiGroup(apiVersion);
}
