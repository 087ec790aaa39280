/**
 * Turns a unit's run into its plan. This is the only place that words a predicted finding by what becomes of its object
 * or unit.
 */
import {
  composeAdvice,
  type Finding,
  rewordFinding,
  verdictsOfChanges,
  warn,
} from "../../../shared/ownership/model/finding.ts";
import {
  findOpenConflict,
  ignoredEdit,
  type OpenConflict,
  removesObject,
  sharedObject,
} from "../../checks/rules/public.ts";
import type { UnitFinding } from "../types/findings.ts";
import type { Plan, PredictedUnit, RuleSettings } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { reportUnknownDeletions } from "./unknownDeletions.ts";

export function toPlan(predicted: PredictedUnit): Plan {
  const {
    deployment,
    forceDamage,
    isSetAside,
    links: _,
    unrenderedUnit: __,
    ...run
  } = reportUnknownDeletions(predicted);
  const openConflict = findOpenConflict(run.objects);
  function toPlannedObject(object: PlannedObject): PlannedObject {
    if (object.findings.length === 0 && object.timing === undefined) return object;
    const findings = object.findings.flatMap(
      (finding) =>
        wordFinding(object, withSafeAdvice(finding, forceDamage, openConflict), deployment?.settings.levels) ?? [],
    );
    const isWaived =
      object.action === "fail" &&
      object.timing?.cause === "suspended" &&
      findings.every(({ severity }) => severity !== "error");
    return { ...object, findings, ...(isWaived && { isFailureWaived: true }) };
  }
  return {
    ...run,
    objects: run.objects.map(toPlannedObject),
    findings: isSetAside ? run.findings.map(wordForOtherCluster) : run.findings,
  };
}

function wordForOtherCluster(failure: UnitFinding): UnitFinding {
  return rewordFinding(
    { ...failure, severity: "warning" },
    { verdict: "failsIf", detail: `in its own cluster: ${failure.detail}` },
  );
}

/**
 * Replaces a finding's advice to force the apply, if forcing would do damage anywhere in the same apply. `damage`
 * describes what forcing would destroy, and is undefined if forcing is safe. An `openConflict` also rules out advice that
 * calls force harmless, and all advice to force if that conflict is suppressed.
 */
export function withSafeAdvice<F extends Finding>(
  finding: F,
  damage: string | undefined,
  openConflict?: OpenConflict,
): F {
  const { adviceWithoutForce, forceDamage, isForceHarmless } = finding;
  const mustWait = openConflict !== undefined && (isForceHarmless || openConflict.isSuppressed);
  const harm = damage ?? (mustWait ? `overwrite ${openConflict.name}` : undefined);
  if (harm === undefined || adviceWithoutForce === undefined) return finding;
  // If forcing does damage through this finding itself, its advice already warns about that.
  if (forceDamage !== undefined) return finding;
  const { contested, isFromResolutions, command, guide } = finding;
  const offers =
    contested?.offers.map((offer) => (offer.needsReview ? { ...offer, isRecommended: false } : offer)) ?? [];
  const warning = `Don't force yet: that would also ${harm}`;
  return rewordFinding(finding, {
    ...composeAdvice({ advice: adviceWithoutForce, guide }, warn(warning)),
    applyWarning: warning,
    isFromResolutions,
    contested: contested && { ...contested, offers },
    // The command of a harmless force is the way to do without it.
    ...(isForceHarmless && { command }),
  });
}

/** Rewords a finding for its object's timing, such as a deferred apply. Undefined if the timing makes it irrelevant. */
export function wordFinding<F extends Finding>(
  object: PlannedObject,
  finding: F,
  levels: RuleSettings["levels"] = {},
): F | undefined {
  const { handover } = object;
  // The object moves here from another unit in this commit, so do not report that the two units share it.
  if (handover?.role === "arrives" && finding.code === sharedObject.code) return undefined;
  // Drop the deletion finding of an object that is renamed or that collides with its successor. That finding advises
  // keeping the object, which would leave the collision in place. The finding about the collision already mentions the
  // deletion.
  if ((handover?.role === "renamed" || object.collides) && finding.code === removesObject.code) return undefined;
  const worded = wordByTiming(object, finding, levels);
  const outcome = object.removal?.outcome;
  if (worded === undefined || outcome?.kind !== "deleted" || outcome.destination === undefined) return worded;
  const { unit, createsAgain } = outcome.destination;
  return addToDetail(
    worded,
    createsAgain ? `${unit} then creates a new one` : `That ${unit} now applies it does not protect it`,
  );
}

function wordByTiming<F extends Finding>(
  { timing, hook, action, comparison }: PlannedObject,
  finding: F,
  levels: RuleSettings["levels"],
): F | undefined {
  if (timing === undefined) return finding;
  // Drop the informational findings of an Argo CD hook. A hook is checked like a new object, so notes about a first
  // apply would return at every sync.
  const isOfSync = ["sync", "in-sync", "sync-stopped"].includes(timing.cause);
  const isMereNote = finding.severity === "information" && !finding.accountsForRow;
  if (isOfSync && hook !== undefined && action !== "create" && isMereNote) return undefined;
  switch (timing.cause) {
    case "sync":
      return finding.code === ignoredEdit.code ? undefined : finding;
    case "in-sync":
      if (!verdictsOfChanges.includes(finding.verdict))
        return finding.severity === "error" ? deferAsWarning(finding) : finding;
      if (comparison?.hasIgnoredEdit) return defer(finding);
      // No sync starts now, but any other change of the unit starts one, which then undoes this.
      return finding.accountsForRow
        ? defer({ ...finding, severity: finding.code in levels ? finding.severity : "information" })
        : undefined;
    case "sync-stopped":
      return timing.when === "later" ? deferAsWarning(finding) : finding;
    case "not-started":
    case "unreleased":
    case "failure":
      return defer(finding);
    case "suspended":
      // Nothing fails while a unit is suspended, unless the user has set the rule's level.
      return action === "fail" && !(finding.code in levels) ? deferAsWarning(finding) : defer(finding);
    case "unpackaged":
      return deferAsWarning(finding);
    case "race":
      if (timing.condition === undefined || (finding.verdict !== "losesData" && finding.verdict !== "changes"))
        return finding;
      return addToDetail(
        finding.verdict === "losesData"
          ? { ...finding, verdict: "mayLoseData", dataLoss: true }
          : { ...finding, verdict: "possiblyChanges" },
        timing.condition,
      );
    case "fails-while-live":
      if (finding.severity !== "error") return finding;
      return addToDetail(
        { ...finding, verdict: "possiblyFails", severity: "warning" },
        `That ends once ${timing.by} has deleted the old object`,
      );
  }
}

function defer<F extends Finding>(finding: F): F {
  return rewordFinding(finding, { isDeferred: true });
}

function deferAsWarning<F extends Finding>(finding: F): F {
  return defer(finding.severity === "error" ? { ...finding, severity: "warning" } : finding);
}

function addToDetail<F extends Finding>(finding: F, sentence: string): F {
  return rewordFinding(finding, { detail: `${finding.detail}. ${sentence}` });
}
