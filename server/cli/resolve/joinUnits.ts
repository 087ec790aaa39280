/** Opens the choices of a unit again if its edits cannot be written together with those of an earlier one. */

import { labelIntent } from "../../../shared/intents.ts";
import { joinChanges } from "../../applyPlan/edits/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";

export function joinUnits(run: PlanRun): PlanRun {
  const parts = run.plans.flatMap((plan) => (plan.recipe ? { plan, files: plan.recipe.files } : []));
  const { postponed } = joinChanges(parts);
  if (postponed.length === 0) return run;
  const written = parts.filter((part) => !postponed.includes(part));
  const plans = run.plans.map((plan) => {
    const paths = postponed.find((part) => part.plan === plan)?.files.map(({ path }) => path) ?? [];
    const [reason] = written.flatMap(({ plan: { unit }, files }) =>
      files
        .filter(({ path }) => paths.includes(path))
        .map(({ path }) => `the choices for ${unit.name} edit ${run.getFileName(path)} too. Write those first`),
    );
    return reason === undefined ? plan : reopenChoices(plan, reason);
  });
  return { ...run, plans };
}

function reopenChoices<Opened extends Plan>(plan: Opened, reason: string): Opened {
  const objects = plan.objects.map((object) => ({
    ...object,
    findings: object.findings.map((finding) => {
      const { dispute } = finding;
      if (dispute?.chosen === undefined) return finding;
      const refusal = `${labelIntent(dispute.chosen)} is left out, since ${reason}`;
      return { ...finding, dispute: { ...dispute, chosen: undefined, refusal } };
    }),
  }));
  return { ...plan, objects, recipe: undefined };
}
