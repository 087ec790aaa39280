/** A strategy knows one place to edit. It has no guard: the judge tries whatever it proposes. */

import type { Candidate, CandidateEdit, RenderedField } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";

export interface Strategy {
  /** Proposes edits after which the unit renders `change.fixedObject`. It is asked only until one is good enough. */
  set?(change: PendingChange): Iterable<Candidate> | AsyncIterable<Candidate>;
  /** Proposes edits after which the unit no longer renders the field. */
  omit?(field: RenderedField): readonly CandidateEdit[] | Promise<readonly CandidateEdit[]>;
}
