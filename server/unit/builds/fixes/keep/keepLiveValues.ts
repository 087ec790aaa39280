/**
 * Writes live values of a rendered unit back to its sources, for `fix --keep-live` and for the quick fix that needs rendering.
 * Invariants: an edit counts only once the unit renders the live value with it; no file that another unit uses is edited.
 */
import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../../shared/fieldpath/jsonPointer.ts";
import { type FieldPath, pathsOverlap } from "../../../../../shared/fieldpath/pathElement.ts";
import { isCollection, isMap, stringAt, type Value } from "../../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../../shared/manifest/applyEdits.ts";
import { splitDifference } from "../../../../../shared/ownership/fields/valueDifferences.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../../shared/ownership/snapshot.ts";
import { formatList, formatShortFieldPath } from "../../../../../shared/ownership/words.ts";
import { deducedType } from "../../../../../shared/schema/deduced.ts";
import { valueAtPath } from "../../../../../shared/typed/atPath.ts";
import { hasLiveValue, type LiveField, withLiveValue } from "../../../../checks/fixes/public.ts";
import type { RenderedUnit } from "../../../../repository/catalog/public.ts";
import { hasFieldSetInFile, type RenderedObject } from "../../../../repository/render/public.ts";
import type { FileAnalyzer } from "../../../analysis/analysis.ts";
import type { OpenFile } from "../../../openFiles/openFile.ts";
import type { UnitBuild } from "../../builds.ts";
import { computeSourceFileEdits } from "../inPlace.ts";
import type { TextsByPath } from "../leave/candidate.ts";
import { findSameObject, hasNewProblem } from "../leave/search.ts";
import { writeOverlayPatch } from "../overlayPatch.ts";
import { listValueChanges, type OverlayOrValuesEdit, type RenderedObjectFix, type ValueChange } from "../renderedFix.ts";
import { buildOverlayOrValuesEdit } from "../sourceFixes.ts";
import { guessChartValueEdits } from "./chartValues.ts";

export interface FieldToKeep {
  readonly snapshot: Snapshot;
  /** The object's position in the build. */
  readonly objectIndex: number;
  readonly field: LiveField;
}

/** `sideEffects` names the other fields that the edit changes, such as a checksum. `reason` is phrased to end a sentence. */
export type KeepResult =
  | { readonly title: string; readonly file: string; readonly sideEffects: readonly string[] }
  | { readonly reason: string };

export interface KeptValues {
  /** One result for each field, in their order. */
  readonly results: readonly KeepResult[];
  /** The whole new text of each edited file. */
  readonly texts: TextsByPath;
  readonly textsBefore: TextsByPath;
}

export interface KeepScope {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly fileAt: (path: string, text: string) => OpenFile;
  /** Edits that the result builds on. */
  readonly earlierTexts: TextsByPath;
}

/** Each field costs at least one rendering. */
const maxFields = 50;

/** Keeps the fields one after another, each on the texts that the fields before it produced. */
export async function keepLiveValues(scope: KeepScope, fields: readonly FieldToKeep[]): Promise<KeptValues> {
  const { build, earlierTexts } = scope;
  const render = (texts: TextsByPath): Promise<RenderedUnit> =>
    build.renderEdited({ texts: new Map([...earlierTexts, ...texts]), trace: "fields" });
  // The build's own rendering may hold only some objects.
  let unit = await render(new Map());
  const textsBefore = unit.rendering.files;
  const texts = new Map<string, string>();
  const results: KeepResult[] = [];

  async function listSideEffects(target: FieldToKeep, editedFile: string, edited: RenderedUnit): Promise<readonly string[]> {
    const changedFields = listOtherChanges(build, unit, edited, target);
    if (changedFields.length === 0) return [];
    // What also changes with a mere blank line is random. The line keeps a cache from answering.
    const renderedAgain = await render(new Map(texts).set(editedFile, `${unit.rendering.files.get(editedFile) ?? ""}\n`));
    const randomFields = listOtherChanges(build, unit, renderedAgain, target);
    return changedFields.filter((name) => !randomFields.includes(name));
  }

  async function keepField(target: FieldToKeep): Promise<KeepResult> {
    const { snapshot, objectIndex, field } = target;
    const object = findCounterpart(build, objectIndex, unit);
    if (object === undefined) return { reason: unit.rendering.refusal?.message ?? "the object is no longer rendered" };
    const rendersLiveValue = (rendered: RenderedUnit): boolean =>
      hasLiveValue(findCounterpart(build, objectIndex, rendered)?.value, field, snapshot.kind.type);
    // One value may set several fields.
    if (rendersLiveValue(unit)) return { title: "", file: [...texts.keys()].at(-1) ?? build.path, sideEffects: [] };
    const tracedEdits = listTracedEdits(scope, unit, object, target);
    const guessedEdits = snapshot.object.hasMaskedValues ? [] : guessChartValueEdits(unit, object, field, snapshot.kind.type);
    let reason: string | undefined;
    for (const edit of [...tracedEdits, ...guessedEdits]) {
      const otherUnitNames = build.listOtherUnitNamesUsing(edit.file);
      if (otherUnitNames.length > 0) {
        reason ??= `the file that sets it also serves ${formatList(otherUnitNames)}`;
        continue;
      }
      const edited = await render(new Map(texts).set(edit.file, edit.text));
      if (hasNewProblem(unit, edited) || !rendersLiveValue(edited)) continue;
      const sideEffects = await listSideEffects(target, edit.file, edited);
      const unexpectedEffects = guessedEdits.includes(edit) ? sideEffects.filter((name) => !/checksum|hash/i.test(name)) : [];
      if (unexpectedEffects.length > 0) {
        reason ??= `the chart value that sets it also changes ${formatList(unexpectedEffects)}`;
        continue;
      }
      texts.set(edit.file, edit.text);
      unit = edited;
      return { title: edit.title, file: edit.file, sideEffects };
    }
    return { reason: reason ?? describeMissingEdit(unit, object) };
  }

  for (const [index, target] of fields.entries())
    results.push(
      index < maxFields ? await keepField(target) : { reason: `only ${maxFields} fields are tried at a time. Run the command again` },
    );
  return { results, texts, textsBefore };
}

/** The edits that the quick fixes make, in their order: an override comes first unless the user's own, unshared file sets the field. */
function listTracedEdits(
  scope: KeepScope,
  unit: RenderedUnit,
  object: RenderedObject,
  target: FieldToKeep,
): readonly OverlayOrValuesEdit[] {
  const { analysis, build, fileAt } = scope;
  const { snapshot, field } = target;
  const { files } = unit.rendering;
  const objects = build.rendering.objects.map((known, index) => findCounterpart(build, index, unit) ?? known);
  const editedBuild: UnitBuild = { ...build, ...(unit.release && { release: unit.release }), rendering: { ...unit.rendering, objects } };
  const fixedObject = withLiveValue(object.value, field, snapshot.kind.type);
  const changes = listValueChanges(object.value, fixedObject, []);
  const fix: RenderedObjectFix = { analysis, build: editedBuild, object, snapshot, fixedObject, changes };
  const inPlaceEdits = [...files].flatMap(([file, text]) => {
    // A ConfigMap of variables may serve any unit in the cluster.
    const mayServeOthers = build.release === undefined && unit.rendering.outside?.has(file) && file !== build.deployer?.file;
    const edits = hasFieldSetInFile(object, file) && !mayServeOthers ? computeSourceFileEdits(fix, fileAt(file, text)) : undefined;
    return edits === undefined ? [] : [{ title: "Use the live value", file, text: applyEdits(text, edits) }];
  });
  const overrideFix = { ...fix, changes: changes.flatMap(splitAddedMap) };
  const overrides = [buildOverlayOrValuesEdit(overrideFix, files) ?? []].flat();
  // Rendering shows whether something undoes a patch, so one is tried even where that cannot be ruled out beforehand.
  const lastPatch = build.release === undefined && !snapshot.object.hasMaskedValues ? writeOverlayPatch(overrideFix, files) : undefined;
  const prefersOverride =
    changes.some(({ jsonPointer }) => object.sources.get(jsonPointer)?.chartValue?.isChartDefault) ||
    inPlaceEdits.some(({ file }) => build.isUsedByUndeployedOverlay(file));
  return [
    ...(prefersOverride ? [...overrides, ...inPlaceEdits] : [...inPlaceEdits, ...overrides]),
    ...(lastPatch === undefined ? [] : [{ title: "Add a patch", ...lastPatch }]),
  ];
}

/** A new map is written key by key, as a merge patch. A JSON patch that adds it whole would replace what the base adds there later. */
function splitAddedMap(change: ValueChange): readonly ValueChange[] {
  const { keys, value } = change;
  if (!isMap(value) || value.size === 0 || keys.some((key) => typeof key === "number")) return [change];
  const parts = [...value].flatMap(([key, child]) =>
    splitAddedMap({ ...change, keys: [...keys, key], jsonPointer: toJsonPointer([...keys, key]), value: child }),
  );
  return parts.some((part) => isCollection(part.value)) ? [change] : parts;
}

/** Finds an object of the build in another rendering of its unit. A generated object has another name once its content changes. */
export function findCounterpart(build: UnitBuild, objectIndex: number, unit: RenderedUnit): RenderedObject | undefined {
  const known = build.rendering.objects[objectIndex]?.value;
  if (known === undefined) return undefined;
  const identifyWithoutHash = (value: Value): string =>
    `${stringAt(value, "kind")} ${stringAt(value, "metadata", "namespace")} ${stringAt(value, "metadata", "name")?.replace(/-[a-z\d]{10}$/, "")}`;
  const sameObject = findSameObject(unit, known);
  if (sameObject !== undefined || stringAt(known, "kind") !== "ConfigMap") return sameObject;
  return unit.rendering.objects.find(({ value }) => identifyWithoutHash(value) === identifyWithoutHash(known));
}

/** Names what an edit changes besides the field. Another field of the same object may take its live value too. */
function listOtherChanges(build: UnitBuild, before: RenderedUnit, after: RenderedUnit, target: FieldToKeep): readonly string[] {
  const { snapshot, objectIndex, field } = target;
  const nameObject = (value: Value): string => `${stringAt(value, "kind")} ${stringAt(value, "metadata", "name")}`;
  const ownObject = findCounterpart(build, objectIndex, before);
  const isIntended = (path: FieldPath, value: Value | undefined): boolean => {
    const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
    return pathsOverlap(path, field.path) || (value !== undefined && liveValue !== undefined && equalValues(value, liveValue));
  };
  const changedFields = before.rendering.objects.flatMap((object) => {
    const isOwn = object === ownObject;
    const edited = isOwn ? findCounterpart(build, objectIndex, after) : findSameObject(after, object.value);
    if (edited === undefined) return [nameObject(object.value)];
    return [
      ...splitDifference({ path: [], before: object.value, after: edited.value }, isOwn ? snapshot.kind.type : deducedType, () => true),
    ]
      .filter(({ path, after: value }) => !isOwn || !isIntended(path, value))
      .map(({ path }) => `${formatShortFieldPath(path)} of ${nameObject(object.value)}`);
  });
  const addsObjects = after.rendering.objects.length > before.rendering.objects.length;
  return [...new Set([...changedFields, ...(addsObjects ? ["which objects are rendered"] : [])])];
}

function describeMissingEdit({ release }: RenderedUnit, { chartEntry }: RenderedObject): string {
  return release === undefined && chartEntry === undefined
    ? "no edit of the kustomization was found that sets it. Add a patch yourself"
    : "no chart value in your files was found that sets it. Change the template, a --set flag or a post-renderer yourself";
}
