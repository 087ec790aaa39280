/** Finds what deserves a look in one object's managedFields. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { readEntryTime } from "../../../shared/ownership/prediction/history/lastWrite.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { truncate } from "../../../shared/util/text.ts";
import type { ServedApis, ServedKind } from "../../io/cluster/ports.ts";
import type { AuditedObject, EditedField, GoneVersion, HandEdit, ManagerWrite, SharedDeployment } from "./model.ts";
import { type AuditSubject, holdsDeployedFields, listEditedPaths } from "./significantFields.ts";

const maxFieldsPerEdit = 20;
/** The length limit for names that the audit stores. An API server accepts no longer name. */
const maxNameLength = 320;

/**
 * Truncates a name that the audit stores. The result is cloned, because a sliced string would keep the whole original
 * string in memory.
 */
export function boundName(text: string): string {
  return text.length <= maxNameLength ? text : structuredClone(truncate(text, maxNameLength));
}

export function toManagerWrite(entry: ManagedFieldsEntry): ManagerWrite {
  return { manager: boundName(entry.manager), time: readEntryTime(entry) };
}

/** Orders writes from newest to oldest. A write without a timestamp comes last. */
export function compareNewestFirst(a: ManagerWrite, b: ManagerWrite): number {
  return (b.time ?? 0) - (a.time ?? 0);
}

export function findHandEdits(subject: AuditSubject): readonly HandEdit[] {
  const { object, entries } = subject;
  return entries.flatMap(({ role, entry }) => {
    const paths = role === "hand" ? listEditedPaths(subject, entry) : [];
    if (paths.length === 0) return [];
    return {
      object,
      ...toManagerWrite(entry),
      fields: paths.slice(0, maxFieldsPerEdit).map(toEditedField),
      fieldCount: paths.length,
    };
  });
}

/**
 * Reports an object that two different deployment tools have written. Managers are compared by tool, since one tool may
 * write under several names. Flux's two controllers count as two tools.
 */
export function findSharedDeployments(subject: AuditSubject, names: ManagerNameSettings): readonly SharedDeployment[] {
  const { object, entries } = subject;
  const candidates = entries.filter(({ role, entry }) => role === "deployer" && entry.subresource === "");
  if (candidates.length < 2) return [];
  const deployers = candidates
    .filter(({ entry }) => holdsDeployedFields(subject, entry))
    .map(({ entry, kind }) => ({
      write: toManagerWrite(entry),
      tool: `${kind} ${getManagerDisplayName(entry, names)}`,
    }))
    .sort((a, b) => compareNewestFirst(a.write, b.write));
  const latestByManager = [...groupBy(deployers, ({ write }) => write.manager).values()].map(([latest]) => latest);
  const toolCount = new Set(latestByManager.map(({ tool }) => tool)).size;
  return toolCount < 2 ? [] : [{ object, deployers: latestByManager.map(({ write }) => write) }];
}

export function findGoneVersions(
  object: AuditedObject,
  entries: readonly ManagedFieldsEntry[],
  apis: ServedApis,
): readonly GoneVersion[] {
  const goneEntries = entries.filter(({ apiVersion }) => isVersionGone(apiVersion, object.kind, apis));
  return [...groupBy(goneEntries, ({ apiVersion }) => boundName(apiVersion))].map(([apiVersion, versionEntries]) => ({
    object,
    apiVersion,
    managers: [...new Set(versionEntries.map((entry) => toManagerWrite(entry).manager))],
  }));
}

function isVersionGone(
  apiVersion: string,
  kind: ServedKind,
  { kindNamesByApiVersion, undiscoveredVersions }: ServedApis,
): boolean {
  const kindNames = kindNamesByApiVersion.get(apiVersion);
  if (kindNames === undefined) return !undiscoveredVersions.includes(apiVersion);
  // A missing kind proves that the version is gone only within the object's own API group. An aggregated API may serve
  // the objects of another group under a kind of its own.
  return getApiGroup(apiVersion) === getApiGroup(kind.apiVersion) && !kindNames.has(kind.kind);
}

/** Formats an edited field's path. It is cut before a set item, whose path element would reveal the item's value. */
function toEditedField(fullPath: FieldPath): EditedField {
  const valueIndex = fullPath.findIndex(({ kind }) => kind === "value");
  const path = valueIndex < 0 ? fullPath : fullPath.slice(0, valueIndex);
  return { path: boundName(printPath(path)), shortPath: boundName(formatShortFieldPath(path)) };
}
