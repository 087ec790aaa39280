/** Judges what an edit changes besides the field that it is to set. */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { splitDifference } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { deducedType } from "../../../../shared/schema/deduced.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { RenderedUnit } from "../../../repository/catalog/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { CandidateTexts } from "../candidate.ts";
import {
  type AffectedField,
  findChartSideEffects,
  isDerivedField,
  isMinorSideEffect,
  listBuildSnapshots,
  nameNotableEffects,
  type SideEffect,
} from "../judge/rendering.ts";
import {
  type Candidate,
  type FieldToChange,
  findCounterpart,
  type KeepScope,
  type PendingChange,
  renderWithEdits,
} from "./fieldChange.ts";
import { findSameObject } from "./omitField.ts";

/** Names an edit's side effects, or says why they rule it out. If they are minor, no better edit is searched for. */
export async function judgeSideEffects(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  candidate: Candidate,
  edited: RenderedUnit,
): Promise<{ readonly sideEffects: readonly SideEffect[]; readonly areMinor: boolean } | { readonly reason: string }> {
  const { unit, object, field } = change;
  if (unit.release === undefined) {
    const sideEffects = await listSideEffects(scope, change, texts, { ...candidate, edited });
    const unexpectedEffects = candidate.isGuess ? nameNotableEffects(sideEffects) : [];
    return unexpectedEffects.length > 0
      ? { reason: `the line that sets it also changes ${formatList(unexpectedEffects)}` }
      : { sideEffects, areMinor: true };
  }
  const { fields, sideEffects, addedObjects, obstacle } = findChartSideEffects(
    unit,
    edited,
    listBuildSnapshots(scope.analysis, scope.build),
    (changed) => changed.object === object && pathsOverlap(changed.path, field.path),
  );
  if (obstacle !== undefined) return { reason: `the edit that sets it would also ${obstacle}` };
  // Another use of the same value in this object, such as a timeout that a probe's command repeats, is meant to follow.
  const staysInObject = (changed: AffectedField): boolean =>
    changed.object === object && changed.before !== undefined && changed.after !== undefined;
  const areMinor =
    addedObjects.length === 0 && fields.every((changed) => isMinorSideEffect(changed) || staysInObject(changed));
  return { sideEffects, areMinor };
}

async function listSideEffects(
  scope: KeepScope,
  change: PendingChange,
  texts: CandidateTexts,
  edit: { readonly texts: CandidateTexts; readonly edited: RenderedUnit },
): Promise<readonly SideEffect[]> {
  const { unit } = change;
  const changedFields = listOtherChanges(scope.build, unit, edit.edited, change);
  if (changedFields.length === 0) return [];
  // Fields that also change when only a blank line is added are random. The blank line bypasses the render cache.
  const [file = ""] = edit.texts.keys();
  const renderedAgain = await renderWithEdits(
    scope,
    texts,
    new Map([[file, `${unit.rendering.files.get(file) ?? ""}\n`]]),
  );
  const randomFields = listOtherChanges(scope.build, unit, renderedAgain, change);
  return changedFields.filter(({ name }) => !randomFields.some((random) => random.name === name));
}

/**
 * Names the fields and objects that an edit changes besides the target field. Another field of the same object is not
 * listed if the edit gives it its live value.
 */
function listOtherChanges(
  build: UnitBuild,
  before: RenderedUnit,
  after: RenderedUnit,
  target: FieldToChange,
): readonly SideEffect[] {
  const { snapshot, objectIndex, field } = target;
  const ownObject = findCounterpart(build, objectIndex, before);
  const isIntended = (path: FieldPath, value: Value | undefined): boolean => {
    const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
    return (
      pathsOverlap(path, field.path) ||
      (value !== undefined && liveValue !== undefined && equalValues(value, liveValue))
    );
  };
  const changedFields = before.rendering.objects.flatMap((object): SideEffect[] => {
    const isOwn = object === ownObject;
    const edited = isOwn ? findCounterpart(build, objectIndex, after) : findSameObject(after, object.value);
    if (edited === undefined) return [{ name: formatKindAndName(object.value) }];
    const differences = splitDifference(
      { path: [], before: object.value, after: edited.value },
      isOwn ? snapshot.kind.type : deducedType,
      () => true,
    );
    return [...differences]
      .filter(({ path, after: value }) => !isOwn || !isIntended(path, value))
      .map(({ path }) => ({
        name: `${formatShortFieldPath(path)} of ${formatKindAndName(object.value)}`,
        isDerived: isDerivedField(path),
      }));
  });
  if (after.rendering.objects.length > before.rendering.objects.length)
    changedFields.push({ name: "which objects are rendered" });
  return [...new Map(changedFields.map((effect) => [effect.name, effect])).values()];
}
