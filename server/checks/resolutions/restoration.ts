/** Builds the patch that puts another manager's value back into the cluster, after an apply has taken it away. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import { isSimulated } from "../../../shared/ownership/model/snapshot.ts";
import { isLiveValueMarked } from "../../../shared/ownership/prediction/valueMarks.ts";
import {
  buildPatchCommand,
  createMergeKeyTests,
  createPatchOperation,
  toKubectlObjectTarget,
} from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../shared/typed/atPath.ts";
import { dropsOwnEdit } from "./dispute.ts";
import { findLiveOutcome } from "./liveOutcome.ts";
import type { Dispute } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { predictResolvedState } from "./simulation.ts";
import { withApplyOptions } from "./steps.ts";
import { type FieldChange, hasLiveValue, withLiveValue } from "./writeLiveValue.ts";

/**
 * For a change that no choice keeps, as with a vendor's manifest. Undefined if the value may be secret, if the patch
 * would undo an edit of the files, or if a controller would undo the patch.
 */
export function planRestoration(dispute: Dispute): AdvisedCommand | undefined {
  const { snapshot, kind, leftovers, possibleSnapshots } = dispute;
  const { live, policy } = snapshot;
  const { type } = snapshot.kind;
  const isDeleted = kind === "extra" && leftovers.every(({ outcome }) => outcome !== "stays");
  if (!(isDeleted || kind === "conflict" || kind === "overwrite") || possibleSnapshots !== undefined) return undefined;
  // The patch would replace the one item that the apply leaves, instead of adding the copy.
  if (dispute.field.hasCopies) return undefined;
  if (findLiveOutcome(dispute, { intent: "keep-mine" }).kind !== "lost") return undefined;
  if (isSimulated(live) || (policy !== undefined && !policy.isCommand)) return undefined;
  const copies = dropsOwnEdit(dispute, "take-theirs", false) ? [] : listProposals(dispute, "take-theirs");
  const { writes, displaced } = listProposals(dispute, "merge")[0] ?? copies[0] ?? {};
  const target = toKubectlObjectTarget(snapshot);
  if (writes === undefined || displaced !== undefined || target === undefined) return undefined;
  if (writes.some(({ path }) => isLiveValueMarked(snapshot, path))) return undefined;
  const applied = kind === "conflict" ? withApplyOptions(snapshot, [{ kind: "force" }]) : snapshot;
  let object = predictResolvedState(applied)?.object;
  const operations: Value[] = [];
  for (const { path, value } of writes) {
    const change = { path, live: value };
    const added = object && listRestoringOperations(object, change, type, target.live.object);
    if (!object || !added) return undefined;
    operations.push(...added);
    object = withLiveValue(object, change, type, target.live.object);
  }
  return buildPatchCommand(target, "restore the value", operations);
}

/**
 * The patch first tests what it replaces in `object`, so that a run at the wrong time fails and overwrites nothing.
 * `source` is the object that had the value. JSON Patch cannot test that a list lacks an item, so `itemTests` do.
 */
export function listRestoringOperations(
  object: Value,
  change: FieldChange,
  type: SchemaType,
  source: Value | undefined,
  itemTests: readonly Value[] = [],
): readonly Value[] | undefined {
  const { path, live: value } = change;
  const existingPath = findExistingPathPrefix(object, path, type);
  const existingKeys = toKeyPath(object, existingPath, type) ?? [];
  const keyTests = createMergeKeyTests(object, existingPath, existingKeys);
  const present = valueAtPath(object, path, type);
  if (present !== undefined)
    return [
      ...keyTests,
      createPatchOperation("test", existingKeys, present),
      createPatchOperation(value === undefined ? "remove" : "replace", existingKeys, value),
    ];
  const restored = withLiveValue(object, change, type, source);
  // A list item that is gone needs the other fields that it had, and nobody chose those.
  const itemIndex = path.findIndex(({ kind }, index) => index >= existingPath.length && kind !== "field");
  if (itemIndex >= 0 && itemIndex < path.length - 1) {
    const itemPath = path.slice(0, itemIndex + 1);
    if (!hasLiveValue(restored, { path: itemPath, live: valueAtPath(source, itemPath, type) }, type)) return undefined;
  }
  const addedPath = path.slice(0, existingPath.length + 1);
  const addedKeys = toKeyPath(restored, addedPath, type);
  if (addedKeys === undefined) return undefined;
  const absenceTests = addedPath.at(-1)?.kind === "field" ? [createPatchOperation("test", addedKeys, null)] : itemTests;
  return [...keyTests, ...absenceTests, createPatchOperation("add", addedKeys, valueAtKeyPath(restored, addedKeys))];
}
