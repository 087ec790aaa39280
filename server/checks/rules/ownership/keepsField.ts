import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { field, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { has, subsetAt } from "../../../../shared/fieldpath/set.ts";
import { hasChildren } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import { isPartialManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import {
  type FieldKeptByOtherOwners,
  findDroppedExceptRekeyed,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findLeftovers } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { joinRows } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { isRowInDoubt } from "../../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf, listOmittedRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  describeFieldGroup,
  formatFieldPaths,
  groupByExistingAncestor,
  type NonEmptyArray,
} from "../../../../shared/ownership/wording/groupByAncestor.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import { locateFieldGroup } from "../missingFields.ts";
import { listCopiedRemovals } from "../removals/leftBehind.ts";
import type { RowFinding, Rule } from "../rule.ts";
import type { SimulatedAdvice } from "../threeWayDiff/simulatedAdvice.ts";
import { acceptAdvice } from "../threeWayDiff/simulatedAdvice.ts";
import { conjugateSetForManagers } from "./conflictMessages.ts";

/**
 * Your edit of this field does not arrive. Mostly you removed it, and it stays because another field manager owns it.
 * After the next apply, only that manager owns it. That manager is a controller or unknown: a previous tool's fields
 * are `left-behind`, and those of an edit `edited-by-hand`. If you know what the manager is, [say
 * so](../configure.md#say-what-a-manager-is).
 *
 * The rule also notes what a person may have added, and the apply leaves: a field that a script or dashboard set under
 * its client library's name, and a key that was added by hand to an atomic map such as `nodeSelector`.
 *
 * Items of a list that was atomic when it was applied stay too: the list is recorded as a whole, so no apply removes
 * single items. A field can also stay because of its old name: the server copies `serviceAccountName` back from
 * `serviceAccount`. That is a warning, since the account and its rights stay. Writing `default` resets both.
 *
 * The server also keeps some values by itself. A Service keeps its `clusterIP`, even `None`, until you delete the
 * Service and create it again. That is information. An edit that does not arrive is otherwise a warning, and a field
 * that you have handed over to another manager is a hint, unless keeping it does harm. It is information if it is a
 * list or map that still has items of yours.
 *
 * What to do: nothing, if the other manager should set the field. To get rid of it, remove it from that manager's files
 * too. An item without a recorded manager has to be removed in the cluster. An addition by a person is either written
 * into the file, or removed in the cluster with `kubectl edit`.
 */
export const keepsField: Rule = {
  code: "keeps-field",
  severity: "hint",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    const leftoverPaths = [...findLeftovers(snapshot), ...listCopiedRemovals(snapshot)].map(({ path }) => path);
    const droppedFields = findDroppedExceptRekeyed(snapshot);
    const keptFields = droppedFields.keptByOtherOwners.filter(
      ({ path }) => !leftoverPaths.some((leftoverPath) => pathsOverlap(leftoverPath, path)),
    );
    for (const group of groupByExistingAncestor(snapshot, keptFields))
      report(describeFieldsKeptByOthers(snapshot, group));
    for (const { path, live, sourceField } of droppedFields.defaultedFromSibling) {
      const detail = `delete ${formatShortFieldPath(path)} (live ${formatShortValue(live)}): the server copies it back from its old name, ${sourceField}`;
      const rows = findRowsOf(snapshot, [{ path }, { path: [...path.slice(0, -1), field(sourceField)] }]);
      report({
        path,
        rows,
        verdict: "keeps",
        detail,
        severity: "warning",
        simulateAdvice: () => simulateDefaultAccount(snapshot, path),
      });
    }
    for (const finding of describeUnownedListItems(snapshot)) report(finding);
  },
};

function simulateDefaultAccount(snapshot: Snapshot, path: FieldPath): SimulatedAdvice | undefined {
  const { object, kind } = snapshot;
  const parentKeys = toKeyPath(object.value, path.slice(0, -1), kind.type);
  const value = parentKeys && withValueAtKeyPath(object.value, [...parentKeys, "serviceAccountName"], "default");
  const after = value === undefined ? undefined : { ...snapshot, object: { ...object, value } };
  const fields = ["serviceAccountName", "serviceAccount"].map((name) => ({
    path: [...path.slice(0, -1), field(name)],
  }));
  return acceptAdvice(snapshot, after, fields, { advice: 'Write "default" to reset it' });
}

function describeFieldsKeptByOthers(snapshot: Snapshot, group: NonEmptyArray<FieldKeptByOtherOwners>): RowFinding {
  const [{ live }] = group;
  const managers = [...new Set(group.flatMap((field) => field.remainingOwners))];
  const ownerNames = formatOwnerNames(snapshot, managers);
  const detail = `delete ${describeFieldGroup(group, live)}: ${ownerNames} ${conjugateSetForManagers(snapshot, managers)} ${pluralize(group.length, "it", "them")} too`;
  return { ...locateFieldGroup(snapshot, group), verdict: "keeps", detail, managers };
}

/**
 * Reports the items of a live list that the manifest lacks and that no manager owns. Only lists that have items in the
 * manifest are checked. The applier's entry owns such a list itself but none of its items, because the list was atomic
 * or empty when it was applied. So no apply removes these items.
 */
function describeUnownedListItems(snapshot: Snapshot): readonly RowFinding[] {
  const { kind, object } = snapshot;
  const applierEntry = findAppliersManagedFieldsEntry(snapshot);
  if (applierEntry?.operation !== "Apply" || isPartialManifest(snapshot)) return [];
  const isOwnedAsWhole = (path: FieldPath): boolean =>
    has(applierEntry.fields, path) && subsetAt(applierEntry.fields, path) === undefined;
  const isInSuchList = ({ path }: DiffRow): boolean =>
    path.some((element, index) => element.kind !== "field" && isOwnedAsWhole(path.slice(0, index)));
  const rows = listOmittedRows(snapshot).filter(
    (row) => row.holders.length === 0 && !row.isChanged && isInSuchList(row) && !isRowInDoubt(snapshot, row),
  );
  const items = joinRows(snapshot, rows).filter(
    ({ path }) => path.at(-1)?.kind !== "field" && hasChildren(valueAtPath(object.value, path.slice(0, -1), kind.type)),
  );
  return groupByExistingAncestor(snapshot, items).map((group) => ({
    ...locateFieldGroup(snapshot, group),
    verdict: "keeps",
    detail: `delete ${formatFieldPaths(group)}: the last apply set ${formatShortFieldPath(group[0].path.slice(0, -1))} as a whole, and no apply removes its items now`,
    managers: [applierEntry],
  }));
}
