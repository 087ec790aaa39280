/** The objects and findings of a whole file, across its YAML documents. */

import { containsOffset } from "../../../shared/manifest/model.ts";
import type { ConflictingObject } from "../../checks/rules/public.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding } from "../types/findings.ts";
import type { FileAnalyzer } from "./analysis.ts";
import { locateDocumentFindings } from "./locations.ts";

export function listObjectsOfFile(analysis: FileAnalyzer, file: OpenFile): readonly LocatedObject[] {
  return file.parts.flatMap((document) => analysis.listObjects(file, document));
}

/** Returns the object at an offset. In a single-object document, any offset matches. */
export function findObjectAt(analysis: FileAnalyzer, file: OpenFile, offset: number): LocatedObject | undefined {
  const document = findDocumentAt(file, offset);
  if (document === undefined) return undefined;
  const objects = analysis.listObjects(file, document);
  return objects.length === 1
    ? objects[0]
    : objects.find(({ range }) => containsOffset(range, offset - document.start));
}

export function listObjectFindings(analysis: FileAnalyzer, file: OpenFile): readonly ObjectFinding<FileFinding>[] {
  const documentAnalyses = analysis.getFileAnalysis(file);
  return file.parts.flatMap((document, index) => locateDocumentFindings(documentAnalyses[index], document, index));
}

export function listConflictingObjects(analysis: FileAnalyzer, file: OpenFile): readonly ConflictingObject[] {
  return analysis.getFileAnalysis(file).flatMap(({ outcomes, findings }) =>
    outcomes.flatMap((outcome, index) => {
      if (outcome?.conflictPaths === undefined) return [];
      const ownFindings = findings.filter(({ objectIndex }) => objectIndex === index).map(({ finding }) => finding);
      return { conflictPaths: outcome.conflictPaths, findings: ownFindings };
    }),
  );
}
