/** Advice for a Helm release whose objects Argo CD or Flux has adopted, as after a bootstrap with Helm. */

import { type AdviceText, composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";

/** Whether a unit with the release's name has applied the object since Helm did, and is still in the cluster. */
export function isAdoptedRelease({ sharedWith, otherUnits = [] }: Snapshot): boolean {
  return (
    sharedWith?.adoption === "likely" &&
    otherUnits.some(({ name, presence }) => name === sharedWith.name && presence !== "unknown")
  );
}

/** Undefined if nothing suggests an adoption. */
export function adviseOnAdoptedRelease(snapshot: Snapshot): AdviceText | undefined {
  const { name, adoption } = snapshot.sharedWith ?? {};
  if (adoption === undefined) return undefined;
  if (!isAdoptedRelease(snapshot))
    return composeAdvice(`If ${name} deploys this release now, stop upgrading it with Helm`);
  return composeAdvice(
    warn(`${name} deploys this release now: stop upgrading it with Helm`),
    "Make your change in the files that it deploys",
  );
}
