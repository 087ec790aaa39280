import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { FieldSet } from "../../shared/fieldpath/set.ts";
import { isList, type Value } from "../../shared/fieldpath/value.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { isApplyOf } from "../../shared/ownership/owners.ts";
import type { Prediction } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { nameOwners, shortenPath } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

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
    for (const { path, others } of findReorderedLists(snapshot, prediction)) {
      const rollsOut = isInTemplate(path);
      const restart = rollsOut ? ", each time with a restart of the pods" : "";
      report({
        path,
        verdict: "changes",
        detail: `reorder ${shortenPath(path)}, and ${nameOwners(snapshot, others)} will put the old order back${restart}`,
        advice: "Write the items in the live order",
        managers: others,
        severity: rollsOut ? "warning" : "information",
      });
    }
  },
};

function isInTemplate(path: FieldPath): boolean {
  return path.slice(0, 2).some((element) => element.kind === "field" && /^(t|jobT)emplate$/.test(element.name));
}

interface ReorderedList {
  readonly path: FieldPath;
  /** Other managers that apply two or more of the list's items. */
  readonly others: readonly ManagedFieldsEntry[];
}

/** The lists that the apply reorders and does nothing else to. */
function findReorderedLists(snapshot: Snapshot, { result, verdict }: Prediction): readonly ReorderedList[] {
  const { applier, live, kind, object } = snapshot;
  if (!applier.decided || live.state !== "live" || result === undefined || verdict !== "changes" || kind.schemaSource === "deduced")
    return [];
  const listsByPath = new Map<string, { path: FieldPath; others: ManagedFieldsEntry[] }>();
  for (const entry of live.live.managedFields) {
    if (entry.operation !== "Apply" || isApplyOf(applier.manager, entry) || entry.apiVersion !== object.apiVersion) continue;
    for (const path of findOwnedLists(entry.fields)) {
      const existing = listsByPath.get(printPath(path));
      if (existing !== undefined) existing.others.push(entry);
      else if (
        hasSeveralItems(valueAtPath(object.value, path, kind.type)) &&
        !touchesPlaceholder(object, path, kind.type) &&
        isReordered(valueAtPath(live.live.object, path, kind.type), valueAtPath(result.object, path, kind.type))
      ) {
        listsByPath.set(printPath(path), { path, others: [entry] });
      }
    }
  }
  return [...listsByPath.values()];
}

/** Finds the lists that have at least two items in the field set. */
function* findOwnedLists(set: FieldSet, path: FieldPath = []): Generator<FieldPath, void, undefined> {
  if (set.members.filter(({ kind }) => kind === "key" || kind === "value").length > 1) yield path;
  for (const { element, set: below } of set.children) yield* findOwnedLists(below, [...path, element]);
}

function hasSeveralItems(value: Value | undefined): boolean {
  return isList(value) && value.length > 1;
}

/** Whether two lists have the same items in a different order. */
function isReordered(before: Value | undefined, after: Value | undefined): boolean {
  if (!isList(before) || !isList(after) || before.length !== after.length || equalValues(before, after)) return false;
  const unmatched = [...before];
  return after.every((item) => {
    const index = unmatched.findIndex((other) => equalValues(other, item));
    if (index >= 0) unmatched.splice(index, 1);
    return index >= 0;
  });
}
