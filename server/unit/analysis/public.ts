/** What other groups may use of this folder: the objects of an open file, with their findings and fixes. */

export type { FileAnalyzer } from "./analysis.ts";
export { listFixesInRange } from "./fileFixes.ts";
export { listObjects } from "./fileObjects.ts";
export { locateDocumentFindings } from "./locations.ts";
