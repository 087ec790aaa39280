/** Runs one unit as its deployer does: whether anything starts, and what a failure stops. The result has a fate for each change that waits. */

import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import { startsNothing, type UnitDecision } from "../deployers/deployer.ts";
import { findDeployer } from "../deployers/registry.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings, UnitFinding } from "../model/plan.ts";
import { deferredApply } from "../rules/deployment/deferredApply.ts";
import { reinstallsRelease } from "../rules/removals/reinstallsRelease.ts";
import type { UnitFindingDraft } from "../units/unitFindingDraft.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import { deferChange, isCertainFailure, isDeferred, markUncertain } from "./fate.ts";
import { willUnitFail } from "./summary.ts";

/** Why another unit of the commit keeps this one from starting. `settings` are for the finding that says so. */
export interface Hold {
  readonly decision: UnitDecision;
  readonly settings: RuleSettings;
}

export function runUnit(unit: PredictedUnit, hold?: Hold): PredictedUnit {
  const { decision, deployment } = unit;
  const comparesFirst = findDeployer({ controller: unit.unit.deployer })?.decideAfterComparison !== undefined;
  if (hold !== undefined) return rest(unit, { ...hold.decision, ...(comparesFirst && { verdict: "blocked" }) }, hold.settings);
  // Such a deployer's decision came with the prediction, if there was a rendering to compare.
  if (comparesFirst) return decision === undefined ? decideOnFailedBuild(unit) : unit;
  if (deployment === undefined) return unit;
  if (decision !== undefined && startsNothing(decision)) return rest(unit, decision, deployment.settings);
  const run = { ...unit, objects: stopAtFailure(unit) };
  const uninstall = findUninstallAfterFailure(run, deployment.settings);
  return uninstall === undefined ? run : { ...run, findings: [...run.findings, uninstall] };
}

/** The deployer starts nothing, so every change waits. */
function rest(unit: PredictedUnit, decision: UnitDecision, settings: RuleSettings): PredictedUnit {
  const objects = unit.objects.map((object) => {
    const mayStillDelete = decision.isRacy && (object.action === "delete" || object.action === "replace");
    if (mayStillDelete) return markUncertain(object, "Suspending the unit in the same commit may come too late");
    if (isDriftCorrected(decision, object)) return object;
    return deferChange(object, decision.cause === "suspended" ? "suspended" : "not-started");
  });
  const drafts = explainRest(unit.unit.name, decision, objects);
  const findings = drafts.flatMap(
    (draft) => createUnitFinding({ rule: deferredApply, ...unit.unit.declaredAt, verdict: "note", ...draft }, settings) ?? [],
  );
  const otherFindings = unit.findings.filter(({ code }) => code !== deferredApply.code);
  return { ...unit, decision, objects, findings: [...findings, ...otherFindings] };
}

/** Says why the changes wait. It is a warning if they will not arrive until somebody acts. */
function explainRest(
  name: string,
  decision: UnitDecision,
  objects: readonly PlannedObject[],
): readonly Pick<UnitFindingDraft, "detail" | "advice" | "severity">[] {
  const { cause, action, reason, nextStep, drift } = decision;
  const severityIf = (isWarning: boolean) => (isWarning ? ({ severity: "warning" } as const) : {});
  if (cause !== "unchanged")
    return [
      { detail: `Nothing of ${name} is applied: ${reason}`, advice: nextStep, ...severityIf(action === "blocked" && cause !== "waiting") },
    ];
  const waiting = objects.filter((object) => isDeferred(object) && object.hook === undefined);
  const missing = waiting.filter((object) => isMissing(decision, object));
  const hasEdits = listUnreleasedEdits({ decision, objects }).length > 0;
  const drafts = [];
  if (hasEdits || waiting.length > missing.length) {
    // What only other managers have changed needs no new chart version.
    const advice = hasEdits || drift === undefined || drift.isCorrected ? nextStep : drift.advice;
    drafts.push({ detail: `No upgrade of ${name} starts: ${reason}`, advice, ...severityIf(hasEdits) });
  }
  if (missing.length > 0) {
    const names = formatList(missing.map(({ object }) => formatObjectKey(object)));
    const detail = `${names} ${missing.length === 1 ? "is" : "are"} missing in the cluster, and no upgrade of ${name} starts to restore that`;
    drafts.push({ detail, advice: drift?.advice, ...severityIf(true) });
  }
  return drafts;
}

/** The objects that wait for an upgrade, and whose difference no other field manager explains. It comes from an edit of the chart. */
export function listUnreleasedEdits({ decision, objects }: Pick<Plan, "decision" | "objects">): readonly PlannedObject[] {
  if (decision?.cause !== "unchanged" || !decision.isChartEditable) return [];
  return objects.filter(
    (object) => isDeferred(object) && object.hook === undefined && object.otherWrites === undefined && !isMissing(decision, object),
  );
}

/** Whether the release has deployed the object, and the cluster no longer has it. */
function isMissing({ drift }: UnitDecision, { action, object }: PlannedObject): boolean {
  return action === "create" && drift?.deployedObjects.some(({ kind, name }) => kind === object.kind && name === object.name) === true;
}

function isDriftCorrected(decision: UnitDecision, object: PlannedObject): boolean {
  return decision.drift?.isCorrected === true && (isMissing(decision, object) || object.hasCorrectedDrift === true);
}

function decideOnFailedBuild(unit: PredictedUnit): PredictedUnit {
  const { deployer: controller } = unit.unit;
  // A syntax error that stops the build is reported as such, without a finding.
  const hasSyntaxError = unit.leftOut.some(({ broken, file }) => broken && unit.gaps.some((gap) => gap.file === file));
  if (!willUnitFail(unit) && !hasSyntaxError) return unit;
  const failedBuild = { steps: [], hasAllObjects: false, hasGaps: true, failsToBuild: true, isFromChart: false, now: 0 };
  const decision = findDeployer({ controller })?.decideAfterComparison?.({ controller }, failedBuild).decision;
  return decision === undefined ? unit : { ...unit, decision, objects: unit.objects.map(deferUnlessFailing) };
}

/** Defers what the deployer does not reach because an object, or the whole unit, fails. */
function stopAtFailure(unit: PredictedUnit): readonly PlannedObject[] {
  const { getEffectOfFailure } = findDeployer({ controller: unit.unit.deployer }) ?? {};
  // An uninstall comes before anything that can fail.
  if (getEffectOfFailure === undefined || unit.decision?.action === "reinstall") return unit.objects;
  if (willUnitFail(unit)) return unit.objects.map(deferUnlessFailing);
  // One failure of each kind is enough, which keeps this linear.
  const failures = [...new Map(unit.objects.filter(isCertainFailure).map((failure) => [failure.object.kind, failure])).values()];
  return unit.objects.map((object) => {
    const effects = object.action === "fail" ? [] : failures.map((failure) => getEffectOfFailure(failure, object));
    if (effects.includes("stopped")) return deferChange(object, "failure");
    return effects.includes("interrupted")
      ? markUncertain(object, "Another object fails, so it may be deleted and not created again")
      : object;
  });
}

function deferUnlessFailing(object: PlannedObject): PlannedObject {
  return object.action === "fail" ? object : deferChange(object, "failure");
}

/** The warning for a deployer that answers the predicted failure by uninstalling the release. */
function findUninstallAfterFailure({ unit, objects }: PredictedUnit, settings: RuleSettings): UnitFinding | undefined {
  const { deployer: controller, declaredAt, name } = unit;
  const option = controller && findDeployer({ controller })?.findUninstallOnFailure?.(controller);
  const existingObjects = objects.filter(({ live, removal }) => live?.state === "live" || removal !== undefined);
  if (option === undefined || existingObjects.length === 0 || !objects.some(isCertainFailure)) return undefined;
  const namesWithData = existingObjects
    .filter(({ object }) => ["PersistentVolumeClaim", "Namespace", "CustomResourceDefinition"].includes(object.kind))
    .map(({ object }) => formatObjectKey(object));
  const losesData = namesWithData.length > 0;
  return createUnitFinding(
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
}
