/**
 * When Argo CD runs a hook, and what becomes of an existing object of its name. Counterpart in Go: pkg/sync/hook of
 * gitops-engine.
 */

import { stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { hookAnnotation as helmHookAnnotation } from "../../../../../shared/manifest/helmMetadata.ts";
import type { DataKindSettings } from "../../../../../shared/manifest/pathRules.ts";
import type { FindingStatement } from "../../../../../shared/ownership/model/finding.ts";
import { describeHelmOrArgoHook } from "../../../../../shared/ownership/owners/deployers.ts";
import { formatObjectKey } from "../../../../../shared/ownership/wording/words.ts";
import { describeDataLostByDeletion, existingHook } from "../../../../checks/rules/public.ts";
import type { HookRun } from "../../preflight.ts";
import type { ApplyStep } from "../../unitRun.ts";
import { splitOptions } from "./syncOptions.ts";

const argoHookAnnotation = "argocd.argoproj.io/hook";

/** The phases of a sync in their order. `SyncFail` follows only a failure. */
export const syncPhases: readonly string[] = ["PreSync", "Sync", "PostSync", "SyncFail"];

/** Argo CD cannot tell an install from an upgrade, so it runs the hooks of both at every sync. */
const phaseByHelmEvent: ReadonlyMap<string, string> = new Map([
  ["pre-install", "PreSync"],
  ["pre-upgrade", "PreSync"],
  ["post-install", "PostSync"],
  ["post-upgrade", "PostSync"],
]);

/** The first phase in which a hook runs; undefined if no sync runs it, as with a test. */
export function findHookPhase(annotations: Value | undefined): string | undefined {
  const argoTypes = readList(annotations, argoHookAnnotation).filter(
    (type) => type === "Skip" || syncPhases.includes(type),
  );
  const types =
    argoTypes.length > 0
      ? argoTypes
      : readList(annotations, helmHookAnnotation).map((event) => phaseByHelmEvent.get(event));
  return syncPhases.find((phase) => types.includes(phase));
}

/** Whether a sync that succeeds runs the hook. */
export function runsInSync(annotations: Value | undefined): boolean {
  return ![undefined, "SyncFail"].includes(findHookPhase(annotations));
}

/**
 * Whether the manifest is a hook that a successful sync does not run, such as a Helm test or a `SyncFail` hook. Argo CD
 * prunes a live object that has the name of such a hook. A `Skip` hook does not count, since its live object is not
 * pruned.
 */
export function isIdleHook(manifest: Value): boolean {
  const annotations = valueAt(manifest, "metadata", "annotations");
  const isHook =
    describeHelmOrArgoHook(manifest) !== undefined && stringAt(annotations, helmHookAnnotation) !== "crd-install";
  return isHook && !runsInSync(annotations) && !readList(annotations, argoHookAnnotation).includes("Skip");
}

export function checkHookType(manifest: Value): readonly FindingStatement[] {
  const types = readList(valueAt(manifest, "metadata", "annotations"), argoHookAnnotation);
  if (
    !isIdleHook(manifest) ||
    types.length === 0 ||
    types.some((type) => /^(?:SyncFail|PreDelete|PostDelete)$/.test(type))
  )
    return [];
  const detail = `Argo CD never applies this object: its ${argoHookAnnotation} names no known phase`;
  return [
    {
      verdict: "note",
      detail,
      advice: "Write PreSync, Sync or PostSync in that letter case, or remove the annotation",
    },
  ];
}

export function predictArgoHook(
  { object, facts, getLiveObject }: ApplyStep,
  dataKinds: DataKindSettings | undefined,
): HookRun {
  const liveObject = getLiveObject();
  if (liveObject === undefined) return { action: "create" };
  const policies = [argoHookAnnotation, helmHookAnnotation].flatMap((key) =>
    readList(facts?.annotations, `${key}-delete-policy`),
  );
  const hasPolicy = (...names: readonly string[]): boolean => policies.some((policy) => names.includes(policy));
  const isDeletedAfter = hasPolicy("HookSucceeded", "hook-succeeded");
  const isDeletedFirst =
    hasPolicy("BeforeHookCreation", "before-hook-creation") ||
    !(isDeletedAfter || hasPolicy("HookFailed", "hook-failed"));
  const action = isDeletedAfter ? "delete" : isDeletedFirst ? "replace" : "update";
  const lostData = describeDataLostByDeletion(liveObject, { dataKinds });
  if (action === "update" || lostData === undefined) return { action };
  return {
    action,
    finding: {
      rule: existingHook,
      verdict: "losesData",
      lostObjects: [object],
      detail: `delete ${formatObjectKey(object)}${lostData}: it is a hook, which Argo CD deletes at each sync`,
      advice: "Back it up, then remove its hook annotation and order it with a sync wave",
    },
  };
}

export function readList(annotations: Value | undefined, key: string): readonly string[] {
  return splitOptions(stringAt(annotations, key));
}
