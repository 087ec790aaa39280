/** The last resort of a goal in a release: a patch in its post-renderer, which may change nothing else. */

import type { Candidate } from "../candidate.ts";
import type { Goal, SearchScope } from "../goal.ts";
import type { SearchResult } from "../search.ts";
import { searchEdit } from "../search.ts";

/** Undefined if there is no patch to try. */
export async function searchPatch<Tried extends Candidate>(
  scope: SearchScope,
  goal: Goal<Tried>,
  patches: readonly Tried[],
): Promise<SearchResult<Tried> | undefined> {
  if (patches.length === 0) return undefined;
  const found = await searchEdit(scope, { ...goal, introduce, isExact: () => true }, patches);
  if (!("refusals" in found)) return found;
  const refusal = found.misses.at(-1)?.refusal;
  const miss = refusal ? `a post-renderer fails: ${refusal.message}` : "a post-renderer's patch does not change it";
  const { text = miss, hazard } = found.refusals.at(-1) ?? {};
  return { reason: text, hazard };
}

function introduce(): string {
  return "a post-renderer would also";
}
