/**
 * What managedFields say about the last apply of a manifest: when it was, and which versions of the manifest it cannot
 * have sent.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { has, iteratePaths, leaves } from "../../../fieldpath/set.ts";
import { hasChildren, isMap, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { getOrCompute, memoize } from "../../../util/collections.ts";
import { findFirstDifference, isGoZeroValue } from "../../model/compareValues.ts";
import { compareLiveValueWithDefault } from "../../model/defaults.ts";
import { findIgnoredField } from "../../model/ignoredFields.ts";
import { isInLastRelease } from "../../model/releaseState.ts";
import { isSimulated, type LiveObject, type Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { isDeployerMetadata } from "../../owners/deployers.ts";
import {
  computeAppliedLeafFields,
  findAppliersManagedFieldsEntry,
  isAtomicCollection,
  isEntryOfApplier,
} from "../../owners/owners.ts";
import { type HelmReleaseMetadataEntry, listHelmReleaseMetadata } from "../../owners/releaseOwnership.ts";
import { hasDeployedManifest } from "../../owners/roles.ts";
import { findUnknownInputAffecting } from "../unknownInputs.ts";

export interface LastWrite {
  /**
   * Whose write this is: that of this deployer (`own`) or of a `former` one. `vanished` means that this deployer has no
   * managedFields entry. Either other managers have taken all of its fields, or it has never applied the object.
   */
  readonly by: "own" | "former" | "vanished";
  readonly entry: ManagedFieldsEntry | undefined;
  /**
   * The earliest and latest possible time of the write, in milliseconds since the epoch, rounded to seconds. They
   * differ only if the entry has vanished.
   */
  readonly earliest: number;
  readonly latest: number;
}

/**
 * Finds the last apply that changed the object. An apply that changes nothing cannot be seen, because it does not
 * update the time of the managedFields entry.
 */
export const findLastWrite: (snapshot: Snapshot) => LastWrite | undefined = memoize((snapshot) =>
  findLastWriteOfVersions(snapshot, () => undefined),
);

/** Returns the object's version in the files at a time, if it is known. */
type VersionFinder = (time: number) => Value | undefined;

/** Like `findLastWrite`, but a write whose entry has vanished may also have sent an earlier version of the file. */
export function findLastWriteOfVersions(snapshot: Snapshot, findVersionAt: VersionFinder): LastWrite | undefined {
  const { live, applier } = snapshot;
  if (live.state !== "live" || !applier.decided || isSimulated(live)) return undefined;
  const entries = live.live.managedFields.toSorted((a, b) => (readEntryTime(b) ?? 0) - (readEntryTime(a) ?? 0));
  const ownEntry =
    findAppliersManagedFieldsEntry(snapshot) ?? entries.find((candidate) => isEntryOfApplier(snapshot, candidate));
  const entry = ownEntry ?? entries.find((candidate) => hasDeployedManifest(snapshot, candidate));
  if (entry === undefined) return findVanishedWrite(snapshot, live.live, findVersionAt);
  // An entry has no timestamp if its apply changed no value. That apply sent the same values as the former deployer, so
  // use the time of the former deployer's entry.
  const timedEntry =
    entry.time === undefined ? entries.find((candidate) => hasDeployedManifest(snapshot, candidate)) : entry;
  const time = timedEntry && readEntryTime(timedEntry);
  return time === undefined
    ? undefined
    : { by: entry === ownEntry ? "own" : "former", entry, earliest: time, latest: time };
}

export function readEntryTime({ time }: ManagedFieldsEntry): number | undefined {
  return parseTime(time);
}

function readCreationTime({ object }: LiveObject): number | undefined {
  return parseTime(stringAt(object, "metadata", "creationTimestamp"));
}

function parseTime(text: string | undefined): number | undefined {
  const time = Date.parse(text ?? "");
  return Number.isNaN(time) ? undefined : time;
}

/**
 * The labels and annotations with which the deployer marks its objects. It would still own them, so a deployer that has
 * any lacks an entry only if it never applied the object.
 */
function listTrackingMetadata(snapshot: Snapshot): readonly Pick<HelmReleaseMetadataEntry, "section" | "key">[] {
  const { trackingLabels = [], initialTrackingAnnotations = [] } = snapshot.policy ?? {};
  return [
    ...[...trackingLabels].map(([key]) => ({ section: "labels", key }) as const),
    ...[...initialTrackingAnnotations].map(([key]) => ({ section: "annotations", key }) as const),
    ...listHelmReleaseMetadata(snapshot),
  ];
}

/**
 * Whether the live object is as another manager created it, without this deployer's marks. None of the file's fields
 * can then have been removed from it. Any later write, such as a replace, may have erased the marks along with them. If
 * the deployer has a record of an apply, the object may have been deleted and recreated.
 */
export const hasNeverApplied: (snapshot: Snapshot) => boolean = memoize((snapshot) => {
  const { live, appliedRevisions } = snapshot;
  if (appliedRevisions !== undefined || isInLastRelease(snapshot)) return false;
  if (live.state !== "live" || findLastWrite(snapshot) !== undefined) return false;
  const { object, managedFields } = live.live;
  const marks = listTrackingMetadata(snapshot);
  if (marks.length === 0 || marks.some(({ section, key }) => valueAt(object, "metadata", section, key) !== undefined))
    return false;
  const [creation, ...laterWrites] = managedFields.filter(({ subresource }) => subresource === "");
  if (creation === undefined || laterWrites.length > 0 || isEntryOfApplier(snapshot, creation)) return false;
  const createdAt = readCreationTime(live.live);
  const writtenAt = readEntryTime(creation);
  // Both times are rounded down to seconds, and the server takes them one after the other.
  return createdAt !== undefined && writtenAt !== undefined && Math.abs(writtenAt - createdAt) <= 1_000;
});

function findVanishedWrite(snapshot: Snapshot, live: LiveObject, findVersionAt: VersionFinder): LastWrite | undefined {
  const createdAt = readCreationTime(live);
  if (createdAt === undefined || listTrackingMetadata(snapshot).length > 0) return undefined;
  const writeTimes = live.managedFields.map((entry) => readEntryTime(entry) ?? Number.POSITIVE_INFINITY);
  // Entries older than the object show a restore from a backup, so its creation time says nothing of the last apply.
  if (writeTimes.some((time) => time < createdAt)) return undefined;
  const latest = Math.max(createdAt, ...writeTimes);
  // The file may have got a live value only since, as by Take theirs.
  const versions = [snapshot.object.value, findVersionAt(latest)].filter(isMap);
  return versions.some((manifest) => mayHaveLostAllFields(snapshot, live, manifest))
    ? { by: "vanished", entry: undefined, earliest: createdAt, latest }
    : undefined;
}

function mayHaveLostAllFields({ kind }: Snapshot, live: LiveObject, version: Value): boolean {
  const manifest = mergeStringDataIntoData(version);
  const paths = [...iteratePaths(computeAppliedLeafFields([manifest], kind))];
  // If this deployer had applied the file, it would still own each field whose live value equals the file's. It has no
  // entry, so any such field shows that it never applied the file.
  const isUnchanged = (path: FieldPath): boolean =>
    equalValues(valueAtPath(manifest, path, kind.type) ?? null, valueAtPath(live.object, path, kind.type) ?? null);
  // An entry that owns a top-level map itself, and not only its keys, shows that another manager created the object.
  const hasOtherCreator = (path: FieldPath): boolean =>
    path.length > 1 && live.managedFields.some(({ fields }) => has(fields, path.slice(0, 1)));
  return !paths.some(isUnchanged) && !paths.some(hasOtherCreator);
}

/**
 * Whether the last apply may have sent this version of the manifest. Each field that the apply's managedFields entry
 * still owns must have the same value in `manifest` as in the live object.
 */
export function fitsLastWrite(snapshot: Snapshot, manifest: Value): boolean {
  return (
    !isMap(manifest) ||
    getOrCompute(getFitByManifest(snapshot), manifest, () => !contradictsOwnedFields(snapshot, manifest))
  );
}

const getFitByManifest = memoize((_: Snapshot) => new WeakMap<object, boolean>());

function contradictsOwnedFields(snapshot: Snapshot, manifest: Value): boolean {
  const { live, object, kind } = snapshot;
  const entry = findLastWrite(snapshot)?.entry;
  if (live.state !== "live" || entry?.apiVersion !== object.apiVersion) return false;
  const storedManifest = mergeStringDataIntoData(manifest);
  return listOwnedLeaves(entry).some((path) => {
    const liveValue = valueAtPath(live.live.object, path, kind.type);
    const value = valueAtPath(storedManifest, path, kind.type);
    const type = typeAtPath(kind.type, path);
    if (liveValue === undefined || type === undefined || value === null) return false;
    // Skip a granular map or list whose contents other managers have all taken. The entry then owns only the container,
    // which says nothing about the values in it.
    if (hasChildren(liveValue) && !isAtomicCollection(type, liveValue)) return false;
    // An Update entry also owns what the server and its webhooks have added.
    const differs =
      value === undefined
        ? entry.operation === "Apply" && !isGoZeroValue(liveValue) && !mayBeAddedByDeployer(snapshot, path)
        : findFirstDifference(path, value, liveValue, type) !== undefined;
    return differs && isSentAsWritten(snapshot, path);
  });
}

const listOwnedLeaves = memoize(({ fields }: ManagedFieldsEntry): readonly FieldPath[] => [
  ...iteratePaths(leaves(fields)),
]);

function mayBeAddedByDeployer(snapshot: Snapshot, path: FieldPath): boolean {
  if (valueAtPath(snapshot.object.value, path, snapshot.kind.type) !== undefined) return false;
  return isDeployerMetadata(path) || compareLiveValueWithDefault(snapshot, path) !== "other";
}

/** Whether no substitution or ignore rule changes the field on its way from the file to the request. */
export function isSentAsWritten(snapshot: Snapshot, path: FieldPath): boolean {
  return !isFilledInLater(snapshot, path) && findIgnoredField(snapshot, path) === undefined;
}

/** Whether the field holds a placeholder, or depends on an input that is known only at apply time. */
export function isFilledInLater(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    hasPlaceholderAtOrBelow(snapshot.object, path, snapshot.kind.type) ||
    findUnknownInputAffecting(snapshot, path) !== undefined
  );
}
