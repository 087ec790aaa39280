import { lastAppliedAnnotation, lastAppliedPath } from "../../shared/apply/lastApplied.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { has } from "../../shared/fieldpath/set.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { containsPlaceholder } from "../../shared/manifest/placeholders.ts";
import { compareCollections } from "../../shared/ownership/changeText.ts";
import { findDroppedFields, isPartialManifest } from "../../shared/ownership/droppedFields.ts";
import { composeApplyCommand, findCommonKubectlTarget } from "../../shared/ownership/kubectlCommands.ts";
import { findKnownManager, getForceConflictsOption } from "../../shared/ownership/managers.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { getFinalApplyOutcome } from "../../shared/ownership/outcome.ts";
import { isApplyEntryOf } from "../../shared/ownership/owners.ts";
import { assumeNoManagedFields, type FieldConflict, findContestedField, predict } from "../../shared/ownership/predict.ts";
import { getUpToDateLiveObject, type LiveObject, type Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix, FixProposal, SavedFile } from "./fix.ts";
import { fitFieldIntoTitle, fitTextIntoTitle } from "./titles.ts";

/**
 * Forces the conflict with the deployer's own mechanism and manager name; under a different name the next normal apply would fail. The
 * kubectl command repeats the apply with force and takes every conflicting field in the file, so it is offered only if the saved file
 * contains everything this manager applies to its objects. Never offered against an autoscaler, which would revert the field. For a saved
 * live object the context is unknown, so only the flag is offered. If a different manager name applied the whole object before, the remedy
 * is that name rather than force.
 */
export const forceConflicts: Fix = {
  id: "force",
  findingCodes: ["apply-conflict", "self-conflict", "first-apply"],
  propose({ snapshot, code, path, file, listConflictingSnapshots, wantsPreferredOnly, wantsHoverLinksOnly }) {
    const { applier, object } = snapshot;
    if (wantsPreferredOnly || wantsHoverLinksOnly) return [];
    // A first-apply finding refers to the whole object, so use its first conflict.
    const conflict =
      code === "first-apply" ? predict(assumeNoManagedFields(snapshot)).conflicts[0] : findContestedField(snapshot, path)?.conflict;
    const forceMethod = applier.decided ? getForceConflictsOption(applier.manager) : undefined;
    if (conflict === undefined || forceMethod === undefined || isAutoscaled(conflict)) return [];
    const affectedSnapshots = [snapshot, ...((["kubectl", "helm"].includes(forceMethod.tool) && listConflictingSnapshots?.()) || [])];
    const succeedsWithForce = affectedSnapshots.every(
      (candidate) => getFinalApplyOutcome(toForcedSnapshot(candidate)).verdict !== "refused",
    );
    const commonProperties = {
      keepsUserEdit: wasValueEditedByUser(snapshot, conflict.path),
      afterCommand: () => toForcedSnapshot(snapshot),
    };
    if (forceMethod.tool !== "kubectl") {
      const isFromKubectl = conflict.managers.every(({ manager }) => manager.startsWith("kubectl"));
      const skipOffers =
        forceMethod.tool === "helm" && object.kind === "CustomResourceDefinition" && isFromKubectl ? [skipCrdsProposal] : [];
      if (!succeedsWithForce) return skipOffers;
      return [
        ...skipOffers,
        {
          ...commonProperties,
          title: forceTitlesByTool[forceMethod.tool],
          copies: forceMethod.text,
          dropsOtherManagersItems: predict(snapshot).conflicts.some(wouldForceDropItems),
        },
      ];
    }
    const savedFile = succeedsWithForce ? file?.() : undefined;
    const forcedApply = savedFile && composeForcedApply(savedFile);
    if (savedFile === undefined || forcedApply === undefined) return proposePreviousManagerName(snapshot, conflict);
    const [noun, copies] = forcedApply;
    const conflicts = listConflicts(savedFile);
    const otherConflictCount = conflicts.length - 1;
    const drops = conflicts.some(wouldForceDropItems);
    const composeTitle = (fieldName: string): string =>
      `Copy ${noun} to force-apply ${fieldName}${otherConflictCount === 0 ? "" : ` and ${formatCount(otherConflictCount, "more field")}`}`;
    return [
      ...proposePreviousManagerName(snapshot, conflict),
      { ...commonProperties, title: fitFieldIntoTitle(conflict.path, composeTitle), copies, dropsOtherManagersItems: drops },
    ];
  },
};

const toForcedSnapshot = memoize((snapshot: Snapshot): Snapshot => {
  const { applier } = snapshot;
  return applier.decided ? { ...assumeNoManagedFields(snapshot), applier: { ...applier, force: true } } : snapshot;
});

/** Whether the user has changed the value since opening the file. Also true if the file is an export of the current live object. */
function wasValueEditedByUser({ object, kind, live, earlier }: Snapshot, path: FieldPath): boolean {
  const [version, liveVersion] = [object.value, getUpToDateLiveObject(live)].map((value) => stringAt(value, "metadata", "resourceVersion"));
  if (version !== undefined && version === liveVersion) return true;
  const [objectWhenOpened = object.value] = earlier?.() ?? [];
  return !equalValues(valueAtPath(objectWhenOpened, path, kind.type) ?? null, valueAtPath(object.value, path, kind.type) ?? null);
}

/** Offers kubectl's flag for the manager name that applied the whole object before, which avoids this conflict. */
function proposePreviousManagerName(snapshot: Snapshot, { path, managers }: FieldConflict): readonly FixProposal[] {
  const { applier, live } = snapshot;
  const [owner] = managers;
  const isRelease = owner?.operation === "Apply" && findKnownManager(owner)?.kind === "release";
  if (!isRelease || managers.length > 1 || !applier.decided || live.state !== "live") return [];
  if (live.live.managedFields.some((entry) => isApplyEntryOf(applier.manager, entry))) return [];
  const asFormerManager: Snapshot = { ...snapshot, applier: { ...applier, manager: owner.manager } };
  if (findContestedField(asFormerManager, path) !== undefined || !sendsCompleteObject(asFormerManager)) return [];
  const title = fitTextIntoTitle(owner.manager, (name) => `Copy --field-manager=${name}, the name used before`);
  return [{ title, preferred: true, copies: `--field-manager=${owner.manager}`, afterCommand: () => asFormerManager }];
}

function listConflicts({ objects }: SavedFile): readonly FieldConflict[] {
  return objects.flatMap((snapshot) => predict(snapshot).conflicts);
}

/**
 * Returns the command or flag that repeats the file's apply with force. Undefined if forcing would do more than take over the conflicting
 * fields.
 */
function composeForcedApply(file: SavedFile): readonly [noun: "command" | "flag", copies: string] | undefined {
  const [firstSnapshot] = file.objects;
  if (firstSnapshot === undefined || !firstSnapshot.applier.decided) return undefined;
  const { manager } = firstSnapshot.applier;
  if (!file.objects.every((snapshot) => isCompleteKubectlApply(snapshot, manager)) || listConflicts(file).some(isAutoscaled))
    return undefined;
  if (file.objects.every(({ live }) => "source" in live && live.source.from === "file")) return ["flag", "--force-conflicts"];
  const target = findCommonKubectlTarget(file.objects);
  const command = target && composeApplyCommand(target, { manager, force: true, source: file.source });
  return command === undefined ? undefined : ["command", command];
}

/** Whether kubectl applies the file as this manager, and the file contains everything the manager applies to the object. */
function isCompleteKubectlApply(snapshot: Snapshot, manager: string): boolean {
  const { applier, live, object, duplicates } = snapshot;
  if (!applier.decided || applier.manager !== manager || applier.with !== "server-side" || duplicates !== undefined) return false;
  // An object labelled as managed by Helm is rendered chart output, which Helm applies, not kubectl.
  if (containsPlaceholder(object) || stringAt(object.value, "metadata", "labels", "app.kubernetes.io/managed-by") === "Helm") return false;
  return sendsCompleteObject(snapshot) && !(live.state === "live" && triggersClientSideMigration(live.live));
}

/** Whether the apply would succeed apart from conflicts, without removing fields that the same manager applied before. */
function sendsCompleteObject(snapshot: Snapshot): boolean {
  const isPredictable = !["refused", "undecided"].includes(predict(snapshot).verdict);
  return isPredictable && !isPartialManifest(snapshot) && findDroppedFields(snapshot).removed.length === 0;
}

function isAutoscaled({ managers }: FieldConflict): boolean {
  return managers.some((owner) => findKnownManager(owner)?.kind === "autoscaler");
}

/** Whether forcing would drop list items or map keys that other managers added and will not restore. */
function wouldForceDropItems({ live, sent, managers }: FieldConflict): boolean {
  const willBeRestored = managers.every((owner) => findKnownManager(owner)?.revertsChanges === "yes");
  return !willBeRestored && (compareCollections(live, sent)?.lacks.length ?? 0) > 0;
}

/** Offers `--skip-crds`, for a chart whose CRDs were installed with kubectl. */
const skipCrdsProposal: FixProposal = {
  title: "Copy Helm's flag to skip the chart's crds folder",
  copies: "--skip-crds",
  isDeclarationOnly: true,
};

/** Fix titles for the force options of tools other than kubectl. */
const forceTitlesByTool = {
  helm: "Copy Helm's force flags (whole release)",
  pulumi: "Copy Pulumi's annotation to force this object",
  terraform: "Copy Terraform's option to force this object",
} as const;

/**
 * Whether kubectl's server-side apply, under any manager name, would migrate client-side entries and then drop their fields. An object
 * without managedFields first gets an entry that also owns the last-applied annotation.
 */
function triggersClientSideMigration({ object, managedFields }: LiveObject): boolean {
  if (stringAt(object, "metadata", "annotations", lastAppliedAnnotation) === undefined) return false;
  const lastAppliedOwners = managedFields.filter((entry) => has(entry.fields, lastAppliedPath));
  return lastAppliedOwners.length === 0 || lastAppliedOwners.some(({ operation }) => operation === "Update");
}
