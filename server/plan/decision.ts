/** Marks the changes of a plan that this apply does not make: the deployer starts nothing, or a failure stops it first. */

import { type Finding, rewordFinding } from "../../shared/ownership/finding.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import { readDeployerConfig } from "../deployers/deployedBy.ts";
import { startsNothing, type UnitDecision } from "../deployers/deployer.ts";
import { findDeployer } from "../deployers/registry.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { deferredApply } from "../rules/deferredApply.ts";
import { reinstallsRelease } from "../rules/reinstallsRelease.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import { willUnitFail } from "./summary.ts";

export type RuleSettings = Pick<Snapshot, "levels" | "ignores">;

/** Adds the decision of the deployer that applies `file`, a rendering or a manifest with one deployer. */
export function withDecisionForFile(plan: Plan, live: LiveObjectStore, file: OpenFile | undefined): Plan {
  const [controller, ...otherControllers] = file?.deployers ?? [];
  if (file === undefined || controller === undefined || otherControllers.length > 0) return plan;
  return withDecision(plan, readDeployerConfig(live, file, controller).decision, file);
}

/** Adds the deployer's decision to a plan, and defers the changes that do not happen now. */
export function withDecision(plan: Plan, decision: UnitDecision | undefined, settings: RuleSettings): Plan {
  if (decision === undefined || !startsNothing(decision))
    return reportUninstallAfterFailure(deferChangesAfterFailure({ ...plan, ...(decision && { decision }) }), settings);
  const objects = plan.objects.map((object) => {
    const mayStillDelete = decision.isRacy && (object.action === "delete" || object.action === "replace");
    if (mayStillDelete) return markUncertain(object, "Suspending the unit in the same commit may come too late");
    if (isDriftCorrected(decision, object)) return object;
    return decision.cause === "suspended" ? waiveFailure(deferChange(object), settings) : deferChange(object);
  });
  const deferredObjects = objects.filter(({ isDeferred, hook }) => isDeferred && hook === undefined);
  const isRoutine = decision.cause === "unchanged";
  const losesEdit = listUnreleasedEdits({ decision, objects }).length > 0;
  const finding = createUnitFinding(
    {
      rule: deferredApply,
      ...plan.unit.declaredAt,
      verdict: "note",
      detail: `${isRoutine ? `No upgrade of ${plan.unit.name} starts` : `Nothing of ${plan.unit.name} is applied`}: ${decision.reason}`,
      advice: decision.nextStep,
      ...((losesEdit || (decision.action === "blocked" && decision.cause !== "waiting")) && { severity: "warning" }),
    },
    settings,
  );
  const isWorthSaying = finding !== undefined && (!isRoutine || deferredObjects.length > 0);
  const otherFindings = plan.findings.filter(({ code }) => code !== deferredApply.code);
  const verdict = findDeployer({ controller: plan.unit.deployer })?.decideAfterComparison && ({ verdict: "blocked" } as const);
  return { ...plan, decision: { ...decision, ...verdict }, objects, findings: isWorthSaying ? [finding, ...otherFindings] : otherFindings };
}

/** The objects that wait for an upgrade, and whose difference no other field manager explains. It comes from an edit of the chart. */
export function listUnreleasedEdits({ decision, objects }: Pick<Plan, "decision" | "objects">): readonly PlannedObject[] {
  if (decision?.cause !== "unchanged" || !decision.isChartEditable) return [];
  return objects.filter(({ isDeferred, hook, otherWrites }) => isDeferred && hook === undefined && otherWrites === undefined);
}

/** Nothing fails while a unit is suspended, so an error is a warning unless the user has set the rule's level. */
function waiveFailure(object: PlannedObject, { levels }: RuleSettings): PlannedObject {
  if (object.action !== "fail") return object;
  const findings = object.findings.map((finding) =>
    finding.severity === "error" && !(finding.code in levels) ? { ...finding, severity: "warning" as const } : finding,
  );
  return { ...object, findings, ...(findings.every(({ severity }) => severity !== "error") && { isFailureWaived: true }) };
}

function isDriftCorrected({ restoredObjects }: UnitDecision, { action, object, hasCorrectedDrift }: PlannedObject): boolean {
  if (restoredObjects === undefined) return false;
  if (action === "create") return restoredObjects.some(({ kind, name }) => kind === object.kind && name === object.name);
  return hasCorrectedDrift === true;
}

/** Whether the object's failure is certain enough to stop other changes. */
export function isCertainFailure({ action, isFailureWaived, isDeferred }: PlannedObject): boolean {
  return action === "fail" && !isFailureWaived && !isDeferred;
}

/** Defers what the deployer does not reach because an object, or the whole unit, fails. */
export function deferChangesAfterFailure(plan: Plan): Plan {
  const deployer = findDeployer({ controller: plan.unit.deployer });
  // An uninstall comes before anything that can fail.
  if (deployer?.getEffectOfFailure === undefined || plan.decision?.action === "reinstall") return plan;
  if (willUnitFail(plan))
    return { ...plan, objects: plan.objects.map((object) => (object.action === "fail" ? object : deferChange(object))) };
  // One failure of each kind is enough, which keeps this linear.
  const failures = [...new Map(plan.objects.filter(isCertainFailure).map((failure) => [failure.object.kind, failure])).values()];
  if (failures.length === 0) return plan;
  const objects = plan.objects.map((object): PlannedObject => {
    const effects = object.action === "fail" ? [] : failures.map((failure) => deployer.getEffectOfFailure?.(failure, object));
    if (effects.includes("stopped")) return deferChange(object);
    return effects.includes("interrupted")
      ? markUncertain(object, "Another object fails, so it may be deleted and not created again")
      : object;
  });
  return { ...plan, objects };
}

/** Warns if the deployer answers the predicted failure by uninstalling the release. */
function reportUninstallAfterFailure(plan: Plan, settings: RuleSettings): Plan {
  const { deployer: controller, declaredAt, name } = plan.unit;
  const option = controller && findDeployer({ controller })?.findUninstallOnFailure?.(controller);
  const existingObjects = plan.objects.filter(({ live, removal }) => live?.state === "live" || removal !== undefined);
  if (option === undefined || existingObjects.length === 0 || !plan.objects.some(isCertainFailure)) return plan;
  const namesWithData = existingObjects
    .filter(({ object }) => ["PersistentVolumeClaim", "Namespace", "CustomResourceDefinition"].includes(object.kind))
    .map(({ object }) => formatObjectKey(object));
  const losesData = namesWithData.length > 0;
  const finding = createUnitFinding(
    {
      rule: reinstallsRelease,
      ...declaredAt,
      unitName: name,
      ...(losesData ? { verdict: "mayLoseData", dataLoss: true } : { verdict: "possiblyChanges" }),
      detail: `uninstall the release, with ${losesData ? formatList(namesWithData) : "all its objects"}: the upgrade fails, and it has ${option}`,
      advice: "Correct the failure before you push",
    },
    settings,
  );
  return finding === undefined ? plan : { ...plan, findings: [...plan.findings, finding] };
}

export function deferChange(object: PlannedObject): PlannedObject {
  if (!["create", "update", "replace", "delete", "fail"].includes(object.action)) return object;
  return { ...object, isDeferred: true, findings: object.findings.map((finding) => rewordFinding(finding, { isDeferred: true })) };
}

/** Marks a deletion or replacement as one that may not happen. `note` says on what that depends. */
export function markUncertain(object: PlannedObject, note: string): PlannedObject {
  const findings = object.findings.map((finding) =>
    finding.verdict === "losesData" || finding.verdict === "changes"
      ? rewordFinding(finding, {
          ...(finding.verdict === "losesData" ? { verdict: "mayLoseData", dataLoss: true } : { verdict: "possiblyChanges" }),
          detail: `${finding.detail}. ${note}`,
        })
      : finding,
  );
  return { ...object, isUncertain: true, findings };
}

/** Withdraws the prediction for an object, because it rests on something that is not known. */
export function markNotChecked(object: PlannedObject, reason: string, nextStep: string): PlannedObject {
  const notChecked = { cause: "unknown-input", reason, nextStep } as const;
  return { ...object, action: "notChecked", verdict: "undecided", serverMessage: undefined, notJudged: [reason], notChecked };
}

/** Makes an error a warning about a later apply. */
export function downgradeError<F extends Finding>(finding: F): F {
  return finding.severity === "error" ? { ...rewordFinding(finding, { isDeferred: true }), severity: "warning" } : finding;
}
