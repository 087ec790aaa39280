/**
 * Merges the file's version of an atomic list or map with the live one, from the version that both started with.
 * Invariant: what the file added, changed or removed since the base stays that way. Where both sides changed one value, the file wins.
 */

import { equalValues, isSubsetOf } from "../../fieldpath/compare.ts";
import { asMap, isList, isMap, listAt, type Value, type ValueList, type ValueMap } from "../../fieldpath/value.ts";
import { getItemIdentity } from "../text/changeText.ts";

/**
 * How much a base proves. `applied`: the deployer recorded it. `likely`: an earlier text of the file that fits the live value. `none`: it
 * shows only what the file once had.
 */
export type BaseProof = "applied" | "likely" | "none";

export interface MergeInputs {
  readonly base: Value | undefined;
  readonly file: Value;
  readonly live: Value;
}

/** `fieldName`: the name of the merged field, since the items of `args` and `command` depend on their position. */
export function mergeThreeWays({ base, file, live }: MergeInputs, proof: BaseProof, fieldName: string): Value {
  if (isMap(file) && isMap(live)) return mergeMaps(asMap(base), file, live, proof);
  if (isList(file) && isList(live)) {
    const merged = mergeLists(listAt(base), file, live, proof);
    // Only a self-contained `--flag=value` can be inserted among arguments.
    const isPositional =
      /^(?:args|command)$/.test(fieldName) && merged.some((item) => !file.includes(item) && !/^-[\w.-]+=/.test(String(item)));
    if (!isPositional) return merged;
  }
  return proof !== "none" && base !== undefined && equalValues(base, file) ? live : file;
}

/** Only the deployer's record shows that another manager removed something: in any other base, it may never have been applied. */
function isRemovedByOthers(base: Value | undefined, file: Value, proof: BaseProof): boolean {
  return proof === "applied" && base !== undefined && equalValues(base, file);
}

function mergeMaps(base: ValueMap, file: ValueMap, live: ValueMap, proof: BaseProof): ValueMap {
  const merged = new Map<string, Value>();
  for (const [key, fileValue] of file) {
    const liveValue = live.get(key);
    if (liveValue !== undefined) merged.set(key, mergeThreeWays({ base: base.get(key), file: fileValue, live: liveValue }, proof, key));
    else if (!isRemovedByOthers(base.get(key), fileValue, proof)) merged.set(key, fileValue);
  }
  for (const [key, liveValue] of live) if (!file.has(key) && !base.has(key)) merged.set(key, liveValue);
  return merged;
}

function mergeLists(base: ValueList, file: ValueList, live: ValueList, proof: BaseProof): ValueList {
  const [baseByFile, liveByBase] = [pairItems(file, base), pairItems(base, live)];
  const liveByFile = new Map<number, number>();
  for (const [fileIndex, baseIndex] of baseByFile) {
    const liveIndex = liveByBase.get(baseIndex);
    if (liveIndex !== undefined) liveByFile.set(fileIndex, liveIndex);
  }
  // Items that both sides added are one item only if they agree or have one name: two rules for the same resource are two rules.
  const pairs = pairItems(file, live, liveByFile, (item) => proof === "none" || !isMap(item) || item.has("name"));
  const merged = file.flatMap((item, fileIndex): readonly { readonly item: Value; readonly liveIndex: number }[] => {
    const [baseItem, liveIndex = -1] = [base[baseByFile.get(fileIndex) ?? -1], pairs.get(fileIndex)];
    const liveItem = live[liveIndex];
    if (liveItem === undefined) return isRemovedByOthers(baseItem, item, proof) ? [] : [{ item, liveIndex }];
    return [{ item: mergeThreeWays({ base: baseItem, file: item, live: liveItem }, proof, ""), liveIndex }];
  });
  const knownLiveIndexes = new Set([...pairs.values(), ...liveByBase.values()]);
  for (const [liveIndex, item] of live.entries()) {
    if (knownLiveIndexes.has(liveIndex)) continue;
    const position = merged.findIndex((entry) => entry.liveIndex > liveIndex);
    merged.splice(position < 0 ? merged.length : position, 0, { item, liveIndex });
  }
  return merged.map(({ item }) => item);
}

/** Maps the indexes of `items` to those of their counterparts: equal items first, then items that only gained fields, then equal names. */
export function pairItems(
  items: ValueList,
  others: ValueList,
  knownPairs: ReadonlyMap<number, number> = new Map(),
  mayPairByIdentity: (item: Value) => boolean = () => true,
): ReadonlyMap<number, number> {
  const pairs = new Map(knownPairs);
  const taken = new Set(pairs.values());
  const pairWhere = (matches: (item: Value, other: Value, index: number, otherIndex: number) => boolean): void => {
    for (const [index, item] of items.entries()) {
      const match = pairs.has(index)
        ? -1
        : others.findIndex((other, otherIndex) => !taken.has(otherIndex) && matches(item, other, index, otherIndex));
      if (match < 0) continue;
      pairs.set(index, match);
      taken.add(match);
    }
  };
  pairWhere((item, other) => equalValues(item, other));
  pairWhere((item, other) => isSubsetOf(item, other));
  const [ids, otherIds] = [items.map(identifyItem), others.map(identifyItem)];
  pairWhere((item, _, index, otherIndex) => ids[index] === otherIds[otherIndex] && mayPairByIdentity(item));
  return pairs;
}

/** A display name is cut short, so long texts and names are compared whole. */
function identifyItem(item: Value): Value {
  const name = isMap(item) ? item.get("name") : item;
  return typeof name === "string" && !/^[\w.-]+=/.test(name) ? name : getItemIdentity(item);
}
