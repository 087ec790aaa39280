/** Takes the server's defaults out of a live list or map again, so that Take theirs writes only what somebody changed. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isCollection, isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { pairEditedItems } from "../../../shared/manifest/pairEditedItems.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { withDefaults } from "../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";

/**
 * A live value without the defaults that the file's items leave out. A server-side apply without force needs them,
 * since it looks for conflicts before the server fills them in.
 */
export function withoutDefaults(snapshot: Snapshot, { path, value: live }: FieldValueWrite): Value {
  const { applier, object, kind } = snapshot;
  const mayConflict = !applier.decided || (applier.with === "server-side" && applier.force !== true);
  const written = valueAtPath(object.value, path, kind.type);
  if (mayConflict || written === undefined || !isCollection(written)) return live;
  const value = omitDefaults(written, withDefaults(snapshot, path, written).value, live);
  // A default may follow from a value that was changed.
  return isStoredAs(snapshot, path, value, live) ? value : live;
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
