import type { Reference } from "../../../../shared/ownership/refusals/references.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import type { UnitRule } from "../rule.ts";

/**
 * The change adds a reference that has no target, or removes a target that is still needed. The apply succeeds, and the
 * object does not work.
 *
 * A workload needs its ServiceAccount, ConfigMaps, Secrets, their keys and its PVCs. An Ingress or route needs its
 * Service and port, an HPA its target, and a Flux `Kustomization` or `HelmRelease` its source, its values and what it
 * depends on.
 *
 * A hook or an Argo CD wave cannot use what comes later. For a hook that is an error, since the tool waits for it in
 * vain. Nor can a workload use a Helm hook that `hook-succeeded` deletes.
 *
 * A missing Secret or ConfigMap is only a note if a hook's Job or Pod runs before the workload, and may create it.
 * So is a missing Secret if the same apply allows a workload to create Secrets there, and its pods can start without it.
 *
 * Nothing is reported for an `optional` reference, for one that was broken before, or for an object that a controller
 * makes, as from an ExternalSecret, SealedSecret or Certificate, unless that lists its keys and lacks the one that is
 * needed.
 * The same holds for what a replicator copies or fills. An ExternalSecret with `creationPolicy: Merge` or `None`
 * creates no Secret. If the target cannot be read, it is reported only when this change removes it, or when a Flux
 * object names one that the repository has under a similar name or in another namespace.
 *
 * What to do: correct the name, add the target, or set `optional: true`. The quick fix offers the nearest name.
 */
export const brokenReference: UnitRule = { code: "broken-reference", severity: "warning" };

/**
 * A renamed or replaced object needs something that its predecessor still holds. Helm and Flux create the new object
 * before they delete the old one, and kubectl deletes nothing. Argo CD prunes first within a wave, unless `PruneLast`
 * is set.
 *
 * The API server refuses a second Service on one node port, which is an error, also if the first one stays. A warning
 * says that a webhook will refuse the object if it is installed: that of ingress-nginx for the same host and path, and
 * that of KEDA for a workload that has an HPA.
 *
 * What to do: delete the old object first, which interrupts what it does, or keep the old name. Under Flux or Argo CD,
 * remove it in a commit of its own, since they restore an object that is deleted by hand.
 */
export const predecessorCollision: UnitRule = { code: "predecessor-collision", severity: "error" };

export const consequenceByUser: Readonly<Record<Reference["user"], string>> = {
  pod: "New pods will not start",
  route: "Requests will get no backend",
  autoscaler: "Nothing will be scaled",
  flux: "Flux will wait for ever",
};

/** Such as "ConfigMap shop/settings", or with `withPart` "key level of ConfigMap shop/settings". */
export function describeTarget(reference: Reference, withPart: boolean): string {
  const part =
    withPart && reference.part ? `${reference.kind === "Service" ? "port" : "key"} ${reference.part.name} of ` : "";
  return `${part}${formatObjectKey(reference)}`;
}
