import { findQuotaRefusals } from "../../../../shared/ownership/refusals/admission/objectQuotas.ts";
import { getDecisiveSnapshot } from "../../../../shared/ownership/refusals/decisiveWrite.ts";
import {
  type ClaimGrowth,
  claimSizePath,
  findDoubtfulClaimGrowth,
  isGrowthRefused,
} from "../../../../shared/ownership/refusals/validation/claimExpansion.ts";
import type { Rule } from "../rule.ts";

/**
 * A PersistentVolumeClaim (PVC) grows, but its StorageClass lacks `allowVolumeExpansion: true`, does not exist, or the
 * PVC has none. The API server forbids the change, and force does not help.
 *
 * It is only a note if the class was not read, or if the repository has a version of it that allows expansion.
 *
 * What to do: if the class's driver can expand volumes, allow it in the class first. Otherwise keep the size, or copy
 * the data to a new PVC. Deleting the PVC loses its data.
 */
export const claimCannotGrow: Rule = {
  code: "claim-cannot-grow",
  severity: "error",
  check(snapshot, _prediction, report) {
    const growth = findDoubtfulClaimGrowth(getDecisiveSnapshot(snapshot));
    if (growth === undefined) return;
    const { from, to, className, obstacle } = growth;
    const reason = describeObstacle(growth);
    if (!isGrowthRefused(growth)) {
      // A field has only one finding, so skip this note if `pod-resources` reports a quota on the same field.
      if (findQuotaRefusals(getDecisiveSnapshot(snapshot)).length > 0) return;
      report({
        path: claimSizePath,
        severity: "information",
        verdict: "note",
        detail: `The PVC can grow only if ${reason}`,
      });
      return;
    }
    report({
      path: claimSizePath,
      verdict: "fails",
      detail: `${reason} (live ${from}, file ${to})`,
      advice:
        obstacle === "fixed"
          ? `Keep ${from}, or first set allowVolumeExpansion: true in ${className} if its driver supports that`
          : `Keep ${from}, or copy the data to a new PVC`,
    });
  },
};

function describeObstacle({ className, obstacle }: ClaimGrowth): string {
  switch (obstacle) {
    case "none":
      return "a PVC without a StorageClass cannot grow";
    case "missing":
      return `the PVC cannot grow, since StorageClass ${className} does not exist`;
    case "pending":
      return `StorageClass ${className} gets allowVolumeExpansion first`;
    case "unread":
      return `StorageClass ${className}, which was not read, allows expansion`;
    default:
      return `StorageClass ${className} does not let a PVC grow`;
  }
}
