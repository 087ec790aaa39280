/**
 * Simulates the deployer's run of one predicted unit (`Deployer.run`), and records each object's timing. The prediction
 * is not modified, so the simulation of a commit can run the same unit again.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { deferredApply } from "../../checks/rules/public.ts";
import {
  type ApplyStep,
  type DeployerConfig,
  findDeployer,
  getObjectId,
  isChange,
  leaveUnstarted,
  startsNothing,
  stopByFailure,
  type UnitDecision,
  type UnitRun,
  type UnitSteps,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { createUnitFinding } from "../builds/unitFindings.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { Gap, PredictedUnit, RuleSettings } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { willUnitFail } from "./summary.ts";
import { isUncertain, withTiming } from "./timing.ts";

/**
 * The reason why a unit cannot start, when the cause is another unit of the same commit. `settings` are the rule
 * settings for the finding that reports this.
 */
export interface Hold {
  readonly decision: UnitDecision;
  readonly settings: RuleSettings;
}

export function runUnit(unit: PredictedUnit, hold?: Hold): PredictedUnit {
  const config = { controller: unit.unit.deployer };
  const result = simulateRun(unit, hold);
  // `runComparedUnit` has the live settings of a deployer that compares.
  if (unit.isSetAside || findDeployer(config)?.decidesByComparison) return result;
  return withUnpredicted(
    result,
    config,
    unit.objects.map((object) => toStep(object)),
  );
}

/** Adds a gap for each setting that is not predicted. It hides no object, and matters only if something is applied. */
function withUnpredicted(unit: PredictedUnit, config: DeployerConfig, steps: readonly ApplyStep[]): PredictedUnit {
  if (startsNothing(unit.decision) || !steps.some(isChange)) return unit;
  return addUnpredictedGaps(unit, findDeployer(config)?.listUnpredicted?.(config, steps) ?? []);
}

export function addUnpredictedGaps(unit: PredictedUnit, settings: readonly string[]): PredictedUnit {
  const gaps = settings
    .map((setting) => `${setting}, which is not predicted`)
    .filter((reason) => !unit.gaps.some((gap) => gap.reason === reason))
    .map(
      (reason): Gap => ({
        cause: "not-predicted",
        kinds: [],
        reason,
        nextStep: "Check that yourself, or accept it with --out-of-scope not-predicted",
        ...unit.unit.declaredAt,
      }),
    );
  return gaps.length === 0 ? unit : { ...unit, gaps: [...unit.gaps, ...gaps] };
}

function simulateRun(unit: PredictedUnit, hold: Hold | undefined): PredictedUnit {
  const { decision, deployment } = unit;
  const controller = unit.unit.deployer;
  if (unit.isSetAside) return unit;
  const { run, decidesByComparison: isCompared } = findDeployer({ controller }) ?? {};
  // A unit whose deployer decides by comparison (Argo CD) already ran during its prediction, unless it failed to build.
  if (isCompared && hold === undefined) return decision === undefined ? runFailedBuild(unit) : unit;
  const settings = hold?.settings ?? deployment?.settings;
  if (settings === undefined) return unit;
  const steps = new Map(unit.objects.map((object) => [object, toStep(object)]));
  // A file that is planned alone is only part of its unit. Use the deployer's decision for such a file only if the
  // decision is to start no apply at all.
  const fileDecision =
    run === undefined && startsNothing(decision) && decision?.cause !== "unchanged" ? decision : undefined;
  const obstacle = hold ? { ...hold.decision, ...(isCompared && { verdict: "blocked" as const }) } : fileDecision;
  const result = obstacle
    ? leaveUnstarted(unit.unit.name, obstacle)
    : run?.(
        { controller, commit: controller?.commit, decision },
        { ...describeUnit(unit, steps), failsToBuild: willUnitFail(unit) },
      );
  if (result === undefined) return unit;
  const { objects, findings } = recordRun(unit, steps, result, settings);
  // If the deployer starts no apply, put the finding that explains why first. It replaces the earlier `deferredApply`
  // findings.
  const allFindings = startsNothing(result.decision)
    ? [...findings, ...unit.findings.filter(({ code }) => code !== deferredApply.code)]
    : [...unit.findings, ...findings];
  return { ...unit, ...(result.decision && { decision: result.decision }), objects, findings: allFindings };
}

/**
 * Whether the file has exactly one deployer, and that deployer applies only when it sees a difference from the live
 * objects, as Argo CD does.
 */
export function isDecidedByComparison({ deployers }: OpenFile): boolean {
  return deployers.length === 1 && findDeployer({ controller: deployers[0] })?.decidesByComparison === true;
}

/**
 * The facts about a unit that its plan lacks. `hasAllObjects`: whether the plan has every object that the unit sends.
 */
export type UnitFacts = Pick<UnitSteps, "hasAllObjects" | "assumesHelmEnabled" | "editedHooks">;

/** The data from the unit's session that is needed to simulate Argo CD's comparison. */
interface ComparisonInputs extends UnitFacts, Pick<UnitSteps, "now"> {
  readonly config: DeployerConfig;
  readonly settings: RuleSettings;
  getLiveObject(key: ObjectKey): Value | undefined;
}

/**
 * Runs an Argo CD Application while its live objects are available. Objects that are deleted by cascade are left out,
 * since its diff does not include them.
 */
export function runComparedUnit(
  unit: PredictedUnit,
  { config, settings, getLiveObject, ...facts }: ComparisonInputs,
): PredictedUnit {
  const comparedObjects = unit.objects.filter(({ removal }) => removal?.owner === undefined);
  const steps = new Map(comparedObjects.map((object) => [object, toStep(object, getLiveObject)]));
  const result = findDeployer(config)?.run?.(config, {
    ...describeUnit(unit, steps),
    ...facts,
    hasAllObjects: facts.hasAllObjects && !unit.leftOut.some(({ broken }) => broken),
    failsToBuild: willUnitFail(unit) || unit.objects.some(({ comparison }) => comparison?.hasRejectedValues),
  });
  if (result === undefined) return unit;
  const { objects, findings } = recordRun(unit, steps, result, settings);
  const decided = { ...unit, ...(result.decision && { decision: result.decision }) };
  return withUnpredicted({ ...decided, objects, findings: [...unit.findings, ...findings] }, config, [
    ...steps.values(),
  ]);
}

function runFailedBuild(unit: PredictedUnit): PredictedUnit {
  const { deployer: controller } = unit.unit;
  // A syntax error that stops the build is reported as such, without a finding.
  const hasSyntaxError = unit.leftOut.some(({ broken, file }) => broken && unit.gaps.some((gap) => gap.file === file));
  if (!willUnitFail(unit) && !hasSyntaxError) return unit;
  const { decision } =
    findDeployer({ controller })?.run?.({ controller }, { ...describeUnit(unit, new Map()), failsToBuild: true }) ?? {};
  const objects = unit.objects.map((object) => withTiming(object, stopByFailure(toStep(object))));
  return decision === undefined ? unit : { ...unit, decision, objects };
}

type Steps = ReadonlyMap<PlannedObject, ApplyStep>;

function describeUnit(
  { unit: { name, parent }, gaps, deployment }: PredictedUnit,
  steps: Steps,
): Omit<UnitSteps, "failsToBuild"> {
  const isFromChart = parent?.source.kind === "chart";
  return {
    name,
    steps: [...steps.values()],
    hasAllObjects: false,
    hasGaps: gaps.length > 0,
    isFromChart,
    now: 0,
    dataKinds: deployment?.dataKinds,
  };
}

function toStep(planned: PlannedObject, getLiveObject?: ComparisonInputs["getLiveObject"]): ApplyStep {
  const { object, action, removal, unnamed, comparison, live, hook, otherWrites } = planned;
  const isHook =
    hook !== undefined || (unnamed !== undefined && action !== "notChecked" && comparison?.hasHookAnnotation === true);
  return {
    object,
    action,
    role: removal !== undefined ? "removal" : isHook ? "hook" : "member",
    isUncertain: isUncertain(planned) || planned.isFailureWaived === true,
    exists: live?.state === "live" || removal !== undefined,
    mayHaveDrifted: otherWrites !== undefined,
    hasCorrectedDrift: planned.hasCorrectedDrift === true,
    overwrittenControllers: planned.overwrittenControllers,
    isKindMissing: live?.state === "noSuchKind",
    sharedWith: planned.sharedWith,
    facts: comparison,
    getLiveObject: () => (object.name === "" ? undefined : getLiveObject?.(object)),
  };
}

/** Returns the unit's objects with whether and when each is applied, and the findings of the run. */
function recordRun(
  unit: PredictedUnit,
  steps: Steps,
  run: UnitRun,
  settings: RuleSettings,
): Pick<PredictedUnit, "objects" | "findings"> {
  const removalsById = new Map(
    unit.objects.filter(({ removal }) => removal).map((object) => [getObjectId(object.object), object]),
  );
  /**
   * Finds the apply step that decides an object's timing. An object that is deleted by cascade has no step of its own,
   * so it uses the step of the removed object that deployed it.
   */
  function findDecidingStep(object: PlannedObject): ApplyStep | undefined {
    const owner = steps.has(object)
      ? undefined
      : object.removal?.owner && removalsById.get(getObjectId(object.removal.owner));
    return owner === undefined ? steps.get(object) : findDecidingStep(owner);
  }
  const objects = unit.objects.map((object) => {
    const step = findDecidingStep(object);
    const timing = step
      ? run.getTiming(step)
      : run.decision?.action === "sync"
        ? ({ when: "now", cause: "sync" } as const)
        : undefined;
    const isNewHook = step?.role === "hook" && run.hookActions !== undefined;
    return withTiming(isNewHook ? toHook(object, run.hookActions?.get(step), timing?.when === "now") : object, timing);
  });
  const objectsByStep = new Map([...steps].map(([object, step]) => [step, object]));
  const findings = (run.findings ?? []).flatMap(({ step, ...draft }) => {
    const { file, range } = (step && objectsByStep.get(step)) ?? unit.unit.declaredAt;
    return createUnitFinding({ file, range, ...draft }, settings) ?? [];
  });
  return { objects, findings };
}

/** Marks an object as a hook. It was predicted as a new object, so its states are dropped: they are not a real diff. */
function toHook(object: PlannedObject, action: PlannedObject["action"] | undefined, isSent: boolean): PlannedObject {
  if (object.action === "fail")
    return { ...object, hook: { isCounted: true }, ...(isSent && action === "replace" && { isDeletedFirst: true }) };
  const { states: _, ...rest } = object;
  return { ...rest, action: action ?? "unchanged", hook: { isCounted: false } };
}
