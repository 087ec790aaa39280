/** Lists the fields that are contested unless a pipeline fills in the value of the manager that has taken them. */

import { type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { hasPlaceholderAtOrBelow, mayHavePlaceholder } from "../../manifest/placeholders.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { memoize } from "../../util/collections.ts";
import { findIgnoredField } from "../model/ignoredFields.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { type ContestedField, findContestedField } from "./contestedFields.ts";
import { toRowField } from "./fields/rowFields.ts";
import { maySendLiveValue } from "./placeholderValues.ts";
import { isChangedAtPlaceholder, listTakers } from "./takenPlaceholders.ts";
import { listDiffRows } from "./threeWayDiff/rows.ts";
import { findUnknownInputAffecting } from "./unknownInputs.ts";

/** Memoized. None of them is among the prediction's conflicts, which are certain. */
export const listTakenPlaceholders: (snapshot: Snapshot) => readonly ContestedField[] = memoize((snapshot) => {
  const { applier, object, kind } = snapshot;
  if (!applier.decided || !mayHavePlaceholder(object)) return [];
  const isOverwritten = applier.with !== "server-side" || applier.force === true;
  return listDiffRows(snapshot).flatMap(({ path, ordinal, written, theirs }) => {
    if (ordinal > 0 || written === undefined || theirs === undefined) return [];
    const sentPath = toWrittenPath(snapshot, path);
    if (!hasPlaceholderAtOrBelow(object, sentPath, kind.type) || !maySendLiveValue(snapshot, sentPath, theirs))
      return [];
    // A chart's `lookup` is there to send the live value.
    if (object.substituted !== true && findUnknownInputAffecting(snapshot, path) !== undefined) return [];
    if (findContestedField(snapshot, path) !== undefined || findIgnoredField(snapshot, path)?.isApplied === false)
      return [];
    // The next value may differ from the last, which fails a server-side apply and undoes nobody's change.
    const isContested = isOverwritten ? isChangedAtPlaceholder(snapshot, path) : listTakers(snapshot, path).length > 0;
    return isContested ? { conflict: toRowField(snapshot, path), taken: isOverwritten } : [];
  });
});

/** The rows have a Secret's keys in `data`. */
function toWrittenPath({ object, kind }: Snapshot, path: FieldPath): FieldPath {
  return valueAtPath(object.value, path, kind.type) === undefined ? [field("stringData"), ...path.slice(1)] : path;
}
