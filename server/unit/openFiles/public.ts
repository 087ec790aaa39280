/** What other groups may use of this folder: open files, their documents and their cluster. */

export { isComparedWithLive } from "./documentCache.ts";
export { findDocumentAt, type LocatedObject, OpenFile, type YamlDocument } from "./openFile.ts";
export { getClusterObjectId, getTargetId } from "./targets.ts";
export { hasUnparsedRanges, mapOffsetToLastParse, mapRangeToCurrentText } from "./unfinished.ts";
