/** Builds the kubectl command for a resolution that needs one forced apply. */

import { isLabelledAsHelms } from "../../../shared/manifest/helmMetadata.ts";
import { containsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getForceConflictsOption } from "../../../shared/ownership/owners/managers.ts";
import { isPartialManifest } from "../../../shared/ownership/prediction/completeness.ts";
import { findDroppedFields } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { isMigratedByKubectl } from "../../../shared/ownership/prediction/kubectlMigration.ts";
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
  const { applier, object, duplicates } = snapshot;
  if (!applier.decided || applier.manager !== manager || applier.with !== "server-side" || duplicates !== undefined)
    return false;
  // An object labelled as managed by Helm is rendered chart output, which Helm applies, not kubectl.
  if (containsPlaceholder(object) || isLabelledAsHelms(object.value)) return false;
  return sendsCompleteObject(snapshot) && !isMigratedByKubectl(snapshot);
}

/**
 * Whether the apply would succeed apart from conflicts, without removing fields that the same manager applied before.
 */
function sendsCompleteObject(snapshot: Snapshot): boolean {
  const isPredictable = !["refused", "undecided"].includes(predict(snapshot).verdict);
  return isPredictable && !isPartialManifest(snapshot) && findDroppedFields(snapshot).removed.length === 0;
}
