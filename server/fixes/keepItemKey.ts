import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, field, type PathElement } from "../../shared/fieldpath/pathElement.ts";
import { valueAt } from "../../shared/fieldpath/value.ts";
import { type ValueWrite, writeValues } from "../../shared/manifest/writeValues.ts";
import { findMovedItems } from "../../shared/ownership/droppedFields.ts";
import { findPartialKeys } from "../../shared/ownership/partialKeys.ts";
import { formatList, shortenValue } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix, FixTarget } from "./fix.ts";
import { fitTextIntoTitle } from "./titles.ts";

/** Restores a changed or omitted merge key, so that the manifest's item matches the live item. */
export const keepItemKey: Fix = {
  id: "keep-item-key",
  codes: ["moved-item", "partial-key"],
  offer(target) {
    const { snapshot, code, preferredOnly } = target;
    const other = preferredOnly ? undefined : findLiveItem(target);
    // Do not create a duplicate item.
    if (other === undefined || valueAtPath(snapshot.object.value, other, snapshot.kind.type) !== undefined) return [];
    const writings = listKeyWrites(target, other);
    const edits = writings.length === 0 ? undefined : writeValues(snapshot.object, writings, snapshot.kind.type);
    if (edits === undefined) return [];
    const keys = formatList(writings.map(({ path: at, value }) => `${nameOf(at.at(-1))}: ${shortenValue(value, 30)}`));
    return code === "moved-item"
      ? {
          title: fitTextIntoTitle(keys, (text) => `Use the live ${text}`),
          link: fitTextIntoTitle(keys, (text) => `Change to ${text}`),
          edits,
        }
      : {
          title: fitTextIntoTitle(keys, (text) => `Add the live ${text} to the file`),
          link: fitTextIntoTitle(keys, (text) => `Add ${text}`),
          edits,
        };
  },
};

function findLiveItem({ snapshot, code, path }: FixTarget): FieldPath | undefined {
  if (code === "moved-item") return findMovedItems(snapshot).find(({ to }) => equalPaths(to, path))?.from;
  const partial = findPartialKeys(snapshot).find((one) => one.live && equalPaths(one.path, path));
  return partial && [...path.slice(0, -1), partial.other];
}

/** Only keys that differ; a key that the live item lacks cannot be written. */
function listKeyWrites({ snapshot, path }: FixTarget, other: FieldPath): readonly ValueWrite[] {
  const [own, old] = [path.at(-1), other.at(-1)];
  if (own?.kind !== "key" || old?.kind !== "key" || own.keys.some(({ name }) => !old.keys.some((key) => key.name === name))) return [];
  const item = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  return old.keys.flatMap(({ name, value }) => {
    const before = own.keys.find((key) => key.name === name)?.value ?? valueAt(item, name);
    if (before !== undefined && equalValues(before, value)) return [];
    return [{ path: [...path, field(name)], value, readAt: [...other, field(name)] }];
  });
}

function nameOf(element: PathElement | undefined): string {
  return element?.kind === "field" ? element.name : "";
}
