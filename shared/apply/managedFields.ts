/**
 * Decodes and encodes `metadata.managedFields`.
 * Invariant: undecodable entries are reported with the server's error text. If a manager has two entries, the later
 * wins. Counterpart in Go: managedfields/internal managedfields.go.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { type PathElementCache, printFieldsV1, readFieldsV1FromValue } from "../fieldpath/fieldsV1.ts";
import { parseJson, printJsonString } from "../fieldpath/json.ts";
import { quoteAsGo } from "../fieldpath/printPath.ts";
import { emptySet, type FieldSet } from "../fieldpath/set.ts";
import { isList, stringAt, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { getApiGroup } from "../schema/kindNames.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "./model.ts";

/** Decodes an object's managedFields. `problems` has an error message for each entry that could not be decoded. */
export function decodeManagedFields(object: Value): {
  readonly entries: readonly ManagedFieldsEntry[];
  readonly problems: readonly string[];
} {
  const rawEntries = valueAt(object, "metadata", "managedFields");
  if (rawEntries === undefined || rawEntries === null) return { entries: [], problems: [] };
  if (!isList(rawEntries)) return { entries: [], problems: ["metadata.managedFields is no list"] };
  const entriesByIdentity = new Map<string, ManagedFieldsEntry>();
  const elementCache: PathElementCache = new Map();
  const problems: string[] = [];
  for (const [index, rawEntry] of rawEntries.entries()) {
    const entryOrError = decodeEntry(rawEntry, index, elementCache);
    if (typeof entryOrError === "string") problems.push(entryOrError);
    else entriesByIdentity.set(serializeManagerIdentity(entryOrError), entryOrError);
  }
  return { entries: [...entriesByIdentity.values()], problems };
}

/**
 * Encodes entries as the `metadata.managedFields` list, in the API server's order. Undefined if there are no entries.
 */
export function encodeManagedFields(entries: readonly ManagedFieldsEntry[]): Value | undefined {
  return entries.length === 0 ? undefined : sortManagedFieldsEntries(entries).map(encodeEntry);
}

/** Sorts in the server's order: Apply entries first, then by time in seconds, manager, version and subresource. */
export function sortManagedFieldsEntries(entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  return [...entries].sort(
    (a, b) =>
      compareUtf8Strings(a.operation, b.operation) ||
      compareEntriesOldestFirst(a, b) ||
      compareUtf8Strings(a.manager, b.manager) ||
      compareUtf8Strings(a.apiVersion, b.apiVersion) ||
      compareUtf8Strings(a.subresource, b.subresource),
  );
}

/**
 * Orders managedFields entries oldest first, in whole seconds. An entry without a timestamp counts as the Unix epoch.
 */
export function compareEntriesOldestFirst(a: ManagedFieldsEntry, b: ManagedFieldsEntry): number {
  return getUnixSeconds(a) - getUnixSeconds(b);
}

function getUnixSeconds({ time }: ManagedFieldsEntry): number {
  const milliseconds = time === undefined ? Number.NaN : Date.parse(time);
  return Number.isNaN(milliseconds) ? 0 : Math.floor(milliseconds / 1000);
}

function decodeEntry(rawEntry: Value, index: number, elementCache: PathElementCache): ManagedFieldsEntry | string {
  const operation = stringAt(rawEntry, "operation");
  if (operation !== "Apply" && operation !== "Update") return "operation must be `Apply` or `Update`";
  const apiVersion = stringAt(rawEntry, "apiVersion") ?? "";
  if (apiVersion === "") return "apiVersion must not be empty";
  const fieldsType = stringAt(rawEntry, "fieldsType") ?? "";
  if (fieldsType === "") return `missing fieldsType in managed fields entry ${index}`;
  if (fieldsType !== "FieldsV1") return `invalid fieldsType ${quoteAsGo(fieldsType)} in managed fields entry ${index}`;
  const fieldsV1 = valueAt(rawEntry, "fieldsV1");
  const { set, problem } =
    fieldsV1 === undefined ? { set: emptySet, problem: undefined } : readFieldsV1FromValue(fieldsV1, elementCache);
  const manager = stringAt(rawEntry, "manager") ?? "";
  if (problem !== undefined) return `error decoding versioned set from ${manager || "an unnamed manager"}: ${problem}`;
  return {
    manager,
    operation,
    apiVersion,
    subresource: stringAt(rawEntry, "subresource") ?? "",
    time: stringAt(rawEntry, "time"),
    fields: set,
  };
}

function encodeEntry({ manager, operation, apiVersion, subresource, time, fields }: ManagedFieldsEntry): ValueMap {
  const entry = new Map<string, Value>();
  if (manager !== "") entry.set("manager", manager);
  entry.set("operation", operation);
  entry.set("apiVersion", apiVersion);
  if (time !== undefined) entry.set("time", time);
  entry.set("fieldsType", "FieldsV1");
  entry.set("fieldsV1", encodeFieldsV1(fields));
  if (subresource !== "") entry.set("subresource", subresource);
  return entry;
}

function encodeFieldsV1(set: FieldSet): Value {
  return parseJson(printFieldsV1(set)).value;
}

/**
 * The JSON key under which the API server tracks a manager. Apply entries omit the API version.
 * Invariant: two managedFields entries are the same manager exactly if their keys are equal, and conflicts are sorted
 * by that string. Counterpart in Go: managedfields `BuildManagerIdentifier`.
 */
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
