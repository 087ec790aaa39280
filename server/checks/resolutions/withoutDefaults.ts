/** Takes the server's defaults out of a live list or map again, so that Take theirs writes only what somebody changed. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isCollection, isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { pairEditedItems } from "../../../shared/manifest/pairEditedItems.ts";
import { withDefaults } from "../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";

/** The live value without the defaults that the file's items leave out. Undefined if it has none. */
export function findLiveValueWithoutDefaults(snapshot: Snapshot, { path, live }: FieldConflict): Value | undefined {
  const written = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  if (written === undefined || live === undefined || !isCollection(written)) return undefined;
  const value = omitDefaults(written, withDefaults(snapshot, path, written).value, live);
  return equalValues(value, live) ? undefined : value;
}

/** `stored` is the written value with its defaults. */
function omitDefaults(written: Value | undefined, stored: Value | undefined, live: Value): Value {
  if (isMap(written) && isMap(stored) && isMap(live)) {
    const isDefault = (key: string, value: Value): boolean =>
      !written.has(key) && stored.has(key) && equalValues(stored.get(key) ?? null, value);
    return new Map(
      [...live].flatMap(([key, value]): [string, Value][] =>
        isDefault(key, value) ? [] : [[key, omitDefaults(written.get(key), stored.get(key), value)]],
      ),
    );
  }
  if (!isList(written) || !isList(stored) || !isList(live)) return live;
  const indexes = pairEditedItems(live, stored);
  return live.map((item, liveIndex) => {
    const index = indexes.get(liveIndex) ?? -1;
    return omitDefaults(written[index], stored[index], item);
  });
}
