import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { extendDetail } from "../../../../shared/ownership/model/finding.ts";
import { findIgnoredField } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { findDroppedFields } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import {
  findLeftovers,
  isNewerThanLastApply,
  type Leftover,
} from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { wasInFilesAtWriteOf } from "../../../../shared/ownership/prediction/history/earlierVersions.ts";
import { findRemoval } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { listTakenPlaceholders } from "../../../../shared/ownership/prediction/placeholderConflicts.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import { describeFieldGroup, type NonEmptyArray } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import { describeStaying, locateMissingFields, selectUnsuppressed } from "../missingFields.ts";
import { describeDeletedSecretKeys } from "../removals/lostSecretKeys.ts";
import { describeRemovalHarm } from "../retirement/protectedFields.ts";
import type { RowFinding, Rule } from "../rule.ts";
import { makesOnlyOwnChange, rateRow } from "../threeWayDiff/severity.ts";
import { describeChangedKey, findChangedKeys } from "../validity/changedKeys.ts";
import { describeTakenPlaceholder, locateConflict } from "./applyConflict.ts";
import { describeFieldOverwrite } from "./overwriteMessages.ts";

/**
 * This field was changed in the cluster with `kubectl edit`, `patch`, `set`, `label` or `rollout undo`, a dashboard,
 * curl or an AI agent's tool, and the file has another value or lacks the field. The fields that one manager added
 * share a finding.
 *
 * The next apply restores the file's value. A field that the file lacks stays in the live object, invisible to readers
 * of the file. Flux removes such a field too where kubectl set it, unless `kustomize.toolkit.fluxcd.io/ssa: Merge`
 * tells it not to. Scaling is reported only where the file sets `replicas`.
 *
 * It is a warning if the apply undoes the change, and information if an addition stays. A field that you have left to
 * its editor, by removing it from the file, is a hint, or information while items of yours stay in it. Flux
 * leaves what kubectl adds with `--field-manager=flux-client-side-apply`.
 *
 * An edit that was kept and applied from another branch is still reported on a branch that never had its value.
 *
 * A `caBundle` that the file lacks is not reported, nor is a certificate that `kubectl patch`, `kubectl replace` or
 * curl added to a Secret or ConfigMap: install Jobs inject them that way. No command removes an injected certificate.
 *
 * What to do: to keep the edit, write the live value into the file, or run `kubectl ownership fix --keep-live`. To undo
 * a changed value, apply. To undo a field that the file lacks, write its default into the file, or remove it with the
 * finding's command.
 */
export const editedByHand: Rule = {
  code: "edited-by-hand",
  severity: "information",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    for (const field of listOverwrittenFields(snapshot))
      if (isManualEdit(snapshot, field.managers) && !makesOnlyOwnChange(snapshot, field))
        report(describeRevertedManualEdit(snapshot, field));
    for (const { conflict, taken } of listTakenPlaceholders(snapshot))
      if (taken && isManualEdit(snapshot, conflict.managers))
        report(describeTakenPlaceholder(snapshot, conflict, taken));
    for (const change of findChangedKeys(snapshot))
      if (!change.failsApply) report(describeChangedKey(snapshot, change));
    for (const group of groupAddedFields(snapshot)) report(describeAddedFields(snapshot, group));
  },
};

function describeRevertedManualEdit(snapshot: Snapshot, field: FieldConflict): RowFinding {
  const ignoredField = findIgnoredField(snapshot, field.path);
  const statement = describeFieldOverwrite(snapshot, field);
  return {
    ...locateConflict(snapshot, field),
    ...statement,
    ...extendDetail(statement, ignoredField?.isApplied ? ignoredField.because : undefined),
  };
}

/**
 * Groups the fields that were added by hand, one group per finding. The fields that a command can safely remove come
 * first, since the finding is placed at its first field and its command should resolve it.
 */
export function groupAddedFields(snapshot: Snapshot): readonly NonEmptyArray<Leftover>[] {
  const additions = findLeftovers(snapshot).filter(({ role }) => role === "hand");
  if (additions.length === 0) return [];
  // Skip the fields that are reported elsewhere: changed merge keys, a live field that excludes one of the manifest
  // (`excluded-field`), and fields that are deleted with an ancestor or from a Secret (`removes-field`).
  const reportedPaths = [
    ...findChangedKeys(snapshot).map(({ liveItem }) => liveItem.path),
    ...findExclusiveFieldPairs(snapshot).map(({ stays }) => stays),
    ...[...findDroppedFields(snapshot).removed, ...describeDeletedSecretKeys(snapshot)].map(({ path }) => path),
  ];
  const unreported = additions.filter(
    ({ path }) => !reportedPaths.some((reportedPath) => isAtOrBelow(path, reportedPath)),
  );
  const isProtected = ({ path }: Leftover): number => Number(describeRemovalHarm(snapshot, path) !== undefined);
  const fields = selectUnsuppressed(snapshot, editedByHand.code, unreported).toSorted(
    (a, b) => isProtected(a) - isProtected(b),
  );
  const getGroupKey = (field: Leftover): unknown =>
    snapshot.splitsAddedKeys && isKeyOfMap(field)
      ? field
      : `${field.outcome} ${isLeftToEditor(snapshot, field)} ${field.owner.manager}`;
  return [...groupBy(fields, getGroupKey).values()];
}

/** `env` is a list only in form: it maps names to values. */
const independentMapNames: readonly string[] = ["data", "binaryData", "labels", "annotations", "env"];

/** Whether the field is a key that does not depend on the others of its map. */
export function isKeyOfMap({ path }: Pick<Leftover, "path">): boolean {
  const parent = path.at(-2);
  return parent?.kind === "field" && independentMapNames.includes(parent.name);
}

/** Whether the user has handed the field over. One that was set again after its removal was applied is an addition. */
function isLeftToEditor(snapshot: Snapshot, leftover: Leftover): boolean {
  const { path, owner } = leftover;
  // An apply that only stops sending a field leaves the time of its entry alone, so that time may precede the removal.
  const isSetAgain = isNewerThanLastApply(snapshot, owner) && !wasInFilesAtWriteOf(snapshot, path, owner);
  if (isSetAgain && findRemoval(snapshot, path) === "applied") return false;
  const rows = findRowsOf(snapshot, [leftover]);
  return rows.length > 0 && rows.every((row) => rateRow(snapshot, row) === "hint");
}

function describeAddedFields(snapshot: Snapshot, group: NonEmptyArray<Leftover>): RowFinding {
  const [{ live, outcome }] = group;
  const managers = [...new Set(group.map(({ owner }) => owner))];
  const subject = `${describeFieldGroup(group, live)}, added in the cluster with ${formatOwnerNames(snapshot, managers)}`;
  const place = { ...locateMissingFields(snapshot, group), managers };
  if (outcome === "migrated" || outcome === "mayBeAdopted")
    return {
      ...place,
      verdict: outcome === "migrated" ? "changes" : "possiblyChanges",
      detail: `delete ${subject}: the tool takes over that entry`,
    };
  if (outcome === "adopted")
    return { ...place, verdict: "changes", detail: `delete ${subject}: ${snapshot.policy?.managerAdoption?.because}` };
  const statement = describeStaying(
    snapshot,
    group,
    subject,
    `: ${pluralize(group.length, "it is", "they are")} not in the file`,
  );
  return { ...place, ...statement, ...(isLeftToEditor(snapshot, group[0]) && { severity: "hint" }) };
}
