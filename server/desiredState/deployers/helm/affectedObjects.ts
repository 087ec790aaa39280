/**
 * Keeps the objects that a post-renderer cannot change away from kustomize, which takes seconds for a chart with CRDs.
 * Invariant: in doubt, an object goes through kustomize.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import {
  isCollection,
  isMap,
  listAt,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { isKnownManifest } from "../../render/kustomize/knownShapes.ts";
import { locateWholeFile, parseIfValid, parseLocatedDocuments } from "../../render/locatedValues.ts";
import type { RenderedObject } from "../../render/model.ts";

type Objects = readonly RenderedObject[];

/** Returns what `patch` would make of all objects, in any order. `options` has the `patches` and `images`. */
export async function patchAffectedObjects(
  objects: Objects,
  options: Value,
  patch: (objects: Objects) => Promise<Objects>,
): Promise<Objects> {
  const namesakes = groupBy(objects, ({ value }) => printKindAndName(value));
  const isTarget = (object: Value): boolean =>
    listAt(options, "patches").some((entry) => mayPatchSelect(valueAt(entry, "target"), object));
  // Kustomize may write the namespace of a patched object of these kinds into the references to it.
  const referencedNames = objects
    .filter(
      ({ value }) => /^(?:Service|ServiceAccount|ConfigMap)$/.test(stringAt(value, "kind") ?? "") && isTarget(value),
    )
    .map(({ value }) => stringAt(value, "metadata", "name"));
  const searchedTexts = new Set([...referencedNames, ...(listAt(options, "images").length > 0 ? ["image"] : [])]);
  const isAffected = ({ value }: RenderedObject): boolean =>
    !isMap(value) ||
    namesakes.get(printKindAndName(value))?.length !== 1 ||
    isTarget(value) ||
    (searchedTexts.size > 0 && hasKeyOrValue(value, searchedTexts)) ||
    !passesUnchanged(value);
  const affected = new Set(objects.filter(isAffected));
  if (affected.size === objects.length) return patch(objects);
  // Kustomize must still see the patches, since it may refuse them.
  if (affected.size === 0 && objects[0] !== undefined) affected.add(objects[0]);
  const patched = await patch([...affected]);
  // After a patch has renamed or moved an object, kustomize rewrites the references to it in all others.
  const ids = new Set([...affected].map(printId));
  if (!patched.every((object) => ids.delete(printId(object)))) return patch(objects);
  return [...patched, ...objects.filter((object) => !affected.has(object))];
}

/** Kustomize reads the fields of a target as regular expressions, so only a plain kind or name rules an object out. */
function mayPatchSelect(target: Value | undefined, object: Value): boolean {
  const mayMatch = (pattern: string | undefined, text: string | undefined): boolean =>
    !/^[\w-]+$/.test(pattern ?? "") || pattern === text;
  return (
    mayMatch(stringAt(target, "kind"), stringAt(object, "kind")) &&
    mayMatch(stringAt(target, "name"), stringAt(object, "metadata", "name"))
  );
}

function hasKeyOrValue(value: Value, texts: ReadonlySet<unknown>): boolean {
  if (!isCollection(value)) return texts.has(value);
  return [...value.entries()].some(([key, child]) => texts.has(key) || hasKeyOrValue(child, texts));
}

const passesUnchanged: (object: ValueMap) => boolean = memoize((object) => {
  const text = printJson(object);
  const [document] = parseIfValid(() => parseLocatedDocuments(text, locateWholeFile("", text))) ?? [];
  return document !== undefined && isKnownManifest(document);
});

function printKindAndName(object: Value): string {
  return `${stringAt(object, "kind")} ${stringAt(object, "metadata", "name")}`;
}

function printId({ value }: RenderedObject): string {
  return `${stringAt(value, "apiVersion")} ${stringAt(value, "metadata", "namespace")} ${printKindAndName(value)}`;
}
