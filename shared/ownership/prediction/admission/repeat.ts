/** Predicts that admission changes the next apply as it changed the last one, where a second sign says that it did. */

import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath, PathElement } from "../../../fieldpath/pathElement.ts";
import { childAt, emptySet, type FieldSet, isEmpty } from "../../../fieldpath/set.ts";
import { isCollection, type Value } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { toKeyPath } from "../../../manifest/keyPaths.ts";
import { withoutKeyPath, withValueAtKeyPath } from "../../../manifest/setValue.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { findExistingPathPrefix, getChildType, getChildValue, valueAtPath } from "../../../typed/atPath.ts";
import type { AdmissionChange } from "../../model/admissionChange.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../owners/owners.ts";
import { mergeThreeWays } from "../history/threeWayMerge.ts";
import { findAdmissionChange } from "./changes.ts";

/** Each repetition copies the maps around its field. A change beyond this number is reported as undone. */
const maxRepeatedChanges = 500;

/** Returns a merged object or a manifest as admission will leave it. `possible` includes the changes in doubt. */
export function repeatAdmission(snapshot: Snapshot, object: Value, extent: "likely" | "possible" = "likely"): Value {
  const { live, kind } = snapshot;
  const entry = findAppliersManagedFieldsEntry(snapshot);
  if (live.state !== "live" || entry === undefined) return object;
  const liveObject = live.live.object;
  const ownedChanges = listOwnedChanges(entry.fields, [], liveObject, object, kind.type);
  let admitted = object;
  for (const { path, after } of ownedChanges.slice(0, maxRepeatedChanges)) {
    const change = findAdmissionChange(snapshot, path);
    const isRepeated = change?.recurs || (extent === "possible" && change?.isEdited === false);
    const keys = isRepeated ? toKeyPath(admitted, path, kind.type) : undefined;
    if (change === undefined || keys === undefined) continue;
    const value = change.isEdited ? repeatInEditedValue(snapshot, change, after) : change.stored;
    if (value !== undefined) admitted = withValueAtKeyPath(admitted, keys, value);
    else {
      admitted = withoutKeyPath(admitted, keys);
      // The removal takes emptied parents with it, of which the cluster may have kept some.
      const keptPath = findExistingPathPrefix(liveObject, path, kind.type);
      if (valueAtPath(admitted, keptPath, kind.type) === undefined)
        admitted = withValueAtKeyPath(admitted, keys.slice(0, keptPath.length), new Map());
    }
  }
  return admitted;
}

/** The leaves of a field set that get another value. The merge shares what it leaves alone, so that is skipped. */
function listOwnedChanges(
  fields: FieldSet,
  path: FieldPath,
  before: Value | undefined,
  after: Value | undefined,
  type: SchemaType | undefined,
): readonly { readonly path: FieldPath; readonly after: Value }[] {
  if (after === undefined || after === before) return [];
  if (isEmpty(fields)) return equalValues(before ?? null, after) ? [] : [{ path, after }];
  const visit = (element: PathElement, childFields: FieldSet) => {
    const childBefore = getChildValue(before ?? null, element, type);
    const childAfter = getChildValue(after, element, type);
    if (childAfter === childBefore) return [];
    return listOwnedChanges(
      childFields,
      [...path, element],
      childBefore,
      childAfter,
      type && getChildType(type, element),
    );
  };
  return [
    ...fields.members.flatMap((element) => (childAt(fields, element) === undefined ? visit(element, emptySet) : [])),
    ...fields.children.flatMap(({ element, set }) => visit(element, set)),
  ];
}

/** What admission does to a new scalar is not known. In a list or map, its changes of the other parts carry over. */
function repeatInEditedValue(snapshot: Snapshot, { path, sent, stored }: AdmissionChange, value: Value): Value {
  if (!isCollection(value) || !isCollection(stored) || isTooLargeToMerge(value)) return value;
  const merge = mergeThreeWays(snapshot, { path, base: sent, file: value, live: stored }, "applied");
  return merge.obstacle === undefined ? merge.value : value;
}
