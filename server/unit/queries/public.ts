/** What other groups may use of this folder: the answers and fixes that need a whole unit. */

export { isRenderedPosition, noObjectHereMessage, type QueryContext } from "./context.ts";
export { maxExportLength } from "./exportFix.ts";
export { findFixAll, listFixesInScope, listQuickFixes } from "./fixes.ts";
export { buildLiveObjectDocument, explainNoLiveObject, previewMigration } from "./liveDocuments.ts";
export { buildLiveObjectResponse } from "./liveObjectText.ts";
export { outlineFileUnits, type PlannedFileUnit, planOpenFile } from "./plans.ts";
export { compareField } from "./resolutions/compareField.ts";
export { type TriedField, tryField } from "./resolutions/fieldTrial.ts";
export {
  composeResolutionTitle,
  describeAuthor,
  describeCaveats,
  describeOptionStep,
  listRemarks,
  summarizeEffects,
} from "./resolutions/resolutionText.ts";
export { listShownFindings } from "./shownFindings.ts";
export { getUnownedFields } from "./unowned.ts";
export { createFailedDryRunReport } from "./verifications.ts";
export { parseRequestBody } from "./writes.ts";
export { listWrittenLinks, type WrittenLink } from "./writtenLinks.ts";
