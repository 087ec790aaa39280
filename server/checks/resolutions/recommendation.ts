/**
 * Recommends one of a dispute's resolutions by who changed the field and by the other manager's behavior.
 * Invariants: nothing is recommended unless the evidence decides. No recommendation loses an edit of the user's,
 * overwrites a Secret's value, deletes a claim or may widen access.
 */

import { serializeManagerIdentity } from "../../../shared/apply/managedFields.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { endsInMergeKey, equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { iteratePaths, leaves } from "../../../shared/fieldpath/set.ts";
import { hasChildren, isTruthy } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import { hasItemsToKeep, includesAutoscaler } from "../../../shared/ownership/consequences/controllers.ts";
import { predictStateAfter } from "../../../shared/ownership/consequences/stateAfter.ts";
import { differsOnlyInNotation, findNotationDifferences } from "../../../shared/ownership/model/compareValues.ts";
import { replicasPath } from "../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isSelfConflict } from "../../../shared/ownership/owners/owners.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { listOverwrittenFields } from "../../../shared/ownership/prediction/contestedFields.ts";
import {
  endsInjection,
  isCaBundle,
  isInjectedCertificate,
} from "../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { findCurrentEntry, isNewerThanLastApply } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { includesTheirChanges } from "../../../shared/ownership/prediction/history/authorship.ts";
import { mayHaveUnappliedEdit } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { hasUnpassedPatch, hasUntestedPatch } from "../../../shared/ownership/prediction/patchedFields.ts";
import { isBuiltInKind } from "../../../shared/schema/bundled.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { areChartCrdInstallers } from "../rules/advice/chartCrds.ts";
import { hasInstanceKey } from "../rules/advice/filledFields.ts";
import { describeForceDamage, isInjectedValue } from "../rules/advice/force.ts";
import { isWebhookFailurePolicy } from "../rules/advice/installOnly.ts";
import { advisePlatformOptOut } from "../rules/advice/platforms.ts";
import { isSecretData } from "../rules/advice/secrets.ts";
import { isKeptHotfix } from "../rules/retirement/disownFields.ts";
import { isAnonymous } from "../rules/retirement/planRetirement.ts";
import { findChangedKey } from "../rules/validity/changedKeys.ts";
import { findAdoption } from "./adoption.ts";
import { excludesOwnEdit } from "./coupledFields.ts";
import { failsDiffCheckUntried } from "./diffCheck.ts";
import { dropsOwnEdit, mergesOnlyNotation, onlyAddsTo } from "./dispute.ts";
import type { Dispute, HarmlessForce } from "./model.ts";
import { findForceObstacle, findFormerManagerName, listProposals } from "./proposals.ts";
import { needsSecretKeyInFile } from "./secretPlaceholders.ts";
import { withApplyOptions } from "./steps.ts";
import { mayWidenAccess } from "./widerAccess.ts";

/** The reasons not to recommend an intent that suits the dispute. The user can still choose it. */
const vetoes: readonly ((dispute: Dispute, intent: Intent) => boolean)[] = [
  doesDamage,
  blocksOwnEdit,
  losesSecretValue,
  blocksRequests,
  changesArrangement,
  isLastResort,
  mayWidenAccess,
  failsDiffCheckUntried,
];

/**
 * Returns the intent to recommend for a dispute, among those that are available and do no damage. Undefined if the
 * evidence does not decide, so that the user must choose.
 */
export function recommendIntent(dispute: Dispute, isAvailable: (intent: Intent) => boolean): Intent | undefined {
  const { snapshot, field } = dispute;
  if (dispute.possibleSnapshots || findAdoption(dispute)?.certainAdopter || hasUntestedPatch(snapshot, field.path))
    return undefined;
  if (hasUnpassedPatch(snapshot, field.path)) return isAvailable("take-theirs") ? "take-theirs" : undefined;
  const intents = listDecidedIntents(dispute);
  const lastingIntents: readonly Intent[] =
    intents[0] === "keep-mine" && needsTakeOver(dispute) ? ["take-over"] : intents;
  return lastingIntents.find((intent) => !vetoes.some((veto) => veto(dispute, intent)) && isAvailable(intent));
}

/** Whether a harmless force would end only this conflict, and the next edit of the object would bring another. */
function needsTakeOver(dispute: Dispute): boolean {
  if (findHarmlessForce(dispute) === undefined || !suitsTakeOver(dispute)) return false;
  const blockers = listBlockersOfNextEdit(dispute.snapshot);
  return dispute.field.managers.some((owner) => blockers.has(serializeManagerIdentity(owner)));
}

/** Nobody writes to an anonymous entry again. */
function suitsTakeOver(dispute: Dispute): boolean {
  return hasStoppedDeploying(dispute) || dispute.field.managers.every((owner) => isAnonymous(dispute.snapshot, owner));
}

/** The entries that still share a value of the file after a forced apply, so that an edit of it would conflict. */
const listBlockersOfNextEdit = memoize((snapshot: Snapshot): ReadonlySet<string> => {
  const { object, kind } = snapshot;
  const isEditable = (path: FieldPath): boolean =>
    !endsInMergeKey(path) && isTruthy(valueAtPath(object.value, path, kind.type));
  const entries = predictStateAfter(withApplyOptions(snapshot, [{ kind: "force" }]))?.managedFields ?? [];
  const blockers = entries.filter(({ fields }) => [...iteratePaths(leaves(fields))].some(isEditable));
  return new Set(blockers.map(serializeManagerIdentity));
});

/** Keeping a raised request, for example, leaves no valid way to apply the user's lower limit. */
function blocksOwnEdit(dispute: Dispute, intent: Intent): boolean {
  return (intent === "leave" || intent === "take-theirs") && excludesOwnEdit(dispute);
}

function losesSecretValue(dispute: Dispute, intent: Intent): boolean {
  return intent === "leave" && dispute.kind !== "extra" && needsSecretKeyInFile(dispute);
}

/**
 * Whether the tool would stop managing the object, or the chart would print the cluster's value. Only the user knows
 * whether that suits their later edits and their other clusters. Nobody edits the placeholder of a certificate.
 */
function changesArrangement(dispute: Dispute, intent: Intent): boolean {
  const leaving = intent === "leave" ? listProposals(dispute, intent)[0]?.leaving : undefined;
  if (leaving === "lookup") return !isInjectedCertificate(dispute.snapshot, dispute.field.path);
  return leaving === "object" || leaving === "create-only";
}

export function isLastResort(dispute: Dispute, intent: Intent): boolean {
  return listProposals(dispute, intent)[0]?.isLastResort === true;
}

/** A webhook that keeps `Fail` while the apply resets its certificate refuses all requests until that is injected again. */
function blocksRequests({ snapshot, field }: Dispute, intent: Intent): boolean {
  if (intent === "keep-mine" || !isWebhookFailurePolicy(snapshot, field.path)) return false;
  return listOverwrittenFields(snapshot).some(({ path }) => isInjectedCertificate(snapshot, path));
}

function doesDamage(dispute: Dispute, intent: Intent): boolean {
  const { snapshot, kind, field } = dispute;
  if (intent === "leave" || intent === "take-theirs" || kind === "extra" || differsOnlyInNotation(snapshot, field))
    return false;
  return isSecretData(snapshot, field.path) || describeForceDamage(snapshot, field) !== undefined;
}

/**
 * Lists the intents that suit the dispute, given who changed the field and how its other managers behave, best first.
 * Empty if the user must choose.
 */
function listDecidedIntents(dispute: Dispute): readonly Intent[] {
  const { snapshot, kind, field, authorship, behavior } = dispute;
  if (kind === "lost-item") return ["keep-mine"];
  if (kind === "changed-key") {
    const path = findChangedKey(snapshot, field.path)?.liveItem.path;
    return path !== undefined && isKeptHotfix(snapshot, { ...field, path }) ? ["keep-mine"] : [];
  }
  // The user has removed these fields, and their holder only copied them.
  if (dispute.leftovers[0]?.role === "copy") return ["keep-mine"];
  // The field in the way is a default that nobody has chosen.
  if (kind === "excluded" && field.managers.length === 0) return ["keep-mine"];
  // The user has taken a field out of the file, and a controller has replaced all that they had set in it.
  if (dispute.leftovers[0]?.outcome === "dropped")
    return behavior === "rewrites" && !dropsOwnEdit(dispute, "leave", false) ? ["leave"] : [];
  // The chart hands the field to an autoscaler in the upgrade that moves it to server-side apply.
  const isHandedToScaler = snapshot.scalerName !== undefined && equalPaths(field.path, replicasPath);
  if (dispute.leftovers[0]?.outcome === "adopted" && isHandedToScaler) return ["leave"];
  if (kind === "extra" || kind === "excluded") return hasStoppedDeploying(dispute) ? ["take-over"] : [];
  if (needsUsersJudgement(dispute)) return [];
  const harmlessForce = findHarmlessForce(dispute);
  if (harmlessForce === "ownEntry") return ["keep-mine", "take-over"];
  // To take an empty field out of the file is an edit that only the user makes. An applier would share the field again.
  if (differsInEmptyFields(dispute))
    return harmlessForce === "sameValue" && !isAppliedByOthers(dispute) ? ["keep-mine"] : [];
  if (harmlessForce === "sameValue")
    return mayRestoreSpelling(dispute) ? ["take-theirs", "keep-mine"] : ["keep-mine", "take-theirs"];
  if (differsOnlyInNotation(snapshot, field)) return ["take-theirs"];
  // The injector no longer writes this object, and the file has a certificate of its own.
  if (isCaBundle(snapshot.object.kind, field.path) && isTruthy(field.sent) && endsInjection(snapshot))
    return ["keep-mine"];
  // Applying a chart's CRDs by hand is how they are upgraded. It is no move to another tool, so nothing is taken over.
  const mayBeUpgrade = authorship.changedBy === "me" || authorship.changedBy === "unknown";
  if (kind === "conflict" && mayBeUpgrade && areChartCrdInstallers(snapshot, field.managers)) return ["keep-mine"];
  switch (authorship.changedBy) {
    case "me":
      if (behavior === "rewrites" && !hasChildren(field.sent)) return [];
      return suitsTakeOver(dispute) ? ["take-over", "keep-mine"] : ["keep-mine"];
    case "them":
      return listIntentsForTheirChange(dispute);
    case "both-apart":
      if (authorship.merged === undefined) return [];
      if (mergesOnlyNotation(dispute)) return ["merge", "keep-mine"];
      // If there is no merge proposal, one side already contains both changes. That side is the live object if its
      // value equals the merged value, and otherwise the file.
      if (listProposals(dispute, "merge").length > 0) return ["merge"];
      return [equalValues(authorship.merged, field.live ?? null) ? "take-theirs" : "keep-mine"];
    case "both-same":
      return [];
    case "unknown":
      if (hasStoppedDeploying(dispute)) return ["take-over", "keep-mine"];
      // A manager that keeps rewriting the field would replace any value in the file. So recommend leaving the field to
      // that manager, unless the user would lose an edit or their own list items.
      return behavior === "rewrites" && !mayDropOwnEdit(dispute) && !holdsOwnItems(dispute) ? ["leave"] : [];
  }
}

/**
 * Whether the conflict over a notation may return after force, so that only the live spelling holds. A manager that
 * applies its value again shares the field again. A custom resource is stored as it is sent, so a program's update with
 * its own spelling takes the field back.
 */
function mayRestoreSpelling(dispute: Dispute): boolean {
  const { snapshot, behavior } = dispute;
  return (
    isAppliedByOthers(dispute) || (behavior !== "hand" && behavior !== "former" && !isBuiltInKind(snapshot.object))
  );
}

function isAppliedByOthers({ field }: Dispute): boolean {
  return field.managers.some(({ operation }) => operation === "Apply");
}

function differsInEmptyFields({ snapshot, field }: Dispute): boolean {
  const { path, live = null, sent = null } = field;
  return findNotationDifferences(snapshot, path, live, sent)?.includes("empty") === true;
}

function needsUsersJudgement(dispute: Dispute): boolean {
  const { snapshot, field } = dispute;
  return (
    findForceObstacle(dispute) !== undefined ||
    advisePlatformOptOut(snapshot, field.managers) !== undefined ||
    // Only the user knows whether the new field manager name is a mistake or a deliberate move to another tool.
    findFormerManagerName(dispute) !== undefined
  );
}

/**
 * Says why forcing this conflict takes nothing from anybody. Undefined if it may, or if the other manager would restore
 * the conflict. It knows nothing of the apply's other conflicts.
 */
export const findHarmlessForce: (dispute: Dispute) => HarmlessForce | undefined = memoize((dispute) => {
  if (dispute.kind !== "conflict" || dispute.behavior === "rewrites") return undefined;
  if (listProposals(dispute, "keep-mine")[0]?.liveChange?.kind === "free") return undefined;
  const reason = findReasonToForce(dispute);
  if (reason === undefined || needsUsersJudgement(dispute) || findAdoption(dispute) !== undefined) return undefined;
  return doesDamage(dispute, "keep-mine") ? undefined : reason;
});

function findReasonToForce(dispute: Dispute): HarmlessForce | undefined {
  const { snapshot, field, authorship } = dispute;
  if (differsOnlyInNotation(snapshot, field)) return "sameValue";
  if (dispute.respellings.length > 0) return undefined;
  if (includesTheirChanges(snapshot, field)) return "includesTheirs";
  const isOwnValue = authorship.changedBy === "me" || authorship.changedBy === "unknown";
  return isOwnValue && isSelfConflict(snapshot, field.managers) && hasStoppedDeploying(dispute)
    ? "ownEntry"
    : undefined;
}

/**
 * Whether leaving the field may drop an edit of the user's. That includes a committed edit that may not be applied yet,
 * unless an autoscaler or injector would replace it anyway.
 */
export function mayDropOwnEdit({ snapshot, field, authorship }: Dispute): boolean {
  if (authorship.hasOwnEdit) return true;
  return (
    !includesAutoscaler(snapshot, field.managers) &&
    !isInjectedValue(snapshot, field) &&
    mayHaveUnappliedEdit(snapshot, field.path)
  );
}

function listIntentsForTheirChange(dispute: Dispute): readonly Intent[] {
  const { kind, field, behavior } = dispute;
  const onlyAdds = holdsOwnItems(dispute) && !isSpecificToLiveObject(dispute) && onlyAddsTo(field.sent, field.live);
  // A program may change its items again. After a conflict the user sees that, but an overwrite would put the copied
  // ones back without a word.
  if (behavior === "unknown") return kind === "conflict" && onlyAdds ? ["take-theirs"] : [];
  // A copy of a value that a program keeps changing would not last.
  return behavior === "rewrites" && !onlyAdds ? ["leave"] : [];
}

function holdsOwnItems({ snapshot, field }: Dispute): boolean {
  return hasItemsToKeep(snapshot, field.path) && !isInjectedValue(snapshot, field);
}

/**
 * Whether the live value fits only this instance of the object: a hash that a controller adds to a selector, or a
 * generated Secret's name.
 */
export function isSpecificToLiveObject({ snapshot, field }: Dispute): boolean {
  if (snapshot.object.kind === "ServiceAccount") return /^\.(?:imagePullS|s)ecrets$/.test(printPath(field.path));
  return hasInstanceKey(field);
}

/**
 * Whether the former deployers have stopped deploying this object. This requires that none of their apply units (such
 * as a Helm release) is still installed, and that no former deployer wrote after the current applier's last write.
 */
function hasStoppedDeploying({ snapshot, field: { managers }, behavior, authorship }: Dispute): boolean {
  const { live, applier, otherUnits = [] } = snapshot;
  if (behavior !== "former" || live.state !== "live" || !applier.decided) return false;
  const lastOwnWrite = findCurrentEntry(snapshot)?.time;
  return managers.every((owner) => {
    const { role, kind, isGuess } = classifyManager(snapshot, owner);
    const wroteLater = isNewerThanLastApply(snapshot, owner);
    // A later write under the applier's own name is no leftover: it may be somebody's patch.
    if (role === "own") return !wroteLater || authorship.changedBy === "me";
    const isInstalled = otherUnits.some((unit) => unit.presence !== "unknown" && unit.managers.includes(owner.manager));
    // Flux or Argo CD may still reconcile the object even if none of its Kustomizations or Applications was read. The
    // only evidence that the tool has stopped is that the current applier applied the object, and the tool has not
    // overwritten that apply.
    const mayReconcile = kind === "deployer" && lastOwnWrite === undefined;
    // An anonymous entry (kind `nobody`) may hold anyone's edit, so it does not count as a deployer that has stopped.
    return !isGuess && !isInstalled && !wroteLater && !mayReconcile && kind !== "nobody";
  });
}
