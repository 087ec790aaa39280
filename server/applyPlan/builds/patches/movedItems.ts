/** Tells from the live object whether a position in a list still means the item that it meant at the last apply. */

import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { truncate } from "../../../../shared/util/text.ts";
import type { SnapshotDependencies } from "../../analysis/snapshots.ts";
import type { UnitBuild } from "../builds.ts";

/** A list item that a patch or a rule addresses by a position that is no longer its own. */
export interface MovedItem {
  readonly listKeys: KeyPath;
  readonly from: number;
  readonly to: number;
}

export function findLiveObject({ file }: UnitBuild, sources: SnapshotDependencies, object: Value): Value | undefined {
  const { kind, name, namespace } = readObjectKey(object);
  const manifest = sources.documentCache
    .findManifests(file, (key) => key.kind === kind && key.name === name)
    .find(({ value }) => stringAt(value, "metadata", "namespace") === namespace);
  return manifest && getUpToDateLiveObject(sources.live.answer(file.target, manifest.key));
}

/** Finds the outermost position in `keys` whose live item the rendered list has elsewhere. */
export function findMovedItem(rendered: Value, live: Value, keys: KeyPath): MovedItem | undefined {
  for (const [depth, from] of keys.entries()) {
    if (typeof from !== "number") continue;
    const listKeys = keys.slice(0, depth);
    const [items = [], liveItems = []] = [rendered, live].map((object) => listAt(valueAtKeyPath(object, listKeys)));
    const [to = from] = [...pairItems(items, liveItems)].find(([, liveIndex]) => liveIndex === from) ?? [];
    if (to !== from) return { listKeys, from, to };
  }
  return undefined;
}

/** Names a field by its last keys, and an item by its name if it has one: "env[MODE].value". */
export function nameKeys(object: Value, keys: KeyPath): string {
  const lastPosition = keys.findLastIndex((key) => typeof key === "number");
  const start = Math.max(0, lastPosition < 0 ? keys.length - 2 : lastPosition - 1);
  const words = keys.map((key, depth) => {
    if (typeof key === "string") return depth === start ? key : `.${key}`;
    return `[${stringAt(valueAtKeyPath(object, keys.slice(0, depth + 1)), "name") ?? key}]`;
  });
  return truncate(words.slice(start).join(""), 100);
}

/** Such as "env[MODE] has moved from position 0 to 1". */
export function describeMove(object: Value, { listKeys, from, to }: MovedItem): string {
  const name = stringAt(valueAtKeyPath(object, [...listKeys, to]), "name");
  const item = name === undefined ? `its item of ${listKeys.at(-1)}` : nameKeys(object, [...listKeys, to]);
  return `${item} has moved from position ${from} to ${to}`;
}
