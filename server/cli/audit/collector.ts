/** Reduces objects to counts and findings as their pages arrive, so that no object is kept. */

import { decodeManagedFields } from "../../../shared/apply/managedFields.ts";
import { compareUtf8Strings } from "../../../shared/fieldpath/compare.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { LiveSource, ManagerNameSettings } from "../../../shared/ownership/model/snapshot.ts";
import { formatCount } from "../../../shared/util/text.ts";
import type { MetadataListFailure, ServedApis, ServedKind } from "../../io/cluster/ports.ts";
import { classifyEntries } from "./entryRoles.ts";
import { createManagerTally } from "./managerTally.ts";
import type {
  AuditedObject,
  AuditGap,
  AuditScope,
  AuditTotals,
  GoneVersion,
  HandEdit,
  SharedDeployment,
} from "./model.ts";
import {
  boundName,
  compareNewestFirst,
  findGoneVersions,
  findHandEdits,
  findSharedDeployments,
} from "./objectFindings.ts";
import { mayBeScaledToZero } from "./scalesToZero.ts";
import { formatObjectName } from "./words.ts";

export interface AuditCollector {
  /** Adds one page of listed objects to the audit. Returns a failure once the audit has reached `maxRecords`. */
  addPage(kind: ServedKind, objects: readonly Value[]): MetadataListFailure | undefined;
  addHandEdit(edit: HandEdit): void;
  /** Lists the workloads whose `replicas` have changed and have no owner. */
  listPossibleScalesToZero(): readonly AuditedObject[];
  countObjects(): number;
  /** Lists a gap for each kind that has objects whose managedFields could not be decoded. */
  listGaps(): readonly AuditGap[];
  summarize(): AuditTotals;
}

/** Bounds the memory that a server can fill with managers, findings and their fields. */
const maxRecords = 200_000;

export function createAuditCollector(
  scope: AuditScope,
  apis: ServedApis,
  names: ManagerNameSettings,
  readAt: number,
): AuditCollector {
  const source: LiveSource = {
    from: "cluster",
    context: scope.context,
    namespace: scope.namespace,
    namespaceAssumed: false,
  };
  const managers = createManagerTally();
  const handEdits: HandEdit[] = [];
  const sharedDeployments: SharedDeployment[] = [];
  const goneVersions: GoneVersion[] = [];
  const possibleScalesToZero: AuditedObject[] = [];
  const unreadableByKind = new Map<ServedKind, { readonly example: string; readonly count: number }>();
  let objectCount = 0;
  let untrackedCount = 0;
  let olderEditCount = 0;
  let editedFieldCount = 0;

  function addHandEdit(edit: HandEdit): void {
    // Edits before `--since` are only counted. An edit without a timestamp may be recent, so it is always listed.
    if (edit.time !== undefined && scope.since !== undefined && edit.time < scope.since) {
      olderEditCount++;
      return;
    }
    handEdits.push(edit);
    editedFieldCount += edit.fields.length;
  }

  function addObject(kind: ServedKind, value: Value): void {
    const object = toAuditedObject(kind, value);
    const { entries: managedFields, problems } = decodeManagedFields(value);
    objectCount++;
    if (problems.length > 0) {
      const { example = formatObjectName(object), count = 0 } = unreadableByKind.get(kind) ?? {};
      unreadableByKind.set(kind, { example, count: count + 1 });
    } else if (managedFields.length === 0) untrackedCount++;
    const live = { object: value, managedFields, problems };
    const entries = classifyEntries({ state: "live", live, source, readAt }, names);
    const subject = { object, live, entries };
    managers.addObject(kind.kind, entries);
    for (const edit of findHandEdits(subject)) addHandEdit(edit);
    if (mayBeScaledToZero(subject)) possibleScalesToZero.push(object);
    sharedDeployments.push(...findSharedDeployments(subject, names));
    for (const goneVersion of findGoneVersions(object, managedFields, apis)) goneVersions.push(goneVersion);
  }

  return {
    addPage(kind, objects) {
      for (const object of objects) {
        const findingCount = sharedDeployments.length + goneVersions.length + possibleScalesToZero.length;
        if (managers.countManagers() + editedFieldCount + findingCount >= maxRecords)
          return {
            cause: "too-large",
            message: `the audit has reached ${maxRecords} managers, edited fields and other findings`,
          };
        addObject(kind, object);
      }
      return undefined;
    },
    addHandEdit,
    listPossibleScalesToZero: () => possibleScalesToZero,
    countObjects: () => objectCount,
    listGaps: () =>
      [...unreadableByKind].map(([kind, { example, count }]) => ({
        apiVersion: kind.apiVersion,
        kind,
        cause: "unreadable-owners",
        message: `the managedFields of ${formatCount(count, "object")} cannot be read, such as ${example}`,
      })),
    summarize: () => ({
      objectCount,
      untrackedCount,
      olderEditCount,
      managers: managers.summarize(),
      handEdits: handEdits.toSorted((a, b) => compareNewestFirst(a, b) || compareByObject(a, b)),
      sharedDeployments: sharedDeployments.toSorted(compareByObject),
      goneVersions: goneVersions.toSorted(compareByObject),
    }),
  };
}

function toAuditedObject(kind: ServedKind, value: Value): AuditedObject {
  const namespace = stringAt(value, "metadata", "namespace");
  return {
    kind,
    namespace: namespace ? boundName(namespace) : undefined,
    name: boundName(stringAt(value, "metadata", "name") ?? ""),
  };
}

/**
 * Orders findings by their object's namespace, kind and name. Kinds are listed concurrently, so without sorting the
 * order would differ between runs.
 */
function compareByObject(
  { object: a }: { readonly object: AuditedObject },
  { object: b }: { readonly object: AuditedObject },
): number {
  return (
    compareUtf8Strings(a.namespace ?? "", b.namespace ?? "") ||
    compareUtf8Strings(a.kind.kind, b.kind.kind) ||
    compareUtf8Strings(a.name, b.name) ||
    compareUtf8Strings(a.kind.apiVersion, b.kind.apiVersion)
  );
}
