/**
 * What other groups may use of this folder: open files, their documents and their cluster.
 *
 * Only the last 32 large documents stay parsed, or 512 KiB of small ones (`documentCache.ts`). With more than that, a
 * batch run keeps only each object's `ManifestLinks`, and parses again to locate a finding.
 */

export { type ContentStore, createContentStore } from "./contentStore.ts";
export { isComparedWithLive, maskDocumentSecrets } from "./documentCache.ts";
export { findDocumentAt, type LocatedObject, OpenFile, type YamlDocument } from "./openFile.ts";
export { getClusterObjectId, getTargetId } from "./targets.ts";
export { hasUnparsedRanges, mapOffsetToLastParse, mapRangeToCurrentText } from "./unfinished.ts";
