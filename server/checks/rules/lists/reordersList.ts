import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { FieldSet } from "../../../../shared/fieldpath/set.ts";
import { isList, type Value } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import type { Rule } from "../rule.ts";

/**
 * The live object has the same list items in another order, and another manager applies this list too. The order is
 * that of the last apply, so each apply undoes the other's. In a pod template, each of these applies restarts the pods.
 *
 * What to do: write the items in the order of the live object.
 */
export const reordersList: Rule = {
  code: "reorders-list",
  severity: "information",
  check(snapshot, { result, verdict }, report) {
    const { applier, live, kind, object } = snapshot;
    if (
      !applier.decided ||
      live.state !== "live" ||
      result === undefined ||
      verdict !== "changes" ||
      kind.schemaSource === "deduced"
    )
      return;
    const lists = live.live.managedFields
      .filter(
        (entry) =>
          entry.operation === "Apply" &&
          !isApplyEntryOf(applier.manager, entry) &&
          entry.apiVersion === object.apiVersion,
      )
      .flatMap((entry) => [...findListsWithSeveralItems(entry.fields)].map((path) => ({ path, entry })));
    for (const group of groupBy(lists, ({ path }) => printPath(path)).values()) {
      const [{ path }] = group;
      const written = valueAtPath(object.value, path, kind.type);
      const before = valueAtPath(live.live.object, path, kind.type);
      const after = valueAtPath(result.object, path, kind.type);
      if (
        !isList(written) ||
        written.length < 2 ||
        hasPlaceholderAtOrBelow(object, path, kind.type) ||
        !isReordered(before, after)
      )
        continue;
      const otherManagers = group.map(({ entry }) => entry);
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

/** Finds the lists that have at least two items in the field set. */
function* findListsWithSeveralItems(fieldSet: FieldSet, path: FieldPath = []): Generator<FieldPath, void, undefined> {
  if (fieldSet.members.filter(({ kind }) => kind === "key" || kind === "value").length > 1) yield path;
  for (const { element, set: childSet } of fieldSet.children)
    yield* findListsWithSeveralItems(childSet, [...path, element]);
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
