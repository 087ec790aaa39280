import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { hasChildren, isCollection, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { findServerDefault } from "../../../../shared/ownership/model/defaults.ts";
import type { FindingVerdict } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  findAppliersManagedFieldsEntry,
  findFieldOwners,
  isApplyEntryOf,
} from "../../../../shared/ownership/owners/owners.ts";
import { findFieldBase } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { type FieldConflict, predict } from "../../../../shared/ownership/prediction/predict.ts";
import { isNormalizedByDeployer } from "../../../../shared/ownership/prediction/sentObject.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
  withVerbSet,
} from "../../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { listValueChildren, valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * A field is written as null, `{}` or `[]` but does not become empty. For null the server fills in the default. An
 * empty map or list, or null in its place, leaves what others have put there. With Helm 3 and client-side apply, null
 * deletes the whole field instead.
 *
 * In the `valuesObject` of an Argo CD Application, null is meant to remove a default of the chart. A client-side apply
 * drops that null.
 *
 * What to do: remove the field, or write what you want. Remove other managers' entries where they are set, or with
 * `kubectl edit`.
 */
export const nullValue: Rule = {
  code: "null-value",
  severity: "warning",
  check(snapshot, prediction, report) {
    const { object, kind } = snapshot;
    const predictedObject = prediction.result?.object;
    if (predictedObject === undefined) return;
    const [lostPath] = listLostValuesNulls(snapshot, predictedObject);
    if (lostPath !== undefined)
      report({
        path: lostPath,
        verdict: "keeps",
        detail: `store the null of ${formatShortFieldPath(lostPath)}: a client-side apply drops it, so the chart's default stays`,
        advice: "Write these values as a string in helm.values, or apply the Application server-side",
      });
    // A deployer that rewrites the manifest before sending it omits empty fields.
    if (kind.schemaSource === "deduced" || isNormalizedByDeployer(snapshot) || !hasEmptyValue(object.value)) return;
    for (const { path, written } of findEmptyFields(object.value, kind.type, [])) {
      const fieldName = formatShortFieldPath(path);
      const reportField = (verdict: FindingVerdict, detail: string, managers: readonly ManagedFieldsEntry[]): void => {
        if (hasPlaceholderAtOrBelow(object, path, kind.type)) return;
        // The finding names no entry, so one that the user has removed gets a finding of its own.
        if (managers.length > 0) report({ path, verdict, detail, managers, rows: [] });
        else
          report({ path, verdict, detail, managers, advice: "Write the value that you want, or leave the field out" });
      };
      const defaultValue = written === null ? findFieldDefault(snapshot, predictedObject, path) : undefined;
      if (defaultValue !== undefined) {
        if (!isAlreadyDefaulted(snapshot, path, defaultValue))
          reportField(
            "changes",
            `set ${fieldName} to ${formatShortValue(defaultValue, 40)}, the default: null does not empty it`,
            [],
          );
        continue;
      }
      const otherOwners = listOtherOwnersOfSubfields(snapshot, path);
      const predictedValue = valueAtPath(predictedObject, path, kind.type);
      if (otherOwners.length > 0 && isDeletedByNull(snapshot, path)) {
        const detail = `delete ${fieldName}, including fields owned by ${formatOwnerNames(snapshot, otherOwners)}: in a patch, null deletes the whole field`;
        report({
          path,
          verdict: "changes",
          detail,
          rows: findRowsOf(snapshot, [{ path }]),
          managers: otherOwners,
        });
      }
      if (otherOwners.length === 0 || !hasChildren(predictedValue) || isAlreadyEmptied(snapshot, path)) continue;
      if (isEmptiedByRemovals(snapshot, path, predictedValue)) continue;
      reportField(
        "keeps",
        `empty ${fieldName}: what ${withVerbSet(formatOwnerNames(snapshot, otherOwners))} in it stays`,
        otherOwners,
      );
    }
  },
};

/** The live list or map that a null in a patch deletes, if other managers own some of it. */
export function findFieldDeletedByNull(snapshot: Snapshot, path: FieldPath): FieldConflict | undefined {
  const { kind, live } = snapshot;
  const managers = isDeletedByNull(snapshot, path) ? listOtherOwnersOfSubfields(snapshot, path) : [];
  if (managers.length === 0) return undefined;
  const liveValue = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
  return { path, managers, live: liveValue, sent: null, certainty: { kind: "certain" } };
}

function isDeletedByNull(snapshot: Snapshot, path: FieldPath): boolean {
  const { object, kind } = snapshot;
  const predictedObject = predict(snapshot).result?.object;
  if (predictedObject === undefined || valueAtPath(predictedObject, path, kind.type) !== undefined) return false;
  return valueAtPath(object.value, path, kind.type) === null;
}

/**
 * Lists the nulls in an Argo CD Application's `valuesObject` that the apply drops. A null there removes a default of
 * the chart, but only if it is stored.
 */
function listLostValuesNulls({ object, kind }: Snapshot, predictedObject: Value): readonly FieldPath[] {
  if (object.kind !== "Application" || !object.apiVersion.startsWith("argoproj.io/")) return [];
  const listNulls = (value: Value, type: SchemaType | undefined, path: FieldPath): readonly FieldPath[] =>
    value === null
      ? [path]
      : listValueChildren(value, type).flatMap((child) => listNulls(child.value, child.type, [...path, child.element]));
  return listNulls(object.value, kind.type, []).filter(
    (path) =>
      path.slice(0, -1).some((element) => element.kind === "field" && element.name === "valuesObject") &&
      valueAtPath(predictedObject, path, kind.type) === undefined,
  );
}

function findFieldDefault(snapshot: Snapshot, predictedObject: Value, path: FieldPath): Value | undefined {
  const siblings = valueAtPath(predictedObject, path.slice(0, -1), snapshot.kind.type);
  if (!isMap(siblings)) return undefined;
  const fieldDefault = findServerDefault(snapshot, path, siblings);
  return typeof fieldDefault === "string" || fieldDefault.value === null ? undefined : fieldDefault.value;
}

/** Whether the applier already applied the empty field, and the server defaulted it. */
function isAlreadyDefaulted({ live, applier, kind, object }: Snapshot, path: FieldPath, value: Value): boolean {
  if (live.state !== "live" || !applier.decided) return false;
  const liveValue = valueAtPath(live.live.object, path, kind.type);
  const applierEntry = findAppliersManagedFieldsEntry({ live, applier, object });
  return (
    liveValue !== undefined &&
    equalValues(liveValue, value) &&
    live.live.managedFields.some(
      (entry) => (entry === applierEntry || isApplyEntryOf(applier.manager, entry)) && has(entry.fields, path),
    )
  );
}

/** Whether the last apply sent the empty list or map too, so that it is no edit that fails to arrive. */
function isAlreadyEmptied(snapshot: Snapshot, path: FieldPath): boolean {
  const entry = findAppliersManagedFieldsEntry(snapshot);
  // An Apply entry lists a granular map itself only if it was sent empty.
  if (entry?.operation === "Apply" && has(entry.fields, path)) return true;
  const base = findFieldBase(snapshot, path);
  return base.kind === "proven" && isCollection(base.value) && !hasChildren(base.value);
}

/**
 * Whether all entries that stay were the user's own, and a rendering is what is left without them. Nobody wrote it to
 * empty the live map: a patch or a template that omits the last key leaves its parent behind.
 */
function isEmptiedByRemovals(snapshot: Snapshot, path: FieldPath, predictedValue: Value | undefined): boolean {
  if (snapshot.rendered === undefined || !isMap(predictedValue)) return false;
  const base = findFieldBase(snapshot, path);
  return (base.kind === "proven" ? [base.value] : base.candidates).some(
    (earlier) => isMap(earlier) && [...predictedValue.keys()].every((key) => earlier.has(key)),
  );
}

function listOtherOwnersOfSubfields(
  { live, applier, kind, object }: Snapshot,
  path: FieldPath,
): readonly ManagedFieldsEntry[] {
  if (live.state !== "live" || !applier.decided) return [];
  // Exclude the applier's entry: after a client-side apply, it also owns the defaults that the server put into an empty
  // map.
  const applierEntry = findAppliersManagedFieldsEntry({ live, applier, object });
  const { descendantOwners } = findFieldOwners(live.live, path, kind.type);
  return descendantOwners
    .map(({ entry }) => entry)
    .filter((entry) => !isApplyEntryOf(applier.manager, entry) && entry !== applierEntry);
}

/**
 * Whether the value contains a null or an empty list or map. This quick test lets most manifests skip the slower
 * `findEmptyFields`.
 */
function hasEmptyValue(value: Value): boolean {
  if (!isCollection(value)) return value === null;
  for (const child of value.values()) if (hasEmptyValue(child)) return true;
  return !hasChildren(value);
}

/** Finds empty values. Only keyed lists are searched, because other managers cannot own parts of other lists. */
function findEmptyFields(
  value: Value,
  type: SchemaType | undefined,
  path: FieldPath,
): { path: FieldPath; written: Value }[] {
  if (type === undefined || pathsExemptFromNullCheck.some((skippedPath) => isAtOrBelow(path, skippedPath))) return [];
  if (value === null) return path.at(-1)?.kind === "field" ? [{ path, written: null }] : [];
  if (isCollection(value) && !hasChildren(value)) return path.length === 0 ? [] : [{ path, written: value }];
  return listValueChildren(value, type).flatMap(({ element, value: child, type: childType }) =>
    element.kind === "index" ? [] : findEmptyFields(child, childType, [...path, element]),
  );
}

/**
 * Metadata is skipped because templates often emit empty labels and annotations, and other managers routinely add to
 * them.
 */
const pathsExemptFromNullCheck = [fieldPath("status"), fieldPath("metadata")];
