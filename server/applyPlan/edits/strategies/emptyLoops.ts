/**
 * Guesses the first entries of a list or map of the values over which a template loops. No item shows yet what an entry
 * looks like, so one that is made of markers is rendered, and serves as the model.
 */
import {
  asMap,
  hasChildren,
  isList,
  isMap,
  listAt,
  mapValues,
  type Value,
} from "../../../../shared/fieldpath/value.ts";
import { type Hunk, listHunks } from "../../../../shared/hunks/hunks.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { PrintingLoop } from "../../../desiredState/render/public.ts";
import { imitate } from "./loopEntries.ts";

const marker = "marker57";
/** Each probe takes a rendering. */
const maxProbes = 2;

/** `render` gives the object for other values. It is `object` for `values`. */
export async function* guessFirstEntries(
  values: Value,
  object: Value,
  { kind, file, live }: Hunk,
  loops: readonly PrintingLoop[],
  render: (values: Value) => Promise<Value | undefined>,
): AsyncGenerator<Value> {
  if (file !== undefined || live === undefined || (kind !== "item" && !isList(live))) return;
  const items = kind === "item" ? [live] : listAt(live);
  const itemKeys = [...asMap(items[0]).keys()];
  const countSharedKeys = ({ printedKeys }: PrintingLoop): number =>
    itemKeys.filter((key) => printedKeys.includes(key)).length;
  const candidates = loops
    .filter((loop) => !hasChildren(valueAtKeyPath(values, loop.valueKeys)))
    .filter((loop) => (itemKeys.length === 0 ? loop.printedKeys.length === 0 : countSharedKeys(loop) > 0))
    .toSorted((a, b) => countSharedKeys(b) - countSharedKeys(a));
  for (const { valueKeys, entryKeys } of candidates.slice(0, maxProbes)) {
    const isKeyed = isMap(valueAtKeyPath(values, valueKeys));
    const withEntries = (entries: readonly Value[]): Value =>
      withValueAtKeyPath(
        values,
        valueKeys,
        isKeyed
          ? new Map(entries.map((entry) => listAt(entry)).map(([key, entry = null]) => [String(key), entry]))
          : entries,
      );
    const content = entryKeys.length === 0 ? marker : new Map(entryKeys.map((key, index) => [key, marker + index]));
    const seed = isKeyed ? [`${marker}key`, content] : content;
    const [printed] = listHunks({ file: object, live: (await render(withEntries([seed]))) ?? object });
    const model = printed?.kind === "item" ? printed.live : listAt(printed?.live)[0];
    if (model !== undefined) yield withEntries(items.map((item) => dropMarkers(imitate(seed, model, item) ?? null)));
  }
}

/** Drops the keys that the item does not show, such as switches. */
function dropMarkers(entry: Value): Value {
  if (isList(entry)) return entry.map(dropMarkers);
  return isMap(entry) ? mapValues(entry, (value) => (String(value).startsWith(marker) ? undefined : value)) : entry;
}
