/** Limits on the size of the files that are read from a workspace or a Git revision. */

const kibibyte = 1024;
export const mebibyte: number = 1024 * kibibyte;

type ReadPurpose =
  | "manifestDetection"
  | "rewrite"
  | "causeSearch"
  | "changeAccounting"
  | "changeReach"
  | "formerText"
  | "gapLocation"
  | "lastBuild"
  | "changedText"
  | "navigation"
  | "planStore"
  | "unsavedFile"
  | "revision"
  | "chartDescription"
  | "neighbour"
  | "openUnit"
  | "commandLineInput"
  | "savedObjects"
  | "repositoryIndex"
  | "crdIndex"
  | "kustomizationIndex"
  | "projectConfig"
  | "migration"
  | "commitStore"
  | "committedArchive"
  | "versionPin"
  | "deployScript"
  | "supportingFile";

/** The most bytes that are read of one file, by the purpose of the read. */
export const maxFileBytes: Readonly<Record<ReadPurpose, number>> = {
  manifestDetection: 4 * mebibyte,
  rewrite: 256 * mebibyte,
  causeSearch: mebibyte,
  changeAccounting: 8 * mebibyte,
  changeReach: 32 * mebibyte,
  formerText: mebibyte,
  gapLocation: 10 * mebibyte,
  lastBuild: 32 * mebibyte,
  changedText: 32 * mebibyte,
  navigation: 4 * mebibyte,
  planStore: 64 * mebibyte,
  unsavedFile: 64 * mebibyte,
  revision: 32 * mebibyte,
  chartDescription: mebibyte,
  neighbour: 128 * kibibyte,
  openUnit: 10 * mebibyte,
  commandLineInput: 100 * mebibyte,
  savedObjects: 100 * mebibyte,
  // This limit is above the size of the largest CRD bundles. Repositories often hold such files, which must not be
  // reported as too large to check.
  repositoryIndex: 32 * mebibyte,
  crdIndex: 8 * mebibyte,
  kustomizationIndex: mebibyte,
  projectConfig: mebibyte,
  migration: 10 * mebibyte,
  commitStore: 16 * mebibyte,
  committedArchive: 16 * mebibyte,
  versionPin: 256 * kibibyte,
  deployScript: 256 * kibibyte,
  // A file that is only searched or outlined, such as a .gitignore, a workflow or a plugin's script.
  supportingFile: mebibyte,
};
