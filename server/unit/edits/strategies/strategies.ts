/** All strategies, in order of preference. Later ones cost more to find, or affect more than their field. */

import { listTemplateEdits, listValueEdits, listValueRemovals, listWebhookPolicyEdits } from "./chartEdits.ts";
import { guessChartValues, listItemRemovals } from "./chartValues.ts";
import { listDeployerPatches } from "./controllerEdits.ts";
import { guessDeclaringFileEdits } from "./declaringFile.ts";
import { listOverlayEdits } from "./overlayEdits.ts";
import type { Strategy } from "./strategy.ts";
import { listAnnotationEdits } from "./templateAnnotation.ts";
import { guessTemplateLiterals } from "./templateLiterals.ts";
import { listTracedEdits } from "./tracedEdits.ts";

export const strategies: readonly Strategy[] = [
  { set: listTracedEdits, omit: listOverlayEdits },
  { omit: listWebhookPolicyEdits },
  { omit: listValueRemovals },
  { omit: listItemRemovals },
  { set: guessChartValues, omit: listValueEdits },
  { set: (change) => change.searchOmission() },
  { set: guessDeclaringFileEdits, omit: listDeployerPatches },
  { set: guessTemplateLiterals, omit: listTemplateEdits },
  { set: listAnnotationEdits },
];
