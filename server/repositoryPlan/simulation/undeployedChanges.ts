/**
 * Without a cluster, it is only a guess that kubectl applies the files that no GitOps controller reads. So a change that
 * nothing seems to apply is put out of scope. Invariant: a deletion or a loss of data always stays in the plan.
 */

import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import { losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  describeController,
  isProjectKind,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { Sides } from "../changes/changedInputs.ts";
import type { UnitUse } from "../changes/unitUse.ts";
import { findDeployerOfChange } from "./repeatedChanges.ts";
import { isUnlistedEntry } from "./unlistedEntries.ts";

const noKnownDeployer: NotCheckedReason = {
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

/** `shown-elsewhere`: a deployer's plan has the same change, so this one needs no diff. */
type Outcome =
  | { readonly kind: "applied" }
  | { readonly kind: "undeployed" }
  | { readonly kind: "shown-elsewhere"; readonly deployer: ApplyUnit };

export async function planUndeployedChanges(plan: Plan, sides: Sides, changes: UnitChanges): Promise<Plan> {
  const { unit } = plan;
  const use = changes.uses.get(unit);
  if (use === "applied") return plan;
  const objects: PlannedObject[] = [];
  for (const planned of plan.objects)
    objects.push(planOutcome(planned, await decideOutcome(unit, planned, sides, changes), unit, use));
  return { ...plan, objects };
}

async function decideOutcome(
  unit: ApplyUnit,
  planned: PlannedObject,
  sides: Sides,
  changes: UnitChanges,
): Promise<Outcome> {
  const { action, findings } = planned;
  const isHarmlessChange = (action === "create" || action === "update") && !findings.some(losesData);
  if (!isHarmlessChange || hasKnownManager(unit, planned)) return { kind: "applied" };
  const deployer = await findDeployerOfChange(unit, planned, sides.head, changes);
  if (deployer !== undefined) return { kind: "shown-elsewhere", deployer };
  const isUndeployed =
    action === "create" ? isUndeployedCreation(unit, planned, sides, changes) : isUnlistedEntry(unit, planned, sides);
  return { kind: isUndeployed ? "undeployed" : "applied" };
}

/**
 * Whether no deployer reads a new object's unit, or that unit is a new copy of an existing declaration. An AppProject
 * does not count, since it is usually applied by hand.
 */
function isUndeployedCreation(
  unit: ApplyUnit,
  { object, hook, file }: PlannedObject,
  { head }: Sides,
  { uses, findFormerUnit }: UnitChanges,
): boolean {
  const use = uses.get(unit);
  const isNewCopy = use === "superseded" && findFormerUnit(unit) === undefined;
  const isRead = unit.source.kind === "files" && head.catalog.findUnitsUsing(file).length > 0;
  return (use === "undeployed" || isNewCopy) && !isRead && hook === undefined && !isProjectKind(object.kind);
}

/** The object keeps its findings, and the report lists its file. */
function planOutcome(planned: PlannedObject, outcome: Outcome, unit: ApplyUnit, use: UnitUse): PlannedObject {
  if (outcome.kind === "applied") return planned;
  const { restartsPods: _, ...rest } = planned;
  if (outcome.kind === "undeployed")
    return { ...rest, action: "outOfScope", notChecked: explainDoubt(unit, use), differsFromBase: true };
  const { states: __, ...withoutDiff } = rest;
  const reason = `its change is shown for ${outcome.deployer.name}, and neither Flux nor Argo CD builds ${unit.name}`;
  return { ...withoutDiff, action: "outOfScope", notChecked: { ...noKnownDeployer, reason } };
}
