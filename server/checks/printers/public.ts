/** What other groups may use of this folder: objects, owners and diffs as text. */

export { describeApplier, describeApplierOfObject } from "./applierText.ts";
export { composeDiff } from "./diffDocuments.ts";
export { type EditExplanation, explainEdit, findGravestEffect, type LiveSnapshot } from "./explainEdit.ts";
export { buildWriteDiff, describeChangedFields, explainWrite, type WriteExplanation } from "./explainWrite.ts";
export { extractManifestOfManager, listExtractableManagers } from "./extractManifest.ts";
export { listFieldOwners, type OwnedField, toStoredEntries } from "./fieldOwners.ts";
export { limitInformationFindings } from "./foldFindings.ts";
export { escapeInvisibleCharacters } from "./invisible.ts";
export { isTooLargeToPrint, type LiveObjectWithSchema, printLiveObjectWithOwners } from "./liveObject.ts";
export { escapeMarkdown, formatBold, formatCode, formatLink } from "./markdown.ts";
export { buildMigrationDiff, describeMigrationEffects } from "./migration.ts";
export { toChangedObject } from "./rows/consequenceRows.ts";
export { foldRows, type RowSection } from "./rows/foldRows.ts";
export { countUnnamedObjects, maxListedObjects, type NamedObject, nameObjects } from "./rows/objectNames.ts";
export { listPlainRows } from "./rows/plainRows.ts";
export { formatOmittedLines, type RowDiff } from "./rows/rowDiff.ts";
export { type ChangedObject, type NamedRow, nameRows, type RankedRow, ranks } from "./rows/rowEntries.ts";
export { isChartLabel, isLong } from "./rows/rowKinds.ts";
export { describeEffect, describeValues, type RowDetail } from "./rows/rowText.ts";
export { type ObjectBeforeAndAfter, type PrintedObjectYaml, printBeforeAndAfter } from "./stateDiff.ts";
export { describeDryRunVerification } from "./verificationText.ts";
export { describeWriteOutcome } from "./writeEffectText.ts";
