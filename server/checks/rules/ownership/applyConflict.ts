import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { field, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow, iteratePaths } from "../../../../shared/fieldpath/set.ts";
import { isList, isMap } from "../../../../shared/fieldpath/value.ts";
import { includesAutoscaler } from "../../../../shared/ownership/controllers.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/fields/excludedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../../shared/ownership/fields/injectedFields.ts";
import { type Advice, adviseFieldRemoval } from "../../../../shared/ownership/finding.ts";
import { getTypicalKind } from "../../../../shared/ownership/managers.ts";
import { attributeCollectionChanges, isEditedByUser } from "../../../../shared/ownership/mergeBase.ts";
import { computeAppliedLeafFields, isAppliersSecondaryEntry, isApplyEntryOf, isSelfConflict } from "../../../../shared/ownership/owners.ts";
import type { FieldConflict } from "../../../../shared/ownership/predict.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import {
  describeDroppedItemFields,
  describeItemsOrKeys,
  explainEquivalentValues,
  formatLiveAndFileValues,
} from "../../../../shared/ownership/text/changeText.ts";
import { findInvalidFields } from "../../../../shared/ownership/validation/invalidFields.ts";
import {
  capitalize,
  formatList,
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
  getServerSideFailureVerdict,
  pluralize,
} from "../../../../shared/ownership/words.ts";
import { adviseLeavingToController } from "../advice/controllers.ts";
import { adviseForce, adviseOnManualEdit, describeForceDamage, isInjectedValue } from "../advice/force.ts";
import { adviseInstallOnly } from "../advice/installOnly.ts";
import { advisePlatformOptOut } from "../advice/platforms.ts";
import { isSecretData } from "../advice/secrets.ts";
import { getForceOption } from "../advice/tool.ts";
import { planConflictRetirement } from "../retirement/conflictAdvice.ts";
import { isAnonymous, isRetirable } from "../retirement/planRetirement.ts";
import { adviseRetirement } from "../retirement/retirementText.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * Another field manager owns this field with a different value. Without force, the API server rejects the whole object with a 409.
 *
 * Reported only where the manifest is applied server-side and without force: plain `kubectl apply` and Flux don't fail on this. An atomic
 * list or map counts as one field: a change of one item replaces all of it.
 *
 * If the other manager is a former deployer of this object, [retire it](../former-deployers.md) with the finding's command. That ends all
 * conflicts with it, while force takes only the fields that change now.
 *
 * A first install by Helm 4 also applies the chart's `crds/`, and conflicts with whoever installed another version of them. That is a
 * warning unless you pass `--server-side`, since Helm 3 skips them. Apply them yourself, and install with `--skip-crds`.
 *
 * Writing the live value does not end the other manager's ownership, so your next change of the field conflicts again.
 *
 * A field that a controller writes is best left to it. If you have just edited that field, the finding and its quick fix say that leaving it
 * drops your edit. That is known from Helm's release, the last-applied annotation or, for a plain manifest, the last commit. An operator
 * that only fills in its own custom resource accepts a forced value.
 *
 * "The autoscaler" is read from managedFields, and its entry outlives it. If you have deleted it, keep the field and force once.
 *
 * What to do: remove the field from the file, write the live value, or apply with force to get the file's value. If both you and
 * the other manager changed a list, merge them with the quick fix and force once. Force is not advised while it would overwrite an injected value.
 */
export const applyConflict: Rule = {
  code: "apply-conflict",
  severity: "error",
  check(snapshot, { conflicts }, report) {
    for (const conflict of conflicts.filter(({ managers }) => !isSelfConflict(snapshot, managers)))
      report({
        ...locateConflict(conflict),
        verdict: getServerSideFailureVerdict(snapshot),
        detail: describeConflict(snapshot, conflict),
        advise: () => ({
          ...(adviseSafeResolution(snapshot, conflict) ?? adviseAcceptOrForce(snapshot, conflict)),
          forceDamage: describeForceDamage(snapshot, conflict),
        }),
      });
  },
};

/** What all findings about a conflict or an overwrite have in common. */
export function locateConflict(conflict: FieldConflict): Pick<RuleFinding, "path" | "managers" | "certainty" | "related"> {
  return { path: conflict.path, managers: conflict.managers, certainty: conflict.certainty, related: locateChangedItems(conflict) };
}

/** Describes a conflict, such as "the autoscaler sets replicas (live 5, file 3)". */
export function describeConflict(
  snapshot: Snapshot,
  conflict: FieldConflict,
  fieldName: string = formatShortFieldPath(conflict.path),
  valuesText: string = formatLiveAndFileValues(conflict.live, conflict.sent),
): string {
  const { path, managers, live, sent } = conflict;
  const ownerNames = formatOwnerNames(snapshot, managers);
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return `${ownerNames} fills in ${fieldName}`;
  // The API server omits a Go zero value from many fields.
  if (live === undefined && sent !== undefined && !sent)
    return `${ownerNames} set ${fieldName} too, but ${formatShortValue(sent)} is stored as nothing and looks changed`;
  const itemDiff = attributeCollectionChanges(snapshot, conflict);
  const equivalence = explainEquivalentValues(snapshot, conflict)?.detail;
  if (equivalence !== undefined) return itemDiff === undefined ? equivalence : `${equivalence}, and ${ownerNames} set it`;
  if (itemDiff === undefined) {
    if (managers.every(({ manager }) => manager === beforeFirstApplyManager))
      return `no field manager is recorded for ${fieldName} (${valuesText})`;
    return isManualEdit(snapshot, managers)
      ? `${fieldName} was changed in the cluster with ${ownerNames} (${valuesText})`
      : `${ownerNames} ${conjugateSetForManagers(snapshot, managers)} ${fieldName} (${valuesText})`;
  }
  const { lacks, addedNames, removedNames, changeDescriptions, isProven } = itemDiff;
  const changePhrases = [
    ...(lacks.length > 0 && !isProven ? [`is missing ${describeItemsOrKeys(itemDiff, lacks)}`] : []),
    ...(removedNames.length > 0 ? [`removes ${describeItemsOrKeys(itemDiff, removedNames)}`] : []),
    ...(addedNames.length > 0 ? [`adds ${describeItemsOrKeys(itemDiff, addedNames)}`] : []),
    ...(changeDescriptions.length > 0 ? [`changes ${describeItemsOrKeys(itemDiff, changeDescriptions)}`] : []),
    ...describeDroppedItemFields(snapshot, path, itemDiff),
  ];
  const summary =
    lacks.length === 0 || !isProven
      ? `${ownerNames} set ${fieldName} as a whole`
      : `${fieldName} is missing ${describeItemsOrKeys(itemDiff, lacks)}, which ${ownerNames} added`;
  if (changePhrases.length > 0) return `${summary}, and the file ${formatList(changePhrases)}`;
  if (lacks.length > 0) return summary;
  return itemDiff.isReordered ? `${summary}, and the file has its items in another order` : `${summary} (${valuesText})`;
}

/** The manager name that the server gives to fields that existed before it tracked managedFields. */
const beforeFirstApplyManager = "before-first-apply";

/** Chooses the tense: "sets" for a manager that will write the field again, otherwise "set". */
export function conjugateSetForManagers(snapshot: Snapshot, managers: readonly ManagedFieldsEntry[]): string {
  return managers.length === 1 && managers.every((owner) => !["hand", "library", "nobody"].includes(classifyManager(snapshot, owner).kind))
    ? "sets"
    : "set";
}

/** Up to five related locations for the file's changes inside an atomic list or map. */
function locateChangedItems({ path, live, sent }: FieldConflict): NonNullable<RuleFinding["related"]> {
  if (isList(sent) && isList(live)) {
    const addedItems = [...sent.entries()].filter(([, item]) => !live.some((liveItem) => equalValues(liveItem, item)));
    return addedItems
      .slice(0, 5)
      .map(([index]) => ({ path: [...path, { kind: "index", index }], message: "this item is new or differs from the cluster" }));
  }
  if (!isMap(sent) || !isMap(live)) return [];
  const changedKeyLocations = [...sent].flatMap(([key, value]) => {
    const liveValue = live.get(key);
    if (liveValue !== undefined && equalValues(liveValue, value)) return [];
    return [{ path: [...path, field(key)], message: liveValue === undefined ? "not in the cluster" : "another value in the cluster" }];
  });
  return changedKeyLocations.slice(0, 5);
}

/** The advice for a conflict, if there is a single safe resolution. */
export function adviseSafeResolution(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { path, managers } = conflict;
  const { applier } = snapshot;
  if (!applier.decided) return undefined;
  if (findInvalidFields(snapshot).some((invalidField) => isAtOrBelow(invalidField.path, path)))
    return {
      advice: `${isSecretData(snapshot, path) ? "Leave the field out" : "Use the live value"}: the server rejects the file's value even with force`,
    };
  if (findExclusiveFieldPairs(snapshot).some((exclusion) => isAtOrBelow(exclusion.path, path)))
    return { advice: "Make this change with kubectl edit first: force would leave a field that it excludes" };
  if (isAtOrBelow(path, [field("status")])) return adviseFieldRemoval(": controllers write it", "status from the file");
  const optOutAdvice = advisePlatformOptOut(snapshot, managers);
  if (optOutAdvice !== undefined) return optOutAdvice;
  const installOnlyAdvice = adviseInstallOnly(snapshot, conflict);
  if (installOnlyAdvice !== undefined) return installOnlyAdvice;
  if (managers.some((owner) => isAppliersSecondaryEntry(snapshot, owner))) {
    const resolution = adviseAcceptOrForce(snapshot, conflict);
    return { ...resolution, advice: `An older managedFields entry of this file owns it too. ${resolution.advice}` };
  }
  if (isInjectedValue(snapshot, conflict)) return adviseFieldRemoval();
  const equivalenceAdvice = explainEquivalentValues(snapshot, conflict)?.advice;
  if (equivalenceAdvice !== undefined) return { advice: equivalenceAdvice };
  const forceOption = getForceOption(snapshot);
  const retirementAdvice = adviseRetiringOwners(snapshot, conflict);
  if (retirementAdvice !== undefined) return retirementAdvice;
  const areOwnersAnonymous = managers.every((owner) => isAnonymous(snapshot, owner));
  if (areOwnersAnonymous && forceOption !== undefined) return adviseForce(`Force this apply once (${forceOption})`);
  return adviseLeavingToController(snapshot, conflict);
}

/** Force takes only the fields that change now, so against a former deployer it leaves the next conflict and all leftovers. */
function adviseRetiringOwners(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { applier } = snapshot;
  const { managers } = conflict;
  const retirement = managers.every((owner) => isRetirable(snapshot, owner)) ? planConflictRetirement(snapshot, conflict) : undefined;
  const cure = retirement && adviseRetirement(snapshot, retirement);
  const [owner, otherOwner] = managers;
  if (!applier.decided || owner === undefined || otherOwner !== undefined || !wasAppliedByOtherDeployer(snapshot, owner))
    return cure && { ...cure, advice: `${cure.advice}. Force would settle only this apply` };
  const sameNameAdvice = `This file was applied as ${owner.manager} before, and never as ${applier.manager}: apply it as ${owner.manager}`;
  return { ...cure, advice: cure === undefined ? sameNameAdvice : `${sameNameAdvice}, unless you mean to move it. ${cure.advice}` };
}

/** The option that forces the apply; undefined against an autoscaler, which would write the field again. */
export function getForceOptionUnlessAutoscaled(snapshot: Snapshot, { managers }: FieldConflict): string | undefined {
  return includesAutoscaler(snapshot, managers) ? undefined : getForceOption(snapshot);
}

/** Advises using the live value or forcing, since only the user knows which value is right. */
function adviseAcceptOrForce(snapshot: Snapshot, conflict: FieldConflict): Advice {
  const { live } = conflict;
  const forceOption = getForceOptionUnlessAutoscaled(snapshot, conflict);
  const itemDiff = attributeCollectionChanges(snapshot, conflict);
  // Copying the live items into the manifest does not resolve the conflict if the user changed it too.
  if (
    itemDiff !== undefined &&
    (itemDiff.addedNames.length + itemDiff.removedNames.length > 0 || isEditedByUser(snapshot, conflict.path))
  ) {
    const forcedApply = `apply once with ${forceOption ?? "force"}`;
    if (itemDiff.lacks.length === 0) return adviseForce(`To keep your change, ${forcedApply}`);
    const additions =
      itemDiff.removedNames.length > 0
        ? `${describeItemsOrKeys(itemDiff, itemDiff.lacks)} if you want to keep ${pluralize(itemDiff.lacks.length, "it", "them")}`
        : `the missing ${itemDiff.noun}s that you want to keep`;
    return adviseForce(`Add ${additions}, then ${forcedApply}`);
  }
  const acceptance = live === undefined || isSecretData(snapshot, conflict.path) ? "leave the field out" : "use the live value";
  const advice = capitalize(acceptance);
  if (forceOption === undefined) return { advice };
  return adviseForce(
    isManualEdit(snapshot, conflict.managers)
      ? adviseOnManualEdit(forceOption, acceptance)
      : `${advice}, or overwrite it with ${forceOption}`,
    advice,
  );
}

/** Whether a known tool applied this same file, and the applier, whose unknown name may be that tool's new one, never has. */
function wasAppliedByOtherDeployer(snapshot: Snapshot, owner: ManagedFieldsEntry): boolean {
  const { applier, live, object, kind } = snapshot;
  const isDeployer = ["release", "deployer"].includes(getTypicalKind(owner));
  if (owner.operation !== "Apply" || !isDeployer || live.state !== "live") return false;
  // That deployer sent its own rendering, and taking its name would not make a chart's objects part of its state.
  if (snapshot.rendered !== undefined) return false;
  if (!applier.decided || getTypicalKind({ ...owner, manager: applier.manager }) !== "program") return false;
  if (live.live.managedFields.some((entry) => isApplyEntryOf(applier.manager, entry))) return false;
  return [...iteratePaths(computeAppliedLeafFields([object.value], kind))].every((path) => hasAtOrBelow(owner.fields, path));
}
