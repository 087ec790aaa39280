/**
 * Builds the command after which an apply can set a field that a live field excludes, such as `valueFrom` beside `value`.
 * Invariant: the live object never has neither field. Without both, a variable is empty, a probe is invalid, and a volume
 * gets an `emptyDir`.
 */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { findUnknownInputAffecting } from "../../../../shared/ownership/prediction/unknownInputs.ts";
import { isLiveValueMarked } from "../../../../shared/ownership/prediction/valueMarks.ts";
import {
  type ExclusiveFieldPair,
  findExclusiveFieldPairs,
} from "../../../../shared/ownership/refusals/excludedFields.ts";
import {
  createMergeKeyTests,
  createPatchOperation,
  type KubectlObjectTarget,
  toKubectlObjectTarget,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { identifyPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import type { ReversiblePatch } from "./patches.ts";
import { planReplacingCommand } from "./replacingCommands.ts";

/**
 * Plans one command for the excluded fields of the manifest at or below `paths`. Undefined if none leaves the apply
 * free to set them. Memoized, since a proposal and its commands ask for the same fields.
 */
export function planFieldExchange(snapshot: Snapshot, paths: readonly FieldPath[]): AdvisedCommand | undefined {
  const pairs = listPairsAt(snapshot, paths);
  if (pairs.length === 0) return undefined;
  const pathIds = JSON.stringify(paths.map(identifyPath));
  return getOrCompute(getCommandsByPaths(snapshot), pathIds, () => [planCommand(snapshot, pairs)])[0];
}

const getCommandsByPaths = memoize((_: Snapshot) => new Map<string, readonly (AdvisedCommand | undefined)[]>());

function planCommand(snapshot: Snapshot, pairs: readonly ExclusiveFieldPair[]): AdvisedCommand | undefined {
  const target = isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return undefined;
  return planReplacingCommand(snapshot, target, {
    fields: pairs.map(({ stays }) => ({ path: stays })),
    patch: buildExchangePatch(snapshot, target, pairs),
    purpose: "change both fields in one step",
    isSettled: (after) => canSetFields(after, pairs),
  });
}

function listPairsAt(snapshot: Snapshot, paths: readonly FieldPath[]): readonly ExclusiveFieldPair[] {
  return findExclusiveFieldPairs(snapshot).filter((pair) => paths.some((path) => isAtOrBelow(pair.path, path)));
}

function canSetFields(snapshot: Snapshot, pairs: readonly ExclusiveFieldPair[]): boolean {
  const paths = pairs.map(({ path }) => path);
  return listPairsAt(snapshot, paths).length === 0 && paths.every((path) => findConflict(snapshot, path) === undefined);
}

function buildExchangePatch(
  snapshot: Snapshot,
  target: KubectlObjectTarget,
  pairs: readonly ExclusiveFieldPair[],
): ReversiblePatch | undefined {
  const patches = pairs.map((pair) => buildPatchOfPair(snapshot, target.live.object, pair));
  if (!patches.every((patch) => patch !== undefined)) return undefined;
  return {
    operations: patches.flatMap(({ operations }) => operations),
    undoOperations: patches.flatMap(({ undoOperations = [] }) => undoOperations),
  };
}

/** Undefined unless the value that the apply will send is known, and the live values may be written to a patch file. */
function buildPatchOfPair(
  snapshot: Snapshot,
  liveObject: Value,
  { path, stays }: ExclusiveFieldPair,
): ReversiblePatch | undefined {
  const { object, kind } = snapshot;
  if (object.hasMaskedValues || hasPlaceholderAtOrBelow(object, path, kind.type)) return undefined;
  if (findUnknownInputAffecting(snapshot, path) !== undefined) return undefined;
  const oldKeys = toKeyPath(liveObject, stays, kind.type);
  const sent = valueAtPath(object.value, path, kind.type);
  const element = path.at(-1);
  if (oldKeys === undefined || sent === undefined || element?.kind !== "field") return undefined;
  const newKeys = [...oldKeys.slice(0, -1), element.name];
  const oldValue = valueAtPath(liveObject, stays, kind.type);
  const replacedValue = valueAtPath(liveObject, path, kind.type);
  if ([stays, path].some((livePath) => isLiveValueMarked(snapshot, livePath))) return undefined;
  const itemTests = createMergeKeyTests(liveObject, stays.slice(0, -1), oldKeys);
  return {
    operations: [
      ...itemTests,
      createPatchOperation("test", oldKeys, oldValue),
      createPatchOperation("remove", oldKeys),
      createPatchOperation("add", newKeys, sent),
    ],
    undoOperations: [
      ...itemTests,
      // The server may add defaults to a map, so only a scalar is known to be stored as it was sent.
      ...(isCollection(sent) ? [] : [createPatchOperation("test", newKeys, sent)]),
      replacedValue === undefined
        ? createPatchOperation("remove", newKeys)
        : createPatchOperation("add", newKeys, replacedValue),
      createPatchOperation("add", oldKeys, oldValue),
    ],
  };
}
