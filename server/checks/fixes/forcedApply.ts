/** Builds the kubectl command for a resolution that needs one forced apply. */

import { lastAppliedAnnotation, lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { isLabelledAsHelms } from "../../../shared/manifest/helmMetadata.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getForceConflictsOption } from "../../../shared/ownership/owners/managers.ts";
import { isPartialManifest } from "../../../shared/ownership/prediction/completeness.ts";
import { findDroppedFields } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { composeApplyCommand, findCommonKubectlTarget } from "../../../shared/ownership/wording/kubectlCommands.ts";

/** A saved file or kustomization folder that is applied as a unit, with all its objects. */
export interface SavedFile {
  /** kubectl's input flags and their arguments. */
  readonly source: readonly ["-f" | "-k", ...string[]];
  readonly objects: readonly Snapshot[];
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
  if (containsPlaceholder(object) || isLabelledAsHelms(object.value)) return false;
  return sendsCompleteObject(snapshot) && !(live.state === "live" && triggersClientSideMigration(live.live));
}

/**
 * Whether the apply would succeed apart from conflicts, without removing fields that the same manager applied before.
 */
function sendsCompleteObject(snapshot: Snapshot): boolean {
  const isPredictable = !["refused", "undecided"].includes(predict(snapshot).verdict);
  return isPredictable && !isPartialManifest(snapshot) && findDroppedFields(snapshot).removed.length === 0;
}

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
