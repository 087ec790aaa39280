/** The objects and findings of a whole file, across its YAML documents. */

import { findDocumentAt, type LocatedObject, type OpenFile } from "../documents/openFile.ts";
import type { LocatedFinding } from "../model/session.ts";
import type { Analysis } from "./analysis.ts";
import { locateDocumentFindings } from "./locations.ts";

export function listObjects(analysis: Analysis, file: OpenFile): readonly LocatedObject[] {
  return file.parts.flatMap((part) => analysis.objects(file, part));
}

/** Returns the object at an offset. In a single-object document, any offset matches. */
export function findObjectAt(analysis: Analysis, file: OpenFile, offset: number): LocatedObject | undefined {
  const part = findDocumentAt(file, offset);
  if (part === undefined) return undefined;
  const objects = analysis.objects(file, part);
  const within = offset - part.start;
  return objects.find(({ range }) => range.start <= within && within <= range.end) ?? (objects.length === 1 ? objects[0] : undefined);
}

export function listObjectFindings(analysis: Analysis, file: OpenFile): readonly LocatedFinding[] {
  const found = analysis.getFile(file);
  return file.parts.flatMap((part, index) => locateDocumentFindings(found[index], part, index));
}
