import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, field } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList } from "../../shared/fieldpath/value.ts";
import { dropFields } from "../../shared/manifest/dropFields.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { buildUnverifiedEdits, parsesToValues } from "../../shared/manifest/writeValues.ts";
import { identifyItem } from "../../shared/ownership/changeText.ts";
import { explainNotation } from "../../shared/ownership/compareValues.ts";
import { findImmutableChanges } from "../../shared/ownership/immutable.ts";
import { isFilledAnyway } from "../../shared/ownership/injectedFields.ts";
import { findContestedField } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Fix, Proposal } from "./fix.ts";
import { fitFieldIntoTitle, fitTextIntoTitle, fitValueIntoTitle } from "./titles.ts";

/**
 * Writes the live value into the manifest, to share ownership of the field or leave an immutable field unchanged. Maps and lists are edited
 * entry by entry to keep comments. Secret values are masked and never written. Preferred if the values are equivalent. For a list with
 * items of its own, the fix can also add just the missing items.
 */
export const useLiveValue: Fix = {
  id: "use-live-value",
  codes: ["apply-conflict", "self-conflict", "replaces-list", "immutable-field", "spelling"],
  offer({ snapshot, code, path, preferredOnly }) {
    const change = findChange(snapshot, code, path);
    if (change?.live === undefined || change.live === null || change.sent === undefined || snapshot.object.kind === "Secret") return [];
    const { live, sent } = change;
    if (isInstanceSpecific(snapshot, code, path, live)) return [];
    const causes = explainNotation(snapshot, path, live, sent);
    const isEquivalent = causes !== undefined;
    // Some fields mean different things by 80 and "80": a port's number and its name.
    const preferred = isEquivalent && !causes.includes("numberOrText");
    if (preferredOnly && !preferred) return [];
    return listAlternatives(path, live, sent, isEquivalent).flatMap(({ value, ...labels }) => {
      const edits = buildRewriteEdits(snapshot, path, sent, value);
      const isVerified =
        edits !== undefined && edits.length > 0 && parsesToValues(snapshot.object, [{ path, value }], edits, snapshot.kind.type);
      return isVerified ? [{ ...labels, preferred, edits }] : [];
    });
  },
};

/** Whether the live value is specific to this instance of the object, such as an injected value or a generated name. */
function isInstanceSpecific(snapshot: Snapshot, code: string, path: FieldPath, live: Value): boolean {
  const managers = findContestedField(snapshot, path)?.conflict.managers ?? [];
  if (isFilledAnyway(snapshot, path, managers)) return true;
  // Map entries that a controller adds, as to a selector, are instance-specific too. So are a ServiceAccount's secrets.
  return code === "replaces-list"
    ? isMap(live)
    : snapshot.object.kind === "ServiceAccount" && /^\.(imagePullS|s)ecrets$/.test(printPath(path));
}

interface ValueEdit extends Pick<Proposal, "title" | "link"> {
  readonly value: Value;
}

/** The alternatives to offer: the whole live value, or only the list items that the file lacks. */
function listAlternatives(path: FieldPath, live: Value, sent: Value, isEquivalent: boolean): readonly ValueEdit[] {
  const replacement = { value: live, title: composeLiveValueTitle(path, live, sent, isEquivalent), link: composeLiveValueLink(live, sent) };
  const missing = !isEquivalent && isList(live) && isList(sent) ? listMissingItems(live, sent) : [];
  if (!isList(sent) || !isList(live) || missing.length === 0) return [replacement];
  const addition = { title: composeMissingItemsTitle(path, missing.length), link: "Add to file" };
  // If the file has no items of its own, adding the missing ones gives the live list.
  const isSubset = sent.every((item) => live.some((other) => equalValues(item, other)));
  if (isSubset && missing.length + sent.length === live.length) return [{ ...addition, value: live }];
  // In a command line the position gives a word its meaning, so only a flag with its value can be appended.
  const isPositional = /\.(?:args|command)$/.test(printPath(path)) && missing.some((item) => !/^-[\w.-]+=/.test(String(item)));
  return isPositional ? [replacement] : [replacement, { ...addition, value: [...sent, ...missing] }];
}

/** Builds a title such as "Use the live value …:1.4.1". */
export function composeLiveValueTitle(path: FieldPath, live: Value, sent: Value, isEquivalent = false): string {
  const remark = isEquivalent ? " (equivalent)" : "";
  if (isMap(live) || isList(live)) return fitFieldIntoTitle(path, (name) => `Use the live value of ${name}${remark}`);
  return fitValueIntoTitle(live, sent, (value) => `Use the live value ${value}${remark}`);
}

/** The fix's link text in a hover. */
export function composeLiveValueLink(live: Value, sent: Value): string {
  return isMap(live) || isList(live) ? "Use the live value" : fitValueIntoTitle(live, sent, (value) => `Change to ${value}`);
}

/** The live items whose name matches no item in the file. */
function listMissingItems(live: ValueList, sent: ValueList): ValueList {
  const sentIds = new Set(sent.map(identifyItem));
  return live.filter((item) => !sentIds.has(identifyItem(item)));
}

/** Builds a title such as "Add the missing toleration to the file". */
function composeMissingItemsTitle(path: FieldPath, count: number): string {
  const list = path.findLast((step) => step.kind === "field")?.name ?? "";
  const items = list.endsWith("s") ? list : `${list} items`;
  return fitTextIntoTitle(count === 1 ? items.slice(0, -1) : items, (name) =>
    count === 1 ? `Add the missing ${name} to the file` : `Add the ${count} missing ${name} to the file`,
  );
}

function findChange(snapshot: Snapshot, code: string, path: FieldPath) {
  const { object, kind, live } = snapshot;
  if (code === "immutable-field") return findImmutableChanges(snapshot).find((candidate) => equalPaths(candidate.path, path));
  if (code !== "spelling") return findContestedField(snapshot, path)?.conflict;
  if (live.state !== "live") return undefined;
  return { live: valueAtPath(live.live.object, path, kind.type), sent: valueAtPath(object.value, path, kind.type) };
}

/** The edits that turn the written value into the live one; undefined where it cannot be done as text. */
function buildRewriteEdits(snapshot: Snapshot, path: FieldPath, sent: Value, live: Value): readonly TextEdit[] | undefined {
  const { object, kind } = snapshot;
  if (isList(sent) && isList(live))
    return editItemsInPlace(snapshot, path, sent, live) ?? buildUnverifiedEdits(object, [{ path, value: live }], kind.type);
  if (!isMap(sent) || !isMap(live)) return isMap(live) ? undefined : buildUnverifiedEdits(object, [{ path, value: live }], kind.type);
  const childPath = (key: string): FieldPath => [...path, field(key)];
  const removedKeys = [...sent.keys()].filter((key) => !live.has(key));
  const added = [...live].filter(([key]) => !sent.has(key));
  // New entries are inserted after the last key, so that key must not be removed.
  const last = [...sent.keys()].at(-1) ?? "";
  if (removedKeys.length === sent.size || (added.length > 0 && !live.has(last))) return undefined;
  const dropped = dropFields(object, removedKeys.map(childPath), kind.type);
  const written = buildUnverifiedEdits(
    object,
    added.map(([key, value]) => ({ path: childPath(key), value })),
    kind.type,
  );
  const changed = [...live].map(([key, value]) => {
    const sentValue = sent.get(key);
    return sentValue === undefined || equalValues(sentValue, value) ? [] : buildRewriteEdits(snapshot, childPath(key), sentValue, value);
  });
  // A value from a YAML alias or merge key is shared with other fields.
  const location = locate(object, path, kind.type).find(({ effective }) => effective);
  const isUnshared = location !== undefined && location.through === undefined && location.anchor === undefined;
  const edits = [written, ...changed].filter((fieldEdits) => fieldEdits !== undefined);
  const isComplete = isUnshared && dropped.refused.length === 0 && edits.length === changed.length + 1;
  return isComplete ? [...dropped.edits, ...edits.flat()] : undefined;
}

/** Edits each list item in place. Undefined unless all items keep their identity. */
function editItemsInPlace(snapshot: Snapshot, path: FieldPath, sent: ValueList, live: ValueList): readonly TextEdit[] | undefined {
  if (sent.length !== live.length) return undefined;
  const edits = sent.map((sentItem, index) => {
    const liveItem = live[index] ?? null;
    if (equalValues(sentItem, liveItem)) return [];
    const itemPath: FieldPath = [...path, { kind: "index", index }];
    const sharesField =
      isMap(sentItem) && isMap(liveItem) && [...sentItem].some(([key, value]) => equalValues(value, liveItem.get(key) ?? null));
    return sharesField || explainNotation(snapshot, itemPath, liveItem, sentItem) !== undefined
      ? buildRewriteEdits(snapshot, itemPath, sentItem, liveItem)
      : undefined;
  });
  return edits.every((fieldEdits) => fieldEdits !== undefined) ? edits.flat() : undefined;
}
