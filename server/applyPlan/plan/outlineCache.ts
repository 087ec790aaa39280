/**
 * Keeps the planned objects of unchanged documents, so that summarizing a long file after a keystroke plans one
 * document. An edit above a document moves it, so the cached locations are only good for plans whose locations are not
 * read.
 */
import type { DocumentAnalysis } from "../analysis/analysis.ts";
import type { LocatedObject, YamlDocument } from "../openFiles/openFile.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanContext } from "./fragment.ts";

interface DocumentOutline {
  readonly analysis: DocumentAnalysis | undefined;
  readonly locatedObjects: readonly LocatedObject[];
  readonly objects: readonly PlannedObject[];
}

const outlinesByDocument = new WeakMap<YamlDocument, DocumentOutline>();

/** Returns a document's planned objects, unless its analysis has changed or a dry run has answered since. */
export function recallOutline(
  { getDryRun }: PlanContext,
  document: YamlDocument,
  analysis: DocumentAnalysis | undefined,
): readonly PlannedObject[] | undefined {
  const outline = outlinesByDocument.get(document);
  return outline !== undefined && outline.analysis === analysis && !outline.locatedObjects.some(getDryRun)
    ? outline.objects
    : undefined;
}

/** Call only for a document with no skipped parts, since a reason for skipping may quote a line number that moves. */
export function rememberOutline(document: YamlDocument, outline: DocumentOutline): void {
  if (outline.objects.every(({ verified }) => verified === undefined)) outlinesByDocument.set(document, outline);
}
