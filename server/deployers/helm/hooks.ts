/** What Helm does with a hook whose object already exists. Counterpart in Go: `execHook`. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { hookAnnotation } from "../../../shared/manifest/helmMetadata.ts";
import { formatObjectKey } from "../../../shared/ownership/words.ts";
import { describeDataLostByDeletion } from "../../rules/advice/dataLoss.ts";
import { existingHook } from "../../rules/deployment/helmRelease.ts";
import type { HookHandling } from "../deployer.ts";
import type { HookRequest, HookRun } from "../preflight.ts";

const policyAnnotation = `${hookAnnotation}-delete-policy`;

export const helmHooks: HookHandling = { runs: ({ isForHelm }) => isForHelm, drops: () => false, predict: predictHelmHook };

function predictHelmHook({ key, manifest, liveObject, method }: HookRequest): HookRun {
  if (liveObject === undefined) return { action: "create" };
  // Helm never deletes a CRD that is a hook.
  const policies = key.kind === "CustomResourceDefinition" ? [] : listDeletePolicies(manifest);
  const isDeletedFirst = policies.includes("before-hook-creation");
  const lostData = describeDataLostByDeletion(liveObject);
  const finding = { rule: existingHook, operation: "Upgrade" } as const;
  if (!isDeletedFirst && method !== "server-side") {
    const advice =
      lostData !== undefined
        ? "It holds data, so do not delete it. Keep it out of the upgrade's hooks"
        : `Delete that object first, or add before-hook-creation to its ${policyAnnotation}`;
    const detail = `the hook ${formatObjectKey(key)} already exists, and Helm does not delete it first`;
    return { action: "fail", finding: { ...finding, severity: "error", verdict: "fails", detail, advice } };
  }
  const isDeletedAfter = policies.includes("hook-succeeded");
  const action = isDeletedFirst ? "replace" : isDeletedAfter ? "delete" : "update";
  if (action === "update" || lostData === undefined) return { action };
  const detail = `delete ${formatObjectKey(key)}${lostData}: it is a hook, which Helm deletes on each run`;
  return {
    action,
    finding: { ...finding, verdict: "losesData", detail, advice: "Back it up first, or keep it out of the upgrade's hooks" },
  };
}

function listDeletePolicies(manifest: Value): readonly string[] {
  const policies = stringAt(manifest, "metadata", "annotations", policyAnnotation) ?? "before-hook-creation";
  return policies.split(",").map((policy) => policy.trim().toLowerCase());
}
