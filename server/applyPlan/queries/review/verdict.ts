/**
 * Says what the next apply does once a removal is written, by analyzing the edited file or rendering. Invariant: the
 * apply "will succeed" only if `summarize` finds the edited unit's plan conclusive, including its deletions and its
 * deployer's run. `Obstacles` only explain the other outcomes, and never lead to that verdict.
 */

import { mayBeDeleted } from "../../../../shared/ownership/model/deletion.ts";
import type { Finding, FindingVerdict } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/review.ts";
import { checkSnapshot, type OptionText, withApplyOptions, withCommands } from "../../../checks/resolutions/public.ts";
import { deletionLosesData } from "../../../checks/rules/public.ts";
import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import { summarizeOutcome } from "../../analysis/objectOutcome.ts";
import { createSingleFileUnit } from "../../builds/fileUnits.ts";
import { listEditedTexts } from "../../edits/change.ts";
import { renderScope, simulateEditedFile } from "../../edits/editedScope.ts";
import { fetchPendingLiveObjects } from "../../edits/liveReads.ts";
import type { FixScope } from "../../edits/scope.ts";
import { createScopePlanContext, planScope } from "../../edits/scopePlan.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { assemblePlan, getPlanFileName, type PlanFragment } from "../../plan/fragment.ts";
import { planDeletions } from "../../plan/planDeletions.ts";
import { runUnit } from "../../plan/runUnit.ts";
import { isUnitFailure } from "../../plan/summary.ts";
import { toPlan } from "../../plan/toPlan.ts";
import type { Change, FileEdits } from "../../types/change.ts";
import type { Plan } from "../../types/plan.ts";
import type { ObjectOutcome, PlannedObject } from "../../types/plannedObject.ts";
import type { ObjectEffects } from "../../types/resolutions.ts";
import { placeAndDecide } from "../placeAndDecide.ts";
import { composeSubject, describeObstacles, describePlan, type Obstacles } from "./verdictText.ts";

const noObstacles: Obstacles = { conflicts: [], failures: [], losses: [], doubts: [] };
const failureVerdicts: readonly FindingVerdict[] = ["fails", "failsEvenForced"];
const doubtVerdicts: readonly FindingVerdict[] = ["failsServerSide", "failsIf", "mayFail", "possiblyFails"];

const outline = { objectFindings: false } as const;

interface SimulatedApply {
  readonly plan: Plan;
  readonly obstacles: Obstacles;
}

/**
 * The further files that a review's verdict covers besides its scope. `name` is how the verdict refers to all the files
 * together.
 */
export interface ReviewExtent {
  /** The other plain manifests that the same command applies. */
  readonly siblings: readonly FixScope[];
  readonly name: string | undefined;
}

type SnapshotFinder = (object: LocatedObject) => Snapshot | undefined;

/**
 * Returns the verdict on the next apply after `steps` have been carried out. `scope.file` is the applied manifest or
 * rendering. `options` describe the apply options in `steps`, and `effects` are the results of simulating the steps.
 */
export async function judgeApply(
  scope: FixScope,
  { siblings, name }: ReviewExtent,
  steps: Change,
  options: readonly OptionText[],
  effects: readonly ObjectEffects[] = [],
): Promise<VerdictAfterEdits> {
  const { context, file, build } = scope;
  const subject = composeSubject(steps, name);
  // The edits add and remove no object, so the unit deletes the same ones before and after them.
  const texts = build?.rendering.files ?? new Map([[getPlanFileName(file), file.text]]);
  const deletions = planDeletions(createScopePlanContext(context), file, texts, outline);
  const applies: SimulatedApply[] = [];
  for (const part of [scope, ...siblings]) {
    const isOfPart = ({ path }: FileEdits): boolean => siblings.length === 0 || path === getPlanFileName(part.file);
    const partSteps = { ...steps, files: steps.files.filter(isOfPart) };
    const after = await simulateAfterEdits(part, partSteps, part === scope ? deletions : {});
    if (after === undefined)
      return { outcome: "notChecked", text: `${subject} is not fully checked: the edited files could not be rendered` };
    applies.push(after);
  }
  const obstacles = mergeObstacles(applies.map((apply) => apply.obstacles));
  const losses = [...listLostObjects(scope), ...obstacles.losses, ...listDestructiveEffects(effects)];
  return (
    describeObstacles(subject, { ...obstacles, losses }) ??
    applies
      .map(({ plan }) => describePlan(subject, plan, options))
      .reduce((first, next) => (first.outcome === "succeeds" && next.outcome !== "succeeds" ? next : first))
  );
}

function mergeObstacles(parts: readonly Obstacles[]): Obstacles {
  return {
    conflicts: parts.flatMap(({ conflicts }) => conflicts),
    failures: parts.flatMap(({ failures }) => failures),
    losses: parts.flatMap(({ losses }) => losses),
    doubts: parts.flatMap(({ doubts }) => doubts),
  };
}

function listDestructiveEffects(effects: readonly ObjectEffects[]): readonly string[] {
  return effects.flatMap(({ object, consequences }) =>
    consequences
      .filter(({ isDestructive }) => isDestructive)
      .map(({ text }) => `it ${text} (${formatObjectKey(object)})`),
  );
}

/** Lists the deletions that lose data, including a renamed object's, which the plan reports on its successor. */
function listLostObjects({ context, file }: FixScope): readonly string[] {
  const removals = context.sources.pruning.getRemovals(file)?.objects ?? [];
  const losses = removals.filter((removal) => mayBeDeleted(removal) && deletionLosesData(removal));
  return losses.map(({ key }) => `it deletes ${formatObjectKey(key)}`);
}

/** Undefined if the edited files cannot be rendered. */
async function simulateAfterEdits(
  scope: FixScope,
  steps: Change,
  deletions: PlanFragment,
): Promise<SimulatedApply | undefined> {
  const { context, file, build } = scope;
  const texts = listEditedTexts(steps.files);
  const path = getPlanFileName(file);
  if (texts.size === 0) return simulateApply(scope, steps, deletions, context.analysis.getSnapshot);
  if (build === undefined && texts.size === 1 && texts.has(path)) {
    const findEdited = simulateEditedFile(context.analysis, file, texts.get(path) ?? "");
    return simulateApply(scope, steps, deletions, (object) => findEdited(object)?.snapshot);
  }
  const edited = await renderScope(scope, texts);
  if (edited === undefined || edited.rendering.refusal !== undefined) return undefined;
  return context.builds.withTemporaryBuild(edited, undefined, async (editedBuild) => {
    await fetchPendingLiveObjects(context, editedBuild.file);
    return simulateApply(
      { context, file: editedBuild.file, build: editedBuild },
      steps,
      deletions,
      context.analysis.getSnapshot,
    );
  });
}

function decidePlan({ context, file, build }: FixScope, fragments: readonly PlanFragment[]): Plan {
  const plan = assemblePlan(build?.unit ?? createSingleFileUnit(getPlanFileName(file)), fragments);
  const facts = { hasAllObjects: false, assumesHelmEnabled: build?.rendering.assumesHelmEnabled === true };
  return toPlan(runUnit(placeAndDecide(context, plan, file, facts)));
}

function simulateApply(
  scope: FixScope,
  steps: Change,
  deletions: PlanFragment,
  getEditedSnapshot: SnapshotFinder,
): SimulatedApply {
  const { file, context } = scope;
  const { analysis } = context;
  const outcomesByKey = new Map<PlannedObject["object"], { outcome: ObjectOutcome; snapshot: Snapshot }>();
  const ofObjects = listObjectsOfFile(analysis, file).flatMap((object) => {
    const name = formatObjectKey(object.summary.key);
    if (analysis.getSnapshot(object) === undefined) {
      // A hook or an object without a name has no live object, but may be invalid.
      const uncompared = analysis.getSnapshots(file, object.yamlDocument)[object.objectIndex];
      return uncompared === undefined ? [] : readFindings(name, uncompared);
    }
    const editedSnapshot = getEditedSnapshot(object);
    if (editedSnapshot === undefined) return { ...noObstacles, doubts: [`the edit of ${name} could not be simulated`] };
    const commanded = withCommands(editedSnapshot, steps.commands.get(object.summary.id) ?? []) ?? editedSnapshot;
    const snapshot = withApplyOptions(commanded, steps.options);
    const outcome = summarizeOutcome(snapshot, true, true);
    outcomesByKey.set(object.summary.key, { outcome, snapshot });
    return findObstaclesOfObject(name, snapshot, outcome);
  });
  const fragment = planScope(scope, outline);
  const objects = (fragment.objects ?? []).map((planned): PlannedObject => {
    const edited = outcomesByKey.get(planned.object);
    if (edited === undefined) return planned;
    const place = { object: planned.object, file: planned.file, range: planned.range };
    // The findings that account for rows tell which harms the user has not silenced. The others are `Obstacles`.
    const findings = checkSnapshot(edited.snapshot)
      .filter(({ isAboutRows, severity }) => isAboutRows && severity !== "error")
      .map((finding) => ({ ...finding, ...place, related: [] }));
    return { ...edited.outcome, ...place, findings };
  });
  const plan = decidePlan(scope, [{ ...fragment, objects }, deletions]);
  const failures = (fragment.findings ?? []).filter(isUnitFailure).map(({ detail }) => detail);
  return { plan, obstacles: mergeObstacles([{ ...noObstacles, failures }, ...ofObjects]) };
}

function findObstaclesOfObject(
  object: string,
  snapshot: Snapshot,
  { action, notChecked, caveats = [] }: ObjectOutcome,
): Obstacles {
  const { failures, losses, doubts } = readFindings(object, snapshot);
  const conflicts = action === "fail" ? predict(snapshot).conflicts : [];
  const gaps = notChecked === undefined ? caveats : [notChecked, ...caveats];
  const isUnexplained = action === "fail" && conflicts.length + failures.length === 0;
  return {
    conflicts: conflicts.map(({ path }) => formatShortFieldPath(path)),
    failures: isUnexplained ? [`${object} is refused`] : failures,
    losses,
    doubts: [...gaps.map(({ reason }) => `${object}: ${reason}`), ...doubts],
  };
}

/** The obstacles that the rules report, apart from conflicts. */
function readFindings(object: string, snapshot: Snapshot): Obstacles {
  const describe = (isWanted: (finding: Finding) => boolean): readonly string[] =>
    checkSnapshot(snapshot).flatMap((finding) => (isWanted(finding) ? `${object}: ${finding.detail}` : []));
  return {
    conflicts: [],
    failures: describe(
      ({ verdict, path }) => failureVerdicts.includes(verdict) && findConflict(snapshot, path) === undefined,
    ),
    losses: describe(
      ({ verdict, dataLoss }) => verdict === "losesData" || verdict === "mayLoseData" || dataLoss === true,
    ),
    doubts: describe(({ verdict }) => doubtVerdicts.includes(verdict)),
  };
}
