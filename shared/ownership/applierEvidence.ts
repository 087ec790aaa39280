/** Measures how much of a manifest each managedFields entry, and the last-applied annotation, covers. */
import { lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import {
  childAt,
  difference,
  emptySet,
  type FieldSet,
  has,
  hasMember,
  intersection,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
  setBelow,
  size,
  union,
} from "../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../fieldpath/value.ts";
import { isDeployerMetadata, isHelmTrackingLabel, isTrackingLabel } from "./deployers.ts";
import { isBackupTool, kubectlClientSide, mayApply, writesWholeObjects } from "./managers.ts";
import { listAppliedLeaves, readLastAppliedObject } from "./owners.ts";
import { renameStringData } from "./secrets.ts";
import type { KindInfo, LiveObject } from "./snapshot.ts";

/** The inputs for inferring which field manager applies an object. */
export interface ApplierQuery {
  /** The object as written in each YAML document of the saved file that declares it, in order. Never empty. */
  readonly objects: readonly Value[];
  /** `schemaSource` "deduced": lists of unknown kind are compared loosely. */
  readonly kind: Pick<KindInfo, "type" | "resetFields" | "schemaSource">;
  /** Neither the file nor the user named the namespace, so the live object may belong to another application. */
  readonly isNamespaceAssumed?: boolean;
}

/**
 * Compares the leaf fields that the file sets with those of each managedFields entry of the main resource, and with
 * what the last client-side apply sent. Uses set operations, so that a long file with many managers stays fast.
 */
export function gatherEvidence({ objects, kind }: ApplierQuery, live: LiveObject): Evidence {
  const entries = live.managedFields.filter((entry) => entry.subresource === "");
  const toServerNaming = createSecretNaming(objects, entries);
  const file = toServerNaming(listAppliedLeaves(objects, kind));
  const total = size(file);
  const loose = kind.schemaSource === "deduced";
  const overlap = (fields: FieldSet): Overlap => {
    const inFile = findOwnedLeaves(fields, file, loose);
    const unknown = loose ? recursiveDifference(fields, file) : difference(fields, file);
    const [all, others] = [size(fields), size(unknown)];
    return { inFile, ofFile: ratio(size(inFile), total), knownToFile: ratio(all - others, all - findTrackingFields(unknown).length) };
  };

  const overlaps = entries.map((entry): EntryOverlap => {
    const fields = leaves(entry.fields);
    return { entry, fields, trackingFields: findTrackingFields(fields), ...overlap(fields) };
  });
  const appliers = overlaps.filter(({ entry }) => mayApply(entry.manager));
  const base = size(uniteOverlaps(appliers));
  const lastApplied = readLastAppliedObject(live);
  const owner = entries.find(({ operation, fields }) => operation === "Update" && has(fields, lastAppliedPath));
  const release = overlaps.findLast(({ trackingFields }) => trackingFields.some(isTrackingLabel));
  const candidates = appliers
    .filter(({ entry }) => !isControlledBy(entry, live.object, objects))
    .map((one): Candidate => ({ ...one, coverage: ratio(size(one.inFile), base), helm: one.trackingFields.some(isHelmTrackingLabel) }));
  return {
    total,
    candidates,
    seen: ratio(size(uniteOverlaps(overlaps)), total),
    lastApplied: lastApplied === undefined ? undefined : overlap(toServerNaming(listAppliedLeaves([lastApplied], kind))),
    lastAppliedOwner: owner && mayApply(owner.manager) ? owner.manager : kubectlClientSide,
    creator: lastApplied === undefined ? findCreator(overlaps) : undefined,
    restorer: overlaps.find(({ entry }) => isBackupTool(entry.manager))?.entry.manager,
    owners: countOwners(appliers),
    hasClientSideEntry: owner !== undefined,
    helmTrackingLabels: candidates.some((candidate) => candidate.helm),
    release: release && {
      entry: release.entry,
      helm: release.trackingFields.some(isHelmTrackingLabel),
      knownToFile: release.trackingFields.length === size(release.fields) ? 1 : release.knownToFile,
      latest: owner === undefined || getEntryTime(release.entry) >= getEntryTime(owner),
    },
  };
}

/** The leaves of the file that an entry holds; `loose`: or anything below them. */
function findOwnedLeaves(fields: FieldSet, file: FieldSet, loose: boolean): FieldSet {
  if (!loose) return intersection(file, fields);
  return {
    members: file.members.filter((member) => hasMember(fields, member) || childAt(fields, member) !== undefined),
    children: file.children.flatMap(({ element, set }) => {
      const below = findOwnedLeaves(childAt(fields, element) ?? emptySet, set, loose);
      return isEmpty(below) ? [] : [{ element, set: below }];
    }),
  };
}

/** The file's fields that at least one of these overlaps contains. */
export function uniteOverlaps(overlaps: readonly Overlap[]): FieldSet {
  return overlaps.reduce((all, { inFile }) => union(all, inFile), emptySet);
}

/** Finds the tracking labels and annotations in a field set. */
function findTrackingFields(fields: FieldSet): readonly FieldPath[] {
  const metadata = fieldPath("metadata");
  return [...iteratePaths(setBelow(fields, metadata) ?? emptySet, metadata)].filter(isDeployerMetadata);
}

export interface Evidence {
  /** How many leaves the file sets. */
  readonly total: number;
  readonly candidates: readonly Candidate[];
  /** The fraction of the file's leaf fields that any manager owns. */
  readonly seen: number;
  readonly lastApplied: Overlap | undefined;
  readonly lastAppliedOwner: string;
  /** Managers that own fields of the file and could be its applier, most likely first. */
  readonly owners: readonly { readonly manager: string; readonly fields: number }[];
  /** The entry of the kubectl command that created most of what the file says, if nobody has applied or replaced any of it since. */
  readonly creator: EntryOverlap | undefined;
  /** The backup tool that restored the object, if any. A restore discards earlier managedFields entries. */
  readonly restorer: string | undefined;
  /** An Update entry owns the last-applied annotation. After a migration to server-side apply none does. */
  readonly hasClientSideEntry: boolean;
  readonly helmTrackingLabels: boolean;
  /** The entry that says which deployer applies the object now. */
  readonly release: TrackedEntry | undefined;
}

/** The fields that both an entry and the file set. */
export interface Overlap {
  /** The leaf fields that the file also sets. */
  readonly inFile: FieldSet;
  /** `inFile` as a fraction of the file's leaf fields. */
  readonly ofFile: number;
  /** The share of the entry, tracking labels apart, that the file sets. */
  readonly knownToFile: number;
}

interface EntryOverlap extends Overlap {
  readonly entry: ManagedFieldsEntry;
  /** All owned leaf fields. */
  readonly fields: FieldSet;
  /** The tracking labels and annotations among `fields`. */
  readonly trackingFields: readonly FieldPath[];
}

/** An entry of a manager that may have applied the file. */
export interface Candidate extends EntryOverlap {
  /** This candidate's share of the file's leaf fields that any possible applier owns. */
  readonly coverage: number;
  readonly helm: boolean;
}

/** An entry with a deployer's tracking labels. To let Helm adopt an object, people write them with kubectl. */
interface TrackedEntry {
  readonly entry: ManagedFieldsEntry;
  readonly helm: boolean;
  /** The share of the entry, tracking labels apart, that the file sets; 1 where there is nothing else. */
  readonly knownToFile: number;
  /** True if no client-side apply came after this release. */
  readonly latest: boolean;
}

/** Whether a manifest and a live object select the same pods or share a good part of their values, whatever their list items are called. */
export function resemblesLive(manifest: Value, live: Value): boolean {
  const [selector, liveSelector] = [manifest, live].map((object) => valueAt(object, "spec", "selector"));
  if (isMap(selector) && selector.size > 0 && equalValues(selector, liveSelector ?? null)) return true;
  const liveValues = new Set(listScalars(live, ""));
  const values = listScalars(manifest, "").filter((text) => !/^\.(apiVersion|kind|metadata\.name)=/.test(text));
  return ratio(values.filter((text) => liveValues.has(text)).length, values.length) >= 0.25;
}

/** Each scalar as `path=value`, without list keys in the path. */
function listScalars(value: Value, path: string): readonly string[] {
  if (isList(value)) return value.flatMap((item) => listScalars(item, path));
  return isMap(value) ? [...value].flatMap(([key, child]) => listScalars(child, `${path}.${key}`)) : [`${path}=${String(value)}`];
}

function findCreator(overlaps: readonly EntryOverlap[]): EntryOverlap | undefined {
  const creator = overlaps.find(({ entry, ofFile }) => entry.operation === "Update" && writesWholeObjects(entry.manager) && ofFile >= 0.5);
  const isApplied = overlaps.some(
    ({ entry, inFile }) => entry.manager === "kubectl-replace" || (mayApply(entry.manager) && !isEmpty(inFile)),
  );
  return isApplied ? undefined : creator;
}

function countOwners(overlaps: readonly EntryOverlap[]): { manager: string; fields: number }[] {
  const counts = new Map<string, number>();
  for (const { entry, inFile } of overlaps) counts.set(entry.manager, (counts.get(entry.manager) ?? 0) + size(inFile));
  return [...counts]
    .map(([manager, fields]) => ({ manager, fields }))
    .filter(({ fields }) => fields > 0)
    .sort((a, b) => b.fields - a.fields);
}

/** The server converts a Secret's stringData to data, but a manager that applies stringData server-side still owns it as stringData. */
function createSecretNaming(objects: readonly Value[], entries: readonly ManagedFieldsEntry[]): (set: FieldSet) => FieldSet {
  const [stringData] = fieldPath("stringData") as [FieldPath[number]];
  const secret = objects.some((object) => valueAt(object, "kind") === "Secret");
  const owned = entries.some((entry) => childAt(entry.fields, stringData) !== undefined);
  return secret && !owned ? renameStringData : (set) => set;
}

/** Whether the entry belongs to the object's controller: it owns an owner reference that the file lacks. */
function isControlledBy(entry: ManagedFieldsEntry, live: Value, objects: readonly Value[]): boolean {
  const references = valueAt(live, "metadata", "ownerReferences");
  if (!isList(references) || !references.some((item) => valueAt(item, "controller") === true)) return false;
  const inFile = objects.flatMap((object) => {
    // An export copies the references; its author is not the controller.
    const own = valueAt(object, "metadata", "uid") === undefined ? valueAt(object, "metadata", "ownerReferences") : undefined;
    return isList(own) ? own.map((item) => valueAt(item, "uid")) : [];
  });
  return references.some((item) => {
    const uid = valueAt(item, "uid");
    if (!isMap(item) || uid === undefined || inFile.includes(uid)) return false;
    return has(entry.fields, [...fieldPath("metadata", "ownerReferences"), { kind: "key", keys: [{ name: "uid", value: uid }] }]);
  });
}

/** An entry without a timestamp came from sharing existing fields, so it counts as the newest. */
export function getEntryTime({ time }: ManagedFieldsEntry): number {
  return time === undefined ? Number.POSITIVE_INFINITY : Date.parse(time);
}

function ratio(part: number, whole: number): number {
  return whole === 0 ? 0 : part / whole;
}
