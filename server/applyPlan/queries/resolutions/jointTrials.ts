/**
 * Tries one intent for many fields at once. A trial costs as much as its object is large, and a forced one as much as
 * the whole apply, so a trial for each field would take quadratic time. A group whose trial fails, or causes something
 * that only some of its fields may be to blame for, is halved until its fields are few enough to be tried alone.
 */

import type { Intent } from "../../../../shared/intents.ts";
import { getOrCompute, groupBy } from "../../../../shared/util/collections.ts";
import { type Dispute, listProposals, type Proposal } from "../../../checks/resolutions/public.ts";
import { approveAlone, type Trial, type TriedChoice, tryChoices } from "../../edits/judge/trial.ts";
import { hasUnitToEdit, isEditedInPlace } from "../../edits/scope.ts";
import type { Choice, UnitDispute, UnitObject } from "../../edits/unitObjects.ts";
import type { ResolutionRequest } from "../../types/resolutions.ts";

export interface TriedResolution {
  readonly choice: TriedChoice;
  readonly trial: Trial;
}

/** Finds a field's part in a joint trial of its first proposal for an intent. Undefined if it must be tried alone. */
export type JointTrialFinder = (dispute: Dispute, intent: Intent) => Promise<TriedResolution | undefined>;

const maxFieldsTriedAlone = 16;

export function createJointTrialFinder(
  objects: readonly UnitObject[],
  targets: readonly UnitDispute[],
  { policy = "chosen", sharesEdits = false }: ResolutionRequest,
): JointTrialFinder {
  const resultsByIntent = new Map<Intent, Promise<ReadonlyMap<Dispute, TriedResolution>>>();

  async function tryGroup(choices: readonly Choice[]): Promise<readonly TriedResolution[]> {
    if (choices.length <= maxFieldsTriedAlone) return [];
    const trial = await tryChoices(objects, choices, false);
    if (!("failure" in trial) && holdsForEach(trial)) {
      const parts = trial.choices.map((choice) => selectPart(trial, choice));
      return sharesEdits || trial.preview.files.length === 0
        ? parts
        : (await Promise.all(parts.map(writeAlone))).flat();
    }
    const middle = choices.length >> 1;
    return [...(await tryGroup(choices.slice(0, middle))), ...(await tryGroup(choices.slice(middle)))];
  }

  async function tryIntent(intent: Intent): Promise<ReadonlyMap<Dispute, TriedResolution>> {
    const choices = targets.flatMap((target): readonly Choice[] => {
      const [proposal] = listProposals(target.dispute, intent);
      if (proposal === undefined) return [];
      // A command that frees one field holds all fields of its manager, and one that frees all would decide the others.
      const choice = { ...target, policy, proposal, skipsFreeing: !sharesEdits };
      return hasCommonSteps(proposal) || editsOnlyOwnField(choice) ? [choice] : [];
    });
    const results = new Map<Dispute, TriedResolution>();
    for (const group of groupBy(choices, getGroupKey).values())
      for (const result of await tryGroup(group)) results.set(result.choice.dispute, result);
    return results;
  }

  return async (dispute, intent) =>
    targets.length <= maxFieldsTriedAlone
      ? undefined
      : (await getOrCompute(resultsByIntent, intent, () => tryIntent(intent))).get(dispute);
}

/** Whether no step names the field, as with a forced apply or the removal of a former manager. */
function hasCommonSteps({ writes, leaving, liveChange, options = [] }: Proposal): boolean {
  const needsNoEdit = (writes ?? leaving) === undefined && options.every(({ kind }) => kind !== "post-renderer");
  return needsNoEdit && (liveChange === undefined || liveChange.kind === "retire");
}

function editsOnlyOwnField({ object: { scope }, proposal }: Choice): boolean {
  const { leaving = "removal", coupled, displaced, liveChange, options } = proposal;
  const isPlainEdit = leaving === "removal" && (coupled ?? displaced ?? liveChange ?? options) === undefined;
  return isPlainEdit && isEditedInPlace(scope) && !hasUnitToEdit(scope);
}

/** Only an option of the apply joins the fields of several objects. */
function getGroupKey({ object, dispute, proposal: { liveChange, options } }: Choice): string {
  const objectId = options === undefined || liveChange !== undefined ? object.located.summary.id : undefined;
  const retired = liveChange?.kind === "retire" ? liveChange.entries : [];
  const entryIds = retired.map(({ manager, operation, apiVersion }) => [manager, operation, apiVersion]);
  return JSON.stringify([dispute.kind, objectId, entryIds, options]);
}

/** Whether the trial shows what each choice would do alone: all have the same steps, or none causes anything. */
function holdsForEach({ choices, preview }: Trial): boolean {
  return (
    choices.every(({ proposal }) => (proposal.options ?? proposal.liveChange) !== undefined) ||
    preview.effects.every(({ consequences, incidental }) =>
      consequences.every((consequence) => incidental?.has(consequence) && !consequence.isDestructive),
    )
  );
}

/** Gives a part the edit of its own field in place of the whole group's. Empty if that edit must be tried alone. */
async function writeAlone({ choice, trial }: TriedResolution): Promise<readonly TriedResolution[]> {
  const approval = await approveAlone(choice);
  if ("failure" in approval) return [];
  return [{ choice, trial: { ...trial, preview: { ...trial.preview, files: approval.files } } }];
}

function selectPart(trial: Trial, choice: TriedChoice): TriedResolution {
  const editTexts = choice.editText === undefined ? [] : [choice.editText];
  return { choice, trial: { ...trial, preview: { ...trial.preview, editTexts } } };
}
