/** Finds each list item in the base, the file and the live value. */

import { isMap, type ValueList } from "../fieldpath/value.ts";
import { type PairingOptions, pairItems } from "./pairItems.ts";

/** One item's index in each version of a list; -1 where it is missing. */
export interface ItemIndexes {
  readonly base: number;
  readonly file: number;
  readonly live: number;
}

export interface AlignmentOptions extends Pick<PairingOptions, "mergeKeys" | "fallsBackToPosition"> {
  /** Whether the base is known, so that an item which it lacks was added since. */
  readonly knowsBase: boolean;
}

/** Lists the file's items in their order, then those that only the live list has, then those of the base alone. */
export function alignItems(
  base: ValueList,
  file: ValueList,
  live: ValueList,
  { knowsBase, ...options }: AlignmentOptions,
): readonly ItemIndexes[] {
  const baseByFile = pairItems(file, base, options);
  const liveByBase = pairItems(base, live, options);
  const baseByLive = new Map([...liveByBase].map(([baseIndex, liveIndex]) => [liveIndex, baseIndex]));
  const knownPairs = new Map<number, number>();
  for (const [fileIndex, baseIndex] of baseByFile) {
    const liveIndex = liveByBase.get(baseIndex);
    if (liveIndex !== undefined) knownPairs.set(fileIndex, liveIndex);
  }
  // Pair an item that the file added with one that the cluster added only if their values agree or they have the same
  // name or route. For example, two different RBAC rules for the same resource must stay separate.
  const liveByFile = pairItems(file, live, {
    ...options,
    knownPairs,
    mayDiffer: (item) => !knowsBase || !isMap(item) || ["name", "host", "path"].some((key) => item.has(key)),
  });
  const fileItems = file.map((_, index): ItemIndexes => {
    const liveIndex = liveByFile.get(index) ?? -1;
    return { base: baseByFile.get(index) ?? baseByLive.get(liveIndex) ?? -1, file: index, live: liveIndex };
  });
  const pairedLiveIndexes = new Set(liveByFile.values());
  const liveItems = [...live.keys()]
    .filter((index) => !pairedLiveIndexes.has(index))
    .map((index): ItemIndexes => ({ base: baseByLive.get(index) ?? -1, file: -1, live: index }));
  const pairedBaseIndexes = new Set([...fileItems, ...liveItems].map((item) => item.base));
  const baseItems = [...base.keys()]
    .filter((index) => !pairedBaseIndexes.has(index))
    .map((index): ItemIndexes => ({ base: index, file: -1, live: -1 }));
  return [...fileItems, ...liveItems, ...baseItems];
}

export type Side = keyof ItemIndexes;

/** Whether the items that two versions share are in the same order. */
export function haveSameOrder(items: readonly ItemIndexes[], side: Side, otherSide: Side): boolean {
  const common = items.filter((item) => item[side] >= 0 && item[otherSide] >= 0).toSorted((a, b) => a[side] - b[side]);
  return common.every((item, index) => item[otherSide] > (common[index - 1]?.[otherSide] ?? -1));
}
