/**
 * Finds what a mutator has left in a live object: values that no manager owns, and that the server does not fill in.
 * Ownership is recorded before admission runs, so what admission adds has no owner.
 */

import { lastAppliedPath } from "../../../apply/lastApplied.ts";
import { parseJson } from "../../../fieldpath/json.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow, pathsOverlap } from "../../../fieldpath/pathElement.ts";
import { type FieldSet, has, hasAtOrBelow, subsetAt } from "../../../fieldpath/set.ts";
import { isCollection, isMap, type Value } from "../../../fieldpath/value.ts";
import { listLeaves } from "../../../hunks/pairItems.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listValueChildren, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { isGoZeroValue } from "../../model/compareValues.ts";
import { findServerDefault } from "../../model/defaults.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { isOwnedAsWhole } from "../fields/valueDifferences.ts";
import { templateGenerationPath } from "../threeWayDiff/storedForm.ts";

export interface MutatorTraces {
  readonly addedPaths: readonly FieldPath[];
  readonly isSpecMutated: boolean;
  /** The texts of the annotations that a mutator added, one per line. */
  readonly annotationText: string;
  /** The scalars of those that are JSON, each with the keys that lead to it, one per line. */
  readonly annotationLeaves: string;
}

interface UnownedValue {
  readonly path: FieldPath;
  readonly value: Value;
}

const annotationsPath = fieldPath("metadata", "annotations");
const specPath = fieldPath("spec");
const searchedPaths = [annotationsPath, fieldPath("metadata", "labels"), specPath];

/** Each change of an object searches these texts, so their length is bounded. */
const maxAnnotationLength = 16_384;

/** Memoized. */
export const findMutatorTraces: (snapshot: Snapshot) => MutatorTraces = memoize((snapshot) => {
  const traces = snapshot.live.state === "live" ? listTraces(snapshot, snapshot.live.live) : [];
  const annotations = traces.flatMap(({ path, value }) =>
    isAtOrBelow(path, annotationsPath) && typeof value === "string" && value.length <= maxAnnotationLength ? value : [],
  );
  const leaves = annotations.flatMap((text) => listLeaves(parseJson(text).value ?? null));
  return {
    addedPaths: traces.map(({ path }) => path),
    isSpecMutated: traces.some(({ path }) => isAtOrBelow(path, specPath)),
    annotationText: toBoundedLines(annotations),
    annotationLeaves: toBoundedLines(leaves),
  };
});

function listTraces(snapshot: Snapshot, live: LiveObject): readonly UnownedValue[] {
  const { object, kind } = snapshot;
  // An entry of another API version may own a value under another path.
  const hasOtherVersion = live.managedFields.some(
    ({ apiVersion, subresource }) => apiVersion !== object.apiVersion && subresource === "",
  );
  if (live.managedFields.length === 0 || hasOtherVersion) return [];
  const unowned = [...listUnownedValues(snapshot, live, { path: [], value: live.object }, kind.type)];
  // An unowned value that the file has too shows that managedFields were reset. Then no value is evidence.
  const wasReset = unowned.some(({ path, value }) => valueAtPath(object.value, path, kind.type) === value);
  return wasReset ? [] : unowned;
}

function toBoundedLines(texts: readonly string[]): string {
  return `${texts.join("\n")}\n`.slice(0, maxAnnotationLength);
}

function* listUnownedValues(
  snapshot: Snapshot,
  live: LiveObject,
  parent: UnownedValue,
  parentType: SchemaType | undefined,
): Generator<UnownedValue> {
  for (const { element, value, type } of listValueChildren(parent.value, parentType)) {
    const path = [...parent.path, element];
    if (!isSearched(path) || value === null || isGoZeroValue(value)) continue;
    const isOwned = live.managedFields.some(({ fields }) => hasAtOrBelow(fields, path));
    // Items with the same key are owned as one value, so that even their keys have no owner of their own.
    if (isOwned && element.kind === "key" && live.managedFields.some(({ fields }) => isLeafOf(fields, path))) continue;
    if (!isOwned && mayBeDefault(snapshot, { path, value }, parent.value)) continue;
    if (isCollection(value) && !isOwnedAsWhole(value, type))
      yield* listUnownedValues(snapshot, live, { path, value }, type);
    else if (!isOwned) yield { path, value };
  }
}

function isLeafOf(fields: FieldSet, path: FieldPath): boolean {
  return has(fields, path) && subsetAt(fields, path) === undefined;
}

function isSearched(path: FieldPath): boolean {
  if (equalPaths(path, lastAppliedPath) || equalPaths(path, templateGenerationPath)) return false;
  return searchedPaths.some((searched) => pathsOverlap(path, searched));
}

function mayBeDefault(snapshot: Snapshot, { path, value }: UnownedValue, parent: Value): boolean {
  // Annotations have no defaults, whether or not the kind's schema is known.
  if (!isMap(parent) || pathsOverlap(path, annotationsPath)) return false;
  const fieldDefault = findServerDefault(snapshot, path, parent);
  if (typeof fieldDefault === "string") return fieldDefault === "unknown";
  // An empty default, such as a pod's `securityContext`, explains none of the map's keys.
  return !isMap(value) || !isGoZeroValue(fieldDefault.value);
}
