/**
 * Helm 3 patches a custom resource with the difference between two releases only, so it never corrects what others have
 * changed.
 */

import { isSatisfiedByLive } from "../../../fieldpath/compare.ts";
import { type FieldPath, pathsOverlap } from "../../../fieldpath/pathElement.ts";
import { iteratePaths } from "../../../fieldpath/set.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { valueAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { computeAppliedLeafFields } from "../../owners/owners.ts";
import { predict } from "../predict.ts";
import { findValidationErrors, getValidationErrorPath } from "../schemaProblems.ts";

export const unknownLastReleaseCaveat =
  "Helm 3 patches a custom resource only where the chart changed, and the last release was not read";

interface FieldHelm3LeavesDrifted {
  readonly path: FieldPath;
  readonly live: Value | undefined;
  readonly sent: Value;
}

/** The fields that still differ from the manifest after the upgrade. */
export const findFieldsHelm3LeavesDrifted: (snapshot: Snapshot) => readonly FieldHelm3LeavesDrifted[] = memoize(
  (snapshot) => {
    const { applier, object, kind, policy } = snapshot;
    if (!applier.decided || applier.with !== "helm3" || policy?.correctsDrift || isBuiltInKind(object)) return [];
    const objectAfter = predict(snapshot).result?.object;
    if (objectAfter === undefined) return [];
    const invalidPaths = findValidationErrors(snapshot).map(getValidationErrorPath);
    return [...iteratePaths(computeAppliedLeafFields([object.value], kind))].flatMap((path) => {
      const sentValue = valueAtPath(object.value, path, kind.type) ?? null;
      const live = valueAtPath(objectAfter, path, kind.type);
      if (isSatisfiedByLive(sentValue, live) || hasPlaceholderAtOrBelow(object, path, kind.type)) return [];
      return invalidPaths.some((invalidPath) => pathsOverlap(path, invalidPath)) ? [] : { path, live, sent: sentValue };
    });
  },
);

/**
 * Returns the snapshot under the assumption that Helm's unread last release had none of the chart's values, so that
 * Helm 3's patch sends them all. Undefined if that makes no difference.
 */
export function assumeChartValuesAreNew(snapshot: Snapshot): Snapshot | undefined {
  if (snapshot.released !== undefined || findFieldsHelm3LeavesDrifted(snapshot).length === 0) return undefined;
  const identity = new Map(
    ["apiVersion", "kind", "metadata"].map((key) => [key, valueAt(snapshot.object.value, key) ?? null]),
  );
  return { ...snapshot, released: identity };
}
