/**
 * Works out who changed a field on which the file and the cluster disagree. Without a proven base, the answer is
 * "unknown".
 */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../../manifest/placeholders.ts";
import { compareLiveValueWithDefault } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { listOwnersAtOrBelow } from "../../owners/owners.ts";
import { getManagerRole } from "../../owners/roles.ts";
import type { FieldValueChange } from "../../wording/changeText.ts";
import { mayDifferByAdmission } from "../admission/changes.ts";
import { hasUnpassedPatch } from "../patchedFields.ts";
import { findUnknownInputAffecting } from "../unknownInputs.ts";
import { readStoredValue } from "./earlierVersions.ts";
import { findFieldBase, isSameValue } from "./fieldBase.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";
import { hasOnlyOwnChanges, isEditedByUser, mergeChange } from "./mergeBase.ts";

/**
 * Who changed a field since it was last applied. `me`: only the file changed. `them`: only the live value changed.
 * `both-apart`: both changed a list, map or text, in different places. `both-same`: both changed the same value.
 */
export type ChangedBy = "me" | "them" | "both-apart" | "both-same" | "unknown";

export interface Authorship {
  readonly changedBy: ChangedBy;
  /** Where the base was found, for messages: "Helm's release", "commit 1a2b3c4". */
  readonly evidence: string | undefined;
  /**
   * Whether the field in the file is known to differ from its base, or from each candidate for it. This can be
   * true even if `changedBy` is "unknown".
   */
  readonly hasOwnEdit: boolean;
  /**
   * For a list, map or text, the three-way merge of the file's value and the live one. The file wins where both changed
   * the same value. If the last applied value is unknown, this is the union of the two, without the items that the user
   * has removed since an earlier version of the file. A text is merged only from a proven base. Undefined if the merge
   * has a `MergeObstacle`.
   */
  readonly merged: Value | undefined;
}

export const findAuthorship: (snapshot: Snapshot, change: FieldValueChange) => Authorship =
  memoizeByHistory(computeAuthorship);

function computeAuthorship(snapshot: Snapshot, change: FieldValueChange): Authorship {
  const { path } = change;
  // The last release has the patched value, so the chart's own would look like an edit.
  if (hasUnpassedPatch(snapshot, path))
    return { changedBy: "them", evidence: "the post-renderer's patch", hasOwnEdit: false, merged: undefined };
  const merge = mergeChange(snapshot, change);
  const known = { hasOwnEdit: isEditedByUser(snapshot, path), merged: merge?.obstacle ? undefined : merge?.value };
  const fieldBase = findFieldBase(snapshot, path);
  const written = readStoredValue(snapshot, snapshot.object.value, path);
  // A value that the deployer adds or fills in appears in no version of the file, so the file's history cannot show who
  // changed it.
  const isFromDeployer = (written === null && (change.sent ?? null) !== null) || mayBeFilledIn(snapshot, change);
  if (fieldBase.kind === "unproven" || isFromDeployer || mayDifferByAdmission(snapshot, path))
    return { ...known, changedBy: "unknown", evidence: undefined };

  const { value: base, evidence } = fieldBase;
  // A key of `stringData` is stored in `data`.
  const live =
    change.live ?? (snapshot.live.state === "live" ? readStoredValue(snapshot, snapshot.live.live.object, path) : null);
  // Compare the base with the value in the file, not with `change.sent`. After a client-side patch, a map also keeps
  // keys that the file lacks, which would look like an edit by the user.
  if (isSameValue(snapshot, path, base, written))
    return { ...known, changedBy: "them", evidence, merged: merge && live };
  if (isSameValue(snapshot, path, base, live) || (base === null && isUntouchedDefault(snapshot, path)))
    return { ...known, changedBy: "me", evidence, merged: merge && change.sent };
  return { ...known, changedBy: base !== null && merge?.hasConflict === false ? "both-apart" : "both-same", evidence };
}

/** Whether the live value may differ from the file's only by what is filled in at apply time. */
function mayBeFilledIn(snapshot: Snapshot, { path, live }: FieldValueChange): boolean {
  const { object, kind } = snapshot;
  return (
    findUnknownInputAffecting(snapshot, path) !== undefined || mayResolveToLiveValue(object, path, kind.type, live)
  );
}

/** Whether both sides changed a list, map or text, and the file already has every hunk of the other side. */
export function includesTheirChanges(snapshot: Snapshot, change: FieldValueChange): boolean {
  return findAuthorship(snapshot, change).changedBy === "both-apart" && hasOnlyOwnChanges(snapshot, change);
}

/**
 * Whether the live value is a server default that only deployers own. A client-side apply owns the defaults that the
 * server adds, but any other owner has set the value on purpose.
 */
function isUntouchedDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind } = snapshot;
  if (live.state !== "live" || compareLiveValueWithDefault(snapshot, path) !== "default") return false;
  return listOwnersAtOrBelow(live.live, path, kind.type).every((owner) =>
    ["own", "deployer"].includes(getManagerRole(snapshot, owner)),
  );
}
