/**
 * Caches computations about one field's history. A finding's detail, its advice and each of its fixes all need the same
 * results.
 */

import { memoize } from "../../../util/collections.ts";
import type { CommitHistory } from "../../model/history.ts";
import type { Snapshot } from "../../model/snapshot.ts";

/**
 * Caches a function's result per snapshot and per field, by identity. The Git history can be loaded while the snapshot
 * stays the same, so an answer is reused only for the history that it was computed from.
 */
export function memoizeByHistory<Field extends object, Answer>(
  compute: (snapshot: Snapshot, field: Field) => Answer,
): (snapshot: Snapshot, field: Field) => Answer {
  const getAnswersByField = memoize(
    (_: Snapshot) => new Map<Field, { readonly history: CommitHistory | undefined; readonly answer: Answer }>(),
  );
  return (snapshot, field) => {
    const answers = getAnswersByField(snapshot);
    const history = snapshot.committed?.();
    const known = answers.get(field);
    if (known !== undefined && known.history === history) return known.answer;
    const answer = compute(snapshot, field);
    answers.set(field, { history, answer });
    return answer;
  };
}
