import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, field } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList } from "../../shared/fieldpath/value.ts";
import { dropFields } from "../../shared/manifest/dropFields.ts";
import { findFieldLocations } from "../../shared/manifest/locate.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { buildUnverifiedWriteEdits, editsYieldIntendedValues } from "../../shared/manifest/writeValues.ts";
import { getItemIdentity } from "../../shared/ownership/changeText.ts";
import { findNotationDifferences } from "../../shared/ownership/compareValues.ts";
import { findImmutableFieldChanges } from "../../shared/ownership/immutable.ts";
import { isFilledByClusterIfOmitted } from "../../shared/ownership/injectedFields.ts";
import { findContestedField } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix, FixProposal } from "./fix.ts";
import { fitFieldIntoTitle, fitTextIntoTitle, fitValueIntoTitle } from "./titles.ts";

/**
 * Writes the live value into the manifest, to share ownership of the field or leave an immutable field unchanged. Maps and lists are edited
 * entry by entry to keep comments. Secret values are masked and never written. Preferred if the values are equivalent. If the file's list
 * has items that the live list lacks, the fix can also add just the missing live items.
 */
export const useLiveValue: Fix = {
  id: "use-live-value",
  findingCodes: ["apply-conflict", "self-conflict", "replaces-list", "immutable-field", "spelling"],
  propose({ snapshot, code, path, wantsPreferredOnly }) {
    const change = findLiveAndSentValues(snapshot, code, path);
    if (change?.live === undefined || change.live === null || change.sent === undefined || snapshot.object.kind === "Secret") return [];
    const { live, sent } = change;
    if (isSpecificToLiveObject(snapshot, code, path, live)) return [];
    const notationCauses = findNotationDifferences(snapshot, path, live, sent);
    const isEquivalent = notationCauses !== undefined;
    // 80 and "80" are not always equivalent: in a port field, one is a number and the other a name.
    const preferred = isEquivalent && !notationCauses.includes("numberOrText");
    if (wantsPreferredOnly && !preferred) return [];
    return listReplacementOptions(path, live, sent, isEquivalent).flatMap(({ value, ...labels }) => {
      const edits = buildRewriteEdits(snapshot, path, sent, value);
      const isVerified =
        edits !== undefined && edits.length > 0 && editsYieldIntendedValues(snapshot.object, [{ path, value }], edits, snapshot.kind.type);
      return isVerified ? [{ ...labels, preferred, edits }] : [];
    });
  },
};

/** Whether the live value is specific to this instance of the object, such as an injected value or a generated name. */
function isSpecificToLiveObject(snapshot: Snapshot, code: string, path: FieldPath, liveValue: Value): boolean {
  const managers = findContestedField(snapshot, path)?.conflict.managers ?? [];
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return true;
  // Map entries that a controller adds, as to a selector, are instance-specific too. So are a ServiceAccount's secrets.
  return code === "replaces-list"
    ? isMap(liveValue)
    : snapshot.object.kind === "ServiceAccount" && /^\.(imagePullS|s)ecrets$/.test(printPath(path));
}

interface ReplacementValueOption extends Pick<FixProposal, "title" | "link"> {
  readonly value: Value;
}

/** The alternatives to offer: the whole live value, or only the list items that the file lacks. */
function listReplacementOptions(
  path: FieldPath,
  liveValue: Value,
  sentValue: Value,
  isEquivalent: boolean,
): readonly ReplacementValueOption[] {
  const replacement = {
    value: liveValue,
    title: composeLiveValueTitle(path, liveValue, sentValue, isEquivalent),
    link: composeLiveValueLink(liveValue, sentValue),
  };
  const missingItems = !isEquivalent && isList(liveValue) && isList(sentValue) ? listMissingItems(liveValue, sentValue) : [];
  if (!isList(sentValue) || !isList(liveValue) || missingItems.length === 0) return [replacement];
  const addition = { title: composeMissingItemsTitle(path, missingItems.length), link: "Add to file" };
  // If the file has no items of its own, adding the missing ones gives the live list.
  const isSubset = sentValue.every((item) => liveValue.some((liveItem) => equalValues(item, liveItem)));
  if (isSubset && missingItems.length + sentValue.length === liveValue.length) return [{ ...addition, value: liveValue }];
  // Command-line arguments are positional, so only a self-contained `--flag=value` can safely be appended.
  const isPositional = /\.(?:args|command)$/.test(printPath(path)) && missingItems.some((item) => !/^-[\w.-]+=/.test(String(item)));
  return isPositional ? [replacement] : [replacement, { ...addition, value: [...sentValue, ...missingItems] }];
}

/** Builds a title such as "Use the live value …:1.4.1". */
export function composeLiveValueTitle(path: FieldPath, liveValue: Value, sentValue: Value, isEquivalent = false): string {
  const remark = isEquivalent ? " (equivalent)" : "";
  if (isMap(liveValue) || isList(liveValue)) return fitFieldIntoTitle(path, (name) => `Use the live value of ${name}${remark}`);
  return fitValueIntoTitle(liveValue, sentValue, (value) => `Use the live value ${value}${remark}`);
}

/** The fix's link text in a hover. */
export function composeLiveValueLink(liveValue: Value, sentValue: Value): string {
  return isMap(liveValue) || isList(liveValue)
    ? "Use the live value"
    : fitValueIntoTitle(liveValue, sentValue, (value) => `Change to ${value}`);
}

/** The live items whose name matches no item in the file. */
function listMissingItems(liveItems: ValueList, sentItems: ValueList): ValueList {
  const sentIds = new Set(sentItems.map(getItemIdentity));
  return liveItems.filter((item) => !sentIds.has(getItemIdentity(item)));
}

/** Builds a title such as "Add the missing toleration to the file". */
function composeMissingItemsTitle(path: FieldPath, count: number): string {
  const listName = path.findLast((step) => step.kind === "field")?.name ?? "";
  const pluralNoun = listName.endsWith("s") ? listName : `${listName} items`;
  return fitTextIntoTitle(count === 1 ? pluralNoun.slice(0, -1) : pluralNoun, (name) =>
    count === 1 ? `Add the missing ${name} to the file` : `Add the ${count} missing ${name} to the file`,
  );
}

function findLiveAndSentValues(snapshot: Snapshot, code: string, path: FieldPath) {
  const { object, kind, live } = snapshot;
  if (code === "immutable-field") return findImmutableFieldChanges(snapshot).find((candidate) => equalPaths(candidate.path, path));
  if (code !== "spelling") return findContestedField(snapshot, path)?.conflict;
  if (live.state !== "live") return undefined;
  return { live: valueAtPath(live.live.object, path, kind.type), sent: valueAtPath(object.value, path, kind.type) };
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
