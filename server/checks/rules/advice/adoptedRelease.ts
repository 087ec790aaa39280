/** Advice for a Helm release whose objects Argo CD or Flux has adopted, as after a bootstrap with Helm. */

import { type AdviceText, composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { pointToGuide } from "./guides.ts";

export interface ReleaseAdopter {
  /** Such as "Application shop". */
  readonly name: string;
  /** The field managers of its tool. */
  readonly managers: readonly string[];
}

/** Finds the unit with the release's name that has applied the object since Helm did, and is still in the cluster. */
export function findReleaseAdopter({ sharedWith, otherUnits = [] }: Snapshot): ReleaseAdopter | undefined {
  if (sharedWith?.adoption !== "likely") return undefined;
  return otherUnits.find(({ name, presence }) => name === sharedWith.name && presence !== "unknown");
}

export function isAdoptedRelease(snapshot: Snapshot): boolean {
  return findReleaseAdopter(snapshot) !== undefined;
}

/** Undefined if nothing suggests an adoption. */
export function adviseOnAdoptedRelease(snapshot: Snapshot): AdviceText | undefined {
  const { name, adoption } = snapshot.sharedWith ?? {};
  if (adoption === undefined) return undefined;
  if (!isAdoptedRelease(snapshot))
    return composeAdvice(`If ${name} deploys this release now, stop upgrading it with Helm`);
  return composeAdvice(
    warn(`${name} deploys this release now: stop upgrading it with Helm`),
    pointToGuide("rules/shared-object"),
  );
}
