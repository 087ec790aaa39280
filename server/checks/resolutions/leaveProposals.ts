import { type FieldPath, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, isMap } from "../../../shared/fieldpath/value.ts";
import { hasItemsToKeep } from "../../../shared/ownership/consequences/controllers.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { includesKnownInjector } from "../../../shared/ownership/owners/managers.ts";
import { getManagerRole } from "../../../shared/ownership/owners/roles.ts";
import { isInjectedCertificate } from "../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { isScaleToZero } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { listDiffRows } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hasPendingEdit } from "../rules/advice/ignoreRule.ts";
import { canForgetField } from "../rules/advice/lastApplied.ts";
import { isAnonymous } from "../rules/retirement/planRetirement.ts";
import { isSuppliedByCluster } from "./leaveField.ts";
import type { Dispute, Steps, WriterBehavior } from "./model.ts";
import { findMovableVariable, judgeRemoval, type Removability } from "./removability.ts";
import { concernsRemoval } from "./removal.ts";
import { listFellowPlaceholders, needsSecretKeyInFile } from "./secretPlaceholders.ts";
import { explainSharedRemoval } from "./sharedTexts.ts";

export function proposeLeavingValue(dispute: Dispute): readonly Steps[] {
  const arrangements = addCreatingOnly(dispute, proposeLeaving(dispute));
  return arrangements.length > 0 ? arrangements : proposeRemovalAsLastResort(dispute);
}

/**
 * Adds the arrangement in which the tool only creates the object. It is for want of another, except for a Secret's
 * placeholder: pods may need that key before its program has filled it in.
 */
function addCreatingOnly(dispute: Dispute, others: readonly Steps[]): readonly Steps[] {
  const { snapshot, field, behavior } = dispute;
  const annotation = snapshot.policy?.advice?.createOnlyAnnotation;
  if (annotation === undefined || !isProgramBehavior(behavior) || field.managers.length === 0) return others;
  const isNeeded = others.length === 0 || (others[0]?.leaving === "removal" && needsSecretKeyInFile(dispute));
  if (!isNeeded) return others;
  // The annotation would stop the user's pending edits of other fields too.
  if (listDiffRows(snapshot).some((row) => judgeRow(snapshot, row) === "arrives")) return others;
  const write = { path: fieldPath("metadata", "annotations", annotation.key), value: annotation.value };
  return [{ leaving: "create-only", writes: [write] }, ...others];
}

/** A Secret's placeholders are left together. If the Secret cannot be created without them, only a chart has a way. */
function proposeLeaving(dispute: Dispute): readonly Steps[] {
  const { snapshot, field } = dispute;
  const fellows = listFellowPlaceholders(dispute);
  if (fellows === undefined) return proposeLeavingField(dispute);
  const coupling = fellows.length > 0 && { coupled: fellows };
  if ([field.path, ...fellows].every((path) => judgeRemoval(snapshot, { ...field, path }).need === undefined))
    return proposeLeavingField(dispute).map((steps) => ({ ...steps, ...coupling }));
  if (!snapshot.policy?.release) return proposeLeavingField(dispute);
  const switchOff: Steps = { leaving: "object", liveChange: { kind: "keep-object" }, ...coupling };
  // The deployer that answers a `lookup` runs Helm itself, and so also tells an install from an upgrade.
  return snapshot.renderFacts?.mayUseLookup === true && dispute.kind === "conflict"
    ? [{ leaving: "install-only", ...coupling }, switchOff]
    : [switchOff];
}

/**
 * Proposes how to stop setting the field. Removing it from the file is not always enough: a client-side apply and Helm
 * 3 delete a field that they sent before, even if another manager owns it now.
 */
function proposeLeavingField(dispute: Dispute): readonly Steps[] {
  const { snapshot, field, behavior } = dispute;
  const { applier, policy } = snapshot;
  const { path, managers, live } = field;
  if (live === undefined || !applier.decided) return [];
  // Nobody would keep the field up to date if its owners are only anonymous entries, such as that of a restore, or old
  // entries of this file's own applier.
  const isAbandoned = managers.every(
    (owner) => isAnonymous(snapshot, owner) || getManagerRole(snapshot, owner) === "own",
  );
  if (isAbandoned && !isScaleToZero(field)) return [];
  const { need, loss } = judgeDisputedRemoval(dispute);
  const isRemovable = need === undefined && (isSuppliedByCluster(snapshot, field) || !hasItemsToKeep(snapshot, path));
  if (isRemovable && loss === undefined) return proposeRemoval(dispute);
  if (policy?.advice?.ignoreField !== undefined)
    return hasPendingEdit(snapshot, path) ? [] : [{ leaving: "ignore-rule" }];
  // Without the field, the next apply would delete a certificate that its writer may not inject again.
  if (
    isInjectedCertificate(snapshot, path) &&
    !includesKnownInjector(managers) &&
    canBeLookedUp(snapshot, field, behavior)
  )
    return [{ leaving: "lookup" }];
  if (!isRemovable) return canBeLookedUp(snapshot, field, behavior) ? [{ leaving: "lookup" }] : [];
  if (loss?.isPreventable) return proposeRemoval(dispute);
  return loss?.refill === undefined ? [] : [{ leaving: "removal", resetsOnce: true }];
}

/** Memoized, since several proposals and the offers ask. */
export const judgeDisputedRemoval: (dispute: Dispute) => Removability = memoize(({ snapshot, field }) => {
  const removability = judgeRemoval(snapshot, field);
  const need = removability.need ?? explainSharedRemoval(snapshot, removability.variable ?? field.path);
  return need === undefined ? removability : { need };
});

/** A variable goes whole if it can. A chart may have no edit for that, so its value alone is proposed too. */
function proposeRemoval(dispute: Dispute): readonly Steps[] {
  const { loss, variable } = judgeDisputedRemoval(dispute);
  const remove = (path: FieldPath): Steps => ({
    leaving: "removal",
    ...(loss !== undefined && { liveChange: { kind: "forget", paths: [path] } }),
  });
  const removal = remove(dispute.field.path);
  if (variable !== undefined) return [{ ...remove(variable), removedPath: variable }, removal];
  return loss === undefined ? [removal, ...proposeGivingUpVariable(dispute)] : [removal];
}

/**
 * A chart's loop prints a variable whole or not at all. The upgrade deletes one that Helm alone has added, so Helm gives
 * it up first. A controller could take it back before the edit arrives.
 */
function proposeGivingUpVariable({ snapshot, field }: Dispute): readonly Steps[] {
  const path =
    snapshot.policy?.isCommand && snapshot.policy.release ? findMovableVariable(snapshot, field.path) : undefined;
  return path === undefined ? [] : [{ leaving: "removal", removedPath: path, liveChange: { kind: "disown", path } }];
}

/** A removal that works is a choice even if the files lose items with it, or nobody is left to update the field. */
function proposeRemovalAsLastResort(dispute: Dispute): readonly Steps[] {
  if (!concernsRemoval(dispute) || explainRemovalObstacle(dispute) !== undefined) return [];
  return proposeRemoval(dispute).map((steps) => ({ ...steps, isLastResort: true }));
}

/** Why no removal of the disputed field keeps its live value, phrased to follow "Remove image: ". */
export function explainRemovalObstacle(dispute: Dispute): string | undefined {
  const { snapshot, field, possibleSnapshots = [] } = dispute;
  if (!snapshot.applier.decided || possibleSnapshots.some((candidate) => judgeRemoval(candidate, field).loss))
    return "it is not known who applies this file";
  const { need, loss } = judgeDisputedRemoval(dispute);
  return need ?? (loss?.isPreventable ? undefined : loss?.text);
}

/**
 * Whether the user's template can read the field from the live object. A scalar that was edited by hand, such as an
 * image, is better copied: a `lookup` would stop every later update of it.
 */
function canBeLookedUp(
  { renderFacts, object }: Snapshot,
  { sent, live }: FieldConflict,
  behavior: Dispute["behavior"],
): boolean {
  if (
    renderFacts?.mayUseLookup !== true ||
    object.kind === "Secret" ||
    behavior === "former" ||
    behavior === "deployer"
  )
    return false;
  if (!isMap(sent) || !isMap(live)) return !isCollection(sent) && behavior !== "hand";
  const keepsOwnKeys = [...sent].every(([key, value]) => live.has(key) && !isCollection(value));
  return keepsOwnKeys && (sent.size === live.size || behavior !== "hand");
}

export function proposeLeavingExtraFields({ snapshot, leftovers }: Dispute): readonly Steps[] {
  if (leftovers.every(({ outcome }) => outcome === "stays")) return [{}];
  // A deployer with ignore rules, such as Argo CD, leaves a field by one of those.
  if (snapshot.policy?.advice?.ignoreField !== undefined) {
    const [first, ...others] = leftovers;
    return first?.outcome === "dropped" && others.length === 0 ? [{ leaving: "ignore-rule" }] : [];
  }
  // A controller may apply the old revision again at any time, which would undo the command.
  const [only, other] = leftovers;
  if (only?.outcome === "adopted" && only.role === "own" && other === undefined && snapshot.policy?.isCommand)
    return [{ liveChange: { kind: "disown", path: only.path } }];
  if (!leftovers.every(({ path, outcome }) => outcome === "dropped" && canForgetField(snapshot, path))) return [];
  return [{ liveChange: { kind: "forget", paths: leftovers.map(({ path }) => path) } }];
}

export function isProgramBehavior(behavior: WriterBehavior): boolean {
  return behavior === "rewrites" || behavior === "unknown";
}
