/** What Helm does with a hook whose object already exists. Counterpart in Go: `execHook`. */

import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { hookAnnotation, isKeptByResourcePolicy, readHookEvents } from "../../../../shared/manifest/helmMetadata.ts";
import type { DataKindSettings } from "../../../../shared/manifest/pathRules.ts";
import type { PrunePolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import { composeAdvice, warn } from "../../../../shared/ownership/model/finding.ts";
import { findOwningHelmRelease } from "../../../../shared/ownership/owners/owningRelease.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { describeDataLostByDeletion, existingHook } from "../../../checks/rules/public.ts";
import { type HookHandling, isSameTrackingOwner } from "../deployer.ts";
import type { HookRequest, HookRun } from "../preflight.ts";
import { isKeepPolicyFromChart } from "./resourcePolicy.ts";

const policyAnnotation = `${hookAnnotation}-delete-policy`;

export const helmHooks: HookHandling = {
  runs: ({ isForHelm }) => isForHelm,
  drops: () => false,
  predict: predictHelmHook,
};

/** The settings of a hook that the upgrade runs, as far as they decide whether its object is deleted or kept. */
export interface RunningHook {
  /** Whether it runs before Helm applies the release's objects and deletes those that are gone. */
  readonly runsFirst: boolean;
  readonly isDeletedFirst: boolean;
  readonly isDeletedAfter: boolean;
  readonly hasKeepPolicy: boolean;
}

export function readRunningHook(manifest: Value): RunningHook {
  // Helm never deletes a CRD that is a hook.
  const policies = stringAt(manifest, "kind") === "CustomResourceDefinition" ? [] : listDeletePolicies(manifest);
  return {
    runsFirst: /\bpre-upgrade\b/i.test(readHookEvents(manifest) ?? ""),
    isDeletedFirst: policies.includes("before-hook-creation"),
    isDeletedAfter: policies.includes("hook-succeeded"),
    hasKeepPolicy: isKeptByResourcePolicy(manifest),
  };
}

/**
 * Adjusts the prune policy for an object of the release that the chart now renders as a hook. A hook is not part of its
 * release, so the upgrade deletes the object after the pre-upgrade hooks and before the post-upgrade hooks. `hook` is
 * undefined if the upgrade does not run the hook.
 */
export function predictRemovalOfHook(
  { unit, keepAnnotation }: PrunePolicy,
  live: Value,
  hook: RunningHook | undefined,
  dataKinds: DataKindSettings | undefined,
): Partial<PrunePolicy> {
  const cause = `it is now a hook, and so no longer part of ${unit}`;
  if (hook === undefined) return { cause, origin: "which is now a hook" };
  const isKept = !hook.isDeletedAfter && hasKeepPolicyWhenPruned(live, hook);
  const isRecreatedEmpty = hook.isDeletedFirst && describeDataLostByDeletion(live, { dataKinds }) !== undefined;
  const policyAdvice = hook.isDeletedAfter ? `, and take hook-succeeded out of ${policyAnnotation}` : "";
  return {
    cause:
      hook.runsFirst || hook.isDeletedAfter ? cause : `${cause}. The hook creates it again at the end of the upgrade`,
    notPrunedReason: isKept ? `it has ${keepAnnotation}` : undefined,
    // The hook overwrites the live object, so a keep annotation that is added by hand would not protect it.
    keepsManualAnnotation: undefined,
    preventPruneAdvice:
      hook.runsFirst && !isRecreatedEmpty
        ? `To keep it, add "${keepAnnotation}" beside the hook annotation${policyAdvice}`
        : "To keep it, leave it in the release and give the hook another name",
  };
}

function hasKeepPolicyWhenPruned(live: Value, { runsFirst, isDeletedFirst, hasKeepPolicy }: RunningHook): boolean {
  if (!runsFirst) return isKeptByResourcePolicy(live);
  return hasKeepPolicy || (!isDeletedFirst && isKeptByResourcePolicy(live) && isKeepPolicyFromChart(live) === false);
}

function predictHelmHook({ key, manifest, liveObject, method, release, dataKinds }: HookRequest): HookRun {
  if (liveObject === undefined) return { action: "create" };
  const { runsFirst, isDeletedFirst, isDeletedAfter } = readRunningHook(manifest);
  const owner = findOwningHelmRelease(liveObject);
  const leavesRelease = owner !== undefined && release !== undefined && isSameTrackingOwner(owner, release);
  if (leavesRelease && !runsFirst && !isKeptByResourcePolicy(liveObject)) return { action: "create" };
  const lostData = describeDataLostByDeletion(liveObject, { dataKinds });
  const finding = { rule: existingHook, operation: "Upgrade" } as const;
  if (!isDeletedFirst && method !== "server-side") {
    const advice =
      lostData !== undefined
        ? composeAdvice(warn("It holds data, so do not delete it"), "Keep it out of the upgrade's hooks")
        : { advice: `Delete that object first, or add before-hook-creation to its ${policyAnnotation}` };
    const detail = `the hook ${formatObjectKey(key)} already exists, and Helm does not delete it first`;
    return { action: "fail", finding: { ...finding, severity: "error", verdict: "fails", detail, ...advice } };
  }
  const action = isDeletedFirst ? "replace" : isDeletedAfter ? "delete" : "update";
  if (action === "update" || lostData === undefined) return { action };
  const detail = `delete ${formatObjectKey(key)}${lostData}: it is a hook, which Helm deletes on each run`;
  return {
    action,
    finding: {
      ...finding,
      verdict: "losesData",
      lostObjects: [key],
      detail,
      advice: "Back it up first, or keep it out of the upgrade's hooks",
    },
  };
}

function listDeletePolicies(manifest: Value): readonly string[] {
  const policies = stringAt(manifest, "metadata", "annotations", policyAnnotation) ?? "before-hook-creation";
  return policies.split(",").map((policy) => policy.trim().toLowerCase());
}
