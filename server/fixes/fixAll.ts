/** "Fix all that is safe": the preferred fixes of a document's findings as one edit. */
import { sortEdits } from "../../shared/manifest/applyEdits.ts";
import { drop, type Removal } from "../../shared/manifest/dropFields.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import type { FixTarget, Offer } from "./fix.ts";
import { proposeFixes } from "./fixes.ts";
import { causesNewError, simulateEdits } from "./simulate.ts";

type CombinedFix = Pick<Offer, "edits" | "resolves">;

interface ChosenFix {
  readonly snapshot: Snapshot;
  readonly offer: Offer;
}

/** Each trial parses and checks the whole document. */
const maxTrials = 50;

/** Combines the preferred fixes that cause no new error; undefined if there are none. `isExplicit` is false for a fix on save. */
export function fixAll(targets: readonly FixTarget[], isExplicit: boolean): CombinedFix | undefined {
  const chosen = targets.flatMap((target): readonly ChosenFix[] => {
    const offer = proposeFixes({ ...target, preferredOnly: true }).find(({ isExplicitOnly }) => isExplicit || isExplicitOnly !== true);
    return offer === undefined || offer.copies !== undefined ? [] : [{ snapshot: target.snapshot, offer }];
  });
  const all = combineIfHarmless(chosen);
  if (all !== undefined) return all;
  const harmless: ChosenFix[] = [];
  for (const fix of chosen.slice(0, maxTrials)) if (combineIfHarmless([...harmless, fix]) !== undefined) harmless.push(fix);
  return combineIfHarmless(harmless);
}

function combineIfHarmless(chosen: readonly ChosenFix[]): CombinedFix | undefined {
  const combined = combine(chosen);
  const before = [...new Set(chosen.map(({ snapshot }) => snapshot))];
  const after = combined.edits.length === 0 ? undefined : simulateEdits(before, combined.edits);
  return after === undefined || before.some((snapshot, index) => causesNewError(snapshot, after[index] ?? snapshot)) ? undefined : combined;
}

/** Merges the fixes' edits. A parent that the removals empty together is removed too. If two edits overlap, the first wins. */
function combine(chosen: readonly ChosenFix[]): CombinedFix {
  const removals = new Map<Snapshot, Removal[]>();
  const resolves: Offer["resolves"][number][] = [];
  for (const { snapshot, offer } of chosen) {
    if (offer.removes === undefined) continue;
    const objectRemovals = removals.get(snapshot) ?? [];
    objectRemovals.push(...offer.removes);
    removals.set(snapshot, objectRemovals);
    resolves.push(...offer.resolves);
  }
  const edits = [...removals].flatMap(([{ object, kind }, objectRemovals]) => drop(object, objectRemovals, kind.type).edits);
  for (const { offer } of chosen) {
    if (offer.removes !== undefined || offer.edits.some(({ range }) => edits.some((other) => touches(other.range, range)))) continue;
    edits.push(...offer.edits);
    resolves.push(...offer.resolves);
  }
  return { edits: sortEdits(edits), resolves };
}

function touches(a: Range, b: Range): boolean {
  return a.start <= b.end && b.start <= a.end;
}
