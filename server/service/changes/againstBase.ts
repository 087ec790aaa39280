/** What only the base can tell about an affected unit: which of its values lost their effect, and which gaps and findings are old. */

import { getOrCompute } from "../../../shared/fieldpath/collections.ts";
import { formatList } from "../../../shared/ownership/words.ts";
import { withNote } from "../../commit/model.ts";
import type { ApplyUnit } from "../../deployers/applyUnit.ts";
import type { Plan, PredictedUnit, UnitFinding } from "../../model/plan.ts";
import { markPreexisting, mayBePreexisting } from "../../plan/preexisting.ts";
import { runUnit } from "../../plan/runUnit.ts";
import { listFindings } from "../../plan/summary.ts";
import { toPlan } from "../../plan/toPlan.ts";
import { createUnitFinding } from "../../units/unitFindings.ts";
import { planSelectedUnit } from "../planSelection.ts";
import { getOrAddSelection } from "../selection/unitTree.ts";
import type { FindClusterView } from "../simulation/simulateBase.ts";
import { withSimulatedCluster } from "../simulation/simulatedCluster.ts";
import { settleUnchangedUnknowns } from "../simulation/unchangedUnknowns.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import type { Sides } from "./changedInputs.ts";
import { listInputChanges } from "./inputChanges.ts";
import { markUntouchedGaps } from "./untouchedGaps.ts";
import { findUnusedValues } from "./unusedValues.ts";

export interface BaseComparison {
  /** Completes the prediction of a unit, before it is run. */
  refine(unit: ApplyUnit, prediction: PredictedUnit): Promise<PredictedUnit>;
  /** Sets `inputChanges`, a note on removed objects, and `isPreexisting` on the findings that the base has too. */
  completePlan(plan: Plan): Promise<Plan>;
}

/** `findClusterView` is set if the base stands in for the cluster. A real cluster may differ from the base, so nothing is old there. */
export function createBaseComparison(
  { head, base, revision }: Sides,
  { affectedIds, findFormerUnit }: UnitChanges,
  findClusterView: FindClusterView | undefined,
): BaseComparison {
  const valueFindingsById = new Map<string, Promise<readonly UnitFinding[]>>();
  const renderFormer = (unit: ApplyUnit) => {
    const former = findFormerUnit(unit);
    return former && former.source.kind !== "files" ? base.render(former, { trace: "objects" }) : undefined;
  };

  async function checkValues(unit: ApplyUnit): Promise<readonly UnitFinding[]> {
    const rendered = await head.render(unit, { trace: "objects" });
    const drafts = rendered.rendering.probeValues ? await findUnusedValues(rendered, await renderFormer(unit)) : [];
    return drafts.flatMap(
      (draft) => createUnitFinding(draft, head.getRuleConfig(draft.file), rendered.rendering.files.get(draft.file)) ?? [],
    );
  }

  async function settleUnknowns(unit: ApplyUnit, prediction: PredictedUnit): Promise<PredictedUnit> {
    const plan = prediction.gaps.length === 0 ? prediction : markUntouchedGaps(prediction, revision, findClusterView?.(unit).own);
    const hasUnknowns = plan.gaps.some(({ cause }) => cause === "encrypted") || plan.objects.some(({ action }) => action === "notChecked");
    const own = hasUnknowns ? findClusterView?.(unit).own : undefined;
    // With a note, the cluster has an earlier commit than the base.
    if (own?.outcome !== "built" || own.note !== undefined) return plan;
    if (unit.source.kind === "files") return settleUnchangedUnknowns(plan, revision, undefined);
    const [before, after] = await Promise.all([renderFormer(unit), head.render(unit, { trace: "objects" })]);
    return before === undefined ? plan : settleUnchangedUnknowns(plan, revision, { before, after });
  }

  /** kubectl prunes nothing, so a removed object is in no plan, although a reviewer expects to read of it. */
  function noteRemovals(plan: Plan): Plan {
    if (plan.unit.tool !== "kubectl" || plan.gaps.length > 0 || plan.findings.length > 0 || plan.leftOut.some(({ broken }) => broken))
      return plan;
    const names = new Set(plan.objects.map(({ object }) => `${object.kind} ${object.name}`));
    const removed = findClusterView?.(plan.unit)
      .own?.objects.map(({ key }) => `${key.kind} ${key.name}`)
      .filter((name) => !names.has(name));
    if (!removed?.length) return plan;
    return withNote(plan, `${plan.unit.name} no longer has ${formatList(removed)}, which kubectl apply does not delete`);
  }

  return {
    async refine(unit, prediction) {
      if (!affectedIds.has(unit.id) || prediction.placement?.runsHere === false) return prediction;
      const plan = await settleUnknowns(unit, prediction);
      if (plan.unit.source.kind !== "chart" || plan.objects.length === 0) return plan;
      return { ...plan, findings: [...plan.findings, ...(await getOrCompute(valueFindingsById, unit.id, () => checkValues(unit)))] };
    },
    async completePlan(ownPlan) {
      const inputChanges = await listInputChanges({ head, base, revision }, ownPlan);
      const plan = noteRemovals(inputChanges.length === 0 ? ownPlan : { ...ownPlan, inputChanges });
      const former = findFormerUnit(plan.unit);
      if (findClusterView === undefined || former === undefined || !listFindings([plan]).some(mayBePreexisting)) return plan;
      const selection = getOrAddSelection(base, former);
      const planned = await planSelectedUnit(withSimulatedCluster(base, selection, findClusterView(plan.unit)), selection, {});
      return markPreexisting(plan, toPlan(runUnit(planned.plan)));
    },
  };
}
