/**
 * Changes what a template prints in a loop, in the list or map of the values that the loop runs over. It ends one
 * difference after the other, and keeps each guess of `loopEntries.ts` whose rendering comes closer.
 */

import { basename } from "node:path";
import { isCollection, isList, mapValues, someString, type Value } from "../../../../shared/fieldpath/value.ts";
import { type Hunk, listHunks } from "../../../../shared/hunks/hunks.ts";
import { listLeaves, printContent } from "../../../../shared/hunks/pairItems.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { flagValuesName, type RenderedObject } from "../../../desiredState/render/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { Candidate, CandidateEdit, CandidateTexts, EditedText, RenderedField } from "../candidate.ts";
import { describeRemoval, toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { guessFirstEntries } from "./emptyLoops.ts";
import { subtractItems } from "./listValues.ts";
import { listEntryEdits, toHunkKeys } from "./loopEntries.ts";
import { readMergedValues } from "./mergedValues.ts";
import { findPrintedField } from "./templateLine.ts";

/** Each guess takes a rendering. */
const maxGuessesPerDifference = 3;
const maxGuesses = 16;

export async function* guessLoopValues(change: PendingChange): AsyncGenerator<Candidate> {
  const { unit, object, snapshot, fixedObject, scope } = change;
  if (!snapshot.object.hasMaskedValues)
    yield* (await findLoopEdits(unit, scope.earlierTexts, object, fixedObject)).map(toGuess);
}

export async function listLoopRemovals(
  field: RenderedField,
  earlierTexts: CandidateTexts,
): Promise<readonly CandidateEdit[]> {
  const { unit, object, snapshot, path } = field;
  if (snapshot.object.hasMaskedValues || !path.some(({ kind }) => kind !== "field")) return [];
  const edits = await findLoopEdits(
    unit,
    earlierTexts,
    object,
    withoutFields(object.value, [path], snapshot.kind.type),
  );
  return edits.map(({ file, text }) => ({
    ...describeRemoval(file === flagValuesName ? "with a flag" : `from ${basename(file)}`),
    texts: new Map([[file, text]]),
  }));
}

async function findLoopEdits(
  unit: RenderedUnit,
  earlierTexts: CandidateTexts,
  object: RenderedObject,
  fixedObject: Value,
): Promise<readonly EditedText[]> {
  const merged = readMergedValues(unit);
  if (merged === undefined) return [];
  const { values: original, write } = merged;
  const wanted = splitTexts(fixedObject);
  let values = original;
  let rendered = splitTexts(object.value);
  let remainingGuesses = maxGuesses;

  async function render(guess: Value): Promise<Value | undefined> {
    const [edit] = write(guess);
    if (edit === undefined || remainingGuesses-- <= 0) return undefined;
    const texts = new Map([...earlierTexts, [edit.file, edit.text]]);
    const edited = findSameObject(await unit.renderEdited({ texts, trace: "objects" }), object.value);
    return edited && splitTexts(edited.value);
  }

  async function* listGuesses(hunk: Hunk): AsyncGenerator<Value> {
    const guesses = new Map(listEntryEdits(values, rendered, hunk).map((guess) => [printContent(guess), guess]));
    yield* [...guesses.values()].slice(0, maxGuessesPerDifference);
    const loops = findPrintedField(unit, object, toHunkKeys(hunk).slice(0, -1))?.loops ?? [];
    yield* guessFirstEntries(values, rendered, hunk, loops, render);
  }

  async function endDifference(hunk: Hunk): Promise<boolean> {
    // Charts often pass a value to `tpl`, and a live value must never become template code.
    if (someString(hunk.live ?? null, (text) => text.includes("{{"))) return false;
    for await (const guess of listGuesses(hunk)) {
      const result = await render(guess);
      if (result === undefined || countDifferences(result, wanted) >= countDifferences(rendered, wanted)) continue;
      values = guess;
      rendered = result;
      return true;
    }
    return false;
  }

  // A difference that stays may be a default, such as a port's protocol, so the judge decides about the result.
  for (let stayingCount = 0; remainingGuesses > 0;) {
    const hunk = listHunks({ file: rendered, live: wanted }).filter(({ kind }) => kind !== "order")[stayingCount];
    if (hunk === undefined) break;
    if (await endDifference(hunk)) continue;
    if (values === original) return [];
    stayingCount++;
  }
  return values === original ? [] : write(values);
}

/** Turns each text into a list of its lines, which a loop prints like any other items, even if it is only one. */
function splitTexts(value: Value): Value {
  if (typeof value === "string" && value.includes("\n")) return value.split("\n");
  if (!isCollection(value)) return value;
  return isList(value) ? value.map(splitTexts) : mapValues(value, splitTexts);
}

/** The order is for the judge, since a loop over a map sorts its items. */
function countDifferences(value: Value, other: Value): number {
  const [leaves, otherLeaves] = [listLeaves(value), listLeaves(other)];
  return subtractItems(leaves, otherLeaves).length + subtractItems(otherLeaves, leaves).length;
}
