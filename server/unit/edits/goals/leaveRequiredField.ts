/**
 * Leaves the placeholders that a Secret cannot be created without, such as the keys of a TLS Secret, to the operator
 * that fills them in. Either only an install renders them, or a chart value switches the whole Secret off.
 */
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { explainGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { toWrittenPath } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import { type CandidateEdit, type CandidateTexts, findGeneratedFile } from "../candidate.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { findChartSideEffects, nameNotableEffects } from "../judge/rendering.ts";
import { listInstallOnlyEdits, listValueEdits } from "../strategies/chartEdits.ts";
import { findRenderedField, hasNewProblem, lacksField, type SearchResult } from "./omitField.ts";

export interface PlaceholderRequest {
  readonly snapshot: Snapshot;
  readonly paths: readonly FieldPath[];
  readonly unitSnapshots: readonly Snapshot[];
}

export async function searchInstallOnlyEdit(
  knownUnit: RenderedUnit,
  { snapshot, paths, unitSnapshots }: PlaceholderRequest,
  earlierTexts: CandidateTexts,
): Promise<SearchResult> {
  const unit = await knownUnit.renderEdited({ texts: earlierTexts, trace: "fields" });
  const fields = paths.flatMap(
    (path) => findRenderedField(unit, { snapshot, path: toWrittenPath(snapshot, path) }) ?? [],
  );
  if (fields.length === 0) return reportEarlierEdit(knownUnit, unit);
  const [candidate] = listInstallOnlyEdits(fields);
  if (candidate === undefined) return { reason: "it has no line of its own in your template" };
  const generatedFile = findGeneratedFile(unit, candidate);
  if (generatedFile !== undefined) return { reason: explainGeneratedFile(generatedFile) };
  const edited = await renderCandidate(knownUnit, earlierTexts, candidate);
  const isIntended = ({ object, path }: AffectedField): boolean =>
    object === fields[0]?.object && ["data", "stringData"].includes(formatShortFieldPath(path.slice(0, 1)));
  return fields.every((field) => lacksField(field, edited)) && !changesMore(unit, edited, unitSnapshots, isIntended)
    ? toFoundEdit(knownUnit, unit, candidate)
    : { reason: "a condition around its template line would change more than this field" };
}

/** Finds the chart value that removes the Secret from the release, and changes nothing else. */
export async function searchDisablingValue(
  knownUnit: RenderedUnit,
  { snapshot, unitSnapshots }: PlaceholderRequest,
  earlierTexts: CandidateTexts,
): Promise<SearchResult> {
  const unit = await knownUnit.renderEdited({ texts: earlierTexts, trace: "fields" });
  const field = findRenderedField(unit, { snapshot, path: fieldPath("kind") });
  if (field === undefined) return reportEarlierEdit(knownUnit, unit);
  const otherObjects = unit.rendering.objects.filter((object) => object !== field.object);
  const expected = { ...unit, rendering: { ...unit.rendering, objects: otherObjects } };
  for (const candidate of listValueEdits(field)) {
    const edited = await renderCandidate(knownUnit, earlierTexts, candidate);
    if (findSameObject(edited, field.object.value) === undefined && !changesMore(expected, edited, unitSnapshots))
      return toFoundEdit(knownUnit, unit, candidate);
  }
  return { reason: `the ${snapshot.object.kind} needs this key, and no edit of your values switches only it off` };
}

/** The first placeholder's edit covers the others. */
function reportEarlierEdit(knownUnit: RenderedUnit, unit: RenderedUnit): SearchResult {
  const { refusal } = unit.rendering;
  return refusal === undefined
    ? toFoundEdit(knownUnit, unit, { instruction: "make the same edit", texts: new Map() })
    : { reason: refusal.message };
}

function renderCandidate(
  unit: RenderedUnit,
  earlierTexts: CandidateTexts,
  { texts }: CandidateEdit,
): Promise<RenderedUnit> {
  return unit.renderEdited({ texts: new Map([...earlierTexts, ...texts]), trace: "objects" });
}

function changesMore(
  before: RenderedUnit,
  after: RenderedUnit,
  snapshots: readonly Snapshot[],
  isIntended: (field: AffectedField) => boolean = () => false,
): boolean {
  if (hasNewProblem(before, after)) return true;
  const { sideEffects, obstacle } = findChartSideEffects(before, after, snapshots, isIntended);
  return obstacle !== undefined || nameNotableEffects(sideEffects).length > 0;
}

function toFoundEdit(knownUnit: RenderedUnit, { rendering }: RenderedUnit, candidate: CandidateEdit): SearchResult {
  const names = [...candidate.texts.keys()].flatMap((file) => knownUnit.listOtherUnitNamesUsing(file));
  return { ...candidate, textsBefore: rendering.files, otherUnitNames: [...new Set(names)], sideEffects: [] };
}
