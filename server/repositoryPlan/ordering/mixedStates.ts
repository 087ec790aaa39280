/**
 * Predicts the data loss from a race. A unit's spec and its files reach the controller separately, so it may first
 * deploy the new files with the old spec, or the new spec with the old files, and prune what that mix lacks. Only data
 * loss is reported, since the next run restores everything else. Every controller can get the files first, but only
 * Flux can get the spec first: Argo CD resolves the revision again when a source changes.
 */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { createPossibleLoss } from "../../../shared/ownership/model/deletion.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { createDeletionFinding } from "../../applyPlan/analysis/public.ts";
import { getStoredKey, isDeferred, runUnit, withFinding } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import {
  type ControllerObject,
  findInputHandling,
  getObjectId,
  joinSourcePaths,
  type ObjectId,
  startsNothing,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { isSameSpec } from "./commitView.ts";
import { type CommitContext, type PredictAgain, withNote } from "./model.ts";
import {
  createUnitOrder,
  describeUnitByKind,
  getObjectIdInPlan,
  getRevisionSource,
  isRelease,
  type UnitOrder,
} from "./unitOrder.ts";

interface CommitRuns extends CommitContext {
  readonly runs: readonly PredictedUnit[];
  readonly order: UnitOrder;
  readonly predictAgain: PredictAgain;
}

/** A unit whose spec, values or variables the commit changes. `values` are the ConfigMaps that its live spec names. */
interface ChangedUnit {
  readonly run: PredictedUnit;
  readonly controller: ControllerObject;
  readonly liveSpec: Value;
  readonly keepsSpec: boolean;
  readonly values: readonly ObjectKey[];
  readonly source: ObjectKey | undefined;
  readonly parent: Plan | undefined;
  /** The unit that changes the source object, as for a new tag. */
  readonly sourceUpdater: Plan | undefined;
  readonly isInRepository: boolean;
}

type Losses = ReadonlyMap<ObjectId, PlannedObject>;

export async function addLossesOfMixedStates(run: PredictedUnit, commit: CommitRuns): Promise<PredictedUnit> {
  const unit = findChangedUnit(run, commit);
  if (unit === undefined) return run;
  const specFirst = mayGetSpecFirst(unit) ? await runWithOldFiles(unit, commit) : run;
  const specFirstLosses = listFurtherLosses(specFirst, run, commit);
  // If the same parent updates both a release and its source, the parent applies the release first, so the new files
  // cannot arrive first. That order is then predicted only to see whether it is safe to advise.
  const mayGetFilesFirst = unit.isInRepository || unit.sourceUpdater !== unit.parent;
  const filesFirst = mayGetFilesFirst || specFirstLosses.size > 0 ? await runWithOldSpec(unit, commit) : run;
  const filesFirstLosses = listFurtherLosses(filesFirst, run, commit);

  const isSpecFirstSafe = specFirst !== undefined && specFirstLosses.size === 0;
  const { advice, oldSpec, oldFiles } = describeRace(
    unit,
    filesFirstLosses.size === 0 ? "files" : isSpecFirstSafe ? "spec" : "neither",
  );
  if (filesFirstLosses.size > 0 && mayGetFilesFirst && !waitsForParent(filesFirst, run, commit)) {
    const otherLosses = new Map([...specFirstLosses].filter(([id]) => !filesFirstLosses.has(id)));
    return addLosses(addLosses(run, filesFirstLosses, oldSpec, advice, commit), otherLosses, oldFiles, advice, commit);
  }
  return specFirst === undefined ? noteUnknownFiles(run) : addLosses(run, specFirstLosses, oldFiles, advice, commit);
}

/**
 * Undefined if the unit's spec and values are unchanged, or if its files are a remote chart whose source is unchanged.
 */
function findChangedUnit(run: PredictedUnit, { order }: CommitRuns): ChangedUnit | undefined {
  const { deployer: controller, source: files } = run.unit;
  const spec = valueAt(controller?.value, "spec");
  const liveSpec = run.deployment?.liveSpec;
  if (controller === undefined || spec === undefined || liveSpec === undefined || run.decision?.cause === "waiting")
    return undefined;
  const findUpdater = (key: ObjectKey): Plan | undefined =>
    order.listEntries(getObjectId(key), run).find(({ planned }) => planned.action === "update" && !isDeferred(planned))
      ?.unit;
  const { parent, object } = order.findDeclaration(run) ?? {};
  const inputs = findInputHandling(controller);
  const values =
    inputs?.listValueSources(liveSpec, controller.namespace).filter(({ kind }) => kind === "ConfigMap") ?? [];
  const keepsSpec = object?.action === "unchanged" || isSameSpec(spec, liveSpec);
  if (keepsSpec && !values.some(findUpdater)) return undefined;
  const source = inputs?.findArtifactSource(controller);
  const sourceUpdater = source && findUpdater(source);
  // An Application with several `sources` may take a remote chart's values from another source, so it counts as having
  // files in the repository.
  const isInRepository =
    files.kind !== "chart" || files.release.remote === undefined || valueAt(liveSpec, "sources") !== undefined;
  if (!isInRepository && !sourceUpdater) return undefined;
  return { run, controller, liveSpec, keepsSpec, values, source, parent, sourceUpdater, isInRepository };
}

/**
 * Whether the new spec can arrive before the new files. Normally it cannot if the unit shares its parent's source,
 * since the revision with the new spec has the new files too.
 */
function mayGetSpecFirst({ run, controller, liveSpec, source, parent, sourceUpdater }: ChangedUnit): boolean {
  if (source === undefined || run.decision?.cause === "suspended") return false;
  if (sourceUpdater !== undefined || findInputHandling(controller)?.mayKeepPackagedChart(controller, liveSpec))
    return true;
  const parentSource =
    parent?.unit.deployer && findInputHandling(parent.unit.deployer)?.findArtifactSource(parent.unit.deployer);
  return parentSource !== undefined && getObjectId(parentSource) !== getObjectId(source);
}

async function runWithOldSpec({ run, liveSpec, values }: ChangedUnit, commit: CommitRuns): Promise<Plan> {
  const liveInputs = await commit.fetchLiveObjects(run.unit, values);
  return runUnit(
    await commit.predictAgain(run, { isProbe: true, spec: liveSpec, ...(liveInputs.length > 0 && { liveInputs }) }),
  );
}

/** Runs the unit with its new spec and its old files. Undefined if the old files are not available. */
async function runWithOldFiles(
  { run, controller, source, sourceUpdater }: ChangedUnit,
  commit: CommitRuns,
): Promise<Plan | undefined> {
  const liveSources = await commit.fetchLiveObjects(run.unit, source ? [source] : []);
  const sourceCommit = await commit.findFormerCommit(
    run,
    findInputHandling(controller)?.readArtifactCommit(liveSources[0]),
  );
  const liveInputs = sourceUpdater ? liveSources : [];
  if (sourceCommit === undefined && liveInputs.length === 0) return undefined;
  const prediction = await commit.predictAgain(run, {
    ...run.unit.deployer?.commit,
    isProbe: true,
    sourceCommit,
    liveInputs,
  });
  return prediction.objects.length === 0 && prediction.gaps.length > 0 ? undefined : runUnit(prediction);
}

/** Lists the data that is lost in `mix`, a run with the old spec or the old files, but kept in the unit's own run. */
function listFurtherLosses(mix: Plan | undefined, run: Plan, { order }: CommitRuns): Losses {
  // A manual sync is started by a person, who sees the new spec.
  if (mix === undefined || mix === run || mix.decision?.isManual) return new Map();
  const objectsById = new Map(run.objects.map((object) => [getObjectIdInPlan(run, object), object]));
  // For an object that moves to another unit, `resolveMovedObjects` has already decided whether it is lost.
  const isHandedOver = ({ object }: PlannedObject): boolean =>
    order.listEntries(getObjectId(object), run).some(({ planned }) => planned.handover?.role === "arrives");
  const losses = listLosses(mix).filter((loss) => {
    const planned = objectsById.get(getObjectIdInPlan(mix, loss));
    return planned === undefined ? loss.removal?.owner !== undefined || !isHandedOver(loss) : !isDestroyedNow(planned);
  });
  return new Map(losses.map((loss) => [getObjectIdInPlan(mix, loss), loss]));
}

/**
 * Describes both orders of the race between a unit's spec and its files, and how to split the commit. `safeFirst` is
 * the part that can be pushed before the other.
 */
function describeRace(
  { run, controller, liveSpec, keepsSpec }: ChangedUnit,
  safeFirst: "files" | "spec" | "neither",
): Record<"oldSpec" | "oldFiles" | "advice", string> {
  const name = describeUnitByKind(run);
  const keepsFolder = joinSourcePaths(controller.value) === joinSourcePaths(new Map([["spec", liveSpec]]));
  const isChart = run.unit.source.kind === "chart";
  const files = isChart ? "chart" : "files";
  const values = isChart ? "values" : "variables";
  const leave = isChart ? "leaves" : "leave";
  const addValuesFirst = `Use two commits: first add the new ${values} beside the old ones, then change the ${files}`;
  if (isChart ? keepsFolder : keepsSpec)
    return {
      oldSpec: `${name} can get the new ${files} before its new ${values}, and the old ${values} then leave it out`,
      oldFiles: `${name} can get its new ${values} before the new ${files}, and the old ${files} then ${leave} it out`,
      advice: {
        files: `Use two commits: first change the ${files}, then the ${values}`,
        spec: addValuesFirst,
        neither: `${addValuesFirst}. Remove old ${values} only after that`,
      }[safeFirst],
    };
  return {
    oldSpec: `${name} can get the new files before its new spec, and the old spec then leaves it out`,
    oldFiles: `${name} can get its new spec before the new files, and the old files then leave it out`,
    advice: {
      files: `Use two commits: first change the files or their source, then ${name}`,
      spec: `Use two commits: first change ${name} and add the new files, then change or remove the old ones`,
      neither: `Use three commits: first add the new files, then change ${name}, then remove the old files`,
    }[safeFirst],
  };
}

function addLosses(
  run: PredictedUnit,
  losses: Losses,
  reason: string,
  advice: string,
  { getSettings }: CommitRuns,
): PredictedUnit {
  if (losses.size === 0) return run;
  const { declaredAt, name: unitName } = run.unit;
  const { file, range } = declaredAt;
  function markLost(planned: PlannedObject, loss: PlannedObject): PlannedObject {
    const { object } = loss;
    const row = createPossibleLoss(getStoredKey(loss), { subject: formatObjectKey(object), cause: reason, advice });
    const finding = createDeletionFinding(row, { range, path: [], unitName }, getSettings(file));
    const warned = withFinding(planned, finding && { ...finding, file, object, related: [] });
    if (planned.action === "fail" || planned.action === "notChecked") return warned;
    const removal = planned.removal && { ...planned.removal, outcome: row.outcome };
    return {
      ...warned,
      ...(removal === undefined ? { action: "replace" } : { action: "delete", removal }),
      timing: { when: "maybe", cause: "race" },
    };
  }
  const unplanned = new Map(losses);
  const objects = run.objects.map((planned) => {
    const id = getObjectIdInPlan(run, planned);
    const loss = unplanned.get(id);
    unplanned.delete(id);
    return loss === undefined ? planned : markLost(planned, loss);
  });
  for (const loss of unplanned.values()) objects.push(markLost({ ...loss, ...declaredAt, findings: [] }, loss));
  if (run.decision?.verdict !== "no-sync") return { ...run, objects };
  // The verdict assumes the worse order of the race, as the objects' actions do.
  return {
    ...run,
    objects,
    decision: { action: "sync", verdict: "syncs", cause: "changed", reason: "it may sync with its old spec first" },
  };
}

function noteUnknownFiles(run: PredictedUnit): PredictedUnit {
  const hasClaim = run.objects.some(
    ({ object, live }) => object.kind === "PersistentVolumeClaim" && live?.state === "live",
  );
  if (!hasClaim || run.decision?.reusesChart || startsNothing(run.decision)) return run;
  const note = `${describeUnitByKind(run)} can get its new spec before its new ${isRelease(run) ? "chart" : "files"}. That was not checked, since the deployed revision is not at hand. Run git fetch, or use --fetch`;
  return withNote(run, note);
}

function isDestroyedNow(object: PlannedObject): boolean {
  return (object.action === "delete" || object.action === "replace") && !isDeferred(object);
}

/**
 * The objects that a run destroys together with their data. A deletion is reported at the object that takes its place,
 * if there is one.
 */
function listLosses({ objects }: Plan): readonly PlannedObject[] {
  const losesData = (object: PlannedObject | undefined): boolean =>
    object?.findings.some(({ dataLoss }) => dataLoss) === true;
  const findSuccessor = ({ removal }: PlannedObject): PlannedObject | undefined =>
    objects.find(({ object: { kind, name } }) => kind === removal?.successor?.kind && name === removal.successor.name);
  return objects.filter((object) => isDestroyedNow(object) && (losesData(object) || losesData(findSuccessor(object))));
}

/**
 * Whether the unit's old spec has a dependency on the unit's parent. If so, the unit cannot start before the parent has
 * applied the same revision.
 */
function waitsForParent(oldRun: Plan, run: Plan, { runs, order }: CommitRuns): boolean {
  const parent = order.findDeclaration(run)?.parent;
  if (parent === undefined) return false;
  const oldOrder = createUnitOrder(runs.map((other) => (other === run ? oldRun : other)));
  const binding = oldOrder
    .listDependencies(oldRun)
    .filter((other) => getRevisionSource(other) === getRevisionSource(oldRun));
  return binding.some((other) => other === parent || oldOrder.isCertainlyAfter(other, parent));
}
