/** What one reconciliation of a HelmRelease does to its objects. Counterpart in Go: `AtomicRelease.Reconcile`. */

import { stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { toUnreadObject } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { deferredApply, describeDataLostByDeletion, reinstallsRelease } from "../../../checks/rules/public.ts";
import { type DeployerConfig, startsNothing, type UnitDecision, type UnitRun } from "../deployer.ts";
import {
  type ApplyStep,
  isCertainStepFailure,
  isChange,
  type StepFinding,
  stopByFailure,
  type UnitSteps,
} from "../unitRun.ts";
import { leaveUnstarted } from "../unstartedUnit.ts";

export function runRelease({ controller, decision }: DeployerConfig, unit: UnitSteps): UnitRun {
  if (decision?.cause === "unchanged") return correctDrift(decision, unit);
  if (decision !== undefined && startsNothing(decision)) return leaveUnstarted(unit.name, decision);
  const failures = unit.steps.filter(isCertainStepFailure);
  const uninstalls = failures.length > 0 && findRemediation(controller?.value) === "uninstall";
  const findings = uninstalls ? warnOfUninstall(unit) : [];
  // A reinstall uninstalls the release before anything can fail, so no failure stops its steps.
  if (decision?.action === "reinstall") return { decision, findings, getTiming: () => undefined };
  // Helm renders the chart and resolves every kind before its first write, so these failures stop all steps.
  if (unit.failsToBuild || failures.some(({ isKindMissing }) => isKindMissing))
    return { decision, findings, getTiming: stopByFailure };
  // After a refused write, Helm still applies the other objects, but deletes none.
  return {
    decision,
    findings,
    getTiming: (step) => (failures.length > 0 && step.action === "delete" ? stopByFailure(step) : undefined),
  };
}

/**
 * Predicts a reconciliation that starts no upgrade, in which only drift correction writes. Chart edits and missing
 * objects get a warning, since they are not applied until the user acts.
 */
function correctDrift(decision: UnitDecision, { name, steps }: UnitSteps): UnitRun {
  const { reason, nextStep, drift, isChartEditable } = decision;
  const isMissing = ({ action, object }: ApplyStep): boolean =>
    action === "create" &&
    drift?.deployedObjects.some((key) => key.kind === object.kind && key.name === object.name) === true;
  const isCorrected = (step: ApplyStep): boolean =>
    drift?.isCorrected === true && (isMissing(step) || step.hasCorrectedDrift);
  const waiting = steps.filter((step) => isChange(step) && step.role !== "hook" && !isCorrected(step));
  const missing = waiting.filter(isMissing);
  // A difference that no other field manager explains comes from an edit of the chart.
  const edits = new Set(isChartEditable ? waiting.filter((step) => !step.mayHaveDrifted && !isMissing(step)) : []);
  const note = { rule: deferredApply, verdict: "note" } as const;
  const findings: StepFinding[] = [];
  const leavingAdvice = adviseLeavingToControllers(waiting);
  if (waiting.length > missing.length) {
    // If the only differences are other managers' changes, advise on the drift instead of on a new chart version.
    const advice =
      edits.size > 0
        ? nextStep
        : (leavingAdvice ?? (drift === undefined || drift.isCorrected ? nextStep : drift.advice));
    findings.push({
      ...note,
      detail: `No upgrade of ${name} starts: ${reason}`,
      advice,
      ...(edits.size > 0 && { severity: "warning" }),
    });
  }
  if (missing.length > 0) {
    const names = formatList(missing.map(({ object }) => formatObjectKey(object)));
    const detail = `${names} ${missing.length === 1 ? "is" : "are"} missing in the cluster, and no upgrade of ${name} starts to restore that`;
    findings.push({
      ...note,
      detail,
      advice: [leavingAdvice, drift?.advice].filter(Boolean).join(". "),
      severity: "warning",
    });
  }
  return {
    decision,
    findings,
    getTiming: (step) =>
      isCorrected(step) ? undefined : { when: "later", cause: edits.has(step) ? "unreleased" : "not-started" },
  };
}

/**
 * If other controllers have changed fields of the release's objects, advises taking those fields out of the release.
 * Otherwise drift correction would keep fighting over the fields, and a forced upgrade would overwrite them.
 */
function adviseLeavingToControllers(steps: readonly ApplyStep[]): string | undefined {
  const names = [...new Set(steps.flatMap(({ overwrittenControllers }) => overwrittenControllers ?? []))];
  return names.length === 0
    ? undefined
    : `Leave the changed fields to ${formatList(names)}: take them out of the release before an upgrade or drift correction overwrites them`;
}

/** What Flux does after an upgrade of the HelmRelease has failed. Undefined if it leaves the release as it is. */
export function findRemediation(release: Value | undefined): "uninstall" | "rollback" | undefined {
  const remediation = valueAt(release, "spec", "upgrade", "remediation");
  const remediates =
    (valueAt(remediation, "retries") ?? 0) !== 0 || valueAt(remediation, "remediateLastFailure") === true;
  const onlyRetries = stringAt(release, "spec", "upgrade", "strategy", "name") === "RetryOnFailure";
  if (!remediates || onlyRetries) return undefined;
  return stringAt(remediation, "strategy") === "uninstall" ? "uninstall" : "rollback";
}

function warnOfUninstall({ name, steps, dataKinds }: UnitSteps): readonly StepFinding[] {
  const existingSteps = steps.filter(({ exists }) => exists);
  if (existingSteps.length === 0) return [];
  const lostObjects = existingSteps
    .filter(
      (step) =>
        describeDataLostByDeletion(step.getLiveObject() ?? toUnreadObject(step.object), { dataKinds }) !== undefined,
    )
    .map(({ object }) => object);
  const namesWithData = lostObjects.map(formatObjectKey);
  const losesData = namesWithData.length > 0;
  return [
    {
      rule: reinstallsRelease,
      unitName: name,
      ...(losesData ? { verdict: "mayLoseData", dataLoss: true } : { verdict: "possiblyChanges" }),
      lostObjects,
      detail: `uninstall the release, with ${losesData ? formatList(namesWithData) : "all its objects"}: the upgrade fails, and it has upgrade.remediation.strategy: uninstall`,
      advice: "Correct the failure before you push",
    },
  ];
}
