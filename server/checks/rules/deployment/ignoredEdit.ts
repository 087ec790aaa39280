import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { compareAsDeployer } from "../../../../shared/ownership/consequences/comparison/compareAsDeployer.ts";
import { findIgnoredField, listIgnoredPaths } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import {
  findListIgnoredForManager,
  type ListIgnoredForManager,
} from "../../../../shared/ownership/prediction/fields/hiddenListEdits.ts";
import { findBase } from "../../../../shared/ownership/prediction/history/base.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { mentionChangedParts } from "../advice/ignoreRule.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * The file changes only fields that `ignoreDifferences` covers. Argo CD sees no difference, so the Application stays
 * Synced and the edit is not applied. It arrives later, with the next sync that some other change starts.
 *
 * An entry of `managedFieldsManagers` covers the whole of each atomic list that the manager has changed, such as the
 * routes of a VirtualService in which Argo Rollouts sets the weights. The message then names the manager. It is
 * information if no earlier version of the file shows whose change the difference is.
 *
 * What to do: sync by hand, or take the field out of `ignoreDifferences`. Replace a rule for a manager with
 * `jqPathExpressions` for the fields that it sets, which the finding names. The sync of your edit then resets them.
 */
export const ignoredEdit: Rule = {
  code: "ignored-edit",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const isSkipped = snapshot.policy?.comparison?.skipsEqualObjects === true;
    for (const path of listUnseenFields(snapshot)) {
      const list = findListIgnoredForManager(snapshot, path);
      if (list !== undefined && list.edit !== "none") report(describeHiddenListEdit(snapshot, path, list));
      else if (isEdited(snapshot, path))
        report({
          path,
          verdict: "note",
          detail: `This edit of ${formatShortFieldPath(path)} starts no sync, since ignoreDifferences covers it. It waits for a change of ${isSkipped ? "this object" : "something else"}`,
          rows: noRows,
        });
    }
  },
};

/** These findings say that no sync starts. What a sync does to the rows needs a finding of its own. */
const noRows: readonly DiffRow[] = [];

/**
 * Reports an edit of a list that Argo CD does not notice because of a `managedFieldsManagers` ignore rule. The finding
 * is placed on the edited item rather than on the list. A field can have only one finding, and the list may already
 * have a finding about what a sync would overwrite.
 */
function describeHiddenListEdit(snapshot: Snapshot, path: FieldPath, list: ListIgnoredForManager): RuleFinding {
  const { managers, edit, editedIndex } = list;
  const subject = `${edit === "proven" ? "This" : "An"} edit of ${formatShortFieldPath(path)}`;
  return {
    path: [...path, { kind: "index", index: editedIndex }],
    severity: edit === "proven" ? "warning" : "information",
    verdict: "note",
    detail: `${subject} starts no sync: ignoreDifferences covers the whole list, because ${formatOwnerNames(snapshot, managers)} changed it${mentionChangedParts(snapshot, list)}`,
    rows: noRows,
    managers,
  };
}

/**
 * Lists the fields that the user edited in the file and that the deployer's ignore rules cover. Empty if the deployer
 * sees any other difference in the object.
 */
export function listIgnoredEdits(snapshot: Snapshot): readonly FieldPath[] {
  return listUnseenFields(snapshot).filter(
    (path) => findListIgnoredForManager(snapshot, path)?.edit === "proven" || isEdited(snapshot, path),
  );
}

/**
 * Lists the fields that the deployer ignores when it compares, but would write in a sync. The result is empty unless
 * the deployer sees no difference in the object, and so starts no sync.
 */
function listUnseenFields(snapshot: Snapshot): readonly FieldPath[] {
  if (predict(snapshot).verdict !== "changes") return [];
  const ignoredPaths = listIgnoredPaths(snapshot);
  if (ignoredPaths.length === 0 || compareAsDeployer(snapshot)?.state !== "same") return [];
  return ignoredPaths.filter((path) => findIgnoredField(snapshot, path)?.isApplied === true);
}

/**
 * Whether a field differs from the live object because the user edited the file, and not because it was changed in the
 * cluster. Decided by the last-applied annotation, or else by who owns the field.
 */
function isEdited(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind, object } = snapshot;
  if (live.state !== "live") return false;
  const differsIn = (a: Value | undefined, b: Value | undefined): boolean =>
    !equalValues(valueAtPath(a ?? null, path, kind.type) ?? null, valueAtPath(b ?? null, path, kind.type) ?? null);
  if (!differsIn(live.live.object, predict(snapshot).result?.object)) return false;
  const lastApplied = findBase(snapshot).record;
  // For a list that `managedFieldsManagers` ignores, ownership does not show who changed it: the ignored manager owns
  // the whole list, even if the difference is the user's edit.
  if (lastApplied === undefined && findListIgnoredForManager(snapshot, path) !== undefined) return false;
  return lastApplied === undefined
    ? !listOverwrittenFields(snapshot).some((field) => isAtOrBelow(field.path, path) || isAtOrBelow(path, field.path))
    : differsIn(lastApplied, object.value);
}
