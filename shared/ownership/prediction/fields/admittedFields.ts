/** Selects the rows of the three-way diff whose result admission sets, and takes those values out of the result. */

import { fieldSetFromPaths, has } from "../../../fieldpath/set.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { toKeyPath } from "../../../manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../manifest/setValue.ts";
import { isAdmissionKnown } from "../../model/serverAnswer.ts";
import { isSimulated, type Snapshot } from "../../model/snapshot.ts";
import { findMutatorTraces } from "../admission/traces.ts";
import { withoutFields } from "../predict.ts";
import { type DiffRow, listDiffRows, predictStoredResult } from "../threeWayDiff/rows.ts";

/** Empty if a dry run has left no doubt about admission. */
export function listAdmittedRows(snapshot: Snapshot): readonly DiffRow[] {
  if (isAdmissionKnown(snapshot) || isSimulated(snapshot.live)) return [];
  const addedFields = fieldSetFromPaths(findMutatorTraces(snapshot).addedPaths);
  return listDiffRows(snapshot).filter(
    ({ path, isUnmet, admission }) => isUnmet && (admission?.recurs || has(addedFields, path)),
  );
}

/** The stored result of the apply, with these rows as the file has them. */
export function predictWithFileValues(snapshot: Snapshot, rows: readonly DiffRow[]): Value {
  const { type } = snapshot.kind;
  let object = predictStoredResult(snapshot);
  for (const { path, mine } of rows) {
    const keys = toKeyPath(object, path, type);
    if (keys !== undefined && mine !== undefined) object = withValueAtKeyPath(object, keys, mine);
  }
  const omittedPaths = rows.filter(({ mine }) => mine === undefined).map(({ path }) => path);
  return withoutFields(object, omittedPaths, type);
}
