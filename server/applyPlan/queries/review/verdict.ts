/**
 * Says what the next apply does after the steps that the judge has played. It makes no edit and runs no command itself.
 * Invariant: the apply "will succeed" only if `summarize` finds the edited unit's plan conclusive, including its
 * deletions and its deployer's run. `Obstacles` only explain the other outcomes, and never lead to that verdict.
 */

import { mayBeDeleted } from "../../../../shared/ownership/model/deletion.ts";
import type { Finding, FindingVerdict } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/review.ts";
import { checkSnapshot, withApplyOptions } from "../../../checks/resolutions/public.ts";
import { deletionLosesData } from "../../../checks/rules/public.ts";
import { listObjectsOfFile } from "../../analysis/fileObjects.ts";
import { summarizeOutcome } from "../../analysis/objectOutcome.ts";
import { createSingleFileUnit } from "../../builds/fileUnits.ts";
import { noChange } from "../../edits/change.ts";
import type { Trial } from "../../edits/judge/trial.ts";
import { fetchPendingLiveObjects } from "../../edits/liveReads.ts";
import type { FixScope } from "../../edits/scope.ts";
import { createScopePlanContext, planScope } from "../../edits/scopePlan.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { assemblePlan, getPlanFileName, type PlanFragment } from "../../plan/fragment.ts";
import { planDeletions } from "../../plan/planDeletions.ts";
import { runUnit } from "../../plan/runUnit.ts";
import { isUnitFailure } from "../../plan/summary.ts";
import { toPlan } from "../../plan/toPlan.ts";
import type { Plan } from "../../types/plan.ts";
import type { ObjectOutcome, PlannedObject } from "../../types/plannedObject.ts";
import type { ObjectEffects, Preview } from "../../types/resolutions.ts";
import { placeAndDecide } from "../placeAndDecide.ts";
import { composeSubject, describeObstacles, describePlan, type Obstacles } from "./verdictText.ts";

const noObstacles: Obstacles = { conflicts: [], failures: [], losses: [], doubts: [] };
const failureVerdicts: readonly FindingVerdict[] = ["fails", "failsEvenForced"];
const doubtVerdicts: readonly FindingVerdict[] = ["failsServerSide", "failsIf", "mayFail", "possiblyFails"];

const outline = { objectFindings: false } as const;

interface PlannedApply {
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

export interface JudgedSteps extends Pick<Trial, "steps" | "edited">, Partial<Pick<Trial, "played">> {
  readonly preview?: Pick<Preview, "options" | "effects">;
}

/** `scope.file` is the applied manifest or rendering. */
export async function describeVerdict(
  scope: FixScope,
  { siblings, name }: ReviewExtent,
  judged: JudgedSteps,
): Promise<VerdictAfterEdits> {
  const { steps, preview: { options = [], effects = [] } = {} } = judged;
  const { context, file, build } = scope;
  const subject = composeSubject(steps, name);
  // The edits add and remove no object, so the unit deletes the same ones before and after them.
  const texts = build?.rendering.files ?? new Map([[getPlanFileName(file), file.text]]);
  const deletions = planDeletions(createScopePlanContext(context), file, texts, outline);
  const applies: PlannedApply[] = [];
  for (const part of [scope, ...siblings]) {
    const after = await planEditedScope(part, judged, part === scope ? deletions : {});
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

/** The verdict of `fix` for one plain file or rendered unit. Undefined if it edits nothing. */
export async function describeRewrittenApply(scope: FixScope, trial: Trial): Promise<VerdictAfterEdits | undefined> {
  if (trial.preview.files.length === 0) return undefined;
  // `fix` prints no command and no option, so its verdict must not count on one.
  const steps = { ...noChange, files: trial.preview.files };
  return describeVerdict(scope, { siblings: [], name: scope.build?.name }, { steps, edited: trial.edited });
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

/** Undefined if the judge could not read the scope's edited files. */
async function planEditedScope(
  scope: FixScope,
  judged: JudgedSteps,
  deletions: PlanFragment,
): Promise<PlannedApply | undefined> {
  const { context, file, build } = scope;
  const edited = judged.edited.scopes.get(scope);
  if (edited === undefined) {
    const isEdited = judged.steps.files.some(({ path }) => build !== undefined || path === getPlanFileName(file));
    return isEdited ? undefined : planApply(scope, judged, deletions, context.analysis.getSnapshot);
  }
  if (typeof edited === "function") return planApply(scope, judged, deletions, edited);
  return context.builds.withTemporaryBuild(edited, undefined, async (editedBuild) => {
    await fetchPendingLiveObjects(context, editedBuild.file);
    const editedScope = { context, file: editedBuild.file, build: editedBuild };
    return planApply(editedScope, judged, deletions, context.analysis.getSnapshot);
  });
}

function decidePlan({ context, file, build }: FixScope, fragments: readonly PlanFragment[]): Plan {
  const plan = assemblePlan(build?.unit ?? createSingleFileUnit(getPlanFileName(file)), fragments);
  const facts = { hasAllObjects: false, assumesHelmEnabled: build?.rendering.assumesHelmEnabled === true };
  return toPlan(runUnit(placeAndDecide(context, plan, file, facts)));
}

function planApply(
  scope: FixScope,
  { steps, played }: JudgedSteps,
  deletions: PlanFragment,
  getEditedSnapshot: SnapshotFinder,
): PlannedApply {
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
    const editedSnapshot = played?.get(object.summary.id) ?? getEditedSnapshot(object);
    if (editedSnapshot === undefined) return { ...noObstacles, doubts: [`the edit of ${name} could not be simulated`] };
    const snapshot = withApplyOptions(editedSnapshot, steps.options);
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
