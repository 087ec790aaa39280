/** Proposes edits of the places to which a field was traced, and overrides of those places. */
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isMap } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { hasFieldSetInFile } from "../../../desiredState/render/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { Candidate, CandidateTexts } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import { pairRenderedObjects } from "../compareRenderings.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import type { OverlayOrValuesEdit } from "../renderedFix.ts";
import { listValueChanges, type RenderedObjectFix, type ValueChange } from "../renderedFix.ts";
import { listDeclaringFileEdits } from "./declaringFile.ts";
import { writeImageEntry } from "./imageEntry.ts";
import { computeSourceFileEdits } from "./inPlace.ts";
import { writeFixAsOverlayPatch, writeOverlayJsonPatch, writeOverlayPatch } from "./overlayPatch.ts";
import { locateReleaseValues } from "./valuesLocation.ts";
import { writeFixAsChartValues } from "./valuesOverride.ts";

/**
 * Lists the edits of the places to which the field was traced, in order of preference. An edit in place comes first if
 * the field is set in a file of the user's that is not shared. Otherwise an override in an overlay patch or a values
 * file comes first.
 */
export function listTracedEdits(change: PendingChange): readonly Candidate[] {
  const { analysis, build, fileAt } = change.scope;
  const { unit, object, snapshot, field, fixedObject } = change;
  const { files } = unit.rendering;
  const isChart = build.release !== undefined;
  const { counterparts } = pairRenderedObjects(build, unit);
  const objects = build.rendering.objects.map((known) => counterparts.get(known) ?? known);
  const editedBuild: UnitBuild = {
    ...build,
    ...(unit.release && { release: unit.release }),
    rendering: { ...unit.rendering, objects },
  };
  const changes = listValueChanges(object.value, fixedObject, []);
  const fix: RenderedObjectFix = { analysis, build: editedBuild, object, snapshot, fixedObject, changes };
  const isChartDefault = changes.some(({ jsonPointer }) => object.sources.get(jsonPointer)?.chartValue?.isChartDefault);
  const valuesFile = unit.release && locateReleaseValues(unit, unit.release)?.file;
  const sourceEdits = [...files].flatMap(([file, text]) => {
    // A default serves every release. A later strategy tries the values that no override is derived for, such as false.
    if (isChartDefault && valuesFile !== undefined && file !== valuesFile) return [];
    // A ConfigMap of variables may serve any unit in the cluster.
    const mayServeOthers = !isChart && unit.rendering.outside?.has(file) && file !== build.deployer?.file;
    const edits =
      hasFieldSetInFile(object, file) && !mayServeOthers ? computeSourceFileEdits(fix, fileAt(file, text)) : undefined;
    return edits === undefined ? [] : [{ file, text: applyEdits(text, edits) }];
  });
  const inPlaceEdits = [...sourceEdits, ...(isChart ? [] : listDeclaringFileEdits(unit, object, snapshot, field))];
  const overrideFix = {
    ...fix,
    changes: field.live === undefined ? listExactRemoval(change) : changes.flatMap(splitAddedMap),
  };
  const override = buildOverlayOrValuesEdit(overrideFix, files);
  // An entry in `images` applies to every container with that image, so it counts only if it changes no other.
  const imageEntry = isChart || object.chartEntry !== undefined ? undefined : writeImageEntry(fix, files);
  // The patches below may move an item, which the override of a quick fix avoids by a position.
  const overrides = [imageEntry, override?.patch ? undefined : override].filter((edit) => edit !== undefined);
  // Try a patch even if a later transformer might override it: the trial rendering will show that.
  const mayPatch = !isChart && (!snapshot.object.hasMaskedValues || field.live === undefined);
  const patches = mayPatch
    ? [writeOverlayPatch(overrideFix, files, true), writeOverlayJsonPatch(overrideFix, files)]
    : [];
  const prefersOverride = isChartDefault || inPlaceEdits.some(({ file }) => build.isUsedByUndeployedOverlay(file));
  const lastPatches = patches.filter((patch) => patch !== undefined);
  const edits = prefersOverride
    ? [...overrides, ...lastPatches, ...inPlaceEdits]
    : [...inPlaceEdits, ...overrides, ...lastPatches];
  return edits.map((edit) => ({ ...toGuess(edit), isGuess: edit === imageEntry }));
}

/**
 * Removes only the field. A patch that also removed its emptied parent would drop whatever the base adds there later.
 */
export function listExactRemoval({ object, snapshot, field }: PendingChange): readonly ValueChange[] {
  const keys = toKeyPath(object.value, field.path, snapshot.kind.type) ?? [];
  return [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }];
}

/**
 * A new map is written key by key, as a merge patch. A JSON patch that adds it whole would replace what the base adds
 * there later.
 */
function splitAddedMap(change: ValueChange): readonly ValueChange[] {
  const { keys, value } = change;
  if (!isMap(value) || value.size === 0 || keys.some((key) => typeof key === "number")) return [change];
  const parts = [...value].flatMap(([key, child]) =>
    splitAddedMap({ ...change, keys: [...keys, key], jsonPointer: toJsonPointer([...keys, key]), value: child }),
  );
  return parts.some((part) => isCollection(part.value)) ? [change] : parts;
}

/**
 * Converts a fix of a rendered object into an override of chart values or into an overlay patch. Undefined for a
 * Secret, whose values are masked. `texts` holds the unit's files, including the overrides that earlier fixes wrote.
 */
export function buildOverlayOrValuesEdit(
  fix: RenderedObjectFix,
  texts: CandidateTexts,
): OverlayOrValuesEdit | undefined {
  if (fix.snapshot.object.hasMaskedValues) return undefined;
  const isFromChart = fix.build.release !== undefined || fix.object.chartEntry !== undefined;
  return isFromChart ? writeFixAsChartValues(fix, texts) : writeFixAsOverlayPatch(fix, texts);
}
