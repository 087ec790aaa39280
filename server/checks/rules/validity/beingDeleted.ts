import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { stringAt, stringsAt } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { findFinalizersAddedWhileDeleting } from "../../../../shared/ownership/refusals/validation/stateRefusals.ts";
import { formatAge, formatList } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * The live object is being deleted. Anything you apply is lost when its last finalizer is removed, and new finalizers
 * are rejected.
 *
 * What to do: wait until the object is gone, then apply. A PVC that comes back is empty, so retain its volume first.
 */
export const beingDeleted: Rule = {
  code: "being-deleted",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { live, now } = snapshot;
    const liveObject = getUpToDateLiveObject(live);
    const deletionTimestamp = stringAt(liveObject, "metadata", "deletionTimestamp");
    if (deletionTimestamp === undefined) return;
    const finalizers = stringsAt(liveObject, "metadata", "finalizers");
    const waitNote = finalizers.length === 0 ? "" : `, waits for ${formatList(finalizers)}`;
    const volume = snapshot.object.kind === "PersistentVolumeClaim" && stringAt(liveObject, "spec", "volumeName");
    report({
      path: fieldPath("kind"),
      verdict: "reverted",
      detail: `this object is being deleted (asked for ${formatAge(deletionTimestamp, now)}${waitNote})`,
      advice: volume
        ? `To keep its data, set persistentVolumeReclaimPolicy: Retain on the volume ${volume} before its pods stop`
        : "Wait until it is gone, then apply",
    });
    for (const { name, path } of findFinalizersAddedWhileDeleting(snapshot)) {
      report({
        path,
        severity: "error",
        verdict: "fails",
        detail: `this object is being deleted and takes no new finalizer (${name})`,
        advice: "Wait until it is gone, then apply",
      });
    }
  },
};
