/**
 * A server-side apply of a kept hotfix shares the field with the manager of that edit, so the user's next edit of it
 * would conflict. This finds such fields in the files and the live object, however their values got into the files.
 */

import { equalPaths, type FieldPath, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { iteratePaths } from "../../../shared/fieldpath/set.ts";
import { hasPlaceholderAtOrBelow } from "../../../shared/manifest/placeholders.ts";
import { findIgnoredField } from "../../../shared/ownership/model/ignoredFields.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isManualEdit } from "../../../shared/ownership/owners/roles.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { widenMergeKeyToListItem } from "../../../shared/ownership/prediction/predict.ts";
import { findUnknownInputAffecting } from "../../../shared/ownership/prediction/unknownInputs.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";

/**
 * Lists the fields of edits by hand that the file has with their live value. A value that is filled in at apply time
 * may turn out otherwise, so its conflict stays, unless the user has chosen to write it: those are the `chosenPaths`.
 */
export function listKeptPaths(snapshot: Snapshot, chosenPaths: readonly FieldPath[]): readonly FieldPath[] {
  const { applier, object, kind, live } = snapshot;
  if (!applier.decided || applier.with !== "server-side" || applier.force === true || live.state !== "live") return [];
  const isKnown = (path: FieldPath): boolean =>
    chosenPaths.some((chosen) => pathsOverlap(chosen, path)) ||
    (!hasPlaceholderAtOrBelow(object, path, kind.type) && findUnknownInputAffecting(snapshot, path) === undefined);
  return live.live.managedFields
    .filter((entry) => isManualEdit(snapshot, [entry]))
    .flatMap(({ fields }) => [...iteratePaths(fields)])
    .filter((path) => {
      const [written, stored] = [object.value, live.live.object].map((one) => valueAtPath(one, path, kind.type));
      if (written === undefined || stored === undefined || findIgnoredField(snapshot, path) !== undefined) return false;
      // An item's key goes only with the whole item.
      const isWhole = equalPaths(widenMergeKeyToListItem(path), path);
      return isWhole && isKnown(path) && isStoredAs(snapshot, path, written, stored);
    });
}
