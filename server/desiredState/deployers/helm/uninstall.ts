import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isKeptByResourcePolicy } from "../../../../shared/manifest/helmMetadata.ts";
import type { PrunePolicy, ReleaseUninstall } from "../../../../shared/ownership/model/applyPolicy.ts";
import { isKeepPolicyFromChart } from "./resourcePolicy.ts";

/**
 * Whether uninstalling its release deletes the object. Unlike an upgrade, an uninstall reads `resource-policy` from the
 * stored manifest, so the live annotation counts only if Helm owns it. Undefined if the object has no managedFields to
 * tell.
 * Counterpart in Go: `filterManifestsToKeep`.
 */
export function isDeletedByUninstall(liveObject: Value, isAsSent = false): boolean | undefined {
  if (!isKeptByResourcePolicy(liveObject)) return true;
  const isFromChart = isAsSent || isKeepPolicyFromChart(liveObject);
  return isFromChart === undefined ? undefined : !isFromChart;
}

/** Turns the policy of an upgrade into that of an uninstall, from which annotating the live object does not protect. */
export function toUninstallPolicy(policy: PrunePolicy, liveObject: Value, cause: string, advice: string): PrunePolicy {
  const notPrunedReason = isDeletedByUninstall(liveObject) === false ? policy.notPrunedReason : undefined;
  const { tool, unit, keepAnnotation } = policy;
  return { tool, unit, keepAnnotation, notPrunedReason, cause, preventPruneAdvice: advice };
}

/**
 * Predicts whether an existing object is deleted when its release moves to another namespace. If the object's manifest
 * has no `metadata.namespace`, the uninstall looks for the object in the new namespace, and so leaves it behind in the
 * old one. `successor` is the object that the same template renders now, and is used in place of the stored manifest.
 * Counterpart in Go: `buildRESTClientGetter` of helm-controller.
 */
export function predictMoveOfRelease(
  { release, newNamespace, advice }: ReleaseUninstall,
  liveObject: Value,
  successor: { readonly namespace: string | undefined } | undefined,
): Partial<PrunePolicy> {
  if (newNamespace === undefined || stringAt(liveObject, "metadata", "namespace") !== release.namespace) return {};
  if (successor === undefined) return { race: "It stays behind if its template named no namespace" };
  if (successor.namespace !== undefined) return {};
  const isClaim = stringAt(liveObject, "kind") === "PersistentVolumeClaim";
  return {
    origin: `left over from release ${release.name}`,
    notPrunedReason: `its template names no namespace, so the uninstall looks for it in ${newNamespace}`,
    leftover: {
      severity: "warning",
      consequence: isClaim ? "The new PVC starts empty" : "It stays beside the new one",
      advice: `${advice}. Otherwise ${isClaim ? "copy its data, and " : ""}delete it by hand`,
    },
  };
}
