/** Helm 3 patches a custom resource with the difference between two releases only, so it never corrects what others have changed. */
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import { iteratePaths } from "../fieldpath/set.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { memoize } from "./memoize.ts";
import { listAppliedLeaves } from "./owners.ts";
import { predict } from "./predict.ts";
import { findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";
import type { Snapshot } from "./snapshot.ts";

export const needsLastRelease = "Helm 3 patches a custom resource only where the chart changed, and the last release was not read";

interface UnpatchedField {
  readonly path: FieldPath;
  readonly live: Value | undefined;
  readonly sent: Value;
}

/** The fields that still differ from the manifest after the upgrade. */
export const findUnpatchedFields: (snapshot: Snapshot) => readonly UnpatchedField[] = memoize((snapshot) => {
  const { applier, object, kind, policy } = snapshot;
  if (
    !applier.decided ||
    applier.with !== "helm3" ||
    policy?.correctsDrift ||
    findBundledKind(object.apiVersion, object.kind) !== undefined
  )
    return [];
  const after = predict(snapshot).result?.object;
  if (after === undefined) return [];
  const invalid = findValidationErrors(snapshot).map(getValidationErrorPath);
  return [...iteratePaths(listAppliedLeaves([object.value], kind))].flatMap((path) => {
    const [sent = null, live] = [object.value, after].map((value) => valueAtPath(value, path, kind.type));
    if (isContained(sent, live) || touchesPlaceholder(object, path, kind.type)) return [];
    return invalid.some((at) => isAtOrBelow(path, at) || isAtOrBelow(at, path)) ? [] : { path, live, sent };
  });
});

/** The live value may have defaults in addition, and may lack zero values, which operators drop when they write the object back. */
function isContained(sent: Value, live: Value | undefined): boolean {
  if (isMap(sent)) return [...sent].every(([key, value]) => isContained(value, isMap(live) ? live.get(key) : undefined));
  if (!isList(sent)) return live === undefined ? !sent : sent === null || equalValues(sent, live);
  const items = isList(live) ? live : [];
  return sent.length === items.length && sent.every((item, index) => isContained(item, items[index]));
}
