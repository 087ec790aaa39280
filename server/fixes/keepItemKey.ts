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
    const liveItem = preferredOnly ? undefined : findLiveItem(target);
    // Do not create a duplicate item.
    if (liveItem === undefined || valueAtPath(snapshot.object.value, liveItem, snapshot.kind.type) !== undefined) return [];
    const writes = listKeyWrites(target, liveItem);
    const edits = writes.length === 0 ? undefined : writeValues(snapshot.object, writes, snapshot.kind.type);
    if (edits === undefined) return [];
    const keys = formatList(writes.map(({ path: keyPath, value }) => `${getFieldName(keyPath.at(-1))}: ${shortenValue(value, 30)}`));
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
  const partial = findPartialKeys(snapshot).find((candidate) => candidate.live && equalPaths(candidate.path, path));
  return partial && [...path.slice(0, -1), partial.other];
}

/** Lists the writes for the merge keys that differ. Empty if the file's item has a key that the live item lacks. */
function listKeyWrites({ snapshot, path }: FixTarget, liveItem: FieldPath): readonly ValueWrite[] {
  const [fileElement, liveElement] = [path.at(-1), liveItem.at(-1)];
  if (
    fileElement?.kind !== "key" ||
    liveElement?.kind !== "key" ||
    fileElement.keys.some(({ name }) => !liveElement.keys.some((key) => key.name === name))
  )
    return [];
  const item = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  return liveElement.keys.flatMap(({ name, value }) => {
    const before = fileElement.keys.find((key) => key.name === name)?.value ?? valueAt(item, name);
    if (before !== undefined && equalValues(before, value)) return [];
    return [{ path: [...path, field(name)], value, readAt: [...liveItem, field(name)] }];
  });
}

function getFieldName(element: PathElement | undefined): string {
  return element?.kind === "field" ? element.name : "";
}
