/** Follows a list item whose merge key was changed in the cluster, such as a port's number, back to the file's item. */

import type { FieldPath, PathElement } from "../../../fieldpath/pathElement.ts";
import { isList, type Value, type ValueList } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { pairItems } from "../../../hunks/pairItems.ts";
import type { MapFieldOrListItem } from "../../../typed/atPath.ts";
import {
  findExistingPathPrefix,
  getChildValue,
  getElementId,
  listValueChildren,
  typeAtPath,
} from "../../../typed/atPath.ts";
import { getOrCompute } from "../../../util/collections.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { listKnownValues, readStoredValue } from "./earlierVersions.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";

/**
 * For a field in a live item that the file lacks: the path that the item had under another key, in `record` or in an
 * earlier version of the file. Undefined if there is none, or if the file still has the item under any key.
 */
export function findFormerItemPath(snapshot: Snapshot, path: FieldPath, record: Value = null): FieldPath | undefined {
  const { object, kind, live } = snapshot;
  const writtenLength = findExistingPathPrefix(object.value, path, kind.type).length;
  const index = path.findIndex((element, at) => at >= writtenLength && element.kind === "key");
  const element = path[index];
  if (element === undefined) return undefined;
  const listPath = path.slice(0, index);
  const liveList = readStoredValue(snapshot, getUpToDateLiveObject(live) ?? null, listPath);
  if (!isList(liveList)) return undefined;
  const formerKeys = getOrCompute(getCache(snapshot, liveList), record, () =>
    pairKeys(snapshot, listPath, liveList, record),
  );
  const formerKey = formerKeys.get(getElementId(element));
  return formerKey && [...listPath, formerKey];
}

type FormerKeysByLiveKey = ReadonlyMap<string, PathElement>;

const getCache = memoizeByHistory((_snapshot, _liveList: ValueList) => new Map<Value, FormerKeysByLiveKey>());

function pairKeys(snapshot: Snapshot, listPath: FieldPath, liveList: ValueList, record: Value): FormerKeysByLiveKey {
  const type = typeAtPath(snapshot.kind.type, listPath);
  const writtenList = readStoredValue(snapshot, snapshot.object.value, listPath);
  const listItemsOnlyIn = (list: Value, ...others: readonly Value[]): readonly MapFieldOrListItem[] =>
    listValueChildren(list, type).filter(({ element }) =>
      others.every((other) => getChildValue(other, element, type) === undefined),
    );
  const toValues = (items: readonly MapFieldOrListItem[]): ValueList => items.map(({ value }) => value);
  const formerKeys = new Map<string, PathElement>();
  for (const earlierList of [...listKnownValues(snapshot, listPath), readStoredValue(snapshot, record, listPath)]) {
    const goneItems = listItemsOnlyIn(earlierList, liveList, writtenList);
    if (goneItems.length === 0 || [earlierList, liveList, writtenList].some(isTooLargeToMerge)) continue;
    const newItems = listItemsOnlyIn(liveList, earlierList, writtenList);
    const stillWritten = pairItems(toValues(goneItems), toValues(listItemsOnlyIn(writtenList, earlierList)));
    for (const [goneIndex, newIndex] of pairItems(toValues(goneItems), toValues(newItems))) {
      const goneItem = goneItems[goneIndex];
      const newItem = newItems[newIndex];
      if (goneItem !== undefined && newItem !== undefined && !stillWritten.has(goneIndex))
        formerKeys.set(getElementId(newItem.element), goneItem.element);
    }
  }
  return formerKeys;
}
