import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { lacksOnlyDroppedZeroValues } from "../../../../shared/ownership/prediction/fields/droppedZeroValues.ts";
import { attributeCollectionChanges } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { listTakenPlaceholders } from "../../../../shared/ownership/prediction/placeholderConflicts.ts";
import { explainEquivalentValues } from "../../../../shared/ownership/wording/changeText.ts";
import { willBeWrittenBack } from "../advice/filledFields.ts";
import { describeOverwrittenSecretKeys } from "../removals/lostSecretKeys.ts";
import { describeReplacedSecret } from "../removals/replacedSecret.ts";
import type { Rule } from "../rule.ts";
import { makesOnlyOwnChange } from "../threeWayDiff/severity.ts";
import { describeTakenPlaceholder, locateConflict } from "./applyConflict.ts";
import { describeFieldOverwrite } from "./overwriteMessages.ts";

/**
 * This apply silently overwrites a value that another field manager set. A server-side apply does this when forced; a
 * client-side apply always does.
 *
 * Tools that force (Flux, or Argo CD with server-side apply) undo changes made in the cluster this way, which may be
 * what you want. An HPA or another controller writes its value again, and both change the field back and forth.
 *
 * Two changes in the cluster leave no owner, so any apply undoes them without a conflict: a scale to zero, and the
 * removal of a field. A removal is certain if your last applied version is known, and had the field. If that version is
 * not known, a missing field that your files had before the last write is reported as information.
 *
 * A value that no other manager owns is reported too, if it is not what your files last applied. Then managedFields
 * were cleared, [admission](../limits.md#admission-webhooks) changed it, or somebody wrote it under your field
 * manager's name. The finding blames nobody.
 *
 * Your own edit of a value that you last applied is not reported, unless its other manager is known to restore it.
 * Nor is a `false`, 0 or empty value that a custom resource's own controller has dropped, or an item that somebody added
 * and your file has at another place.
 *
 * The message starts with "Data loss" if the file empties or overwrites a key that a program wrote into a Secret.
 *
 * So it does if a new ExternalSecret targets a Secret that has such keys. With `creationPolicy: Owner`, the default, or
 * `Orphan`, External Secrets deletes every key but its own; the template's `mergePolicy` does not change that.
 * `creationPolicy: Merge` keeps them.
 *
 * In [the file of `kubectl edit`](../editor.md#get-warnings-in-kubectl-edit), each changed line has this code, and says
 * what follows from saving.
 *
 * What to do: leave a controller's field to it, by removing the field or with an ignore rule of Flux or Argo CD.
 * Otherwise write the live value. Move a secret to a Secret that is not deployed from Git. Stop a second tool, as in
 * [Move to another tool](../move-between-tools.md).
 */
export const takesOver: Rule = {
  code: "takes-over",
  severity: "warning",
  check(snapshot, _prediction, report) {
    for (const finding of [...describeOverwrittenSecretKeys(snapshot), ...describeReplacedSecret(snapshot)])
      report(finding);
    for (const { conflict, taken } of listTakenPlaceholders(snapshot))
      if (taken && !isManualEdit(snapshot, conflict.managers))
        report(describeTakenPlaceholder(snapshot, conflict, taken));
    const { applier } = snapshot;
    const isClientSideApply = applier.decided && applier.with !== "server-side";
    for (const conflict of listOverwrittenFields(snapshot)) {
      const { managers } = conflict;
      // Every client-side apply reverts manual edits; the edited-by-hand rule reports those.
      if (
        (attributeCollectionChanges(snapshot, conflict)?.lacks ?? []).length > 0 ||
        (isClientSideApply && isManualEdit(snapshot, managers))
      )
        continue;
      const { rows, ...place } = locateConflict(snapshot, conflict);
      if (rows.length > 0 && rows.every((row) => lacksOnlyDroppedZeroValues(snapshot, row))) continue;
      // The user's own edit overwrites nothing. It is still reported if it will not last.
      const isRestored = isCollection(conflict.sent)
        ? managers.some((owner) => classifyManager(snapshot, owner).kind === "deployer")
        : willBeWrittenBack(snapshot, conflict);
      if (!isRestored && makesOnlyOwnChange(snapshot, conflict)) continue;
      const losesNothing = !isRestored && explainEquivalentValues(snapshot, conflict) !== undefined;
      report({
        ...place,
        rows,
        ...describeFieldOverwrite(snapshot, conflict),
        ...(losesNothing && { severity: "hint" }),
      });
    }
  },
};
