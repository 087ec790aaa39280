import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { FieldSet } from "../../../shared/fieldpath/set.ts";
import { isList, type Value } from "../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import { isApplyEntryOf } from "../../../shared/ownership/owners.ts";
import type { Prediction } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../shared/ownership/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * The live object has the same list items in another order, and another manager applies this list too. The order is that of the last apply,
 * so each apply undoes the other's. In a pod template, each of these applies restarts the pods.
 *
 * What to do: write the items in the order of the live object.
 */
export const reordersList: Rule = {
  code: "reorders-list",
  severity: "information",
  check(snapshot, prediction, report) {
    if (!snapshot.applier.decided) return;
    for (const { path, otherManagers } of findReorderedLists(snapshot, prediction)) {
      const triggersRollout = isInPodTemplate(path);
      const restartNote = triggersRollout ? ", each time with a restart of the pods" : "";
      report({
        path,
        verdict: "changes",
        detail: `reorder ${formatShortFieldPath(path)}, and ${formatOwnerNames(snapshot, otherManagers)} will put the old order back${restartNote}`,
        advice: "Write the items in the live order",
        managers: otherManagers,
        severity: triggersRollout ? "warning" : "information",
      });
    }
  },
};

function isInPodTemplate(path: FieldPath): boolean {
  return path.slice(0, 2).some((element) => element.kind === "field" && /^(t|jobT)emplate$/.test(element.name));
}

interface ReorderedList {
  readonly path: FieldPath;
  /** Other managers that apply two or more of the list's items. */
  readonly otherManagers: readonly ManagedFieldsEntry[];
}

/** Finds lists that another manager also applies and in which this apply changes only the order of the items. */
function findReorderedLists(snapshot: Snapshot, { result, verdict }: Prediction): readonly ReorderedList[] {
  const { applier, live, kind, object } = snapshot;
  if (!applier.decided || live.state !== "live" || result === undefined || verdict !== "changes" || kind.schemaSource === "deduced")
    return [];
  const listsByPath = new Map<string, { path: FieldPath; otherManagers: ManagedFieldsEntry[] }>();
  for (const entry of live.live.managedFields) {
    if (entry.operation !== "Apply" || isApplyEntryOf(applier.manager, entry) || entry.apiVersion !== object.apiVersion) continue;
    for (const path of findListsWithSeveralItems(entry.fields)) {
      const reorderedList = listsByPath.get(printPath(path));
      if (reorderedList !== undefined) reorderedList.otherManagers.push(entry);
      else if (
        hasSeveralItems(valueAtPath(object.value, path, kind.type)) &&
        !hasPlaceholderAtOrBelow(object, path, kind.type) &&
        isReordered(valueAtPath(live.live.object, path, kind.type), valueAtPath(result.object, path, kind.type))
      ) {
        listsByPath.set(printPath(path), { path, otherManagers: [entry] });
      }
    }
  }
  return [...listsByPath.values()];
}

/** Finds the lists that have at least two items in the field set. */
function* findListsWithSeveralItems(fieldSet: FieldSet, path: FieldPath = []): Generator<FieldPath, void, undefined> {
  if (fieldSet.members.filter(({ kind }) => kind === "key" || kind === "value").length > 1) yield path;
  for (const { element, set: childSet } of fieldSet.children) yield* findListsWithSeveralItems(childSet, [...path, element]);
}

function hasSeveralItems(value: Value | undefined): boolean {
  return isList(value) && value.length > 1;
}

/** Whether two lists have the same items in a different order. */
function isReordered(before: Value | undefined, after: Value | undefined): boolean {
  if (!isList(before) || !isList(after) || before.length !== after.length || equalValues(before, after)) return false;
  const unmatchedItems = [...before];
  return after.every((item) => {
    const index = unmatchedItems.findIndex((candidate) => equalValues(candidate, item));
    if (index >= 0) unmatchedItems.splice(index, 1);
    return index >= 0;
  });
}
