/** Makes as many of a command's choices as pass their trial, so that one that fails does not hold up the others. */

import type { Dispute, SimulationFailure } from "../../../checks/resolutions/public.ts";
import { noChange } from "../../edits/change.ts";
import { noEdits } from "../../edits/judge/approve.ts";
import { type TriedChoice, tryChoices } from "../../edits/judge/trial.ts";
import type { Choice, UnitObject } from "../../edits/unitObjects.ts";
import type { Approved, Change } from "../../types/change.ts";

export interface ChoiceResults {
  readonly files: Approved;
  /** The result for each choice: the choice as it was written, or why it was left out. */
  readonly results: ReadonlyMap<Dispute, TriedChoice | SimulationFailure>;
}

/**
 * Tries all choices together, since one value may be valid only with another. If that fails, tries each half on top of
 * the steps so far. A choice that fails alone is tried once more if a later one has passed.
 */
export async function tryAndKeepChoices(
  objects: readonly UnitObject[],
  choices: readonly Choice[],
): Promise<ChoiceResults> {
  const results = new Map<Dispute, TriedChoice | SimulationFailure>();
  const stepsAtFailure = new Map<Choice, Change>();
  let steps = noChange;
  let files = noEdits;

  async function add(group: readonly Choice[]): Promise<void> {
    const [first] = group;
    if (first === undefined) return;
    const trial = await tryChoices(objects, group, true, steps);
    if (!("failure" in trial)) {
      for (const choice of trial.choices) results.set(choice.dispute, choice);
      steps = trial.steps;
      files = trial.preview.files;
    } else if (group.length === 1) {
      results.set(first.dispute, trial);
      stepsAtFailure.set(first, steps);
    } else {
      const middle = Math.ceil(group.length / 2);
      await add(group.slice(0, middle));
      await add(group.slice(middle));
    }
  }

  await add(choices);
  for (const [choice, stepsThen] of [...stepsAtFailure]) if (stepsThen !== steps) await add([choice]);
  return { files, results };
}
