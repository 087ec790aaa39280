/**
 * Applies the one decision of what is hidden, before any printer. `hidePlan.ts` covers a plan, `choices.ts` its edits
 * and their consequences, `quotes.ts` every sentence, `predictions.ts` what is predicted outside a plan,
 * `liveObjects.ts` the objects of `blame`, and `versions.ts` those of its watch. A printer demands the type of
 * `hidden.ts`, which only these functions give.
 */

export type { Hidden, HiddenFinding } from "./hidden.ts";
export { hidePlan } from "./hidePlan.ts";
export { hideLiveObjects } from "./liveObjects.ts";
export { createPredictionHider, hideChanges, hideWrite } from "./predictions.ts";
export { createHiddenComparison } from "./versions.ts";
