/**
 * What `helm rollback` does to a release that is stuck in its latest revision. That revision's manifest is never read,
 * so what it added is told from the deployed revision's manifest and from the objects' ages.
 */

import { stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ReleaseRevision } from "../../../../shared/manifest/helmMetadata.ts";
import type { RolledBackObject } from "../../../../shared/ownership/model/commandEffect.ts";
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

/**
 * The sentence that follows the advice to roll back, with its leading period; empty if the rollback has no effect that
 * is unknown.
 */
export function describeUnknownRollbackEffects(
  objects: readonly RolledBackObject[],
  number: number,
  targetNumber: number,
): string {
  const mayResetReplicas = objects.some(
    ({ live, target }) => target === "unread" && valueAt(live, "spec", "replicas") !== undefined,
  );
  const effects = [
    ...(targetNumber === number ? [] : [`deletes whatever revision ${number} added`]),
    ...(mayResetReplicas ? ["resets replicas"] : []),
  ];
  return effects.length === 0 ? "" : `. That ${effects.join(" and ")}: check first with helm get manifest --revision`;
}
