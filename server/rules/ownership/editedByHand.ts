import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { findDroppedFields } from "../../../shared/ownership/fields/droppedFields.ts";
import { findExclusiveFieldPairs } from "../../../shared/ownership/fields/excludedFields.ts";
import { findIgnoredField } from "../../../shared/ownership/fields/ignoredFields.ts";
import { findManualEdits, type ManualEdit } from "../../../shared/ownership/fields/manualEdits.ts";
import { hasOnlyOwnChanges } from "../../../shared/ownership/mergeBase.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { describeValueChange } from "../../../shared/ownership/text/changeText.ts";
import { describeFieldGroup, groupByExistingAncestor, type NonEmptyArray } from "../../../shared/ownership/text/groupByAncestor.ts";
import { formatOwnerNames, formatShortFieldPath, pluralize } from "../../../shared/ownership/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * This field was changed in the cluster with `kubectl edit`, `patch`, `set` or `label`, a dashboard, a script or the like, and the file has
 * another value or lacks the field.
 *
 * The next apply restores the file's value. A field that the file lacks stays in the live object, invisible to readers of the file. Flux
 * removes such a field too where kubectl set it, unless `kustomize.toolkit.fluxcd.io/ssa: Merge` tells it not to. Restarts are not
 * reported. Scaling is reported only where the file sets `replicas`.
 *
 * What to do: write the live value into the file to keep it, or apply to undo the edit.
 */
export const editedByHand: Rule = {
  code: "edited-by-hand",
  severity: "information",
  check(snapshot, { result }, report) {
    if (!snapshot.applier.decided) return;
    const edits = findManualEdits(snapshot);
    // An unforced server-side apply fails instead of reverting the edit. Without a reportable conflict, the outcome is unknown.
    const revertsEdits = snapshot.applier.with !== "server-side" || snapshot.applier.force === true;
    // For a custom resource Helm 3 sends only what changed in the chart.
    const survivesApply = ({ path, live }: ManualEdit): boolean =>
      result !== undefined && equalValues(valueAtPath(result.object, path, snapshot.kind.type) ?? null, live);
    for (const edit of edits)
      if (edit.sent !== undefined && revertsEdits && !survivesApply(edit) && !hasOnlyOwnChanges(snapshot, edit))
        report(describeRevertedManualEdit(snapshot, edit));
    // The excluded-field rule reports a live field that can't be combined with one in the manifest, so skip such fields here.
    const excludedPaths = findExclusiveFieldPairs(snapshot).map(({ stays }) => printPath(stays));
    // An edit below a field that the apply removes is covered by the finding for that removal.
    const { removed } = findDroppedFields(snapshot);
    // The server may also drop a field that no longer applies, such as `externalTrafficPolicy` after a Service's type changes.
    const isDroppedByServer = (path: FieldPath): boolean =>
      result !== undefined && valueAtPath(result.object, path, snapshot.kind.type) === undefined;
    const editsNotInManifest = edits.filter(
      ({ path, sent, isDeletedByNextApply }) =>
        sent === undefined &&
        !excludedPaths.includes(printPath(path)) &&
        !removed.some(({ path: removedPath }) => isAtOrBelow(path, removedPath)) &&
        (isDeletedByNextApply || !isDroppedByServer(path)),
    );
    for (const isDeletedByApply of [false, true]) {
      const editsWithOutcome = editsNotInManifest.filter((edit) => edit.isDeletedByNextApply === isDeletedByApply);
      for (const group of groupByExistingAncestor(snapshot, editsWithOutcome)) report(describeManuallyAddedFields(snapshot, group));
    }
  },
};

function describeRevertedManualEdit(snapshot: Snapshot, { path, owner, live, sent }: ManualEdit): RuleFinding {
  const detail = `undo a change made in the cluster with ${formatOwnerNames(snapshot, [owner])}: ${formatShortFieldPath(path)} (${describeValueChange(snapshot, { path, live, sent })})`;
  const ignoredField = findIgnoredField(snapshot, path);
  return { path, verdict: "changes", detail, managers: [owner], advice: ignoredField?.isApplied ? ignoredField.because : undefined };
}

function describeManuallyAddedFields(snapshot: Snapshot, group: NonEmptyArray<ManualEdit>): RuleFinding {
  const [{ path, live, isDeletedByNextApply }] = group;
  const managers = [...new Set(group.map(({ owner }) => owner))];
  const addedFieldsText = `${describeFieldGroup(group, live)}, added in the cluster with ${formatOwnerNames(snapshot, managers)}`;
  const detail = isDeletedByNextApply
    ? `delete ${addedFieldsText}: ${snapshot.policy?.managerAdoption?.because}`
    : `delete ${addedFieldsText}: ${pluralize(group.length, "it is", "they are")} not in the file`;
  return { path, verdict: isDeletedByNextApply ? "changes" : "keeps", detail, managers };
}
