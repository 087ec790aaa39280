/**
 * Says what the next apply does once a removal is written, by analyzing the edited file or rendering.
 * Invariant: the apply "will succeed" only if `summarize` calls the plan of the edited unit conclusive, with its deletions and its
 * deployer's run. The obstacles only word the other cases, and can only take that verdict away.
 */

import type { Finding, FindingVerdict } from "../../../../shared/ownership/finding.ts";
import { findConflict, predict } from "../../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../../shared/ownership/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/fixes.ts";
import { checkSnapshot, deletionLosesData, isLiveObjectEffect, simulateCommand } from "../../../checks/rules/public.ts";
import { listObjects } from "../../analysis/fileObjects.ts";
import { summarizeOutcome } from "../../analysis/objectOutcome.ts";
import { createSingleFileUnit } from "../../builds/fileUnits.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { assemblePlan, getPlanFileName, type PlanContext, type PlanFragment } from "../../plan/fragment.ts";
import { planUnitRendering } from "../../plan/planBuild.ts";
import { planDeletions } from "../../plan/planDeletions.ts";
import { planFile } from "../../plan/planFile.ts";
import { runUnit } from "../../plan/runUnit.ts";
import { isUnitFailure } from "../../plan/summary.ts";
import { toPlan } from "../../plan/toPlan.ts";
import type { ObjectOutcome, Plan, PlannedObject } from "../../types/plan.ts";
import type { UnitRemoval } from "../../types/unowned.ts";
import type { QueryContext } from "../context.ts";
import type { FixScope } from "../leaveFields.ts";
import { placeAndDecide } from "../placeAndDecide.ts";
import { findSourceFile } from "../sourceFiles.ts";
import { listEditedTexts, renderScope, simulateEditedFile } from "./editedTexts.ts";
import { fetchPendingLiveObjects } from "./liveReads.ts";
import { describeApplyNow, describeObstacles, describePlan, type Obstacles } from "./verdictText.ts";

const noObstacles: Obstacles = { conflicts: [], failures: [], losses: [], doubts: [] };
const failureVerdicts: readonly FindingVerdict[] = ["fails", "failsEvenForced"];
const doubtVerdicts: readonly FindingVerdict[] = ["failsServerSide", "failsIf", "mayFail", "possiblyFails"];

const outline = { objectFindings: false } as const;

interface SimulatedApply {
  readonly plan: Plan;
  readonly obstacles: Obstacles;
}

type SnapshotFinder = (object: LocatedObject) => Snapshot | undefined;

/** The scope's file is the one that is applied. */
export async function judgeApply(scope: FixScope, removal: UnitRemoval): Promise<Pick<UnitRemoval, "verdict" | "verdictNow">> {
  const { context, file, build } = scope;
  const apply = `the apply${build === undefined ? "" : ` of ${build.name}`}`;
  const subject = `${removal.files.length === 0 ? "Without an edit" : "After these edits"}, ${apply}`;
  // The edits add and remove no object, so the unit deletes the same ones before and after them.
  const texts = build?.rendering.files ?? new Map([[getPlanFileName(file), file.text]]);
  const deletions = planDeletions(createPlanContext(context), file, texts, outline);
  const planNow = decidePlan(scope, [planObjects(scope), deletions]);
  const lostObjects = listLostObjects(scope);
  const after = await simulateAfterEdits(scope, removal, deletions);
  const verdict: VerdictAfterEdits =
    after === undefined
      ? { outcome: "notChecked", text: `${subject} is not fully checked: the edited files could not be rendered` }
      : (describeObstacles(subject, { ...after.obstacles, losses: [...lostObjects, ...after.obstacles.losses] }, removal) ??
        describePlan(subject, after.plan));
  return { verdict, ...(removal.files.length > 0 && { verdictNow: describeApplyNow(apply, planNow) }) };
}

/** Also a renamed object counts, although the plan reports its loss at its successor. */
function listLostObjects({ context, file }: FixScope): readonly string[] {
  const removals = context.sources.pruning.getRemovals(file)?.objects ?? [];
  const losses = removals.filter((removal) => removal.notPrunedReason === undefined && deletionLosesData(removal));
  return losses.map(({ key }) => `it deletes ${formatObjectKey(key)}`);
}

/** Undefined if the edited files cannot be rendered. */
async function simulateAfterEdits(scope: FixScope, removal: UnitRemoval, deletions: PlanFragment): Promise<SimulatedApply | undefined> {
  const { context, file, build } = scope;
  const [texts, path] = [listEditedTexts(removal.files), getPlanFileName(file)];
  if (texts.size === 0) return simulateApply(scope, removal, deletions, context.analysis.getSnapshot);
  if (build === undefined && texts.size === 1 && texts.has(path)) {
    const findEdited = simulateEditedFile(context.analysis, file, texts.get(path) ?? "");
    return simulateApply(scope, removal, deletions, (object) => findEdited(object)?.snapshot);
  }
  const edited = await renderScope(scope, texts);
  if (edited === undefined || edited.rendering.refusal !== undefined) return undefined;
  return context.builds.withTemporaryBuild(edited, undefined, async (editedBuild) => {
    await fetchPendingLiveObjects(context, editedBuild.file);
    return simulateApply({ context, file: editedBuild.file, build: editedBuild }, removal, deletions, context.analysis.getSnapshot);
  });
}

function createPlanContext(context: QueryContext): PlanContext {
  const { analysis, sources } = context;
  return { analysis, sources, fileAt: (path, text) => findSourceFile(context, path, text), fixesAt: () => [], getDryRun: () => undefined };
}

function planObjects({ context, file, build }: FixScope): PlanFragment {
  return build ? planUnitRendering(createPlanContext(context), build, outline) : planFile(createPlanContext(context), file, outline);
}

function decidePlan({ context, file, build }: FixScope, fragments: readonly PlanFragment[]): Plan {
  const plan = assemblePlan(build?.unit ?? createSingleFileUnit(getPlanFileName(file)), fragments);
  const facts = { hasAllObjects: false, assumesHelmEnabled: build?.rendering.assumesHelmEnabled === true };
  return toPlan(runUnit(placeAndDecide(context, plan, file, facts)));
}

function simulateApply(scope: FixScope, removal: UnitRemoval, deletions: PlanFragment, getEditedSnapshot: SnapshotFinder): SimulatedApply {
  const { file, context } = scope;
  const { analysis } = context;
  const outcomesByKey = new Map<PlannedObject["object"], ObjectOutcome>();
  const ofObjects = listObjects(analysis, file).flatMap((object) => {
    const name = formatObjectKey(object.summary.key);
    if (analysis.getSnapshot(object) === undefined) {
      // A hook or an object without a name has no live object, but may be invalid.
      const uncompared = analysis.getSnapshots(file, object.yamlDocument)[object.objectIndex];
      return uncompared === undefined ? [] : readFindings(name, uncompared);
    }
    const editedSnapshot = getEditedSnapshot(object);
    if (editedSnapshot === undefined) return { ...noObstacles, doubts: [`the edit of ${name} could not be simulated`] };
    const snapshot = runCommands(editedSnapshot, name, removal);
    const outcome = summarizeOutcome(snapshot, true, true);
    outcomesByKey.set(object.summary.key, outcome);
    return findObstaclesOfObject(name, snapshot, outcome);
  });
  const fragment = planObjects(scope);
  const objects = (fragment.objects ?? []).map((planned): PlannedObject => {
    const outcome = outcomesByKey.get(planned.object);
    return outcome === undefined ? planned : { ...outcome, object: planned.object, file: planned.file, range: planned.range, findings: [] };
  });
  const plan = decidePlan(scope, [{ ...fragment, objects }, deletions]);
  const obstacles = {
    conflicts: ofObjects.flatMap(({ conflicts }) => conflicts),
    failures: [
      ...(fragment.findings ?? []).filter(isUnitFailure).map(({ detail }) => detail),
      ...ofObjects.flatMap(({ failures }) => failures),
    ],
    losses: ofObjects.flatMap(({ losses }) => losses),
    doubts: ofObjects.flatMap(({ doubts }) => doubts),
  };
  return { plan, obstacles };
}

/** Simulates the commands that the user is told to run before the next apply. */
function runCommands(snapshot: Snapshot, objectName: string, { fields }: UnitRemoval): Snapshot {
  return fields.reduce((before, { state, object, command }) => {
    if (state !== "ticked" || object !== objectName || command === undefined || !isLiveObjectEffect(command.effect)) return before;
    return simulateCommand(before, command.effect) ?? before;
  }, snapshot);
}

function findObstaclesOfObject(object: string, snapshot: Snapshot, { action, notChecked, caveats = [] }: ObjectOutcome): Obstacles {
  const { failures, losses, doubts } = readFindings(object, snapshot);
  const conflicts = action === "fail" ? predict(snapshot).conflicts : [];
  const isUnexplained = action === "fail" && conflicts.length + failures.length === 0;
  return {
    conflicts: conflicts.map(({ path }) => ({ object, name: formatShortFieldPath(path) })),
    failures: isUnexplained ? [`${object} is refused`] : failures,
    losses,
    doubts: [...[notChecked ?? [], caveats].flat().map(({ reason }) => `${object}: ${reason}`), ...doubts],
  };
}

/** The obstacles that the rules report, apart from conflicts. */
function readFindings(object: string, snapshot: Snapshot): Obstacles {
  const describe = (isWanted: (finding: Finding) => boolean): readonly string[] =>
    checkSnapshot(snapshot).flatMap((finding) => (isWanted(finding) ? `${object}: ${finding.detail}` : []));
  return {
    conflicts: [],
    failures: describe(({ verdict, path }) => failureVerdicts.includes(verdict) && findConflict(snapshot, path) === undefined),
    losses: describe(({ verdict, dataLoss }) => verdict === "losesData" || verdict === "mayLoseData" || dataLoss === true),
    doubts: describe(({ verdict }) => doubtVerdicts.includes(verdict)),
  };
}
