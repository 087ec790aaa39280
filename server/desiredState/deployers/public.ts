/** What other groups may use of this folder: apply units, and what their tools decide. */

export { createGeneratorStatus, listTrackingMetadata, storesRelease, type TrackingMetadata } from "./appliedState.ts";
export { type ApplySequence, createHelmSequence, type SequenceStep } from "./applySequence.ts";
export {
  type ApplyUnit,
  createFilesUnit,
  createPlainFilesUnit,
  getRepositoryRelativeName,
  getUnitLabel,
  locateFileStart,
  type NotCheckedReason,
  type ReleaseRequest,
  type SourceLocation,
} from "./applyUnit.ts";
export {
  belongsToOtherCluster,
  findAppliedRevisions,
  findTrackingController,
  getControllerKey,
  isSameDeployerConfig,
  isTrackedBy,
  joinSourcePaths,
  listNamesakeAncestors,
  readDeployerConfig,
  readLiveController,
} from "./deployedBy.ts";
export {
  type CascadingDeletion,
  type ControllerObject,
  type Deployer,
  type DeployerConfig,
  describeController,
  isOwnedBy,
  isSameTrackingOwner,
  type LastHelmRelease,
  startsNothing,
  type TrackingOwner,
  toControllerObject,
  type UnitDecision,
  type UnitHistory,
  type UnitOrdering,
  type UnitRun,
} from "./deployer.ts";
export { listDeployingUnits } from "./deployingUnits.ts";
export { adviseOnOtherCluster, type Destination, type OtherCluster, type Placement } from "./destination.ts";
export {
  type FieldHandover,
  type ListAddition,
  type ObjectSelector,
  readIdentity,
  type TargetObject,
  toObjectSelector,
} from "./fieldHandover.ts";
export { parsePathGlob, parseSlashMatchingGlob } from "./globs.ts";
export { helmCliDeployer } from "./helm/command.ts";
export {
  listRefusableFlags,
  listSetFlags,
  readRunFlags,
  type SkipOptions,
  toSkipOptions,
} from "./helm/commandOptions.ts";
export { readConfiguredOptions } from "./helm/configuredFlags.ts";
export { createReleaseUnit, describeOnlyRelease, findChartFile } from "./helm/discovery.ts";
export { type RunningHook, readRunningHook } from "./helm/hooks.ts";
export {
  digestChartValues,
  digestHiddenValues,
  hasUntestedPosition,
  readPatchEffect,
  readPointer,
} from "./helm/patchEntries.ts";
export { helmfileDiscovery } from "./helmfile/discovery.ts";
export { findDeployersHelm } from "./helmMajor.ts";
export { dropIgnoreEntry, holdsPosition, readIgnoring, selectsByPosition } from "./ignoreEntries.ts";
export {
  diffInventory,
  getIdentityWithoutHash,
  indexObjectKeys,
  type NoLongerRenderedObject,
  type RenderedObjectKey,
} from "./inventory.ts";
export { fieldAt, itemsAt, parseLocatedObjects } from "./locatedFields.ts";
export { getObjectId, getVersionedId, type ObjectId, type VersionedId } from "./objectId.ts";
export {
  findLabelledHelmRelease,
  findOtherTrackingUnit,
  isStillUpgrading,
  listTrackingUnits,
  nameUnit,
  type TrackingUnit,
} from "./otherUnit.ts";
export { adjustApplierForDeployer, findUnitApplier, resolveApplyPolicy, resolvePrunedObjects } from "./policy.ts";
export type { HookRun, InstalledCrd, LiveReleaseObject, ReleaseWrite, SkippedCrd } from "./preflight.ts";
export {
  deployers,
  disablesSubstitution,
  findCascadingDeletion,
  findDeployer,
  findDeployerOfApplier,
  findDestination,
  findGeneration,
  findInputHandling,
  findMigrationAdvice,
  findReleaseStorageNamespace,
  getSettingsObjectKeys,
  hasCascadingDeletion,
  isGenerator,
  isProjectKind,
  listValueSources,
  reinstallingKinds,
  unitDiscoveries,
} from "./registry.ts";
export { hasKustomization } from "./sourceFolders.ts";
export { getToolProfile, isSyncHook } from "./tools.ts";
export type { UnitGeneration } from "./unitGeneration.ts";
export type { UnitFindingDraft } from "./unitRuleFinding.ts";
export { type TextFix, toTextFix } from "./unitRuleFinding.ts";
export {
  type ApplyStep,
  type ApplyTiming,
  type ComparisonFacts,
  isChange,
  mayStayUnhealthy,
  stopByFailure,
  type UnitSteps,
} from "./unitRun.ts";
export { leaveUnstarted } from "./unstartedUnit.ts";
