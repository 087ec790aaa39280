import { pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { difference, hasAtOrBelow, iteratePaths, leaves } from "../../../../shared/fieldpath/set.ts";
import { isList } from "../../../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { findCopiedLeftovers } from "../../../../shared/ownership/prediction/fields/copiedFields.ts";
import {
  type FieldKeptByOtherOwners,
  findDroppedExceptRekeyed,
  isPartialManifest,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findLeftovers } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { listRemovedSharedLeftovers } from "../../../../shared/ownership/prediction/fields/sharedLeftovers.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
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
import { getListItemType, resolveSchemaType } from "../../../../shared/schema/resolve.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { computeFieldSet } from "../../../../shared/typed/toFieldSet.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import type { Rule, RuleFinding } from "../rule.ts";
import { conjugateSetForManagers } from "./applyConflict.ts";

/**
 * You removed this field from the file, but it stays in the live object because another field manager also owns it.
 * After the next apply, only that manager owns it. That manager is a controller or unknown: a former deployer's fields
 * are `left-behind`, and those of an edit `edited-by-hand`. If you know what the manager is, [give it a
 * role](../former-deployers.md#roles).
 *
 * Items of a list that was atomic when it was applied stay too: the list is recorded as a whole, so no apply removes
 * single items. A field can also stay because of its old name: the server copies `serviceAccountName` back from
 * `serviceAccount`. That is a warning, since the account and its rights stay. Writing `default` resets both.
 *
 * What to do: nothing, if the other manager should set the field. To get rid of it, remove it from that manager's files
 * too. An item without a recorded manager has to be removed in the cluster.
 */
export const keepsField: Rule = {
  code: "keeps-field",
  severity: "hint",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    const leftoverPaths = [...findLeftovers(snapshot), ...findCopiedLeftovers(snapshot)].map(({ path }) => path);
    const droppedFields = findDroppedExceptRekeyed(snapshot);
    const sharedLeftovers = listRemovedSharedLeftovers(snapshot).filter(
      ({ path }) => !droppedFields.keptByOtherOwners.some((kept) => pathsOverlap(kept.path, path)),
    );
    const keptFields = [...droppedFields.keptByOtherOwners, ...sharedLeftovers].filter(
      ({ path }) => !leftoverPaths.some((leftoverPath) => pathsOverlap(leftoverPath, path)),
    );
    for (const group of groupByExistingAncestor(snapshot, keptFields))
      report(describeFieldsKeptByOthers(snapshot, group));
    for (const { path, live, sourceField } of droppedFields.defaultedFromSibling) {
      const detail = `delete ${formatShortFieldPath(path)} (live ${formatShortValue(live)}): the server copies it back from its old name, ${sourceField}`;
      report({ path, verdict: "keeps", detail, advice: 'Write "default" to reset it', severity: "warning" });
    }
    for (const finding of describeUnownedListItems(snapshot)) report(finding);
  },
};

function describeFieldsKeptByOthers(snapshot: Snapshot, group: NonEmptyArray<FieldKeptByOtherOwners>): RuleFinding {
  const [{ path, live }] = group;
  const managers = [...new Set(group.flatMap((field) => field.remainingOwners))];
  const ownerNames = formatOwnerNames(snapshot, managers);
  const detail = `delete ${describeFieldGroup(group, live)}: ${ownerNames} ${conjugateSetForManagers(snapshot, managers)} ${pluralize(group.length, "it", "them")} too`;
  const fields = group.map((field) => field.path);
  return { path, ...(fields.length > 1 && { fields }), verdict: "keeps", detail, managers };
}

/**
 * Reports the items of a live list that the manifest lacks and that no manager owns. Only lists that have items in the
 * manifest are checked. The applier's entry owns such a list itself but none of its items, because the list was atomic
 * or empty when it was applied. So no apply removes these items.
 */
function describeUnownedListItems(snapshot: Snapshot): readonly RuleFinding[] {
  const { applier, kind, live, object, duplicates } = snapshot;
  if (duplicates !== undefined || kind.schemaSource === "deduced" || !applier.decided || live.state !== "live")
    return [];
  const applierEntry = live.live.managedFields.find(
    (entry) => isApplyEntryOf(applier.manager, entry) && entry.apiVersion === object.apiVersion,
  );
  if (applierEntry === undefined || predict(snapshot).result === undefined || isPartialManifest(snapshot)) return [];
  const manifestFields = computeFieldSet(object.value, kind.type);
  return [...iteratePaths(leaves(difference(applierEntry.fields, manifestFields)))].flatMap((listPath) => {
    const type = typeAtPath(kind.type, listPath);
    const listSchema = type && resolveSchemaType(type)?.list;
    const liveList = valueAtPath(live.live.object, listPath, kind.type);
    const manifestList = valueAtPath(object.value, listPath, kind.type);
    if (type === undefined || listSchema?.relationship !== "associative" || getListItemType(type) === undefined)
      return [];
    if (
      !isList(liveList) ||
      !isList(manifestList) ||
      manifestList.length === 0 ||
      hasPlaceholderAtOrBelow(object, listPath, kind.type)
    )
      return [];
    const claimedFieldSets = [manifestFields, ...live.live.managedFields.map(({ fields }) => fields)];
    const items = listValueChildren(liveList, type)
      .filter(({ element }) => element.kind !== "index")
      .map(({ element }) => ({ path: [...listPath, element] }))
      .filter(({ path }) => !claimedFieldSets.some((fieldSet) => hasAtOrBelow(fieldSet, path)));
    if (items[0] === undefined) return [];
    const detail = `delete ${formatFieldPaths(items)}: the last apply set ${formatShortFieldPath(listPath)} as a whole, and no apply removes its items now`;
    return { path: items[0].path, verdict: "keeps", detail, managers: [applierEntry] };
  });
}
