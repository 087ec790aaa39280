/** Limits on the size of the files that are read from a workspace or a Git revision. */

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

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
  | "openUnit";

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
};
