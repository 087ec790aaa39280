/**
 * Says what the next apply does once a removal is written, by analyzing the edited file or rendering.
 * Invariant: the apply "will succeed" only if every object was checked, and the plan has no gap.
 */
import type { Finding, FindingVerdict } from "../../../../shared/ownership/finding.ts";
import { findConflict, predict } from "../../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatCount, formatList, formatObjectKey, formatShortFieldPath } from "../../../../shared/ownership/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/fixes.ts";
import { checkSnapshot } from "../../../checks/rules/check.ts";
import { isLiveObjectEffect, simulateCommand } from "../../../checks/rules/commands/simulateCommand.ts";
import type { RenderedUnit } from "../../../repository/catalog/renderings.ts";
import { hasFieldSetInFile } from "../../../repository/render/model.ts";
import { listObjects } from "../../analysis/fileObjects.ts";
import { summarizeOutcome } from "../../analysis/objectOutcome.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { keepObjects } from "../../builds/fileUnits.ts";
import { findCounterpart } from "../../builds/fixes/keep/keepLiveValues.ts";
import type { TextsByPath } from "../../builds/fixes/leave/candidate.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { getPlanFileName, type PlanContext } from "../../plan/fragment.ts";
import { planUnitRendering } from "../../plan/planBuild.ts";
import { planFile } from "../../plan/planFile.ts";
import { isUnitFailure } from "../../plan/summary.ts";
import type { UnitRemoval } from "../../types/unowned.ts";
import { collectUnrenderedTexts, type FixScope, findUnitToEdit } from "../leaveFields.ts";
import { findSourceFile } from "../sourceFiles.ts";
import { listEditedTexts, simulateEditedFile } from "./editedTexts.ts";
import { fetchPendingLiveObjects } from "./liveReads.ts";

/** What stands between a unit and an apply that works. */
interface Obstacles {
  /** The fields that still conflict. */
  readonly conflicts: readonly { readonly object: string; readonly name: string }[];
  /** The other entries are phrased to end a sentence. */
  readonly failures: readonly string[];
  readonly losses: readonly string[];
  readonly doubts: readonly string[];
}

const noObstacles: Obstacles = { conflicts: [], failures: [], losses: [], doubts: [] };
const failureVerdicts: readonly FindingVerdict[] = ["fails", "failsEvenForced"];
const doubtVerdicts: readonly FindingVerdict[] = ["failsServerSide", "failsIf", "mayFail", "possiblyFails"];

/** The scope's file is the one that is applied. */
export async function judgeApplyAfterEdits(scope: FixScope, removal: UnitRemoval): Promise<VerdictAfterEdits> {
  return describeObstacles(await findObstaclesAfterEdits(scope, removal), removal, scope.build?.name);
}

async function findObstaclesAfterEdits(scope: FixScope, removal: UnitRemoval): Promise<Obstacles> {
  const { context, file, build } = scope;
  const [texts, path] = [listEditedTexts(removal.files), getPlanFileName(file)];
  if (texts.size === 0) return findObstacles(scope, removal, context.analysis.getSnapshot);
  if (build === undefined && texts.size === 1 && texts.has(path)) {
    const findEdited = simulateEditedFile(context.analysis, file, texts.get(path) ?? "");
    return findObstacles(scope, removal, (object) => findEdited(object)?.snapshot);
  }
  const edited = await renderScope(scope, texts);
  if (edited === undefined || edited.rendering.refusal !== undefined)
    return { ...noObstacles, doubts: ["the edited files could not be rendered"] };
  return context.builds.withTemporaryBuild(edited, undefined, async (editedBuild) => {
    await fetchPendingLiveObjects(context, editedBuild.file);
    return findObstacles({ context, file: editedBuild.file, build: editedBuild }, removal, context.analysis.getSnapshot);
  });
}

/** Renders the scope's objects from the edited texts. A plain manifest is rendered by its deployer, whose object may be among the edits. */
async function renderScope(scope: FixScope, texts: TextsByPath): Promise<RenderedUnit | undefined> {
  const { context, file, build } = scope;
  const [snapshot] = listObjects(context.analysis, file).flatMap((object) => (build ? [] : (context.analysis.getSnapshot(object) ?? [])));
  const unit = build ?? (snapshot && (await findUnitToEdit(scope, snapshot)));
  const edited = await unit?.renderEdited({ texts: new Map([...collectUnrenderedTexts(context, unit), ...texts]), trace: "objects" });
  if (edited === undefined) return undefined;
  return build === undefined
    ? keepObjects(edited, (object) => hasFieldSetInFile(object, getPlanFileName(file)))
    : keepSameObjects(build, edited);
}

/** The command line may ask for only some of a unit's objects. */
function keepSameObjects(build: UnitBuild, edited: RenderedUnit): RenderedUnit {
  const { objects } = build.rendering;
  if (objects.length >= edited.rendering.objects.length) return edited;
  const counterparts = new Set(objects.map((_, index) => findCounterpart(build, index, edited)));
  return counterparts.has(undefined) ? edited : keepObjects(edited, (object) => counterparts.has(object));
}

function findObstacles(
  { context, file, build }: FixScope,
  removal: UnitRemoval,
  getEditedSnapshot: (object: LocatedObject) => Snapshot | undefined,
): Obstacles {
  const { analysis, sources } = context;
  const planContext: PlanContext = {
    analysis,
    sources,
    fileAt: (path, text) => findSourceFile(context, path, text),
    fixesAt: () => [],
    getDryRun: () => undefined,
  };
  const options = { objectFindings: false } as const;
  const {
    objects = [],
    findings = [],
    gaps = [],
    leftOut = [],
  } = build ? planUnitRendering(planContext, build, options) : planFile(planContext, file, options);
  const ofUnit: Obstacles = {
    ...noObstacles,
    failures: findings.filter(isUnitFailure).map(({ detail }) => detail),
    doubts: [
      ...[...gaps, ...leftOut.filter(({ broken }) => broken)].map(({ reason }) => reason),
      ...objects.flatMap(({ unnamed, action, hook }) => (action === "notChecked" && hook?.isCounted !== false ? (unnamed ?? []) : [])),
    ],
  };
  const ofObjects = listObjects(analysis, file).flatMap((object) => {
    const name = formatObjectKey(object.summary.key);
    if (analysis.getSnapshot(object) === undefined) {
      // A hook or an object without a name has no live object, but may be invalid.
      const uncompared = analysis.getSnapshots(file, object.yamlDocument)[object.objectIndex];
      return uncompared === undefined ? [] : readFindings(name, uncompared);
    }
    const snapshot = getEditedSnapshot(object);
    if (snapshot === undefined) return { ...noObstacles, doubts: [`the edit of ${name} could not be simulated`] };
    return findObstaclesOfObject(name, runCommands(snapshot, name, removal));
  });
  const all = [ofUnit, ...ofObjects];
  return {
    conflicts: all.flatMap(({ conflicts }) => conflicts),
    failures: all.flatMap(({ failures }) => failures),
    losses: all.flatMap(({ losses }) => losses),
    doubts: all.flatMap(({ doubts }) => doubts),
  };
}

/** Simulates the commands that the user is told to run before the next apply. */
function runCommands(snapshot: Snapshot, objectName: string, { fields }: UnitRemoval): Snapshot {
  return fields.reduce((before, { state, object, command }) => {
    if (state !== "ticked" || object !== objectName || command === undefined || !isLiveObjectEffect(command.effect)) return before;
    return simulateCommand(before, command.effect) ?? before;
  }, snapshot);
}

function findObstaclesOfObject(object: string, snapshot: Snapshot): Obstacles {
  const { action, notChecked, caveats = [] } = summarizeOutcome(snapshot, true, true);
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

function describeObstacles(obstacles: Obstacles, { files, resolutions }: UnitRemoval, unitName: string | undefined): VerdictAfterEdits {
  const { conflicts, failures, losses, doubts } = obstacles;
  const subject = `${files.length === 0 ? "Without an edit" : "After these edits"}, the apply${unitName === undefined ? "" : ` of ${unitName}`}`;
  if (failures.length > 0) return { outcome: "fails", text: `${subject} will still fail: ${failures[0]}` };
  if (conflicts.length > 0) {
    const isMerged = (conflict: Obstacles["conflicts"][number]): boolean =>
      resolutions.some(({ state, object, name }) => state === "ticked" && object === conflict.object && name === conflict.name);
    const names = formatList([...new Set(conflicts.map(({ name }) => name))]);
    const text =
      conflicts.every(isMerged) && losses.length === 0
        ? `${subject} must be forced once, because the merged ${names} differs from the live value`
        : `${subject} will still fail with ${formatCount(conflicts.length, "conflict")}: ${names}`;
    return { outcome: "fails", text };
  }
  if (losses.length > 0) return { outcome: "losesData", text: `${subject} may lose data: ${losses[0]}` };
  if (doubts.length > 0) return { outcome: "notChecked", text: `${subject} is not fully checked: ${doubts[0]}` };
  return { outcome: "succeeds", text: `${subject} will succeed` };
}
