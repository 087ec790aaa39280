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
    const change = changeAt(snapshot, code, path);
    if (change?.live === undefined || change.live === null || change.sent === undefined || snapshot.object.kind === "Secret") return [];
    const { live, sent } = change;
    if (isOfThisObject(snapshot, code, path, live)) return [];
    const causes = explainNotation(snapshot, path, live, sent);
    const same = causes !== undefined;
    // Some fields mean different things by 80 and "80": a port's number and its name.
    const preferred = same && !causes.includes("numberOrText");
    if (preferredOnly && !preferred) return [];
    return listAlternatives(path, live, sent, same).flatMap(({ value, ...named }) => {
      const edits = buildRewriteEdits(snapshot, path, sent, value);
      const isDone =
        edits !== undefined && edits.length > 0 && parsesToValues(snapshot.object, [{ path, value }], edits, snapshot.kind.type);
      return isDone ? [{ ...named, preferred, edits }] : [];
    });
  },
};

/** Whether the live value is specific to this instance of the object, such as an injected value or a generated name. */
function isOfThisObject(snapshot: Snapshot, code: string, path: FieldPath, live: Value): boolean {
  const managers = findContestedField(snapshot, path)?.conflict.managers ?? [];
  if (isFilledAnyway(snapshot, path, managers)) return true;
  // Entries that a controller adds to a map, as to a selector, and the secrets of a ServiceAccount.
  return code === "replaces-list"
    ? isMap(live)
    : snapshot.object.kind === "ServiceAccount" && /^\.(imagePullS|s)ecrets$/.test(printPath(path));
}

interface ValueEdit extends Pick<Proposal, "title" | "link"> {
  readonly value: Value;
}

/** The alternatives to offer: the whole live value, or only the list items that the file lacks. */
function listAlternatives(path: FieldPath, live: Value, sent: Value, same: boolean): readonly ValueEdit[] {
  const whole = { value: live, title: composeLiveValueTitle(path, live, sent, same), link: composeLiveValueLink(live, sent) };
  const missing = !same && isList(live) && isList(sent) ? listMissingItems(live, sent) : [];
  if (!isList(sent) || !isList(live) || missing.length === 0) return [whole];
  const addition = { title: composeMissingItemsTitle(path, missing.length), link: "Add to file" };
  // If the file has no items of its own, adding the missing ones gives the live list.
  const isWithin = sent.every((item) => live.some((other) => equalValues(item, other)));
  if (isWithin && missing.length + sent.length === live.length) return [{ ...addition, value: live }];
  // In a command line the position gives a word its meaning, so only a flag with its value can be appended.
  const isPositional = /\.(?:args|command)$/.test(printPath(path)) && missing.some((item) => !/^-[\w.-]+=/.test(String(item)));
  return isPositional ? [whole] : [whole, { ...addition, value: [...sent, ...missing] }];
}

/** "Use the live value …:1.4.1" */
export function composeLiveValueTitle(path: FieldPath, live: Value, sent: Value, same = false): string {
  const remark = same ? " (equivalent)" : "";
  if (isMap(live) || isList(live)) return fitFieldIntoTitle(path, (name) => `Use the live value of ${name}${remark}`);
  return fitValueIntoTitle(live, sent, (value) => `Use the live value ${value}${remark}`);
}

/** The fix's link text in a hover. */
export function composeLiveValueLink(live: Value, sent: Value): string {
  return isMap(live) || isList(live) ? "Use the live value" : fitValueIntoTitle(live, sent, (value) => `Change to ${value}`);
}

/** The live items whose name matches no item in the file. */
function listMissingItems(live: ValueList, sent: ValueList): ValueList {
  const own = new Set(sent.map(identifyItem));
  return live.filter((item) => !own.has(identifyItem(item)));
}

/** "Add the missing toleration to the file" */
function composeMissingItemsTitle(path: FieldPath, count: number): string {
  const list = path.findLast((step) => step.kind === "field")?.name ?? "";
  const items = list.endsWith("s") ? list : `${list} items`;
  return fitTextIntoTitle(count === 1 ? items.slice(0, -1) : items, (name) =>
    count === 1 ? `Add the missing ${name} to the file` : `Add the ${count} missing ${name} to the file`,
  );
}

function changeAt(snapshot: Snapshot, code: string, path: FieldPath) {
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
  const at = (key: string): FieldPath => [...path, field(key)];
  const gone = [...sent.keys()].filter((key) => !live.has(key));
  const added = [...live].filter(([key]) => !sent.has(key));
  // New entries are inserted after the last key, so that key must not be removed.
  const last = [...sent.keys()].at(-1) ?? "";
  if (gone.length === sent.size || (added.length > 0 && !live.has(last))) return undefined;
  const dropped = dropFields(object, gone.map(at), kind.type);
  const written = buildUnverifiedEdits(
    object,
    added.map(([key, value]) => ({ path: at(key), value })),
    kind.type,
  );
  const changed = [...live].map(([key, value]) => {
    const own = sent.get(key);
    return own === undefined || equalValues(own, value) ? [] : buildRewriteEdits(snapshot, at(key), own, value);
  });
  // A value from a YAML alias or merge key is shared with other fields.
  const place = locate(object, path, kind.type).find(({ effective }) => effective);
  const isOwn = place !== undefined && place.through === undefined && place.anchor === undefined;
  const edits = [written, ...changed].filter((some) => some !== undefined);
  const isWhole = isOwn && dropped.refused.length === 0 && edits.length === changed.length + 1;
  return isWhole ? [...dropped.edits, ...edits.flat()] : undefined;
}

/** Edits each list item in place. Undefined unless all items keep their identity. */
function editItemsInPlace(snapshot: Snapshot, path: FieldPath, sent: ValueList, live: ValueList): readonly TextEdit[] | undefined {
  if (sent.length !== live.length) return undefined;
  const edits = sent.map((own, index) => {
    const now = live[index] ?? null;
    if (equalValues(own, now)) return [];
    const at: FieldPath = [...path, { kind: "index", index }];
    const shares = isMap(own) && isMap(now) && [...own].some(([key, value]) => equalValues(value, now.get(key) ?? null));
    return shares || explainNotation(snapshot, at, now, own) !== undefined ? buildRewriteEdits(snapshot, at, own, now) : undefined;
  });
  return edits.every((some) => some !== undefined) ? edits.flat() : undefined;
}
