/** Adds the decision of a deployer that compares all objects first, and marks the objects that it leaves alone or does not reach. */
import { getUpToDateLiveObject } from "../../shared/ownership/snapshot.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { ComparedStep, ComparedUnit, StepFinding } from "../deployers/comparedUnit.ts";
import { readDeployerConfig } from "../deployers/deployedBy.ts";
import type { UnitDecision } from "../deployers/deployer.ts";
import { getObjectId } from "../deployers/objectId.ts";
import { findDeployer } from "../deployers/registry.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";
import type { PlannedObject, PredictedUnit } from "../model/plan.ts";
import { deferredApply } from "../rules/deployment/deferredApply.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import { isChange, isDeferred, isUncertain, markUncertain } from "./fate.ts";
import { willUnitFail } from "./summary.ts";

/** Whether one deployer applies the file, and decides by its comparison. */
export function isDecidedByComparison({ deployers }: OpenFile): boolean {
  return deployers.length === 1 && findDeployer({ controller: deployers[0] })?.decideAfterComparison !== undefined;
}

/** What the plan does not show of its unit. `hasAllObjects`: whether it has every object that the unit sends. */
export type UnitFacts = Pick<ComparedUnit, "hasAllObjects" | "assumesHelmEnabled">;

export function withComparedDecision(
  plan: PredictedUnit,
  { live, clock }: Pick<SnapshotDependencies, "live" | "clock">,
  file: OpenFile,
  unitFacts: UnitFacts,
): PredictedUnit {
  const config = readDeployerConfig(live, file, file.deployers[0]);
  const stepsByObject = new Map(
    plan.objects.flatMap((object) => (object.removal?.owner === undefined ? [[object, toStep(object, live, file)] as const] : [])),
  );
  const result = findDeployer(config)?.decideAfterComparison?.(config, {
    steps: [...stepsByObject.values()],
    ...unitFacts,
    hasAllObjects: unitFacts.hasAllObjects && !plan.leftOut.some(({ broken }) => broken),
    hasGaps: plan.gaps.length > 0,
    failsToBuild: willUnitFail(plan) || plan.objects.some(({ comparison }) => comparison?.hasRejectedValues),
    now: clock(),
    isFromChart: plan.unit.parent?.source.kind === "chart",
  });
  if (result === undefined) return plan;
  const { decision, skippedSteps, stoppedSteps, racedSteps, hookActions } = result;
  const removalsById = new Map(plan.objects.flatMap((object) => (object.removal ? [[getObjectId(object.object), object] as const] : [])));
  /** What a removed object deployed shares the fate of that object's step. */
  function findDecidingStep(object: PlannedObject): ComparedStep | undefined {
    const owner = object.removal?.owner && removalsById.get(getObjectId(object.removal.owner));
    return owner === undefined ? stepsByObject.get(object) : findDecidingStep(owner);
  }
  const objects = plan.objects.map((object): PlannedObject => {
    const [step, decidingStep] = [stepsByObject.get(object), findDecidingStep(object)];
    const race = decidingStep && racedSteps?.get(decidingStep);
    if (race !== undefined) return markUncertain(object, race);
    const isSpared = decidingStep !== undefined && (stoppedSteps.has(decidingStep) || skippedSteps.has(decidingStep));
    const plannedObject = step?.role === "hook" ? toHook(object, hookActions.get(step), decision?.action === "sync" && !isSpared) : object;
    if (step !== undefined && skippedSteps.has(step) && object.removal === undefined) return leaveAlone(plannedObject);
    if (isSpared) return stop(plannedObject);
    return decision?.action === "sync" ? { fate: { when: "now", cause: "sync" }, ...plannedObject } : plannedObject;
  });
  const name = config.controller?.name ?? plan.unit.name;
  const objectsByStep = new Map([...stepsByObject].map(([object, step]) => [step, object]));
  const findings = [...result.findings, ...explainDeferredChanges(name, decision, objects)].flatMap(({ step, ...draft }) => {
    const { file: path, range } = (step && objectsByStep.get(step)) ?? plan.unit.declaredAt;
    const subject = draft.verdict === "note" ? {} : ({ unitName: name, operation: "Sync" } as const);
    return createUnitFinding({ file: path, range, ...subject, ...draft }, file) ?? [];
  });
  return { ...plan, ...(decision && { decision }), objects, findings: [...plan.findings, ...findings] };
}

function toStep(planned: PlannedObject, live: LiveObjectStore, { target }: OpenFile): ComparedStep {
  const { object, action, removal, unnamed, comparison } = planned;
  const isHook = unnamed !== undefined && action !== "notChecked" && comparison?.hasHookAnnotation === true;
  return {
    object,
    action,
    role: removal !== undefined ? "removal" : isHook ? "hook" : "member",
    isUncertain: isUncertain(planned) || planned.isFailureWaived === true,
    isKindMissing: planned.live?.state === "noSuchKind",
    sharedWith: planned.sharedWith,
    facts: comparison,
    getLiveObject: () => (object.name === "" ? undefined : getUpToDateLiveObject(live.answer(target, object))),
  };
}

/** A hook is predicted as a new object, so its states are no diff of the existing one. */
function toHook(object: PlannedObject, action: PlannedObject["action"] | undefined, isSent: boolean): PlannedObject {
  if (object.action === "fail")
    return { ...object, hook: { isCounted: true }, ...(isSent && action === "replace" && { isDeletedFirst: true }) };
  const { states: _, ...rest } = object;
  return { ...rest, action: action ?? "unchanged", hook: { isCounted: false } };
}

/** An object that the deployer does not send is unchanged, unless it holds an edit or a failure for a later apply. */
function leaveAlone(object: PlannedObject): PlannedObject {
  const fate = { when: "later", cause: "in-sync" } as const;
  if (object.action === "fail") return { ...object, fate, isFailureWaived: true };
  if (object.comparison?.hasIgnoredEdit) return { ...object, fate, ...(object.hook && { action: "unchanged" }) };
  const { restartsPods: _, ...rest } = object;
  const states = rest.states?.before && { states: { ...rest.states, after: rest.states.before } };
  const extent = { conflicts: 0, errors: 0, fields: 0 };
  return { ...rest, ...states, fate: { ...fate, when: "never" }, action: "unchanged", verdict: "unchanged", extent };
}

function stop(object: PlannedObject): PlannedObject {
  const fate = { when: isChange(object) ? "later" : "never", cause: "sync-stopped" } as const;
  return { ...object, fate, ...(object.action === "fail" && { isFailureWaived: true }) };
}

/** Says why changes wait. It is a warning if no error says so, and somebody must act. */
function explainDeferredChanges(
  name: string,
  decision: UnitDecision | undefined,
  objects: readonly PlannedObject[],
): readonly StepFinding[] {
  const hasStoppedChange = objects.some((object) => isDeferred(object) && object.fate?.cause !== "in-sync");
  if (decision === undefined || (!hasStoppedChange && decision.nextStep === undefined)) return [];
  const subject =
    decision.action === "sync"
      ? `The sync of ${name} stops`
      : decision.action === "blocked"
        ? `${name} is blocked, and nothing of it is applied`
        : `No sync of ${name} starts`;
  const { reason, nextStep: advice } = decision;
  return [{ rule: deferredApply, verdict: "note", detail: `${subject}: ${reason}`, advice, ...(advice && { severity: "warning" }) }];
}
