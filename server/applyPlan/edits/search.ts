/** The one search: hands each candidate to the judge, and selects the best that the policy accepts. */

import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import type { Candidate, CandidateEdit, CandidateTexts } from "./candidate.ts";
import type { Goal, SearchScope } from "./goal.ts";
import type { Effect, Hazard } from "./judge/policy.ts";
import { findRefusedEffect, hasHazard } from "./judge/policy.ts";
import { judgeCandidate, missedGoal } from "./judge/rendering.ts";

export type FoundEdit<Tried extends Candidate = CandidateEdit> = Tried & {
  readonly effects: readonly Effect[];
  /** The texts that the edit was made in. */
  readonly textsBefore: CandidateTexts;
  readonly edited: RenderedUnit;
};

export interface FailedSearch {
  /** What ruled out each candidate that may have reached the goal. */
  readonly refusals: readonly Effect[];
  /** The renderings that missed the goal. */
  readonly misses: readonly Rendering[];
}

export interface NoEdit {
  /** Why no file is changed, phrased to end a sentence. */
  readonly reason: string;
  /** Set if the judge refused an edit. */
  readonly hazard?: Hazard | undefined;
}

export type SearchResult<Tried extends Candidate = CandidateEdit> = FoundEdit<Tried> | NoEdit;

export async function searchEdit<Tried extends Candidate>(
  scope: SearchScope,
  goal: Goal<Tried>,
  candidates: AsyncIterable<Tried> | Iterable<Tried>,
): Promise<FoundEdit<Tried> | FailedSearch> {
  const accepted: { readonly edit: FoundEdit<Tried>; readonly rank: number }[] = [];
  const refusals: Effect[] = [];
  const misses: Rendering[] = [];
  for await (const candidate of candidates) {
    const { effects, attempt } = await judgeCandidate(scope, goal, candidate);
    const refusal = findRefusedEffect(effects, scope.policy);
    if (refusal !== undefined && refusal !== missedGoal) refusals.push(refusal);
    if (attempt === undefined) continue;
    const { edited } = attempt;
    if (refusal === missedGoal) misses.push(edited.rendering);
    if (refusal !== missedGoal || edited.rendering.refusal?.failure?.detail !== undefined) candidate.onSettled?.();
    const changesMore = hasHazard(effects, "otherFields");
    if (refusal === undefined) {
      const edit = { ...candidate, effects, textsBefore: goal.unit.rendering.files, edited };
      accepted.push({ edit, rank: goal.rank?.(attempt) ?? Number(changesMore) });
    }
    // The search also ends at a good edit that only the user may choose, so that `fix` does not make a worse one.
    if (findRefusedEffect(effects, "chosen") === undefined && (goal.endsSearch?.(attempt) ?? !changesMore)) break;
  }
  return accepted.sort((a, b) => a.rank - b.rank)[0]?.edit ?? { refusals, misses };
}

/** The result for a goal that an earlier edit has reached too, since one line may print a field for several objects. */
export function reportEarlierEdit(unit: RenderedUnit, words: Omit<CandidateEdit, "texts">): SearchResult {
  const { refusal, files } = unit.rendering;
  return refusal === undefined
    ? { ...words, texts: new Map(), effects: [], textsBefore: files, edited: unit }
    : { reason: refusal.message };
}
