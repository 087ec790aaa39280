/**
 * Migrates from client-side to server-side apply by converting Update entries into an Apply entry.
 * Invariant: the list is treated as a Go client treats it: unknown entry fields are dropped, and one unreadable entry
 * invalidates the list. As in Go, of a manager's several Update entries only the one at the applier's version is kept.
 * Counterpart in Go: client-go csaupgrade `UpgradeManagedFields`, `FindFieldsOwners`; Unstructured `GetManagedFields`.
 */
import { printFieldsV1, readFieldsV1FromValue } from "../fieldpath/fieldsV1.ts";
import { parseJson } from "../fieldpath/json.ts";
import { emptySet, type FieldSet, union } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, type ValueMap, withEntry } from "../fieldpath/value.ts";

export interface CsaUpgradeOptions {
  /** The managers whose Update entries are migrated, in order. */
  readonly clientSideManagers: readonly string[];
  readonly serverSideManager: string;
  readonly subresource: string;
}

/**
 * Returns the migrated list, no entries if a client could not read it, or a problem if an affected entry cannot be
 * decoded.
 */
export function upgradeManagedFields(
  managedFields: Value | undefined,
  { clientSideManagers, serverSideManager, subresource }: CsaUpgradeOptions,
): { readonly entries?: readonly ValueMap[]; readonly problem?: string } {
  const entries = roundTripManagedFields(managedFields);
  if (entries === undefined) return {};
  let upgradedEntries = entries;
  for (const name of clientSideManagers) {
    const isUpdate = (entry: ValueMap): boolean => matchesManagerIdentity(entry, name, "Update", subresource);
    const applyIndex = upgradedEntries.findIndex((entry) =>
      matchesManagerIdentity(entry, serverSideManager, "Apply", subresource),
    );
    const targetIndex = applyIndex >= 0 ? applyIndex : upgradedEntries.findIndex(isUpdate);
    const targetEntry = upgradedEntries[targetIndex];
    if (targetEntry === undefined) continue;
    const applyEntry = setStringField(setStringField(targetEntry, "manager", serverSideManager), "operation", "Apply");
    const entriesWithApply = upgradedEntries.map((entry, index) => (index === targetIndex ? applyEntry : entry));
    const version = applyEntry.get("apiVersion");
    const updateEntry = entriesWithApply.find((entry) => isUpdate(entry) && entry.get("apiVersion") === version);
    const mergedEntry = mergeEntryFields(applyEntry, updateEntry);
    if (mergedEntry === undefined)
      return { entries, problem: `the fields of ${name} or ${serverSideManager} cannot be decoded` };
    upgradedEntries = entriesWithApply
      .map((entry) => (entry === applyEntry ? mergedEntry : entry))
      .filter((entry) => !isUpdate(entry));
  }
  return { entries: upgradedEntries };
}

function roundTripManagedFields(list: Value | undefined): readonly ValueMap[] | undefined {
  if (!isList(list)) return undefined;
  const entries = list.map(roundTripManagedFieldsEntry);
  return entries.every((entry) => entry !== undefined) ? entries : undefined;
}

/** Round-trips an entry through its Go type; undefined if that type cannot decode it. */
function roundTripManagedFieldsEntry(item: Value): ValueMap | undefined {
  if (!isMap(item)) return undefined;
  let entry = new Map<string, Value>();
  for (const name of entryStringFieldNames) {
    const text = item.get(name) ?? "";
    if (typeof text !== "string") return undefined;
    entry = setStringField(entry, name, text);
  }
  const time = normalizeTime(item.get("time") ?? null);
  if (time === undefined) return undefined;
  const fields = item.get("fieldsV1") ?? null;
  return fields === null
    ? setStringField(entry, "time", time)
    : setStringField(entry, "time", time).set("fieldsV1", fields);
}

const entryStringFieldNames = ["manager", "operation", "apiVersion", "fieldsType", "subresource"];

/** Sets a string field, or removes it if the string is empty. */
function setStringField(entry: ValueMap, name: string, text: string): Map<string, Value> {
  return withEntry(entry, name, text || undefined);
}

/**
 * Normalizes a timestamp to whole seconds in UTC. Returns "" for null or the zero time, and undefined if it is
 * malformed.
 */
function normalizeTime(time: Value): string | undefined {
  if (time === null) return "";
  const match = typeof time === "string" ? rfc3339Pattern.exec(time) : null;
  if (match === null) return undefined;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, offsetHours = 0, offsetMinutes = 0] = match
    .slice(1)
    .map((part: string | undefined) => Number(part ?? 0));
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  const isInRange =
    date.getUTCMonth() === month - 1 &&
    hour < 24 &&
    minute < 60 &&
    second < 60 &&
    Math.abs(offsetHours) <= 24 &&
    offsetMinutes <= 60;
  if (!isInRange) return undefined;
  const sign = match[7]?.startsWith("-") === true ? -1 : 1;
  date.setUTCHours(hour - offsetHours, minute - sign * offsetMinutes, second);
  const text = date.toISOString().replace(".000", "");
  return text === "0001-01-01T00:00:00Z" ? "" : text;
}

/** RFC 3339 as Go reads it: the hour may have one digit. */
const rfc3339Pattern = /^(\d{4})-(\d\d)-(\d\d)T(\d\d?):(\d\d):(\d\d)(?:[.,]\d+)?(?:Z|([+-]\d\d):(\d\d))$/;

function matchesManagerIdentity(entry: ValueMap, manager: string, operation: string, subresource: string): boolean {
  const readText = (name: string): string => stringAt(entry, name) ?? "";
  return (
    readText("manager") === manager && readText("operation") === operation && readText("subresource") === subresource
  );
}

/** Merges the fields of two entries. The target is re-encoded even if nothing is added. */
function mergeEntryFields(target: ValueMap, source: ValueMap | undefined): ValueMap | undefined {
  const targetFields = decodeEntryFieldSet(target);
  const sourceFields = source === undefined ? emptySet : decodeEntryFieldSet(source);
  if (targetFields === undefined || sourceFields === undefined) return undefined;
  return new Map(target).set("fieldsV1", parseJson(printFieldsV1(union(targetFields, sourceFields))).value);
}

function decodeEntryFieldSet(entry: ValueMap): FieldSet | undefined {
  const fields = entry.get("fieldsV1");
  if (fields === undefined) return undefined;
  const { set, problem } = readFieldsV1FromValue(fields);
  return problem === undefined ? set : undefined;
}
