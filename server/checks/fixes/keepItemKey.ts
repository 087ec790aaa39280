import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { asMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { findRekeyedItems } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findIncompleteMergeKeys } from "../../../shared/ownership/prediction/fields/partialKeys.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatList } from "../../../shared/util/text.ts";
import { fitTextIntoTitle } from "../resolutions/titles.ts";
import type { FindingToFix, FixProvider } from "./fix.ts";

/** Restores a changed or omitted merge key, so that the manifest's item matches the live item. */
export const restoreMergeKey: FixProvider = {
  id: "keep-item-key",
  findingCodes: ["moved-item", "partial-key"],
  propose(target) {
    const { snapshot, code, wantsPreferredOnly, isDisputed } = target;
    const liveItemPath =
      wantsPreferredOnly || (isDisputed && code === "moved-item") ? undefined : findLiveItemPath(target);
    // Do not create a duplicate item.
    if (
      liveItemPath === undefined ||
      valueAtPath(snapshot.object.value, liveItemPath, snapshot.kind.type) !== undefined
    )
      return [];
    const keys = listDifferingKeys(target, liveItemPath);
    if (keys.length === 0) return [];
    // The keys are written in one step, since each of them changes the item's path.
    const item = asMap(valueAtPath(snapshot.object.value, target.path, snapshot.kind.type));
    const writes = [
      { path: target.path, value: new Map([...item, ...keys.map(({ name, value }) => [name, value] as const)]) },
    ];
    const keysText = formatList(keys.map(({ name, value }) => `${name}: ${formatShortValue(value, 30)}`));
    const isMoved = code === "moved-item";
    const title = fitTextIntoTitle(keysText, (text) =>
      isMoved ? `Use the live ${text}` : `Add the live ${text} to the file`,
    );
    return { title, link: fitTextIntoTitle(keysText, (text) => `${isMoved ? "Change to" : "Add"} ${text}`), writes };
  },
};

function findLiveItemPath({ snapshot, code, path }: FindingToFix): FieldPath | undefined {
  if (code === "moved-item") return findRekeyedItems(snapshot).find(({ to }) => equalPaths(to, path))?.from;
  const partialKey = findIncompleteMergeKeys(snapshot).find(
    (candidate) => candidate.live && equalPaths(candidate.path, path),
  );
  return partialKey && [...path.slice(0, -1), partialKey.other];
}

/** Lists the live merge keys that differ. Empty if the file's item has a key that the live item lacks. */
function listDifferingKeys(
  { snapshot, path }: FindingToFix,
  liveItemPath: FieldPath,
): readonly { readonly name: string; readonly value: Value }[] {
  const fileElement = path.at(-1);
  const liveElement = liveItemPath.at(-1);
  if (
    fileElement?.kind !== "key" ||
    liveElement?.kind !== "key" ||
    fileElement.keys.some(({ name }) => !liveElement.keys.some((key) => key.name === name))
  )
    return [];
  const item = valueAtPath(snapshot.object.value, path, snapshot.kind.type);
  return liveElement.keys.flatMap(({ name, value }) => {
    const fileValue = fileElement.keys.find((key) => key.name === name)?.value ?? valueAt(item, name);
    if (fileValue !== undefined && equalValues(fileValue, value)) return [];
    return [{ name, value }];
  });
}
