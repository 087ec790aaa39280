/** What other groups may use of this folder: planning a migration or a retirement, and its commands. */

export { writeUndoScript } from "./commands.ts";
export { type PastableCommand, writeCommandFiles } from "./patchFiles.ts";
export {
  describeMigrationVerdict,
  describeUncheckedInputs,
  describeUndo,
  formatMigrationPlan,
  hasMigrationProblem,
  type MigrationPlan,
  mergeMigrationPlans,
  planMigration,
} from "./plan.ts";
export { type RetirementFiles, writeRetirementFiles } from "./retirementFiles.ts";
export { formatRetirements } from "./retirementReport.ts";
export { planObjectRetirement, type RetiredObject } from "./retirements.ts";
