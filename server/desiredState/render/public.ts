/**
 * What other groups may use of this folder: renderings with their sources, and Helm releases.
 *
 * Simple kustomizations and plain patches of custom resources are built in process, and
 * `test/cluster/kustomizeDifferential.test.ts` compares them with kubectl. When many other kustomizations wait at once,
 * they share runs of kustomize (`kustomize/buildQueue.ts`). Each must get the result of a run of its own:
 * `kustomize/mergedTrees.ts` keeps them apart by namespace and leaves out those that reach across namespaces, and an
 * error always comes from a separate run.
 *
 * Base and head share a run of Helm that gets the same bytes (`helm/sharedRuns.ts`), unless the chart may use random
 * values or the time.
 */

export { type DeclaredRelease, toDeclaredRelease } from "./declaredRelease.ts";
export { createDisablingValueFinder, type DisablingChartValue } from "./helm/disablingValue.ts";
export { plansHooks } from "./helm/hooks.ts";
export { ownLineCondition, restoreOwnValues } from "./helm/lookedUpFields.ts";
export { deniedSecretAnswer, unservedApiAnswer } from "./helm/lookups.ts";
export type { LookupRequest } from "./helm/model.ts";
export { installsCrds, type Release, type UpgradeFlags, type ValuesSource } from "./helm/release.ts";
export { findEditedRepeatedBlock } from "./helm/repeatedBlocks.ts";
export { createSharedHelmRuns } from "./helm/sharedRuns.ts";
export { listKeptFields } from "./helm/standIns.ts";
export { adviseOnStoredValues } from "./helm/storedValues.ts";
export { deniedSecretInputName } from "./helm/unknownInputs.ts";
export {
  type FlagAssignment,
  findFlagAssignment,
  listFlagAssignments,
  mayHoldTemplate,
  splitDottedKeys,
} from "./helm/valueFlags.ts";
export { startsWithKeys, unknownValuePlaceholder } from "./helm/values.ts";
export { withoutPin } from "./kustomize/overrides.ts";
export { createSharedKustomizeOutputs } from "./kustomize/sharedOutputs.ts";
export {
  getFields,
  type LocatedValue,
  listItems,
  locateValue,
  locateWholeFile,
  parseDocumentsIfValid,
  parseIfValid,
  parseInlineDocuments,
  parseLocatedDocuments,
  type ValueLocation,
} from "./locatedValues.ts";
export type { PrintedField, PrintingLoop } from "./model.ts";
export {
  type CertainFailure,
  type ChartSwitch,
  type FieldSource,
  findFieldSource,
  type GivenValue,
  gapCauseByRefusalCode,
  hasFieldSetInFile,
  type NeededFlags,
  type OverlayOverride,
  type OverriddenField,
  type PatchEntry,
  type PatchedChartObject,
  type RenderedObject,
  type Rendering,
  type RenderProblem,
  type RequiredObject,
  type ValuesProbe,
} from "./model.ts";
export { addRenderOmissions, describeUnexpectedError, withoutCertainty } from "./refusals.ts";
export { flagValuesName, type LastReleaseRead, type RenderContext } from "./renderer.ts";
export { applyEditToRendering, mapRangeThroughEdit } from "./typing.ts";
