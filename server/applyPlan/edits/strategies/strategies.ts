/** A strategy knows one place to edit. It has no guard: the judge tries whatever it proposes. */

import type { Candidate, CandidateEdit, CandidateTexts, RenderedField } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { listTemplateEdits, listValueEdits, listValueRemovals, listWebhookPolicyEdits } from "./chartEdits.ts";
import { guessChartValues, listItemRemovals } from "./chartValues.ts";
import { listDeployerPatches } from "./controllerEdits.ts";
import { guessDeclaringFileEdits } from "./declaringFile.ts";
import { guessLoopValues, listLoopRemovals } from "./loopValues.ts";
import { listOverlayEdits } from "./overlayEdits.ts";
import { guessTextStructures } from "./structuredTexts.ts";
import { listAnnotationEdits } from "./templateAnnotation.ts";
import { guessTemplateItems } from "./templateItems.ts";
import { guessTemplateLiterals } from "./templateLiterals.ts";
import { listTemplateValueEdits } from "./templateValues.ts";
import { listTracedEdits } from "./tracedEdits.ts";

export interface Strategy {
  /** Proposes edits after which the unit renders `change.fixedObject`. It is asked only until one is good enough. */
  set?(change: PendingChange): Iterable<Candidate> | AsyncIterable<Candidate>;
  /** Proposes edits after which the unit no longer renders the field. */
  omit?(
    field: RenderedField,
    earlierTexts: CandidateTexts,
  ): readonly CandidateEdit[] | Promise<readonly CandidateEdit[]>;
}

/** In order of preference. Later ones cost more to find, or affect more than their field. */
export const strategies: readonly Strategy[] = [
  { set: listTracedEdits, omit: listOverlayEdits },
  { omit: listWebhookPolicyEdits },
  { omit: listValueRemovals },
  { omit: listItemRemovals },
  { set: guessTextStructures },
  { set: guessChartValues, omit: listValueEdits },
  { set: guessLoopValues, omit: listLoopRemovals },
  { set: (change) => change.searchOmission() },
  { set: guessDeclaringFileEdits, omit: listDeployerPatches },
  { set: guessTemplateLiterals, omit: listTemplateEdits },
  { set: guessTemplateItems },
  { set: listAnnotationEdits },
  { set: listTemplateValueEdits },
];
