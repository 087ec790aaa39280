/**
 * Reports the rows of the deletion table whose outcome is unknown. Invariant: an apply that changes something does not
 * pass while an object with data may go. The deletion may be its only change, so it takes more than unchanged objects to
 * show that it changes nothing.
 */

import { describeScopeFlag } from "../../../shared/ownership/model/nextStep.ts";
import { isChange } from "../../desiredState/deployers/public.ts";
import type { Gap, PredictedUnit } from "../types/plan.ts";
import { willUnitFail } from "./summary.ts";

const claimKind = "PersistentVolumeClaim";

export function reportUnknownDeletions(predicted: PredictedUnit): PredictedUnit {
  const { unknownDeletions = [], hasAllObjectsOfBase, deletionGapCauses: _, ...run } = predicted;
  const hiddenClaims = run.gaps.find(({ hidesClaims }) => hidesClaims);
  if (unknownDeletions.length === 0 && hiddenClaims === undefined) return run;
  if (willUnitFail(run) || run.decision?.cause === "suspended") return run;
  const isChanging = run.objects.some((planned) => planned.hook?.isCounted !== false && isChange(planned));
  const reported = unknownDeletions.filter(({ isSignOfChange }) => isChanging || isSignOfChange);
  // A first install has nothing to delete, but only the release's Secrets can show that it is one.
  const mayBeInstalled =
    hiddenClaims?.kinds?.includes("Secret") ||
    run.objects.some(({ live, removal }) => removal !== undefined || live?.state === "live");
  const mayDeleteClaim = mayBeInstalled && (isChanging || !hasAllObjectsOfBase);
  return {
    ...run,
    objects: [...run.objects, ...reported.map(({ planned }) => planned)],
    gaps: hiddenClaims && mayDeleteClaim ? [...run.gaps, toClaimsGap(hiddenClaims)] : run.gaps,
  };
}

/** Makes the refusal a failed read of its own, which accepting `unlisted-kinds` does not cover. */
function toClaimsGap({ file, range }: Gap): Gap {
  return {
    cause: "not-permitted",
    kinds: [claimKind],
    reason: "a deleted PVC would go unnoticed: you may not list PersistentVolumeClaims",
    nextStep: `Ask for permission to list them, or accept this with ${describeScopeFlag(claimKind)}`,
    isAboutDeletions: true,
    file,
    range,
  };
}
