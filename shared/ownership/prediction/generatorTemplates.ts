/**
 * Recognizes a harmless overwrite of an ApplicationSet's `spec.generators`. Argo CD's controller writes an empty
 * `template` into each generator, and so becomes the owner of the whole list without having really changed it.
 */
import { equalValues } from "../../fieldpath/compare.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { fromPlainJson, isList, isMap, mapValues, type Value, valueAt } from "../../fieldpath/value.ts";
import { withValueAtKeyPath } from "../../manifest/setValue.ts";
import type { Snapshot } from "../model/snapshot.ts";
import type { FieldValueChange } from "../wording/changeText.ts";
import { getPatchOriginal } from "./clientSideApply.ts";

const emptyTemplate = fromPlainJson({ metadata: {}, spec: { destination: {}, project: "" } });

export function isEmptyGeneratorTemplate(value: Value | undefined): boolean {
  return value !== undefined && equalValues(value, emptyTemplate);
}

/**
 * Whether the live generators equal those of the manifest or of the last apply, once the empty templates that Argo CD
 * adds are ignored. Overwriting the live generators then loses nothing.
 */
export function overwritesOnlyEmptyTemplates(
  snapshot: Snapshot,
  { path, live = null, sent }: FieldValueChange,
): boolean {
  if (snapshot.object.kind !== "ApplicationSet" || printPath(path) !== ".spec.generators") return false;
  const liveGenerators = withoutEmptyTemplates(live);
  const appliedGenerators = [sent, valueAt(getPatchOriginal(snapshot), "spec", "generators")];
  return appliedGenerators.some(
    (generators) => generators !== undefined && equalValues(withoutEmptyTemplates(generators), liveGenerators),
  );
}

/** An ApplicationSet without the empty templates, which are only Argo CD's notation for none. */
export function withoutEmptyGeneratorTemplates(object: Value): Value {
  const generators = valueAt(object, "kind") === "ApplicationSet" ? valueAt(object, "spec", "generators") : undefined;
  return generators === undefined
    ? object
    : withValueAtKeyPath(object, ["spec", "generators"], withoutEmptyTemplates(generators));
}

function withoutEmptyTemplates(value: Value): Value {
  if (isList(value)) return value.map(withoutEmptyTemplates);
  if (!isMap(value)) return value;
  return mapValues(value, (child, key) =>
    key === "template" && isEmptyGeneratorTemplate(child) ? undefined : withoutEmptyTemplates(child),
  );
}
