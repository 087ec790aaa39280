/** Which objects make an Application OutOfSync, before a sync and after one that runs to its end. */

import { stringAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { describeHelmOrArgoHook } from "../../../../../shared/ownership/owners/deployers.ts";
import { formatObjectKey } from "../../../../../shared/ownership/wording/words.ts";
import { getGroupKind } from "../../../../../shared/schema/kindNames.ts";
import { memoize } from "../../../../../shared/util/collections.ts";
import { formatList } from "../../../../../shared/util/text.ts";
import { staysOutOfSync } from "../../../../checks/rules/public.ts";
import type { ObjectKey } from "../../../../io/cluster/ports.ts";
import { type DeployerConfig, describeController, isSameTrackingOwner, type UnitDecision } from "../../deployer.ts";
import { indexObjectKeys } from "../../inventory.ts";
import type { ApplyStep, StepFinding } from "../../unitRun.ts";
import { awaitsDeletionConfirmation } from "../cascade.ts";
import { compareOptionsKey } from "../comparison.ts";
import { findTrackingApplication, lacksTrackingId } from "../tracking.ts";
import { readList } from "./hooks.ts";
import { findReasonNotExtra, hasOwner } from "./pruneOptions.ts";
import { readStepAnnotations } from "./waves.ts";

export function isSynced(step: ApplyStep): boolean {
  return step.role === "member" && step.facts?.state === "same" && !isTrackedByOther(step);
}

export function isOutOfSync(step: ApplyStep): boolean {
  return step.role === "member" && (step.facts?.state === "differs" || isTrackedByOther(step));
}

/**
 * Whether another Application tracks the live object. It is then OutOfSync at least in its tracking annotation or
 * label.
 */
export function isTrackedByOther({ sharedWith }: ApplyStep): boolean {
  return sharedWith?.startsWith("Application ") === true;
}

/**
 * Lists the steps of extraneous live objects. Each keeps the Application OutOfSync until it is pruned, or replaced by a
 * hook of the same name.
 */
export function listExtraSteps(config: DeployerConfig, steps: readonly ApplyStep[]): readonly ApplyStep[] {
  const wasMember = ({ getLiveObject }: ApplyStep): boolean => {
    const live = getLiveObject();
    if (!live || describeHelmOrArgoHook(live) !== undefined) return false;
    const tracker = findTrackingApplication(live, config);
    return tracker !== undefined && config.controller !== undefined && isSameTrackingOwner(tracker, config.controller);
  };
  return steps.filter(
    (step) =>
      (step.role === "removal" || (step.role === "hook" && wasMember(step))) &&
      !hasOwner(step.getLiveObject()) &&
      !lacksTrackingId(step.getLiveObject(), config) &&
      !readList(readStepAnnotations(step), compareOptionsKey).includes("IgnoreExtraneous"),
  );
}

/** Whether another Application of the same commit takes this removed object over. */
export function isAdopted({ commit }: DeployerConfig, { object }: ApplyStep): boolean {
  const keys = commit?.adoptedObjects;
  return keys !== undefined && indexAdoptedKeys(keys).has(object);
}

const indexAdoptedKeys = memoize((keys: readonly ObjectKey[]) => indexObjectKeys(keys));

export function isSyncCertain(config: DeployerConfig, steps: readonly ApplyStep[]): boolean {
  return steps.some(isOutOfSync) || listExtraSteps(config, steps).length > 0;
}

export function describeExtraSteps(steps: readonly ApplyStep[]): string {
  return `it does not prune ${listNames(steps)}`;
}

export function describeFinishedSync(
  config: DeployerConfig,
  steps: readonly ApplyStep[],
): { readonly decision: UnitDecision; readonly findings: readonly StepFinding[] } {
  const sync = { action: "sync", cause: "changed" } as const;
  const unsettledSteps = steps.filter(({ role, facts }) => role === "member" && facts?.differsAfterApply);
  const { advice, ...settled } = describeSettledSync(config, steps);
  const detail = `${describeController(config.controller)} will stay OutOfSync: ${settled.reason}`;
  const findings = advice === undefined ? [] : [{ rule: staysOutOfSync, verdict: "note", detail, advice } as const];
  if (unsettledSteps.length === 0) return { decision: { ...sync, ...settled }, findings };
  const dependsOnChildren = unsettledSteps.every(({ facts }) => facts?.differsAfterOwnSync);
  const decision: UnitDecision = {
    ...sync,
    verdict: "stays-out-of-sync",
    reason: `${listNames(unsettledSteps)} will still differ`,
    ...(dependsOnChildren && { ifChildrenRest: { ...settled, children: unsettledSteps.map(({ object }) => object) } }),
  };
  return { decision, findings };
}

/**
 * Predicts the Application's status after a sync in which every applied object ends up equal to its manifest. The
 * result includes `advice` if the Application stays OutOfSync and no finding about a single object explains why.
 */
function describeSettledSync(
  config: DeployerConfig,
  steps: readonly ApplyStep[],
): Pick<UnitDecision, "verdict" | "reason"> & { readonly advice?: string } {
  const extraSteps = listExtraSteps(config, steps);
  const isKept = (step: ApplyStep): boolean =>
    step.role === "removal" &&
    step.action !== "delete" &&
    findReasonNotExtra(config, step.getLiveObject()) === undefined;
  const keptSteps = extraSteps.filter((step) => isKept(step) && !isAdopted(config, step));
  if (keptSteps.length > 0) return { verdict: "stays-out-of-sync", reason: describeExtraSteps(keptSteps) };
  const deletions = steps.filter(({ role, action }) => role === "removal" && action === "delete");
  const unconfirmedSteps = deletions.filter(({ getLiveObject }) => awaitsDeletionConfirmation(getLiveObject()));
  if (unconfirmedSteps.length > 0)
    return {
      verdict: "stays-out-of-sync",
      reason: `deleting ${listNames(unconfirmedSteps)} waits for a confirmation`,
      advice: 'Confirm it in Argo CD, or with "argocd app confirm-deletion"',
    };
  const container = deletions.find((step) => takesMembersAlong(step, steps));
  if (container !== undefined)
    return {
      verdict: "stays-out-of-sync",
      reason: `pruning ${formatObjectKey(container.object)} deletes objects that it still has`,
      advice: "Keep it in the files, or remove those objects too",
    };
  const riskyStep = steps.find(({ role, facts }) => role === "member" && facts?.settlingRisk !== undefined);
  if (riskyStep !== undefined)
    return {
      verdict: "may-stay-out-of-sync",
      reason: `${formatObjectKey(riskyStep.object)} may differ again: ${riskyStep.facts?.settlingRisk}`,
    };
  const outOfSyncSteps = [...steps.filter((step) => step.role === "member" && !isSynced(step)), ...extraSteps];
  return { verdict: "syncs", reason: `${listNames(outOfSyncSteps) || "its namespace"} will be OutOfSync` };
}

/**
 * Whether the object is the Namespace or the CRD of an object that the Application still has, so that pruning it
 * deletes that object too.
 */
function takesMembersAlong({ object: { kind, name }, getLiveObject }: ApplyStep, steps: readonly ApplyStep[]): boolean {
  if (kind !== "Namespace" && kind !== "CustomResourceDefinition") return false;
  const spec = valueAt(getLiveObject(), "spec");
  const definedKind = `${stringAt(spec, "group")}/${stringAt(spec, "names", "kind")}`;
  return steps.some(
    ({ role, object }) =>
      role === "member" && (kind === "Namespace" ? object.namespace === name : getGroupKind(object) === definedKind),
  );
}

function listNames(steps: readonly ApplyStep[]): string {
  return formatList(steps.map(({ object }) => formatObjectKey(object)));
}
