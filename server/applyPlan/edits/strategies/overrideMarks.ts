/** Marks the overrides that a fix writes, so that `stale-patch` notices an edit which they hide. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isList } from "../../../../shared/fieldpath/value.ts";
import { mergeKeysByList } from "../../../../shared/manifest/kustomizeMergeKeys.ts";
import type { OverriddenSource } from "../../../../shared/manifest/overrideComments.ts";
import { composeDigestComment, composePatchOrigin } from "../../../../shared/manifest/overrideComments.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { listOwnersAtOrBelow } from "../../../../shared/ownership/owners/owners.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { onlyAddsTo } from "../../../checks/resolutions/public.ts";
import { digestChartValues, readPatchEffect } from "../../../desiredState/deployers/public.ts";
import type { OverriddenField } from "../../../desiredState/render/public.ts";
import type { OverlayChanges } from "../renderedFix.ts";
import { printPatch } from "./patchText.ts";
/** Prints a patch below the comments that say what it keeps, and what it hides. */
export function printMarkedPatch(fix: OverlayChanges, source: OverriddenSource, patch: Value): string {
  const { fields } = readPatchEffect(fix.object.value, patch);
  return [...composeMark(fix, source, fields), printPatch(patch)].join("\n");
}

export function composeMark(
  { snapshot, object, fixedObject, changes }: OverlayChanges,
  source: OverriddenSource,
  fields: readonly OverriddenField[],
): readonly string[] {
  const { live, kind, now } = snapshot;
  const holders = changes.flatMap(({ jsonPointer, value }) => {
    const path = jsonPointerToFieldPath(value === undefined ? object.value : fixedObject, jsonPointer, kind.type);
    return live.state === "live" ? listOwnersAtOrBelow(live.live, path, kind.type) : [];
  });
  const writers = listOtherHolders(snapshot, { holders });
  const times = writers.flatMap(({ time }) => time ?? []);
  // A removal in the cluster leaves no manager, and so dates from today at the latest.
  const time = times.sort().at(-1) ?? (now === undefined ? undefined : new Date(now).toISOString());
  const names = [...new Set(writers.map(({ manager }) => manager))];
  return [
    composePatchOrigin(names, source === "chart" ? time : undefined),
    composeDigestComment(source, digestChartValues(fields)),
  ];
}

/**
 * Whether the changes hide what the base sets for a field of the user's. An addition hides nothing yet, and a field that
 * is left to its owner is meant to stay away.
 */
export function overridesBase({ object, snapshot, changes }: OverlayChanges): boolean {
  const live = getUpToDateLiveObject(snapshot.live);
  return changes.some(({ keys, jsonPointer, value }) => {
    const before = valueAtKeyPath(object.value, keys);
    if (value !== undefined)
      return before === undefined
        ? isList(value) && !mergeKeysByList.has(String(keys.at(-1)))
        : !onlyAddsTo(before, value);
    const { type } = snapshot.kind;
    return valueAtPath(live, jsonPointerToFieldPath(object.value, jsonPointer, type), type) === undefined;
  });
}

/** A digest of a short secret could be searched for, so none is recorded for a value that may be one. */
export function canBeMarked({ build, object, snapshot, changes }: OverlayChanges): boolean {
  const files = changes.map(({ jsonPointer }) => object.sources.get(jsonPointer)?.file);
  return snapshot.object.kind !== "Secret" && !build.rendering.privateInputs?.some(({ file }) => files.includes(file));
}
