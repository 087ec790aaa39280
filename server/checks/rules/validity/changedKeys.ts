/**
 * Finds the list items that have another merge key in the cluster than in the file, such as a port's number. The API
 * server sees two items, so the apply adds the file's beside the live one.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { asMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { compareLiveValueWithDefault } from "../../../../shared/ownership/model/defaults.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listOwnersAtOrBelow } from "../../../../shared/ownership/owners/owners.ts";
import { isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import {
  findRekeyedItems,
  listItemsOnlyInManifest,
} from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findLeftovers, type Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findBase } from "../../../../shared/ownership/prediction/history/base.ts";
import { findFieldBase } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { getDecisiveSnapshot } from "../../../../shared/ownership/refusals/decisiveWrite.ts";
import { findInvalidFields } from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import {
  createMergeKeyTests,
  createPatchOperation,
  toKubectlObjectTarget,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { listLostFields } from "../lists/rekeyedFields.ts";
import { planReplacingCommand } from "../retirement/replacingCommands.ts";
import type { RowFinding } from "../rule.ts";

type LiveItem = Pick<Leftover, "path" | "live" | "owner">;

export interface ChangedKey {
  /** The list item in the live object. The `path` property below is the path of the matching item in the file. */
  readonly liveItem: LiveItem;
  readonly path: FieldPath;
  /** The key fields that differ. */
  readonly fields: readonly { readonly name: string; readonly live: Value; readonly sent: Value }[];
  /** Whether the server refuses the two items together. */
  readonly failsApply: boolean;
  /** Set if the apply itself deletes the live item. */
  readonly isReplaced?: true;
}

/** Pairs the live items that stay with the file's. Drops a pair if either of its items also matches another. */
export const findChangedKeys: (snapshot: Snapshot) => readonly ChangedKey[] = memoize((snapshot) => {
  const editedItems = findLeftovers(snapshot).filter(
    ({ role, outcome, path }) => role === "hand" && outcome === "stays" && path.at(-1)?.kind === "key",
  );
  const isListed = ({ path }: LiveItem): boolean => editedItems.some((item) => equalPaths(item.path, path));
  const liveItems = [...editedItems, ...listClashingItems(snapshot).filter((item) => !isListed(item))];
  const pairs = liveItems.flatMap((liveItem) =>
    listItemsOnlyInManifest(snapshot, liveItem.path.slice(0, -1)).flatMap(
      (fileItem) => pairItems(snapshot, liveItem, fileItem) ?? [],
    ),
  );
  return pairs.filter(
    (pair) =>
      !pairs.some((other) => other !== pair && (other.liveItem === pair.liveItem || equalPaths(other.path, pair.path))),
  );
});

/** The live items, of any field manager, that the file lacks and beside which the server refuses one of its own. */
function listClashingItems(snapshot: Snapshot): readonly LiveItem[] {
  const { live, object, kind } = snapshot;
  if (live.state !== "live") return [];
  const paths = findInvalidFields(snapshot).flatMap(({ problem }) =>
    "other" in problem ? [problem.other.slice(0, -1)] : [],
  );
  return [...groupBy(paths, (path) => printPath(path)).values()].flatMap(([path]) => {
    if (path.at(-1)?.kind !== "key" || valueAtPath(object.value, path, kind.type) !== undefined) return [];
    const value = valueAtPath(live.live.object, path, kind.type);
    const holders = listOwnersAtOrBelow(live.live, path, kind.type);
    const owner = listOtherHolders(snapshot, { holders })[0] ?? holders.at(-1);
    return value === undefined || owner === undefined ? [] : [{ path, live: value, owner }];
  });
}

/** Finds the changed key whose item contains `path`, under either the file's key or the live key. */
export function findChangedKey(snapshot: Snapshot, path: FieldPath): ChangedKey | undefined {
  // If Flux's dry run fails, use the snapshot of that dry run. Flux then stops early, so it never takes over the live
  // item's managedFields entry and never deletes the item.
  return findChangedKeys(getDecisiveSnapshot(snapshot)).find(
    (change) => isAtOrBelow(path, change.path) || isAtOrBelow(path, change.liveItem.path),
  );
}

/** The changed key of the file's item at `path`, also if the user changed it and others own parts of the old item. */
export function findDisputedKey(snapshot: Snapshot, path: FieldPath): ChangedKey | undefined {
  const change = findChangedKey(snapshot, path);
  if (change !== undefined) return change;
  const item = findRekeyedItems(snapshot).find(({ to }) => equalPaths(to, path));
  if (item === undefined) return undefined;
  const owner = item.keepers[0] ?? listLostFields(snapshot, item.from, path)[0]?.managers[0];
  const live = valueAtPath(getUpToDateLiveObject(snapshot.live), item.from, snapshot.kind.type);
  if (owner === undefined || live === undefined) return undefined;
  const liveItem = { path: item.from, live, owner };
  const fields = listChangedKeyFields(liveItem, path);
  return { liveItem, path, fields, failsApply: false, ...(item.keepers.length === 0 && { isReplaced: true }) };
}

/** The changed key at `path`, if the apply leaves the live item beside the file's. */
function findKeyOfStayingItem(snapshot: Snapshot, path: FieldPath): ChangedKey | undefined {
  const change = findDisputedKey(snapshot, path);
  return change?.isReplaced ? undefined : change;
}

function listChangedKeyFields(liveItem: LiveItem, path: FieldPath): ChangedKey["fields"] {
  const element = path.at(-1);
  return (element?.kind === "key" ? element.keys : [])
    .map(({ name, value: sent }) => ({ name, live: valueAt(liveItem.live, name) ?? null, sent }))
    .filter(({ live, sent }) => !equalValues(live, sent));
}

type FileItem = ReturnType<typeof listItemsOnlyInManifest>[number];

/**
 * Pairs a live list item with an item of the file if they appear to be the same item with a changed merge key. That is
 * assumed if the server refuses the two items together, as with two ports of the same name, or if the file's item has a
 * name and differs from the live item only in its merge key.
 */
function pairItems(snapshot: Snapshot, liveItem: LiveItem, { path, value, keys }: FileItem): ChangedKey | undefined {
  if (hasPlaceholderAtOrBelow(snapshot.object, path, snapshot.kind.type)) return undefined;
  const failsApply = findInvalidFields(snapshot).some(
    ({ path: invalidPath, problem }) =>
      "other" in problem && isAtOrBelow(invalidPath, path) && isAtOrBelow(problem.other, liveItem.path),
  );
  const otherFields = [...asMap(value)].filter(([name]) => !keys.includes(name));
  const isSameOtherwise =
    !isNewInFile(snapshot, path) &&
    otherFields.some(([name]) => name === "name") &&
    otherFields.every(([name, sent]) => equalValues(sent, valueAt(liveItem.live, name) ?? null));
  const fields = failsApply || isSameOtherwise ? listChangedKeyFields(liveItem, path) : [];
  return fields.length === 0 ? undefined : { liveItem, path, fields, failsApply };
}

/** Whether the user has added the item, or changed its key, since the last apply. Then the cluster never had it. */
export function isNewInFile(snapshot: Snapshot, path: FieldPath): boolean {
  const { kind } = snapshot;
  const lastApplied = findBase(snapshot).record;
  const wasNotApplied = lastApplied !== undefined && valueAtPath(lastApplied, path, kind.type) === undefined;
  return wasNotApplied || findRekeyedItems(snapshot).some(({ to }) => equalPaths(to, path));
}

/**
 * Builds the command after which the file's item at `path` takes the place of the live item with another merge key.
 * Undefined if there is no such item, or if the API server would refuse the command.
 */
export function planKeyRestoration(snapshot: Snapshot, path: FieldPath): AdvisedCommand | undefined {
  const change = findKeyOfStayingItem(snapshot, path);
  const target = isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  const keys = change && target && toKeyPath(target.live.object, change.liveItem.path, snapshot.kind.type);
  if (change === undefined || target === undefined || keys === undefined) return undefined;
  const listOperations = (from: "live" | "sent", to: "live" | "sent"): readonly Value[] => [
    ...createMergeKeyTests(target.live.object, change.liveItem.path.slice(0, -1), keys),
    ...change.fields.flatMap((field) => [
      createPatchOperation("test", [...keys, field.name], field[from]),
      createPatchOperation("add", [...keys, field.name], field[to]),
    ]),
  ];
  const command = planReplacingCommand(snapshot, target, {
    fields: [change.liveItem],
    patch: { operations: listOperations("live", "sent"), undoOperations: listOperations("sent", "live") },
    purpose: "give the live item the file's key",
    isSettled: (after) => findKeyOfStayingItem(after, path) === undefined,
  });
  return command && { ...command, runsFirst: true };
}

/**
 * The live item, to be written in place of the file's. What the server fills in by itself, such as a node port, is left
 * out. A `targetPort` that was only the default of the old number is not, since a new cluster would lack it.
 */
export function getItemToKeep(snapshot: Snapshot, { liveItem, path, fields }: ChangedKey): Value {
  const sent = asMap(valueAtPath(snapshot.object.value, path, snapshot.kind.type));
  const live = asMap(liveItem.live);
  const isWritten = (name: string): boolean =>
    (sent.get(name) ?? null) !== null ||
    fields.some((key) => key.name === name) ||
    compareLiveValueWithDefault(snapshot, [...liveItem.path, ...fieldPath(name)]) === "other";
  // The file's nulls stay, since charts print `nodePort: null` whatever their values say.
  const entries = [...new Set([...sent.keys(), ...live.keys()])].flatMap((name): [string, Value][] => {
    if (live.has(name) && isWritten(name)) return [[name, live.get(name) ?? null]];
    return sent.get(name) === null ? [[name, null]] : [];
  });
  return new Map(entries);
}

/** Builds the finding for a list item that has another merge key in the cluster. */
export function describeChangedKey(snapshot: Snapshot, { liveItem, path, fields, failsApply }: ChangedKey): RowFinding {
  const keyNames = formatList(fields.map(({ name }) => (/^(?:containerP|p)ort$/.test(name) ? "number" : name)));
  const name = stringAt(liveItem.live, "name");
  const itemName =
    name === undefined ? formatShortFieldPath(path) : `${formatShortFieldPath(path.slice(0, -1))}[${name}]`;
  const formatSide = (side: "live" | "sent"): string => fields.map((field) => formatShortValue(field[side])).join("/");
  const owner = formatOwnerNames(snapshot, [liveItem.owner]);
  const sides = `(live ${formatSide("live")}, file ${formatSide("sent")})`;
  const base = findFieldBase(snapshot, path);
  const wasApplied = base.kind === "proven" ? base.value !== null : isManualEdit(snapshot, [liveItem.owner]);
  const edit = wasApplied
    ? `the ${keyNames} of ${itemName} was changed in the cluster with ${owner} ${sides}`
    : `the entry of ${owner} keeps ${itemName} with another ${keyNames} ${sides}`;
  return {
    path,
    rows: findRowsOf(snapshot, [{ path }, liveItem]),
    fields: [path, liveItem.path],
    managers: [liveItem.owner],
    ...(failsApply
      ? { verdict: "fails", detail: `${edit}, and the file's item cannot be added beside it` }
      : { verdict: "changes", detail: `add a second item: ${edit}` }),
  };
}
