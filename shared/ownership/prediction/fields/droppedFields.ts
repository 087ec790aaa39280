/**
 * Selects the rows of the three-way diff that the applier sent before and the manifest no longer has. They are removed,
 * reset to a default, or kept by other managers. A list item whose merge key changed counts too, since the API server
 * sees one item removed and another added. Invariant: only what the applier owns or adopts can be removed. Nothing is
 * reported for a partial manifest, differing copies or a deduced schema, nor for what a deployer adds by itself.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { equalPaths, type FieldPath, field, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isList, isMap, type Value } from "../../../fieldpath/value.ts";
import { containsPlaceholder, hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { hasSecretValues } from "../../../masking/writtenText.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { findExistingPathPrefix, listValueChildren, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { groupBy, memoize } from "../../../util/collections.ts";
import { pluralize } from "../../../util/text.ts";
import { compareLiveValueWithDefault, type FieldDefault, findServerDefault } from "../../model/defaults.ts";
import { isPatchedFromUnreadRelease } from "../../model/releaseState.ts";
import { isSameData } from "../../model/sameData.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { isEntryAdoptedByApplier, isMetadataAddedByManager } from "../../owners/deployers.ts";
import { writesWholeObjects } from "../../owners/managers.ts";
import {
  findAppliersManagedFieldsEntry,
  isAppliersSecondaryEntry,
  ownsLastAppliedAnnotation,
} from "../../owners/owners.ts";
import { classifyManager, getManagerRole } from "../../owners/roles.ts";
import { describeFieldGroup, formatFieldPaths } from "../../wording/groupByAncestor.ts";
import { formatOwnerNames, formatShortFieldPath, formatShortValue, withVerbSet } from "../../wording/words.ts";
import { getPatchOriginal } from "../clientSideApply.ts";
import { getManifestCompleteness, isDecisiveCopy, isOmittedFromManifest, isPartialManifest } from "../completeness.ts";
import { listContestedFields } from "../contestedFields.ts";
import { type FieldConflict, predictObjectAfterApply, withoutFields } from "../predict.ts";
import { findValidationErrors, getValidationErrorPath, listIntendedPathsOfTypos } from "../schemaProblems.ts";
import { isAddedByDeployer } from "../sentObject.ts";
import type { DiffRow } from "../threeWayDiff/rows.ts";
import { listOmittedRows } from "../threeWayDiff/rows.ts";
import { isRequiredField } from "../withoutField.ts";

/**
 * Finds the fields that the applier sent before and the manifest no longer has, grouped by what the apply does to them.
 * Memoized.
 */
export const findDroppedFields: (snapshot: Snapshot) => DroppedFields = memoize((snapshot) => {
  const rows = listOmittedRows(snapshot);
  if (rows.length === 0 || isPartialManifest(snapshot)) return noDroppedFields;
  const wasSent = (row: DiffRow): boolean => isWithdrawn(snapshot, row);
  return groupDroppedRows(snapshot, [
    ...rows.filter(wasSent),
    ...rows.filter((row) => !wasSent(row) && isDeletedByAdoption(snapshot, row)),
  ]);
});

/** Whether the apply withdraws a field by omitting it. A replace does so for all but the controllers' fields. */
function isWithdrawn(snapshot: Snapshot, { path, holders }: DiffRow): boolean {
  const { applier, kind } = snapshot;
  if (!applier.decided || applier.with === "server-side")
    return holders.some((holder) => holder === findAppliersManagedFieldsEntry(snapshot));
  if (applier.with === "replace")
    return holders.some((holder) => classifyManager(snapshot, holder).kind !== "controller");
  return valueAtPath(getPatchOriginal(snapshot), path, kind.type) !== undefined;
}

/** What the apply removes if the manifest is all that its field manager applies. Empty unless that is in doubt. */
export function listRemovalsInDoubt(snapshot: Snapshot): readonly RemovedField[] {
  const rows = listOmittedRows(snapshot).filter(({ isChanged }) => isChanged);
  return rows.length > 0 && getManifestCompleteness(snapshot) === "unknown"
    ? groupDroppedRows(snapshot, rows).removed
    : [];
}

/** Joins rows that the file lacks into the largest fields that go or stay as a whole. */
function groupDroppedRows(snapshot: Snapshot, rows: readonly DiffRow[]): DroppedFields {
  const { kind, live, object } = snapshot;
  if (rows.length === 0 || !isDecisiveCopy(snapshot) || live.state !== "live" || kind.schemaSource === "deduced")
    return noDroppedFields;
  // A misspelled or duplicated field does not count as removed.
  const duplicateErrors = findValidationErrors(snapshot).filter(({ kind }) => kind === "duplicate");
  const invalidPaths = [...listIntendedPathsOfTypos(snapshot), ...duplicateErrors.map(getValidationErrorPath)];
  const paths = rows
    .map(({ path }) => path)
    .filter((path) => isOmittedFromManifest(snapshot, path) && !isAddedByDeployer(snapshot, path))
    .filter((path) => !invalidPaths.some((field) => isAtOrBelow(path, field)));
  const predictedObject = predictObjectAfterApply(snapshot);
  if (predictedObject === undefined) return noDroppedFields;
  const objectAfterApply = mergeStringDataIntoData(predictedObject);
  const ownEntry = findAppliersManagedFieldsEntry(snapshot);

  const removedByPath = new Map<string, RemovedField>();
  const keptByPath = new Map<string, FieldKeptByOtherOwners>();
  const copiedFields: FieldDefaultedFromSibling[] = [];
  for (const path of paths) {
    const absentAfterApplyPath = findShortestAbsentPath(objectAfterApply, path, snapshot);
    const absentInManifestPath = findShortestAbsentPath(object.value, path, snapshot) ?? path;
    // Report the deeper of two paths: the one that is absent after the apply, and the one that is absent from the
    // manifest. A list that loses all its old items may still be in the manifest, with different items.
    const reportedPath =
      absentAfterApplyPath === undefined || absentAfterApplyPath.length < absentInManifestPath.length
        ? absentInManifestPath
        : absentAfterApplyPath;
    const value = valueAtPath(live.live.object, reportedPath, kind.type);
    // A null value leaves nothing to remove.
    if (value === undefined || value === null || removedByPath.has(printPath(reportedPath))) continue;
    const listOtherOwners = (ownedPath: FieldPath): readonly ManagedFieldsEntry[] =>
      live.live.managedFields.filter(
        (entry) =>
          entry !== ownEntry && hasAtOrBelow(entry.fields, ownedPath) && !isEntryAdoptedByApplier(snapshot, entry),
      );
    const otherOwners = listOtherOwners(reportedPath);
    if (absentAfterApplyPath !== undefined) {
      const replacingDefault = findReplacingDefault(snapshot, objectAfterApply, reportedPath);
      // The default may depend on a placeholder that is substituted later.
      if (replacingDefault !== "none" && hasPlaceholderAtOrBelow(object, reportedPath.slice(0, -1), kind.type))
        continue;
      const lostEntries =
        typeof replacingDefault === "string" ? undefined : listMapEntriesNotInDefault(replacingDefault.value, value);
      if (lostEntries !== undefined) {
        for (const [key, lostValue] of lostEntries) {
          const entryPath = [...reportedPath, field(key)];
          removedByPath.set(printPath(entryPath), {
            path: entryPath,
            live: lostValue,
            becomes: "none",
            others: listOtherOwners(entryPath),
          });
        }
      } else if (typeof replacingDefault === "string" || !equalValues(replacingDefault.value, value))
        removedByPath.set(printPath(reportedPath), {
          path: reportedPath,
          live: value,
          becomes: replacingDefault,
          others: otherOwners,
        });
      else if (
        replacingDefault.from !== undefined &&
        valueAtPath(object.value, [...reportedPath.slice(0, -1), field(replacingDefault.from)], kind.type) === undefined
      )
        copiedFields.push({ path: reportedPath, live: value, sourceField: replacingDefault.from });
    } else if (otherOwners.length > 0)
      keptByPath.set(printPath(reportedPath), { path: reportedPath, live: value, remainingOwners: otherOwners });
  }
  return {
    removed: [...removedByPath.values()],
    keptByOtherOwners: [...keptByPath.values()],
    defaultedFromSibling: copiedFields,
  };
}

/** Fields that the manifest no longer has, grouped by outcome. */
export interface DroppedFields {
  readonly removed: readonly RemovedField[];
  readonly keptByOtherOwners: readonly FieldKeptByOtherOwners[];
  readonly defaultedFromSibling: readonly FieldDefaultedFromSibling[];
}

/** A field that is removed from the live object, with its descendants. */
export interface RemovedField {
  readonly path: FieldPath;
  readonly live: Value;
  /** The server default that replaces the removed value, or "none" or "unknown". */
  readonly becomes: FieldDefault;
  /** Other managers that own descendants, which are removed too. */
  readonly others: readonly ManagedFieldsEntry[];
}

/** A field that stays in the live object because other managers own it. */
export interface FieldKeptByOtherOwners {
  readonly path: FieldPath;
  readonly live: Value;
  readonly remainingOwners: readonly ManagedFieldsEntry[];
}

/**
 * A dropped field that stays in the live object, because the server defaults it from a sibling field that the manifest
 * does not set either.
 */
export interface FieldDefaultedFromSibling {
  readonly path: FieldPath;
  readonly live: Value;
  readonly sourceField: string;
}

const noDroppedFields: DroppedFields = { removed: [], keptByOtherOwners: [], defaultedFromSibling: [] };

/**
 * Whether the field goes because the deployer adopts its holder's entry. The fields of manual edits and of earlier
 * client-side applies are leftovers instead, which have other words and resolutions.
 */
function isDeletedByAdoption(snapshot: Snapshot, { path, holders }: DiffRow): boolean {
  const holdsLeftovers = (entry: ManagedFieldsEntry): boolean =>
    (getManagerRole(snapshot, entry) === "hand" && !writesWholeObjects(entry.manager)) ||
    ownsLastAppliedAnnotation(entry) ||
    isAppliersSecondaryEntry(snapshot, entry);
  const isAdopted = (entry: ManagedFieldsEntry): boolean =>
    entry.apiVersion === snapshot.object.apiVersion &&
    isEntryAdoptedByApplier(snapshot, entry) &&
    !holdsLeftovers(entry) &&
    !isMetadataAddedByManager(entry.manager, path);
  return holders.some(isAdopted) && compareLiveValueWithDefault(snapshot, path) === "other";
}

/**
 * The entries that a map has in addition to its default, such as a namespace's labels other than the name label.
 * Undefined if the map is not a superset of the default.
 */
function listMapEntriesNotInDefault(
  defaultValue: Value,
  live: Value,
): readonly (readonly [string, Value])[] | undefined {
  if (!isMap(defaultValue) || !isMap(live) || live.size <= defaultValue.size) return undefined;
  const containsDefault = [...defaultValue].every(
    ([key, value]) => live.has(key) && equalValues(live.get(key) ?? null, value),
  );
  return containsDefault ? [...live].filter(([key]) => !defaultValue.has(key)) : undefined;
}

/**
 * The replicas field that Helm 3 may reset when its last release is unavailable. Scaling has taken the field out of
 * Helm's managedFields entry, so only the release could show whether Helm set it.
 */
export const findPossibleHelm3ReplicaResets: (snapshot: Snapshot) => readonly RemovedField[] = memoize((snapshot) => {
  const { kind, live } = snapshot;
  if (!isPatchedFromUnreadRelease(snapshot) || live.state !== "live") return [];
  if (kind.schemaSource === "deduced" || !isDecisiveCopy(snapshot)) return [];
  return listOmittedRows(snapshot).flatMap(({ path, theirs = null, holders }) => {
    const others = holders.filter(({ subresource }) => subresource === "scale");
    const becomes = others.length === 0 ? "none" : findReplacingDefault(snapshot, live.live.object, path);
    return typeof becomes === "string" || equalValues(becomes.value, theirs)
      ? []
      : { path, live: theirs, becomes, others };
  });
});

/**
 * Whether the field keeps its live value if it is removed from the file. To find out, this simulates an apply of the
 * manifest without any of the fields that other managers set. As in a real apply, the deployer first adopts the
 * managedFields entries that it normally adopts.
 */
export function keepsLiveValueIfOmitted(
  snapshot: Snapshot,
  { path, live }: Pick<FieldConflict, "path" | "live">,
): boolean {
  const { applier, kind, object } = snapshot;
  // Helm 3 deletes a field that is in its last release but not in the new manifest.
  if (applier.decided && applier.with === "helm3") return false;
  if (live === undefined || kind.schemaSource === "deduced" || isRequiredField(object, path)) return false;
  const remainingValue = valueAtPath(predictWithoutContestedFields(snapshot), path, kind.type);
  return remainingValue !== undefined && equalValues(remainingValue, live);
}

/** The live object after applying the manifest without the fields that other managers set. */
const predictWithoutContestedFields: (snapshot: Snapshot) => Value | undefined = memoize((snapshot) => {
  const { object, kind } = snapshot;
  const contestedPaths = listContestedFields(snapshot).map(({ path }) => path);
  const value = withoutFields(object.value, contestedPaths, kind.type);
  const simulated = { ...snapshot, object: { ...object, value } };
  if (snapshot.live.state !== "live" || hasSecretValues(object) || containsPlaceholder(object))
    return predictObjectAfterApply(simulated);
  const last = lastSimulationByLive.get(snapshot.live.live);
  const inputs = listPredictionInputs(simulated);
  if (last !== undefined && isSameData(last.inputs, inputs)) return last.result;
  const result = predictObjectAfterApply(simulated);
  lastSimulationByLive.set(snapshot.live.live, { inputs, result });
  return result;
});

/**
 * Caches the last simulation per live object. While the user types a contested value, the manifest without that field
 * stays the same.
 */
const lastSimulationByLive = new WeakMap<
  LiveObject,
  { readonly inputs: unknown; readonly result: Value | undefined }
>();

/**
 * The cache key of a simulation. It omits the manifest's text and history, which do not affect other managers' fields
 * in an object without placeholders.
 */
function listPredictionInputs({
  document: _document,
  earlier: _earlier,
  committed: _committed,
  countObjectsWithChange: _countObjectsWithChange,
  object,
  ...inputs
}: Snapshot): unknown {
  return [object.value, object.namespace, inputs];
}

function findReplacingDefault({ object, kind }: Snapshot, objectAfterApply: Value, path: FieldPath): FieldDefault {
  const siblings = valueAtPath(objectAfterApply, path.slice(0, -1), kind.type);
  return isMap(siblings) ? findServerDefault({ object, kind }, path, siblings) : "none";
}

function findShortestAbsentPath(value: Value, path: FieldPath, { kind }: Snapshot): FieldPath | undefined {
  const existingPrefix = findExistingPathPrefix(value, path, kind.type);
  return existingPrefix.length === path.length ? undefined : path.slice(0, existingPrefix.length + 1);
}

/**
 * Describes removed fields as phrases, most severe first: "cut replicas from 5 to 1, the default", "delete a and b".
 * `verbSuffix` is appended to each verb ("deletes").
 */
export function describeRemovals(
  snapshot: Snapshot,
  fields: readonly RemovedField[],
  verbSuffix: "" | "s" = "",
): readonly string[] {
  const phrases: string[] = [];
  for (const { path, live, becomes } of fields) {
    if (typeof becomes === "string") continue;
    const isCut = typeof live === "number" && typeof becomes.value === "number" && becomes.value < live;
    const change = `from ${formatShortValue(live, 40)} to ${formatShortValue(becomes.value, 40)}`;
    phrases.push(`${isCut ? "cut" : "reset"}${verbSuffix} ${formatShortFieldPath(path)} ${change}, the default`);
  }
  for (const { path, live, becomes, others } of fields) {
    if (becomes !== "none" || others.length === 0) continue;
    const owners = formatOwnerNames(snapshot, others);
    if (isMap(live) || isList(live))
      phrases.push(`delete${verbSuffix} ${formatShortFieldPath(path)}, including fields owned by ${owners}`);
    else phrases.push(`delete${verbSuffix} ${describeFieldGroup([{ path }], live)}, which ${withVerbSet(owners)}`);
  }
  const deleted = fields.filter(({ becomes, others }) => becomes === "none" && others.length === 0);
  if (deleted[0] !== undefined)
    phrases.push(
      `delete${verbSuffix} ${deleted.length === 1 ? describeFieldGroup(deleted, deleted[0].live) : formatFieldPaths(deleted)}`,
    );
  const unknown = fields.filter(({ becomes }) => becomes === "unknown");
  if (unknown.length > 0)
    phrases.push(
      `delete${verbSuffix} ${formatFieldPaths(unknown)} or reset${verbSuffix} ${pluralize(unknown.length, "it", "them")} to a default`,
    );
  return phrases;
}

/** A list item whose merge key the manifest changes, with its path before and after. */
interface RekeyedListItem {
  readonly from: FieldPath;
  readonly to: FieldPath;
  /** Other managers that keep the old item. If there are none, it is removed. */
  readonly keepers: readonly ManagedFieldsEntry[];
}

/** Finds the list items whose merge key the manifest changes. Memoized. */
export const findRekeyedItems: (snapshot: Snapshot) => readonly RekeyedListItem[] = memoize((snapshot) => {
  const { removed, keptByOtherOwners } = findDroppedFields(snapshot);
  const droppedItems = [
    ...removed.map(({ path, live }) => ({ from: path, old: live, keepers: [] })),
    ...keptByOtherOwners.map(({ path, live, remainingOwners }) => ({
      from: path,
      old: live,
      keepers: remainingOwners,
    })),
  ].filter(({ from }) => from.at(-1)?.kind === "key");
  const itemsByListPath = groupBy(droppedItems, ({ from }) => printPath(from.slice(0, -1)));
  return [...itemsByListPath.values()].flatMap((items) => {
    return listItemsOnlyInManifest(snapshot, items[0].from.slice(0, -1)).flatMap(({ path, value, keys }) => {
      const similarItems = items.filter(({ old: candidate }) => sharesNonKeyField(candidate, value, keys));
      return similarItems.length === 1 ? similarItems.map((item) => ({ ...item, to: path })) : [];
    });
  });
});

/** The dropped fields, excluding list items that only changed their key. */
export function findDroppedExceptRekeyed(snapshot: Snapshot): DroppedFields {
  const dropped = findDroppedFields(snapshot);
  const isNotRekeyed = ({ path }: { readonly path: FieldPath }): boolean =>
    !findRekeyedItems(snapshot).some(({ from }) => equalPaths(from, path));
  return {
    ...dropped,
    removed: dropped.removed.filter(isNotRekeyed),
    keptByOtherOwners: dropped.keptByOtherOwners.filter(isNotRekeyed),
  };
}

/** The items that the manifest's list has and the live one lacks. */
export function listItemsOnlyInManifest(
  { object, kind, live }: Snapshot,
  listPath: FieldPath,
): readonly { path: FieldPath; value: Value; keys: readonly string[] }[] {
  const type = typeAtPath(kind.type, listPath);
  const liveObject = live.state === "live" ? live.live.object : undefined;
  const keys = (type && resolveSchemaType(type)?.list?.keys) ?? [];
  return listValueChildren(valueAtPath(object.value, listPath, kind.type), type).flatMap(({ element, value }) => {
    const path = [...listPath, element];
    return element.kind === "index" || valueAtPath(liveObject, path, kind.type) !== undefined
      ? []
      : [{ path, value, keys }];
  });
}

/** Whether two items have a non-key field in common. */
function sharesNonKeyField(oldItem: Value, newItem: Value, keys: readonly string[]): boolean {
  if (!isMap(oldItem) || !isMap(newItem)) return false;
  return [...newItem].some(([name, value]) => {
    const oldValue = oldItem.get(name);
    return oldValue !== undefined && !keys.includes(name) && equalValues(oldValue, value);
  });
}
