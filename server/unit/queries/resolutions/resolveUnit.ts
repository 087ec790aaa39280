import { mayBeDisputed } from "../../../checks/resolutions/public.ts";
import type { ObjectFinding, PlanFinding } from "../../types/findings.ts";
import type { PlannedObject } from "../../types/plannedObject.ts";
import type { Recipe, ResolutionRequest } from "../../types/resolutions.ts";
import { resolveDispute } from "./resolveDispute.ts";
import { tryChoices } from "./trial.ts";
import type { Choice, PlannedScope, UnitObject } from "./unitObjects.ts";
import { listDisputes, listUnitObjects } from "./unitObjects.ts";

export interface ResolvedUnit {
  /** Returns an object of the unit with the reports of its disputes. */
  complete(object: PlannedObject): PlannedObject;
  readonly recipe: Recipe | undefined;
}

export async function resolveUnit(
  unitId: string,
  scopes: readonly PlannedScope[],
  request: ResolutionRequest,
): Promise<ResolvedUnit> {
  const findings = scopes.flatMap(({ objects }) => objects.flatMap((object) => object.findings));
  const disputeCount = findings.filter(mayBeDisputed).length;
  if (disputeCount === 0 || request.admits?.(unitId, disputeCount) === false)
    return { complete: (object) => object, recipe: undefined };
  const objects = listUnitObjects(scopes);
  const completedFindings = new Map<PlanFinding, ObjectFinding<PlanFinding>>();
  const choices: Choice[] = [];
  for (const target of objects.flatMap(listDisputes)) {
    const { finding, choice } = await resolveDispute(objects, target, request);
    completedFindings.set(target.finding, finding);
    if (choice !== undefined) choices.push(choice);
  }
  return {
    complete: (object) => ({
      ...object,
      findings: object.findings.map((finding) => completedFindings.get(finding) ?? finding),
    }),
    recipe: completedFindings.size === 0 ? undefined : await combineChoices(objects, choices),
  };
}

async function combineChoices(objects: readonly UnitObject[], choices: readonly Choice[]): Promise<Recipe> {
  const trial = await tryChoices(objects, choices, true);
  return "failure" in trial
    ? { kind: "failed", reason: trial.failure }
    : { kind: "tried", ...trial.preview, isAccepted: trial.isAccepted };
}
