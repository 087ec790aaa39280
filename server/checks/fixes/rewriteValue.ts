/** Rewrites a value of the manifest entry by entry, so that comments and untouched lines stay. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, field } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueList } from "../../../shared/fieldpath/value.ts";
import { dropFields } from "../../../shared/manifest/dropFields.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { buildUnverifiedWriteEdits, editsYieldIntendedValues } from "../../../shared/manifest/writeValues.ts";
import { findNotationDifferences } from "../../../shared/ownership/compareValues.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";

/** Returns the edits that replace `sent` by `value`; undefined if there are none, or the edited text would read differently. */
export function rewriteValue(snapshot: Snapshot, path: FieldPath, sent: Value, value: Value): readonly TextEdit[] | undefined {
  const edits = buildRewriteEdits(snapshot, path, sent, value) ?? [];
  return edits.length > 0 && editsYieldIntendedValues(snapshot.object, [{ path, value }], edits, snapshot.kind.type) ? edits : undefined;
}

/** Builds the text edits that turn the manifest's value into the live value; undefined if the text cannot be edited that way. */
function buildRewriteEdits(snapshot: Snapshot, path: FieldPath, sent: Value, live: Value): readonly TextEdit[] | undefined {
  const { object, kind } = snapshot;
  if (isList(sent) && isList(live))
    return editItemsInPlace(snapshot, path, sent, live) ?? buildUnverifiedWriteEdits(object, [{ path, value: live }], kind.type);
  if (!isMap(sent) || !isMap(live)) return isMap(live) ? undefined : buildUnverifiedWriteEdits(object, [{ path, value: live }], kind.type);
  const getChildPath = (key: string): FieldPath => [...path, field(key)];
  const removedKeys = [...sent.keys()].filter((key) => !live.has(key));
  const addedEntries = [...live].filter(([key]) => !sent.has(key));
  // New entries are inserted after the last key, so that key must not be removed.
  const lastKey = [...sent.keys()].at(-1) ?? "";
  if (removedKeys.length === sent.size || (addedEntries.length > 0 && !live.has(lastKey))) return undefined;
  const removalResult = dropFields(object, removedKeys.map(getChildPath), kind.type);
  const additionEdits = buildUnverifiedWriteEdits(
    object,
    addedEntries.map(([key, value]) => ({ path: getChildPath(key), value })),
    kind.type,
  );
  const changeEdits = [...live].map(([key, value]) => {
    const sentValue = sent.get(key);
    return sentValue === undefined || equalValues(sentValue, value) ? [] : buildRewriteEdits(snapshot, getChildPath(key), sentValue, value);
  });
  // A value from a YAML alias or merge key is shared with other fields.
  const location = findFieldLocations(object, path, kind.type).find(({ effective }) => effective);
  const isUnshared = location !== undefined && location.indirection === undefined && location.anchor === undefined;
  const edits = [additionEdits, ...changeEdits].filter((fieldEdits) => fieldEdits !== undefined);
  const isComplete = isUnshared && removalResult.refused.length === 0 && edits.length === changeEdits.length + 1;
  return isComplete ? [...removalResult.edits, ...edits.flat()] : undefined;
}

/** Edits each list item in place. Undefined unless all items keep their identity. */
function editItemsInPlace(
  snapshot: Snapshot,
  path: FieldPath,
  sentItems: ValueList,
  liveItems: ValueList,
): readonly TextEdit[] | undefined {
  if (sentItems.length !== liveItems.length) return undefined;
  const edits = sentItems.map((sentItem, index) => {
    const liveItem = liveItems[index] ?? null;
    if (equalValues(sentItem, liveItem)) return [];
    const itemPath: FieldPath = [...path, { kind: "index", index }];
    const sharesField =
      isMap(sentItem) && isMap(liveItem) && [...sentItem].some(([key, value]) => equalValues(value, liveItem.get(key) ?? null));
    return sharesField || findNotationDifferences(snapshot, itemPath, liveItem, sentItem) !== undefined
      ? buildRewriteEdits(snapshot, itemPath, sentItem, liveItem)
      : undefined;
  });
  return edits.every((fieldEdits) => fieldEdits !== undefined) ? edits.flat() : undefined;
}
