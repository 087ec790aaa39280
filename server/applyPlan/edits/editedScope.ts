/** Computes the texts and objects that result from edits that are not written yet. */

import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { simulateEdits } from "../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { hasFieldSetInFile, type RenderedObject } from "../../desiredState/render/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/fileUnits.ts";
import { keepObjects } from "../builds/fileUnits.ts";
import { findSameObject } from "../builds/sameObject.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName } from "../plan/fragment.ts";
import type { CandidateTexts } from "./candidate.ts";
import { pairRenderedObjects } from "./compareRenderings.ts";
import type { FixScope } from "./scope.ts";
import { collectUnrenderedTexts, findUnitToEdit } from "./scope.ts";

interface EditedObject {
  readonly snapshot: Snapshot;
  /** The offset of the object's document in the edited text. */
  readonly documentStart: number;
}

/**
 * Returns a function that finds an object of a plain manifest in its edited text. The edits must keep all documents and
 * objects.
 */
export function simulateEditedFile(
  analysis: FileAnalyzer,
  file: OpenFile,
  editedText: string,
): (object: LocatedObject) => EditedObject | undefined {
  const editedDocuments = splitDocuments(editedText);
  const indexesByDocument = new Map(file.parts.map((document, index) => [document, index]));
  return (object) => {
    const snapshot = analysis.getSnapshot(object);
    const edited = editedDocuments[indexesByDocument.get(object.yamlDocument) ?? -1];
    if (snapshot === undefined || edited === undefined || editedDocuments.length !== file.parts.length)
      return undefined;
    const { text } = snapshot.document;
    const [editedSnapshot] =
      text === edited.text ? [snapshot] : (simulateEdits([snapshot], [computeSpanningEdit(text, edited.text)]) ?? []);
    return editedSnapshot && { snapshot: editedSnapshot, documentStart: edited.start };
  };
}

/**
 * Renders the scope's objects from the edited texts. A plain manifest is rendered by its deployer, whose object may be
 * among the edits.
 */
export async function renderScope(scope: FixScope, texts: CandidateTexts): Promise<RenderedUnit | undefined> {
  const { context, file, build } = scope;
  const [snapshot] = listObjectsOfFile(context.analysis, file).flatMap((object) =>
    build ? [] : (context.analysis.getSnapshot(object) ?? []),
  );
  const unit = build ?? (snapshot && (await findUnitToEdit(scope, snapshot)));
  const edited = await unit?.renderEdited({
    texts: new Map([...collectUnrenderedTexts(context, unit), ...texts]),
    trace: "objects",
  });
  if (edited === undefined) return undefined;
  return build === undefined
    ? keepObjects(edited, (object) => hasFieldSetInFile(object, getPlanFileName(file)))
    : keepSameObjects(build, edited, collectUnrenderedTexts(context, build));
}

/**
 * Limits the edited rendering to the build's objects, since the command line may ask for only some of a unit's. An
 * object that the edit makes a chart render is kept too.
 */
async function keepSameObjects(
  build: UnitBuild,
  edited: RenderedUnit,
  unsavedTexts: CandidateTexts,
): Promise<RenderedUnit> {
  const { objects } = build.rendering;
  if (objects.length >= edited.rendering.objects.length) return edited;
  const counterparts = new Set(pairRenderedObjects(build, edited).counterparts.values());
  if (counterparts.size < objects.length) return edited;
  const unedited = build.release && (await build.renderEdited({ texts: unsavedTexts, trace: "objects" }));
  const isAdded = ({ value }: RenderedObject): boolean =>
    unedited !== undefined && findSameObject(unedited, value) === undefined;
  return keepObjects(edited, (object) => counterparts.has(object) || isAdded(object));
}
