/** Renders a unit with the source of a field, without tracing a chart again after each edit. */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { applyEditToRendering } from "../../../desiredState/render/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { CandidateTexts } from "../candidate.ts";

/**
 * Renders the unit from the edited texts. Tracing a chart takes several runs of Helm, so its objects keep the sources
 * of the unedited rendering if the edits have neither changed nor moved the field.
 */
export async function renderWithSources(
  knownUnit: RenderedUnit,
  texts: CandidateTexts,
  snapshot: Snapshot,
  path: FieldPath,
): Promise<RenderedUnit> {
  const trace = (editedTexts: CandidateTexts): Promise<RenderedUnit> =>
    knownUnit.renderEdited({ texts: editedTexts, trace: "fields" });
  if (knownUnit.release === undefined || texts.size === 0) return trace(texts);
  const unedited = await trace(new Map());
  const edited = await knownUnit.renderEdited({ texts, trace: "objects" });
  const [before, after] = [unedited, edited].map((unit) => {
    const object = findSameObject(unit, snapshot.object.value)?.value;
    const keys = toKeyPath(object, path, snapshot.kind.type);
    return keys && [keys, valueAtKeyPath(object, keys) ?? null];
  });
  if (before === undefined || after === undefined || !equalValues(before, after)) return trace(texts);
  const shifted = [...texts].reduce(
    (rendering, [file, text]) => applyEditToRendering(rendering, file, text),
    unedited.rendering,
  );
  const objects = edited.rendering.objects.map((object) => ({
    ...object,
    sources: findSameObject({ rendering: shifted }, object.value)?.sources ?? object.sources,
  }));
  return { ...edited, rendering: { ...edited.rendering, objects } };
}
