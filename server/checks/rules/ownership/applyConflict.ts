import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { type FieldSet, fieldSetFromPaths, has, hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listSnapshotsPerApplier } from "../../../../shared/ownership/owners/appliers/inferApplier.ts";
import { beforeFirstApplyManager } from "../../../../shared/ownership/owners/managerTable.ts";
import { isSelfConflict } from "../../../../shared/ownership/owners/owners.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../../shared/ownership/prediction/fields/injectedFields.ts";
import { findAuthorship, includesTheirChanges } from "../../../../shared/ownership/prediction/history/authorship.ts";
import { listFieldHunks } from "../../../../shared/ownership/prediction/history/fieldHunks.ts";
import { attributeCollectionChanges } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/ledger/rows.ts";
import { getShownSentValue } from "../../../../shared/ownership/prediction/placeholderValues.ts";
import { type FieldConflict, predict } from "../../../../shared/ownership/prediction/predict.ts";
import {
  describeDroppedItemFields,
  describeItemsOrKeys,
  explainEquivalentValues,
  formatLiveAndFileValues,
  listLiveOnlyFields,
} from "../../../../shared/ownership/wording/changeText.ts";
import { describeDifferingLines } from "../../../../shared/ownership/wording/hunkText.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
  getServerSideFailureVerdict,
  withVerbSet,
} from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { isKeptHotfix } from "../retirement/disownFields.ts";
import { isRetirable } from "../retirement/planRetirement.ts";
import type { RowFinding, Rule, RuleFinding } from "../rule.ts";

/**
 * Another field manager owns this field with a different value. Without force, the API server rejects the whole object
 * with a 409.
 *
 * Reported only where the manifest is applied server-side and without force: plain `kubectl apply` and Flux don't fail
 * on this. An atomic list or map counts as one field: a change of one item replaces all of it.
 *
 * If it is [not known who applies the file](../configure.md#say-who-applies-a-file), and each likely tool would either
 * fail on the field or overwrite it, this is a warning.
 *
 * If the other manager is a tool that used to deploy this object, [remove that
 * manager](../field-still-there.md#2-remove-the-old-manager) with the finding's command. That ends all conflicts with
 * it, while force takes only the fields that change now.
 *
 * A first install by Helm 4 also applies the chart's `crds/`, and conflicts with whoever installed another version of
 * them. Apply them yourself, and install with `--skip-crds`. To have Flux upgrade a chart's CRDs, set
 * `upgrade.crds: CreateReplace` in the HelmRelease.
 *
 * Writing the live value does not end the other manager's ownership, so your next change of the field conflicts again.
 * After an edit by hand, Take theirs therefore ends with a command that makes the field yours again. If you skip it,
 * that next conflict offers it once more.
 *
 * A field that a controller keeps writing is best left to it. Whether you, they or both changed the field is [worked
 * out from what was last applied](../concepts.md#glossary). Where that does not decide, the finding states the choices
 * and recommends none.
 *
 * Nothing is left to choose if the file already has all of the other manager's changes to a list or text: force once.
 *
 * "The HPA" is read from managedFields, and its entry outlives it. If you have deleted it, keep the field and
 * force once.
 *
 * What to do: run `kubectl ownership resolve`, or take a quick fix. You can keep your value by force, take the live
 * one, merge a list, or leave the field to the other manager. Force is not advised while it would overwrite an injected
 * value or a Secret's.
 */
export const applyConflict: Rule = {
  code: "apply-conflict",
  severity: "error",
  check(snapshot, { conflicts }, report) {
    reportUnavoidableConflicts(snapshot, report);
    for (const conflict of conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers)))
      report({
        ...locateConflict(snapshot, conflict),
        verdict: getServerSideFailureVerdict(snapshot),
        detail: describeConflict(snapshot, conflict),
        briefDetail: describeConflictBriefly(snapshot, conflict),
      });
  },
};

/**
 * If the applier is unknown, reports the fields that cause a problem with every likely tool: some tools fail with a
 * conflict, and the rest overwrite the other manager's value. If all tools fail on a field,
 * `findFindingsForEveryManager` reports that field instead.
 */
function reportUnavoidableConflicts(snapshot: Snapshot, report: (finding: RuleFinding) => void): void {
  const snapshots = listSnapshotsPerApplier(snapshot);
  const failingSnapshot = snapshots.find((candidate) => listForeignConflicts(candidate).length > 0);
  if (failingSnapshot === undefined) return;
  const toPaths = (fields: readonly FieldConflict[]): FieldSet => fieldSetFromPaths(fields.map(({ path }) => path));
  const effects = snapshots.map((candidate) => ({
    refused: toPaths(listForeignConflicts(candidate)),
    overwritten: toPaths(listOverwrittenFields(candidate)),
  }));
  for (const conflict of listForeignConflicts(failingSnapshot)) {
    const passingEffects = effects.filter(({ refused }) => !has(refused, conflict.path));
    if (
      passingEffects.length === 0 ||
      !passingEffects.every(({ overwritten }) => hasAtOrBelow(overwritten, conflict.path))
    )
      continue;
    report({
      ...locateConflict(snapshot, conflict),
      severity: "warning",
      verdict: "failsIf",
      detail: `with --server-side, or else overwrite another manager's value: ${describeConflict(failingSnapshot, conflict)}`,
      missingInput: "applier" as const,
    });
  }
}

function listForeignConflicts(snapshot: Snapshot): readonly FieldConflict[] {
  return predict(snapshot).conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers));
}

/** Builds the properties that all findings about a conflict or an overwrite share. */
export function locateConflict(
  snapshot: Snapshot,
  conflict: FieldConflict,
): Pick<RowFinding, "path" | "managers" | "certainty" | "rows"> {
  return {
    rows: findRowsOf(snapshot, [conflict]),
    path: conflict.path,
    managers: conflict.managers,
    certainty: conflict.certainty,
  };
}

function formatConflictingValues(snapshot: Snapshot, conflict: FieldConflict): string {
  const { live, sent } = conflict;
  const areTexts = isMultiLineText(live) && isMultiLineText(sent);
  const differingLines = areTexts ? describeDifferingLines(listFieldHunks(snapshot, conflict)) : undefined;
  return differingLines ?? formatLiveAndFileValues(live, getShownSentValue(snapshot, conflict.path, sent));
}

/** Describes a conflict, such as "the HPA sets replicas (live 5, file 3)". */
export function describeConflict(
  snapshot: Snapshot,
  conflict: FieldConflict,
  fieldName: string = formatShortFieldPath(conflict.path),
  valuesText: string = formatConflictingValues(snapshot, conflict),
): string {
  const { path, managers, live, sent } = conflict;
  const ownerNames = formatOwnerNames(snapshot, managers);
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return `${ownerNames} fills in ${fieldName}`;
  // For many fields the API server does not store a Go zero value (`0`, `false`, `""`). Sending a zero value then looks
  // like a change to a field that the live object lacks.
  if (live === undefined && sent !== undefined && !sent)
    return `${withVerbSet(ownerNames)} ${fieldName} too, but ${formatShortValue(sent)} is stored as nothing and looks changed`;
  if (includesTheirChanges(snapshot, conflict))
    return `${withVerbSet(ownerNames)} ${fieldName} as a whole, and the file has all of their changes`;
  const itemDiff = attributeCollectionChanges(snapshot, conflict);
  const equivalence = explainEquivalentValues(snapshot, conflict)?.detail;
  if (equivalence !== undefined)
    return itemDiff === undefined ? equivalence : `${equivalence}, and ${withVerbSet(ownerNames)} it`;
  if (isKeptHotfix(snapshot, conflict)) return `${describeEditOfKeptHotfix(fieldName, ownerNames)} (${valuesText})`;
  if (itemDiff === undefined) {
    if (managers.every(({ manager }) => manager === beforeFirstApplyManager))
      return `no field manager is recorded for ${fieldName} (${valuesText})`;
    return isManualEdit(snapshot, managers)
      ? `${fieldName} was changed in the cluster with ${ownerNames} (${valuesText})`
      : `${ownerNames} ${conjugateSetForManagers(snapshot, managers)} ${fieldName} (${valuesText})`;
  }
  const { lacks, addedNames, removedNames, changeDescriptions, isProven } = itemDiff;
  const { changedBy, hasOwnEdit } = findAuthorship(snapshot, conflict);
  const droppedFieldPhrases = describeDroppedItemFields(snapshot, path, itemDiff);
  if (!hasOwnEdit && droppedFieldPhrases.length > 0 && listLiveOnlyFields(conflict) !== undefined)
    return `${ownerNames} only added fields to your ${fieldName}: the file ${formatList(droppedFieldPhrases)}`;
  // If only the file has an item and the user did not add it, the other manager probably removed it. Do not say that
  // the file adds it.
  const isOnlyInFile = addedNames.length > 0 && lacks.length + removedNames.length + changeDescriptions.length === 0;
  if (
    isOnlyInFile &&
    !hasOwnEdit &&
    (changedBy === "them" || !managers.every((owner) => isRetirable(snapshot, owner)))
  ) {
    const items = describeItemsOrKeys(itemDiff, addedNames);
    return changedBy === "them"
      ? `${ownerNames} removed ${items} from ${fieldName}`
      : `${withVerbSet(ownerNames)} ${fieldName} as a whole, and may have removed ${items}`;
  }
  const changePhrases: string[] = [];
  if (lacks.length > 0 && !isProven) changePhrases.push(`is missing ${describeItemsOrKeys(itemDiff, lacks)}`);
  if (removedNames.length > 0) changePhrases.push(`removes ${describeItemsOrKeys(itemDiff, removedNames)}`);
  if (addedNames.length > 0) changePhrases.push(`adds ${describeItemsOrKeys(itemDiff, addedNames)}`);
  if (changeDescriptions.length > 0) changePhrases.push(`changes ${describeItemsOrKeys(itemDiff, changeDescriptions)}`);
  changePhrases.push(...droppedFieldPhrases);
  const summary =
    lacks.length === 0 || !isProven
      ? `${withVerbSet(ownerNames)} ${fieldName} as a whole`
      : `${fieldName} is missing ${describeItemsOrKeys(itemDiff, lacks)}, which ${ownerNames} added`;
  if (changePhrases.length > 0) return `${summary}, and the file ${formatList(changePhrases)}`;
  if (lacks.length > 0) return summary;
  return itemDiff.isReordered
    ? `${summary}, and the file has its items in another order`
    : `${summary} (${valuesText})`;
}

/** Says who changed the field. Undefined if the conflict has a cause that its diff lines do not show. */
function describeConflictBriefly(snapshot: Snapshot, conflict: FieldConflict): string | undefined {
  const { path, managers, live, sent } = conflict;
  if (live === undefined || isFilledByClusterIfOmitted(snapshot, path, managers)) return undefined;
  if (includesTheirChanges(snapshot, conflict) || explainEquivalentValues(snapshot, conflict)) return undefined;
  const ownerNames = formatOwnerNames(snapshot, managers);
  const fieldName = formatShortFieldPath(path);
  if (managers.every(({ manager }) => manager === beforeFirstApplyManager))
    return `no field manager is recorded for ${fieldName}`;
  if (isKeptHotfix(snapshot, conflict)) return describeEditOfKeptHotfix(fieldName, ownerNames);
  if (findAuthorship(snapshot, conflict).changedBy === "me") return `you changed ${fieldName}, owned by ${ownerNames}`;
  if (isManualEdit(snapshot, managers)) return `${ownerNames} changed ${fieldName}`;
  return `${ownerNames} ${conjugateSetForManagers(snapshot, managers)} ${fieldName}${isCollection(sent) ? " as a whole" : ""}`;
}

function describeEditOfKeptHotfix(fieldName: string, ownerNames: string): string {
  return `you changed ${fieldName}, which is still shared with ${ownerNames}, whose value you also applied`;
}

/** Chooses the tense: "sets" for a manager that will write the field again, otherwise "set". */
export function conjugateSetForManagers(snapshot: Snapshot, managers: readonly ManagedFieldsEntry[]): string {
  return managers.length === 1 &&
    managers.every((owner) => !["hand", "library", "nobody"].includes(classifyManager(snapshot, owner).kind))
    ? "sets"
    : "set";
}
