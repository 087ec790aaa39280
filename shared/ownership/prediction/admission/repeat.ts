/** Predicts that admission changes the next apply as it changed the last one, where a second sign says that it did. */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { toKeyPath } from "../../../manifest/keyPaths.ts";
import { withoutKeyPath, withValueAtKeyPath } from "../../../manifest/setValue.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../typed/atPath.ts";
import type { AdmissionChange } from "../../model/admissionChange.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { splitDifference } from "../fields/valueDifferences.ts";
import { mergeThreeWays } from "../history/threeWayMerge.ts";
import { findAdmissionChange } from "./changes.ts";

/** Returns a merged object or a manifest as admission will leave it. `possible` includes the changes in doubt. */
export function repeatAdmission(snapshot: Snapshot, object: Value, extent: "likely" | "possible" = "likely"): Value {
  const { live, kind } = snapshot;
  if (live.state !== "live") return object;
  const liveObject = live.live.object;
  const isAdded = (path: FieldPath): boolean => valueAtPath(liveObject, path, kind.type) === undefined;
  let admitted = object;
  for (const { path, after } of splitDifference({ path: [], before: liveObject, after: object }, kind.type, isAdded)) {
    if (after === undefined) continue;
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

/** What admission does to a new scalar is not known. In a list or map, its changes of the other parts carry over. */
function repeatInEditedValue(snapshot: Snapshot, { path, sent, stored }: AdmissionChange, value: Value): Value {
  if (!isCollection(value) || !isCollection(stored) || isTooLargeToMerge(value)) return value;
  const merge = mergeThreeWays(snapshot, { path, base: sent, file: value, live: stored }, "applied");
  return merge.obstacle === undefined ? merge.value : value;
}
