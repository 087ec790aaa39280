import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { findAbandonedClaims, getDataEvidence } from "../advice/dataLoss.ts";
import { findStorageLoss } from "../advice/storageFields.ts";
import type { Rule } from "../rule.ts";

/**
 * The apply succeeds, and Kubernetes then deletes a PVC or a volume, or the pods lose theirs.
 *
 * With `persistentVolumeClaimRetentionPolicy.whenScaled: Delete`, a StatefulSet deletes the PVCs of the pods that go,
 * by fewer replicas or another `ordinals.start`. That includes an apply that resets a count which an HPA or a person
 * raised.
 *
 * A PersistentVolume whose PVC is gone loses its storage as soon as its reclaim policy becomes `Delete` or `Recycle`.
 * With such a policy, so does one whose `claimRef` gets a uid that no PVC has. An object with data is also deleted if it
 * gets `ownerReferences` of which none exists. Such uids come from exported manifests, and are not looked up.
 *
 * A PVC is named after its template and its StatefulSet. If the StatefulSet is created again with another template name
 * than in Helm's last release, its pods start on new, empty PVCs.
 *
 * What to do: keep the live value or the name. To scale down and keep the data, set `whenScaled: Retain`.
 */
export const losesClaims: Rule = {
  code: "loses-claims",
  severity: "warning",
  check(snapshot, { result, uncertain }, report) {
    const { object, live } = snapshot;
    const isKnown = result !== undefined && uncertain.length === 0;
    const loss = isKnown && findStorageLoss(getUpToDateLiveObject(live), result.object, getDataEvidence(snapshot));
    if (loss)
      report({
        path: loss.policyPath ?? loss.path,
        ...(loss.isCertain ? { verdict: "losesData" } : { verdict: "mayLoseData", dataLoss: true }),
        detail: `delete ${loss.subject}: ${loss.reason}`,
        advice: loss.advice,
        lostObjects: loss.lostObjects,
        causeTexts: loss.values,
        standsAlone: true,
      });
    if (object.kind !== "StatefulSet") return;
    const abandonedClaims =
      live.state === "absent" ? findAbandonedClaims(getReleasedManifest(snapshot), object.value) : undefined;
    if (abandonedClaims === undefined) return;
    const detail = `create the StatefulSet again, and ${abandonedClaims.consequence}`;
    report({
      path: fieldPath("spec", "volumeClaimTemplates"),
      verdict: "losesData",
      detail,
      advice: abandonedClaims.advice,
    });
  },
};
