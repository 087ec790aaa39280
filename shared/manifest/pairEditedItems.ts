/** Decides which item of an edited list is which item of the old one, for the writer of edits and for their check. */

import type { ValueList } from "../fieldpath/value.ts";
import { listLeaves, pairItems } from "../hunks/pairItems.ts";

/**
 * Like `pairItems`, but an item that has another name is still the same item if it keeps its place and one of its
 * values, as a renamed port does. Its text is then edited, and not replaced.
 */
export function pairEditedItems(
  items: ValueList,
  editedItems: ValueList,
  knownPairs: ReadonlyMap<number, number> = new Map(),
): ReadonlyMap<number, number> {
  const pairs = new Map(pairItems(items, editedItems, { knownPairs, fallsBackToPosition: true }));
  const taken = new Set(pairs.values());
  for (const [index, item] of items.entries()) {
    if (pairs.has(index)) continue;
    const place = index === 0 ? 0 : (pairs.get(index - 1) ?? index - 1) + 1;
    const editedItem = editedItems[place];
    if (editedItem === undefined || taken.has(place)) continue;
    const leaves = new Set(listLeaves(item));
    if (!listLeaves(editedItem).some((leaf) => leaves.has(leaf))) continue;
    pairs.set(index, place);
    taken.add(place);
  }
  return pairs;
}
