import { lastAppliedAnnotation, lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { isList, isMap, stringAt } from "../../../shared/fieldpath/value.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import { includesAutoscaler } from "../../../shared/ownership/consequences/controllers.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getForceConflictsOption } from "../../../shared/ownership/owners/managers.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { findDroppedFields, isPartialManifest } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { attributeCollectionChanges, hasOwnChange } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { assumeNoManagedFields, type FieldConflict, predict } from "../../../shared/ownership/prediction/predict.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import { shortenDifferingValues } from "../../../shared/ownership/wording/differingText.ts";
import { composeApplyCommand, findCommonKubectlTarget } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { toForcedSnapshot } from "../resolutions/simulateEdits.ts";
import { addRemarkToTitle, fitFieldIntoTitle } from "../resolutions/titles.ts";
import { describeForceDamage } from "../rules/advice/force.ts";
import type { FindingToFix, FixProposal, FixProvider, SavedFile } from "./fix.ts";

/**
 * Forces the first apply of an object that has no managedFields. The finding is about the whole object, so the fix is
 * built from the object's first conflict.
 */
export const forceFirstApply: FixProvider = {
  id: "force",
  findingCodes: ["first-apply"],
  propose(target) {
    if (target.wantsPreferredOnly || target.wantsHoverLinksOnly) return [];
    const [conflict] = predict(assumeNoManagedFields(target.snapshot)).conflicts;
    return conflict === undefined ? [] : proposeForce(target, conflict);
  },
};

/**
 * Proposes forcing the apply with the deployer's own force option and field manager name. Under a different manager
 * name, the next normal apply would fail.
 *
 * For kubectl, the copied command repeats the apply with force and takes over every conflicting field in the file. So
 * the command is offered only if the saved file contains everything that this manager applies to the file's objects. If
 * the live object comes from a saved file, the kubeconfig context is unknown, so only the flag is offered.
 *
 * Force is never offered against an autoscaler, which would revert the field, or while any conflict of the apply is
 * over an injected value.
 */
function proposeForce(
  { snapshot, file, listConflictingSnapshots }: FindingToFix,
  conflict: FieldConflict,
): readonly FixProposal[] {
  const { applier } = snapshot;
  const forceMethod = applier.decided ? getForceConflictsOption(applier.manager) : undefined;
  if (forceMethod === undefined || includesAutoscaler(snapshot, conflict.managers)) return [];
  // The force flags of kubectl and Helm act on every object of the apply.
  const forcesAllObjects = forceMethod.tool === "kubectl" || forceMethod.tool === "helm";
  const otherSnapshots = forcesAllObjects ? listConflictingSnapshots?.() : undefined;
  const affectedSnapshots = [snapshot, ...(otherSnapshots ?? [])];
  const isForceSafe = affectedSnapshots.every(canBeForcedSafely);
  const afterCommand = (): Snapshot => toForcedSnapshot(snapshot);
  const dropsItems = affectedSnapshots.some((affected) =>
    predict(affected).conflicts.some((one) => wouldForceDropItems(affected, one)),
  );
  const commonProperties = { afterCommand, ...(dropsItems && { drawback: "dropsItems" as const }) };
  const resetsReplicas = affectedSnapshots.some(hasAutoscaledConflict);
  if (forceMethod.tool !== "kubectl") {
    if (!isForceSafe) return [];
    const title = forceTitlesByTool[forceMethod.tool];
    return [
      {
        ...commonProperties,
        title: resetsReplicas ? addRemarkToTitle([title], "resets replicas") : title,
        copies: forceMethod.text,
      },
    ];
  }
  const savedFile = isForceSafe ? file?.() : undefined;
  // If no full command can be built, offer the bare flag, which the user can add to their own `kubectl apply`. Without
  // this fallback, all remaining fixes for a field that the user edited would undo that edit.
  const needsFlag = isForceSafe && !resetsReplicas && hasOwnChange(snapshot, conflict);
  const forcedApply = (savedFile && composeForcedApply(savedFile)) ?? (needsFlag ? forceFlag : undefined);
  if (forcedApply === undefined) return [];
  const { noun, copies } = forcedApply;
  const conflictCount = listConflicts(savedFile ?? { objects: [...new Set(affectedSnapshots)] }).length;
  const title =
    conflictCount > 1
      ? `Copy ${noun} to force-apply ${conflictCount} fields`
      : fitFieldIntoTitle(
          conflict.path,
          (name) => `Copy ${noun} to force-apply ${name}`,
          describeReplacedValue(snapshot, conflict),
        );
  return [{ ...commonProperties, title, shortTitle: `Copy ${noun} to force-apply`, copies }];
}

/** The text that a fix copies to force a kubectl apply, and what the fix's title calls that text. */
interface ForcedApply {
  readonly noun: "command" | "flag";
  readonly copies: string;
}

const forceFlag: ForcedApply = { noun: "flag", copies: "--force-conflicts" };

function canBeForcedSafely(snapshot: Snapshot): boolean {
  const { conflicts } = predict(assumeNoManagedFields(snapshot));
  return (
    getFinalApplyOutcome(toForcedSnapshot(snapshot)).verdict !== "refused" &&
    conflicts.every((conflict) => describeForceDamage(snapshot, conflict) === undefined)
  );
}

function describeReplacedValue({ object }: Snapshot, { live, sent }: FieldConflict): readonly string[] {
  const isScalar = live !== undefined && sent !== undefined && !isList(live) && !isMap(live);
  return isScalar && !hasSecretValues(object) ? [`replaces ${shortenDifferingValues(live, sent, 16)[0]}`] : [];
}

function listConflicts({ objects }: Pick<SavedFile, "objects">): readonly FieldConflict[] {
  return objects.flatMap((snapshot) => predict(snapshot).conflicts);
}

/**
 * Returns the command or flag that repeats the file's apply with force. Undefined if forcing would do more than take
 * over the conflicting fields.
 */
function composeForcedApply(file: SavedFile): ForcedApply | undefined {
  if (!isAppliedWholeByKubectl(file) || file.objects.some(hasAutoscaledConflict)) return undefined;
  if (file.objects.every(({ live }) => "source" in live && live.source.from === "file")) return forceFlag;
  const command = composeForcedKubectlApply(file);
  return command === undefined ? undefined : { noun: "command", copies: command };
}

function isAppliedWholeByKubectl({ objects }: SavedFile): boolean {
  const applier = objects[0]?.applier;
  if (!applier?.decided || getForceConflictsOption(applier.manager)?.tool !== "kubectl") return false;
  return objects.every((snapshot) => isCompleteKubectlApply(snapshot, applier.manager));
}

/**
 * Builds the kubectl command that force-applies the file under its usual field manager. Undefined if the apply would
 * remove fields, or if the cluster is not known.
 */
export function composeForcedKubectlApply(file: SavedFile): string | undefined {
  const applier = file.objects[0]?.applier;
  const target = isAppliedWholeByKubectl(file) ? findCommonKubectlTarget(file.objects) : undefined;
  return target && applier?.decided
    ? composeApplyCommand(target, {
        manager: applier.manager,
        force: true,
        source: file.source,
        defaults: file.objects[0]?.kubectlDefaults,
      })
    : undefined;
}

/**
 * Whether kubectl applies the file as this manager, and the file contains everything the manager applies to the object.
 */
function isCompleteKubectlApply(snapshot: Snapshot, manager: string): boolean {
  const { applier, live, object, duplicates } = snapshot;
  if (!applier.decided || applier.manager !== manager || applier.with !== "server-side" || duplicates !== undefined)
    return false;
  // An object labelled as managed by Helm is rendered chart output, which Helm applies, not kubectl.
  if (
    containsPlaceholder(object) ||
    stringAt(object.value, "metadata", "labels", "app.kubernetes.io/managed-by") === "Helm"
  )
    return false;
  return sendsCompleteObject(snapshot) && !(live.state === "live" && triggersClientSideMigration(live.live));
}

/**
 * Whether the apply would succeed apart from conflicts, without removing fields that the same manager applied before.
 */
function sendsCompleteObject(snapshot: Snapshot): boolean {
  const isPredictable = !["refused", "undecided"].includes(predict(snapshot).verdict);
  return isPredictable && !isPartialManifest(snapshot) && findDroppedFields(snapshot).removed.length === 0;
}

function hasAutoscaledConflict(snapshot: Snapshot): boolean {
  return predict(snapshot).conflicts.some((conflict) => includesAutoscaler(snapshot, conflict.managers));
}

/** Whether forcing would drop list items or map keys that other managers added and will not restore. */
function wouldForceDropItems(snapshot: Snapshot, conflict: FieldConflict): boolean {
  const willBeRestored = conflict.managers.every((owner) => classifyManager(snapshot, owner).revertsChanges === "yes");
  return !willBeRestored && (attributeCollectionChanges(snapshot, conflict)?.lacks.length ?? 0) > 0;
}

/** Fix titles for the force options of tools other than kubectl. */
const forceTitlesByTool = {
  helm: "Copy Helm's force flags (whole release)",
  pulumi: "Copy Pulumi's annotation to force this object",
  terraform: "Copy Terraform's option to force this object",
} as const;

/**
 * Whether `kubectl apply --server-side`, under any manager name, would migrate the client-side managedFields entries
 * and then drop their fields. This includes an object that has the last-applied annotation but no managedFields: the
 * server first gives it an entry that owns the annotation.
 */
function triggersClientSideMigration({ object, managedFields }: LiveObject): boolean {
  if (stringAt(object, "metadata", "annotations", lastAppliedAnnotation) === undefined) return false;
  const lastAppliedOwners = managedFields.filter((entry) => has(entry.fields, lastAppliedPath));
  return lastAppliedOwners.length === 0 || lastAppliedOwners.some(({ operation }) => operation === "Update");
}
