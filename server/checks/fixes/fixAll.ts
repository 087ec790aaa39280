/** Implements the fix-all action: combines the preferred fixes of a document's findings into one edit. */

import { sortEdits } from "../../../shared/manifest/applyEdits.ts";
import { computeRemovalEdits } from "../../../shared/manifest/dropFields.ts";
import { rangesTouch } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { causesNewError, simulateEdits } from "../resolutions/simulateEdits.ts";
import type { FindingToFix, OfferedFix } from "./fix.ts";
import { proposePreferredFixes } from "./fixes.ts";

type CombinedFix = Pick<OfferedFix, "edits" | "resolves">;

interface ChosenFix {
  readonly snapshot: Snapshot;
  readonly offer: OfferedFix;
}

/** Limits how many fixes are simulated one by one, because each simulation parses and checks the whole document. */
const maxSimulations = 50;

/**
 * Combines the preferred fixes that cause no new error; undefined if there are none. `isUserRequested` is false for a
 * fix on save.
 */
export function fixAll(targets: readonly FindingToFix[], isUserRequested: boolean): CombinedFix | undefined {
  const chosenFixes = targets.flatMap((target): readonly ChosenFix[] => {
    const offer = proposePreferredFixes(target).find(
      ({ isSkippedOnSave }) => isUserRequested || isSkippedOnSave !== true,
    );
    return offer === undefined || offer.copies !== undefined ? [] : [{ snapshot: target.snapshot, offer }];
  });
  const combinedFix = combineIfSafe(chosenFixes);
  if (combinedFix !== undefined) return combinedFix;
  const safeFixes: ChosenFix[] = [];
  for (const fix of chosenFixes.slice(0, maxSimulations))
    if (combineIfSafe([...safeFixes, fix]) !== undefined) safeFixes.push(fix);
  return combineIfSafe(safeFixes);
}

function combineIfSafe(chosenFixes: readonly ChosenFix[]): CombinedFix | undefined {
  const combinedFix = combineFixes(chosenFixes);
  const snapshotsBefore = [...new Set(chosenFixes.map(({ snapshot }) => snapshot))];
  const snapshotsAfter = combinedFix.edits.length === 0 ? undefined : simulateEdits(snapshotsBefore, combinedFix.edits);
  return snapshotsAfter === undefined ||
    snapshotsBefore.some((snapshot, index) => causesNewError(snapshot, snapshotsAfter[index] ?? snapshot))
    ? undefined
    : combinedFix;
}

/**
 * Merges the fixes' edits. A parent map or list that becomes empty through the combined removals is removed too. If two
 * edits overlap, the first wins.
 */
function combineFixes(chosenFixes: readonly ChosenFix[]): CombinedFix {
  const removingFixes = chosenFixes.filter(({ offer }) => offer.fieldRemovals !== undefined);
  const resolves = removingFixes.flatMap(({ offer }) => offer.resolves);
  const edits = [...groupBy(removingFixes, ({ snapshot }) => snapshot)].flatMap(([{ object, kind }, objectFixes]) => {
    const removals = objectFixes.flatMap(({ offer }) => offer.fieldRemovals ?? []);
    return computeRemovalEdits(object, removals, kind.type).edits;
  });
  for (const { offer } of chosenFixes) {
    if (
      offer.fieldRemovals !== undefined ||
      offer.edits.some(({ range }) => edits.some((edit) => rangesTouch(edit.range, range)))
    )
      continue;
    edits.push(...offer.edits);
    resolves.push(...offer.resolves);
  }
  return { edits: sortEdits(edits), resolves };
}
