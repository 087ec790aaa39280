/**
 * Reports a Helm release that Argo CD or Flux deploys now. The cure is to stop running Helm, so that is said once, in
 * place of a finding and a choice for each field.
 */

import type { Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import { sharedObject } from "../../checks/rules/public.ts";
import { sanitizeLine } from "../terminal/printable.ts";

function findAdopter({ objects }: Plan): PlannedObject["adopter"] {
  return objects.find(({ adopter }) => adopter !== undefined)?.adopter;
}

/** Whether a finding says only that the release's new deployer applies the object too. */
export function isCausedByAdoption(plan: Plan, { code, managers, dataLoss }: PlanFinding): boolean {
  const adopter = findAdopter(plan);
  if (adopter === undefined || dataLoss) return false;
  if (code === sharedObject.code) return true;
  return managers.length > 0 && managers.every(({ manager }) => adopter.managers.includes(manager));
}

/** The steps for the adopted releases among the plans; empty if there is none. */
export function printAdoptionSteps(plans: readonly Plan[]): string {
  const lines = plans.flatMap((plan) => {
    const adopter = findAdopter(plan);
    if (adopter === undefined) return [];
    return [
      `${adopter.name} deploys ${plans.length > 1 ? plan.unit.name : "this release"} now: stop upgrading it with Helm.`,
      "  1. Commit your change to the files that it deploys, and let it sync",
      "  2. Do not run helm upgrade, nor helm uninstall, which deletes the objects",
    ];
  });
  return lines.map((line) => `${sanitizeLine(line)}\n`).join("");
}
