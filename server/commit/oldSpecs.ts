/**
 * A controller reacts to a new revision by itself, and can do so before its parent has applied its new spec. It then deploys the new files
 * with the old spec, and deletes what that combination lacks. Only the data that this loses is reported, since the next run restores the rest.
 */

import { valueAt } from "../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import { getObjectId } from "../deployers/objectId.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../model/plan.ts";
import { isDeferred } from "../plan/fate.ts";
import { runUnit } from "../plan/runUnit.ts";
import { removesObject } from "../rules/removals/removesObject.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import type { PredictWithLiveSpec } from "./model.ts";
import { getObjectIdInPlan } from "./movedObjects.ts";
import { isSameSpec } from "./storedControllers.ts";
import { createUnitOrder, describeUnit, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

interface CommitRuns {
  readonly runs: readonly PredictedUnit[];
  readonly order: UnitOrder;
  readonly predictWithLiveSpec: PredictWithLiveSpec;
  getSettings(file: string): RuleSettings;
}

export async function addLossesOfOldSpec(run: PredictedUnit, commit: CommitRuns): Promise<PredictedUnit> {
  const prediction = mayRace(run, commit.order) ? await commit.predictWithLiveSpec(run, { isProbe: true }) : undefined;
  const oldRun = prediction && runUnit(prediction);
  // A manual sync is started by a person, who sees the new spec.
  if (oldRun === undefined || oldRun.decision?.isManual) return run;
  const objectsById = new Map(run.objects.map((object) => [getObjectIdInPlan(run, object), object]));
  const losses = listLosses(oldRun).filter((loss) => {
    const planned = objectsById.get(getObjectIdInPlan(oldRun, loss));
    return planned === undefined ? loss.removal?.owner !== undefined || !isHandedOver(loss, commit.runs) : !isDestroyedNow(planned);
  });
  if (losses.length === 0 || waitsForParent(oldRun, run, commit)) return run;

  const { declaredAt, name, source } = run.unit;
  const fate = { when: "maybe", cause: "race" } as const;
  const isRelease = source.kind === "chart" && !getUnitOrdering(run.unit)?.isIndependent;
  for (const loss of losses) {
    const { object } = loss;
    const finding = createUnitFinding(
      {
        rule: removesObject,
        ...declaredAt,
        unitName: name,
        verdict: "mayLoseData",
        dataLoss: true,
        detail: `delete ${formatObjectKey(object)}: ${describeUnit(run)} can get the new ${isRelease ? "chart" : "files"} before its new spec, and the old spec then leaves it out`,
        advice: isRelease
          ? "Use two commits: first add the new values beside the old ones, then change the chart"
          : `Use two commits: first change ${describeUnit(run)} and add the new files, then change or remove the old ones`,
      },
      commit.getSettings(declaredAt.file),
    );
    const id = getObjectIdInPlan(oldRun, loss);
    const planned = objectsById.get(id) ?? { ...loss, ...declaredAt, findings: [] };
    const findings = [...planned.findings, ...(finding === undefined ? [] : [{ ...finding, object }])];
    const action = planned.removal === undefined ? "replace" : "delete";
    objectsById.set(id, { ...planned, findings, ...(planned.action !== "fail" && planned.action !== "notChecked" && { action, fate }) });
  }
  const lostIds = new Set(losses.map((loss) => getObjectIdInPlan(oldRun, loss)));
  const objects = run.objects.map((object) => {
    const id = getObjectIdInPlan(run, object);
    return lostIds.delete(id) ? (objectsById.get(id) ?? object) : object;
  });
  return { ...run, objects: [...objects, ...[...lostIds].flatMap((id) => objectsById.get(id) ?? [])] };
}

/** Whether the commit changes the spec of a unit that follows this repository by itself. */
function mayRace(run: PredictedUnit, order: UnitOrder): boolean {
  const { deployer, source } = run.unit;
  const [spec, liveSpec] = [valueAt(deployer?.value, "spec"), run.deployment?.liveSpec];
  if (spec === undefined || liveSpec === undefined || run.decision?.cause === "waiting") return false;
  // A chart from a registry changes only with the spec, unless another source has its values.
  if (source.kind === "chart" && source.release.remote !== undefined && valueAt(liveSpec, "sources") === undefined) return false;
  return order.findDeclaration(run)?.object.action !== "unchanged" && !isSameSpec(spec, liveSpec);
}

function isDestroyedNow(object: PlannedObject): boolean {
  return (object.action === "delete" || object.action === "replace") && !isDeferred(object);
}

/** The objects that a run destroys together with their data. A deletion is reported at the object that takes its place, if there is one. */
function listLosses({ objects }: Plan): readonly PlannedObject[] {
  const losesData = (object: PlannedObject | undefined): boolean => object?.findings.some(({ dataLoss }) => dataLoss) === true;
  const findSuccessor = ({ removal }: PlannedObject): PlannedObject | undefined =>
    objects.find(({ object: { kind, name } }) => kind === removal?.successor?.kind && name === removal.successor.name);
  return objects.filter((object) => isDestroyedNow(object) && (losesData(object) || losesData(findSuccessor(object))));
}

/** The order of the two units has decided on such an object. */
function isHandedOver({ object }: PlannedObject, runs: readonly Plan[]): boolean {
  const id = getObjectId(object);
  return runs.some((run) => run.objects.some((other) => other.handover?.role === "arrives" && getObjectIdInPlan(run, other) === id));
}

/** Whether the old spec depends on the parent, which must then have applied the same revision first. */
function waitsForParent(oldRun: Plan, run: Plan, { runs, order }: CommitRuns): boolean {
  const parent = order.findDeclaration(run)?.parent;
  if (parent === undefined) return false;
  const oldOrder = createUnitOrder(runs.map((other) => (other === run ? oldRun : other)));
  const getSource = ({ unit }: Plan): string | undefined => getUnitOrdering(unit)?.revisionSource;
  return oldOrder
    .listDependencies(oldRun)
    .some((other) => getSource(other) === getSource(oldRun) && (other === parent || oldOrder.isCertainlyAfter(other, parent)));
}
