/**
 * Predicts what `helm rollback` does to a release whose latest revision is stuck. That revision's manifest is never
 * read, so the objects that it added are inferred from the deployed revision's manifest and from creation timestamps.
 */

import { stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ReleaseRevision } from "../../../../shared/manifest/helmMetadata.ts";
import type { RolledBackObject } from "../../../../shared/ownership/model/commandEffect.ts";
import { type AdviceText, warn } from "../../../../shared/ownership/model/finding.ts";
import { findOwningHelmRelease } from "../../../../shared/ownership/owners/owningRelease.ts";
import { isSameTrackingOwner } from "../deployer.ts";
import type { PreflightRequest } from "../preflight.ts";

export function listRolledBackObjects(
  { release, listLiveObjects }: PreflightRequest,
  { number, startedAt }: ReleaseRevision,
  targetNumber: number,
): readonly RolledBackObject[] {
  return listLiveObjects().flatMap(({ live, rendered, released }): readonly RolledBackObject[] => {
    const owner = findOwningHelmRelease(live);
    if (owner === undefined || !isSameTrackingOwner(owner, release)) return [];
    if (targetNumber === number) return [{ live, target: "unread", next: rendered }];
    const isNewerThanRevision =
      startedAt !== undefined && (stringAt(live, "metadata", "creationTimestamp") ?? "") >= startedAt;
    return [{ live, target: released === "unread" && isNewerThanRevision ? "absent" : released, next: rendered }];
  });
}

/** Warns of a rollback's unknown effects. Undefined if there are none. */
export function describeUnknownRollbackEffects(
  objects: readonly RolledBackObject[],
  number: number,
  targetNumber: number,
): AdviceText | undefined {
  const mayResetReplicas = objects.some(
    ({ live, target }) => target === "unread" && valueAt(live, "spec", "replicas") !== undefined,
  );
  const effects: string[] = [];
  if (targetNumber !== number) effects.push(`deletes whatever revision ${number} added`);
  if (mayResetReplicas) effects.push("resets replicas");
  return effects.length === 0
    ? undefined
    : warn(`That ${effects.join(" and ")}: check first with helm get manifest --revision`);
}
