import type { Intent } from "../../../../shared/intents.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { applyFails } from "../../../checks/rules/public.ts";
import { createSemaphore } from "../../../io/async/public.ts";
import { listReachedUnits } from "../../edits/judge/reach.ts";
import { judgeChoices } from "../../edits/judge/result.ts";
import { hasRemainingCommands, type Trial } from "../../edits/judge/trial.ts";
import type { Choice, PlannedScope, UnitDispute, UnitObject } from "../../edits/unitObjects.ts";
import {
  decidesToo,
  deletesToo,
  findUndecidedConflict,
  getCoupledIntent,
  listDisputes,
  listUnitObjects,
} from "../../edits/unitObjects.ts";
import type { PlannedObject } from "../../types/plannedObject.ts";
import type { PlanOptions } from "../../types/planOptions.ts";
import type { Recipe, ResolutionRequest } from "../../types/resolutions.ts";
import { buildDiffsByFinding } from "./findingDiffs.ts";
import { createJointTrialFinder } from "./jointTrials.ts";
import { findPatchMerges } from "./patchMerges.ts";
import { followRefusal, type ResolvedDispute, resolveDispute } from "./resolveDispute.ts";
import { shortenCommands } from "./shortCommands.ts";

export interface ResolvedUnit {
  /** Returns an object of the unit with the reports of its disputes. */
  complete(object: PlannedObject): PlannedObject;
  readonly recipe: Recipe | undefined;
}

/** The search for one field mostly waits for Helm, so several run at once. */
const maxConcurrentChartSearches = 4;

export async function resolveUnit(
  unitId: string,
  scopes: readonly PlannedScope[],
  request: ResolutionRequest,
  onDryRun?: PlanOptions["onDryRun"],
): Promise<ResolvedUnit> {
  const findings = scopes.flatMap(({ objects }) => objects.flatMap((object) => object.findings));
  const disputeCount = findings.filter(({ isDisputed }) => isDisputed).length;
  const merges = request.listsAllSteps ? await findPatchMerges(scopes) : undefined;
  if (disputeCount === 0 && !request.listsAllSteps) return { complete: (object) => object, recipe: undefined };
  const objects = listUnitObjects(scopes);
  const hasSteps = merges !== undefined || (request.listsAllSteps && objects.some(hasRemainingCommands));
  const diffsByFinding = buildDiffsByFinding(objects);
  const resolved = request.admits?.(unitId, disputeCount) === false ? [] : await resolveDisputes(objects, request);
  const result =
    resolved.length === 0 && !hasSteps
      ? undefined
      : await judgeChoices(objects, listChoices(resolved), merges, request.verifiesResult && onDryRun);
  const completedFindings = new Map(
    resolved.map((one) => [one.target.finding, (result ? followRefusal(one, result) : one).finding]),
  );
  const trial = result === undefined || "failure" in result.trial ? undefined : result.trial;
  const reachedUnitIds =
    trial && request.verifiesResult ? await listReachedUnits(trial.choices, trial.preview.files) : [];
  return {
    complete(object) {
      const verified = trial?.dryRuns.get(object);
      // The answer to the resolved object supersedes a refusal of the present one.
      const findings = object.findings
        .filter(({ code }) => !verified?.accepted || code !== applyFails.code)
        .map((finding) => {
          const diff = diffsByFinding.get(finding);
          const completed = completedFindings.get(finding) ?? finding;
          return diff === undefined ? completed : { ...completed, diff };
        });
      return { ...object, findings, ...(verified && { verified }) };
    },
    recipe: trial && { ...toRecipe(objects, trial, request.commandFolder, merges !== undefined), reachedUnitIds },
  };
}

/** The conflicts that force does not harm come last, since they depend on the choices for the others. */
async function resolveDisputes(
  objects: readonly UnitObject[],
  unitRequest: ResolutionRequest,
): Promise<readonly ResolvedDispute[]> {
  const targets = objects.flatMap(listDisputes);
  const request = { ...unitRequest, findJointTrial: createJointTrialFinder(objects, targets, unitRequest) };
  const contested = targets.filter(({ finding }) => !finding.isForceHarmless);
  const isChart = contested.some(({ object }) => object.scope.build?.release !== undefined);
  const searchSlots = createSemaphore(isChart ? maxConcurrentChartSearches : 1);
  const resolved = await Promise.all(
    contested.map((target, index) =>
      searchSlots.run(() => {
        if (isChart) request.onChartSearch?.(index + 1, contested.length);
        return resolveDispute(objects, target, request);
      }),
    ),
  );
  for (const intent of ["take-theirs", "leave"] as const)
    await chooseImplied(
      intent,
      (choice, other) => getCoupledIntent(choice.proposal) === intent && decidesToo(choice, other),
    );
  const mayForceUnasked = findUndecidedConflict(objects, listChoices(resolved)) === undefined;
  for (const target of targets.filter(({ finding }) => finding.isForceHarmless))
    resolved.push(await resolveDispute(objects, target, { ...request, mayForceUnasked }));
  await chooseImplied("take-over", deletesToo);
  const positions = new Map(targets.map((target, index) => [target, index]));
  return resolved.sort((a, b) => (positions.get(a.target) ?? 0) - (positions.get(b.target) ?? 0));

  /** A field without a choice of its own gets the intent that another choice carries out for it anyway. */
  async function chooseImplied(
    intent: Intent,
    implies: (choice: Choice, other: UnitDispute) => boolean,
  ): Promise<void> {
    const choicesByObject = groupBy(listChoices(resolved), ({ object }) => object);
    for (const [index, { target, choice }] of resolved.entries()) {
      if (choice === undefined && choicesByObject.get(target.object)?.some((other) => implies(other, target)))
        resolved[index] = await resolveDispute(objects, target, {
          ...request,
          choose: () => intent,
          isNamed: () => true,
        });
    }
  }
}

function listChoices(resolved: readonly ResolvedDispute[]): readonly Choice[] {
  return resolved.flatMap(({ choice }) => choice ?? []);
}

function toRecipe(
  objects: readonly UnitObject[],
  trial: Trial,
  commandFolder: string | undefined,
  mergesPatch: boolean,
): Omit<Recipe, "reachedUnitIds"> {
  const { isAccepted, hasOpenConflict } = trial;
  const recipe = { ...shortenCommands(objects, trial, commandFolder), isAccepted, hasOpenConflict };
  return mergesPatch
    ? { ...recipe, mergesPatch, editTexts: ["merge the change into the patch", ...recipe.editTexts] }
    : recipe;
}
