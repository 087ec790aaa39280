import { equalPaths, type FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { getClientSideToolName } from "../../../../shared/ownership/owners/managers.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import {
  findValidationErrors,
  getValidationErrorPath,
} from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { findPatchMergeKey } from "../../../../shared/ownership/prediction/threeWayDiff/lostByPatch.ts";
import { findRowsOf, listDiffRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { findExistingPathPrefix, listCopiesAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import type { Rule } from "../rule.ts";

/**
 * The file has this list item, and after the apply the cluster does not. A client-side apply tells the items of many
 * lists apart by fewer fields than the API server does: the ports of a Service by their number alone. So a UDP port
 * replaces the TCP port of the same number.
 *
 * Only plain `kubectl apply`, Argo CD without server-side apply and a client-side Helm upgrade do this, and only when
 * they change the list. Creating the object works.
 *
 * What to do: apply it with `--server-side`, or with Helm 4 and `--server-side=true`. If the old client-side entry
 * conflicts with that, the finding says to force it once. An item that the live object lists twice also comes back
 * with a second apply.
 */
export const lostItem: Rule = {
  code: "lost-item",
  severity: "warning",
  check(snapshot, _prediction, report) {
    for (const path of listLostItems(snapshot))
      report({
        path,
        rows: findRowsOf(snapshot, [{ path }]),
        verdict: "changes",
        detail: `lose ${formatShortFieldPath(path)}: ${describeLiveDuplicate(snapshot, path)}${describeMergeKey(snapshot, path)}`,
      });
  },
};

export function isItemLostByPatch(snapshot: Snapshot, path: FieldPath): boolean {
  return listLostItems(snapshot).some((itemPath) => equalPaths(itemPath, path));
}

/** Joins the rows that the file has, and the result of a patch lacks, into their list items. */
const listLostItems = memoize((snapshot: Snapshot): readonly FieldPath[] => {
  const { applier, kind, object } = snapshot;
  const { result } = predict(snapshot);
  if (!applier.decided || applier.with === "server-side" || result === undefined || kind.schemaSource === "deduced")
    return [];
  // The duplicate-item rule covers an item that the file has twice.
  const duplicatePaths = findValidationErrors(snapshot)
    .filter((validationError) => validationError.kind === "duplicate")
    .map((validationError) => getValidationErrorPath(validationError));
  const itemPaths: FieldPath[] = [];
  for (const { path } of listDiffRows(snapshot).filter(
    (row) => row.written !== undefined && row.result === undefined && row.ordinal === 0,
  )) {
    const existingDepth = findExistingPathPrefix(result.object, path, kind.type).length;
    // If the whole list is lost, report its items.
    const isWholeListLost = path[existingDepth]?.kind === "field" && path[existingDepth + 1]?.kind === "key";
    const itemPath = path.slice(0, existingDepth + (isWholeListLost ? 2 : 1));
    const isListed = [...duplicatePaths, ...itemPaths].some((other) => equalPaths(other, itemPath));
    if (
      findPatchMergeKey(snapshot, itemPath) !== undefined &&
      !isListed &&
      !hasPlaceholderAtOrBelow(object, itemPath, kind.type)
    )
      itemPaths.push(itemPath);
  }
  return itemPaths;
});

/**
 * Mentions that the live list has the item more than once, since a patch that deletes one copy deletes them all.
 * Otherwise empty.
 */
function describeLiveDuplicate(snapshot: Snapshot, itemPath: FieldPath): string {
  const count = countLiveCopies(snapshot, itemPath);
  return count > 1 ? `the live object lists it ${count === 2 ? "twice" : `${count} times`}, and ` : "";
}

export function countLiveCopies({ live, kind }: Snapshot, itemPath: FieldPath): number {
  return listCopiesAtPath(getUpToDateLiveObject(live), itemPath, kind.type).length;
}

/** Explains the patch merge key, such as "kubectl apply tells ports apart by number alone". */
function describeMergeKey(snapshot: Snapshot, itemPath: FieldPath): string {
  const { applier, names } = snapshot;
  // Helm 4 patches a release from Helm 3 in the same way.
  const tool =
    applier.decided && applier.with === "helm3" ? "a client-side upgrade" : getClientSideToolName(applier, names);
  const listName = formatShortFieldPath(itemPath.slice(-2, -1));
  const mergeKey = findPatchMergeKey(snapshot, itemPath) ?? "";
  return `${tool} tells ${listName} apart by ${/port$/i.test(mergeKey) ? "number" : mergeKey} alone`;
}
