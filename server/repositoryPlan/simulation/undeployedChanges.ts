/**
 * Without a cluster, it is only a guess that kubectl applies the files that no GitOps controller reads. So their new
 * objects are put out of scope.
 */

import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  describeController,
  isProjectKind,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { UnitUse } from "../changes/unitUse.ts";
import type { UnitTree } from "../selection/unitTree.ts";

export const noKnownDeployer: NotCheckedReason = {
  cause: "undeployed",
  reason: "no Application or Kustomization reads it",
  nextStep: "If kubectl applies it, give it a manager in .field-ownership.yaml",
};

/** Says why a unit that is undeployed or superseded is not taken to be applied. */
export function explainDoubt({ name, source, deployer }: ApplyUnit, use: UnitUse): NotCheckedReason {
  if (use === "superseded")
    return {
      cause: "undeployed",
      reason: `another declaration of ${name} seems to be in use`,
      nextStep: "Delete the one that is not applied",
    };
  if (deployer !== undefined)
    return {
      cause: "undeployed",
      reason: `nothing deploys ${describeController(deployer)}`,
      nextStep: "Add its file to a source",
    };
  return source.kind === "files"
    ? noKnownDeployer
    : { ...noKnownDeployer, reason: `no Application or Kustomization builds ${name}` };
}

/** Whether the user has said who applies an object for which kubectl is assumed. */
export function hasKnownManager({ deployer }: ApplyUnit, { applier }: PlannedObject): boolean {
  return deployer === undefined && applier?.decided === true && isDeployerDeclared(applier);
}

/**
 * Marks the new objects of a unit as out of scope if no deployer reads the unit, or if the unit is a new copy of an
 * existing declaration. The report then lists their files, and the objects keep their diffs and findings. An AppProject
 * stays planned, since it is usually applied by hand.
 */
export function settleUndeployedCreations(
  plan: Plan,
  { catalog }: UnitTree,
  { uses, findFormerUnit }: UnitChanges,
): Plan {
  const { unit, objects } = plan;
  const use = uses.get(unit);
  if (use !== "undeployed" && !(use === "superseded" && findFormerUnit(unit) === undefined)) return plan;
  const isUndeployed = (planned: PlannedObject): boolean =>
    planned.action === "create" &&
    planned.hook === undefined &&
    !isProjectKind(planned.object.kind) &&
    !hasKnownManager(unit, planned) &&
    (unit.source.kind !== "files" || catalog.findUnitsUsing(planned.file).length === 0);
  const toOutOfScope = (planned: PlannedObject): PlannedObject => ({
    ...planned,
    action: "outOfScope",
    notChecked: explainDoubt(unit, use),
    differsFromBase: true,
  });
  return { ...plan, objects: objects.map((planned) => (isUndeployed(planned) ? toOutOfScope(planned) : planned)) };
}
