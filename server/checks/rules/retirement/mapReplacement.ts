/**
 * Builds the command that gives an atomic map, such as a `nodeSelector`, the file's value. A client-side apply merges
 * such a map key by key, so undoing a hotfix by the apply alone can leave a mix that neither side wrote.
 * Invariant: one operation replaces the whole map. Removing keys first could leave a selector that matches everything.
 */

import { equalPaths, type FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { isInstanceKey } from "../../../../shared/ownership/consequences/controllers.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isPartialManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import { listIgnoredParts } from "../../../../shared/ownership/prediction/history/ignoredEdits.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { type DiffRow, findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { holdsPrivateValue, isLiveValueMarked } from "../../../../shared/ownership/prediction/valueMarks.ts";
import { listLiveOnlyFields } from "../../../../shared/ownership/wording/changeText.ts";
import {
  createMergeKeyTests,
  createPatchOperation,
  toKubectlObjectTarget,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatList, toSanitizedLine, truncate } from "../../../../shared/util/text.ts";
import { planReplacingCommand } from "./replacingCommands.ts";

const maxKeyLength = 48;

/** Names the keys that the file lacks, and that stay in an atomic map while the apply undoes another change in it. */
export function nameStayingKeys(snapshot: Snapshot, path: FieldPath): string | undefined {
  const row = findRowAt(snapshot, path);
  if (!row?.isUnmet || !isMap(row.written) || judgeRow(snapshot, row) !== "undone") return undefined;
  const keys = listLiveOnlyFields({ live: row.result, sent: row.mine });
  // A key is meant to stay if a controller's rollout depends on it, admission adds it, or the chart looks it up.
  if (keys === undefined || keys.some(isInstanceKey)) return undefined;
  if (row.admission !== undefined || listIgnoredParts(snapshot, path).length > 0) return undefined;
  const names = keys.map((key) => truncate(key, maxKeyLength));
  return toSanitizedLine(formatList(names, 3));
}

/** Undefined unless keys stay, the file's map is known whole, and both values may be written to a patch file. */
export function planMapReplacement(snapshot: Snapshot, path: FieldPath): AdvisedCommand | undefined {
  const stayingKeys = nameStayingKeys(snapshot, path);
  if (stayingKeys === undefined) return undefined;
  const { object, kind, live, policy } = snapshot;
  // Under a controller, the patch would deploy a value that may never be pushed.
  if (isSimulated(live) || isPartialManifest(snapshot) || (policy !== undefined && !policy.isCommand)) return undefined;
  const target = toKubectlObjectTarget(snapshot);
  const keys = target && toKeyPath(target.live.object, path, kind.type);
  const { mine, theirs } = findRowAt(snapshot, path) ?? {};
  if (target === undefined || keys === undefined || mine === undefined || theirs === undefined) return undefined;
  if (object.hasMaskedValues || isLiveValueMarked(snapshot, path) || holdsPrivateValue(snapshot, mine))
    return undefined;
  const listOperations = (before: Value, after: Value): readonly Value[] => [
    ...createMergeKeyTests(target.live.object, path, keys),
    createPatchOperation("test", keys, before),
    createPatchOperation("add", keys, after),
  ];
  const patch = { operations: listOperations(theirs, mine), undoOperations: listOperations(mine, theirs) };
  const purpose = `replace the map and remove ${stayingKeys}`;
  return planReplacingCommand(snapshot, target, { fields: [{ path }], patch, purpose });
}

function findRowAt(snapshot: Snapshot, path: FieldPath): DiffRow | undefined {
  return findRowsOf(snapshot, [{ path }]).find((row) => equalPaths(row.path, path));
}
