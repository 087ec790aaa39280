/**
 * What other groups may use of this folder: bounded reads, Git revisions, programs and the repository index.
 *
 * `git/revision.ts` opens a Git revision as a mount: a folder that exists only in memory, which the readers of
 * `regularFile.ts` resolve like any other. Base and head index a file that they have in common only once.
 *
 * The command line reads a small file synchronously once the disk has responded in time for it or its folder. During
 * one plan it also caches disk reads (`diskMemo.ts`), except in the cache of downloads.
 */

export { installedChartReference, parseChartReference, selectReleasesUsingFile } from "./configuredReleases.ts";
export {
  couldBeDeploymentInput,
  hasDeploymentInputName,
  hasDocumentationName,
} from "./deploymentInputs.ts";
export { rememberDiskReads } from "./diskMemo.ts";
export {
  createWorkspaceFiles,
  type FileRole,
  isChartRole,
  type WorkspaceFiles,
  type WorkspaceFilesOptions,
} from "./files.ts";
export {
  countLevelsToCommonFolder,
  createRepositoryRootFinder,
  findMatchingFiles,
  findRepositoryRoot,
  getDisplayName,
  isWithin,
  listFolderAndAncestors,
  toSlashes,
} from "./findFiles.ts";
export { findBaseOfRepository, listCommittedFiles } from "./git/changeBase.ts";
export { followGitCheckout } from "./git/checkout.ts";
export { findLocalGit } from "./git/git.ts";
export { createHistoryReader, type GitHistory, type HistoryReader } from "./git/gitHistory.ts";
export { hasSameRepositoryName, isSameRepository } from "./git/gitUrls.ts";
export { createIgnoreLookup } from "./git/ignoredFiles.ts";
export { listMissingSubmodules, listSubmodules, mayBeMissingOnlyHere } from "./git/partialCheckout.ts";
export { joinWithin, pathExists } from "./git/repository.ts";
export { listChangedNames, openRevision, type Revision, type UnreadableFile } from "./git/revision.ts";
export { type AppliedFolder, findChartDeclarations } from "./index/appliedFolders.ts";
export {
  type CrdWithFile,
  createWorkspaceCrdIndex,
  findKindInCrds,
  isCrd,
  listCrdsLazily,
  namespacePattern,
  parseCrds,
} from "./index/customKinds.ts";
export type {
  ApplyDeclaration,
  ApplyDeclarationReader,
  DeclaredApply,
  DeclaredSource,
  DeployerSetting,
  Repository,
} from "./index/declarations.ts";
export type { CommitView, DeployerObject, GitOpsObject } from "./index/gitOps.ts";
export {
  findIndexedObjects,
  formatKindAndName,
  formatKindNamespaceName,
  type IndexedObject,
  searchObjectNames,
} from "./index/indexedFile.ts";
export type { InnerOverlay } from "./index/innerOverlays.ts";
export { expandableClassKind, generatedSourceKind } from "./index/providedNames.ts";
export { listDeclaredPaths, type RepositoryIndex } from "./index/repositoryIndex.ts";
export type { UnindexedPath } from "./index/unindexedPaths.ts";
export { isInputName, jsonLinesExtensions, manifestExtensions, savedObjectExtensions } from "./inputNames.ts";
export { type Mount, startsWithFolder, toMountPath, toWorkingTreePath } from "./mounts.ts";
export { joinName, toRelativePath } from "./paths.ts";
export {
  choosePostRendererFolder,
  findPostRendererFolder,
  getPostRendererFiles,
  type PostRendererFiles,
} from "./postRendererFolder.ts";
export { findProgramOutsideRoots, removeWorkspaceFromPath } from "./programs/findProgram.ts";
export {
  findTool,
  type Tool,
  type ToolName,
  type ToolSearchOptions,
  toolPathEnvVariables,
} from "./programs/findTool.ts";
export {
  createFailedStartResult,
  hasSucceeded,
  type ProgramOptions,
  type ProgramResult,
  runProgram,
} from "./programs/runProgram.ts";
export {
  type ConfiguredRelease,
  createProjectConfigs,
  projectConfigName,
  type ResolvedProjectConfig,
} from "./projectConfig.ts";
export { getErrorCode, isMissingPathError, isNoFileError, isUnusablePathError } from "./readErrors.ts";
export {
  confineReads,
  findConfinedRoot,
  findInputRefusal,
  findReadRefusal,
  type GitSource,
  isKnownToBeAllowed,
  isLackedByDeployer,
  type ReadRefusal,
  type ReadScope,
  type SourceExclusion,
} from "./readPolicy.ts";
export { readStream } from "./readStream.ts";
export {
  allowBlockingReads,
  allowsBlocking,
  type DirectoryEntry,
  findStats,
  limitExceededCode,
  listFolder,
  pathExistsSync,
  readRegularFile,
  readTextFile,
  readTextWithoutWaiting,
  resolveRealPath,
  statPath,
} from "./regularFile.ts";
export { decodeReleaseSecret, decodeUpgradeSecrets, selectUpgradeSecrets } from "./releaseSecret.ts";
export type { SavedLiveObject } from "./savedObjects.ts";
export { withTemporaryFolder, writeFiles } from "./temporaryFolder.ts";
export { decodeText, encodeLikeOriginal, hasInvalidBytes } from "./textEncoding.ts";
export { readTextWithin, toComparableText, tryReadText } from "./textReads.ts";
