/** Joins the results of units, which are played apart, although one may edit a file that another reads. */

import { isDeepStrictEqual } from "node:util";
import { labelIntent } from "../../../shared/intents.ts";
import { joinChanges } from "../../applyPlan/edits/public.ts";
import type { Plan, Preview } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";

/** Opens the choices of a unit again if its edits cannot be written together with those of an earlier one. */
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

/** Lists the deployed units that are changed by another's edit, and were not played with it. It may cause a conflict. */
export function listUnplayedUnits(plans: readonly Plan[]): readonly Plan[] {
  const recipes = plans.flatMap(({ recipe }) => recipe ?? []);
  return plans.filter(
    (plan) =>
      recipes.some(({ reachedUnitIds, files }) => reachedUnitIds.includes(plan.unit.id) && lacksEdit(plan, files)) &&
      plan.objects.some(({ live }) => live?.state === "live"),
  );
}

function lacksEdit({ texts, recipe }: Plan, files: Preview["files"]): boolean {
  return files.some(({ path, edits }) => {
    const played = recipe?.files.find((file) => file.path === path)?.edits ?? [];
    return texts.files.includes(path) && edits.some((edit) => !played.some((one) => isDeepStrictEqual(one, edit)));
  });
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
