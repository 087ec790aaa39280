/**
 * Applies the one decision of what is hidden, before any printer. `hidePlan.ts` covers a plan, `choices.ts` its edits
 * and their consequences, `quotes.ts` every sentence, `predictions.ts` what is predicted outside a plan,
 * `liveObjects.ts` the objects of `blame` and `extract`, `versions.ts` those of its watch, and `openFiles.ts` and
 * `review.ts` what the editor says. A printer demands the type of
 * `hidden.ts`, which only these functions give.
 */

export { hideDiff } from "./findings.ts";
export type { Hidden } from "./hidden.ts";
export { hidePlan } from "./hidePlan.ts";
export { createLiveObjectHider, hideLiveObjects } from "./liveObjects.ts";
export { createHiderFromMasking, createSnapshotHider, decideSnapshotMasking } from "./openFiles.ts";
export { createPredictionHider, hideWrite } from "./predictions.ts";
export { hideReview } from "./review.ts";
export { listRenderedSettings } from "./settings.ts";
export { noSecrets } from "./unitSecrets.ts";
export { createHiddenComparison } from "./versions.ts";
