import { isList } from "../../../../shared/fieldpath/value.ts";
import {
  findIgnoredField,
  findListsWithLostEdits,
  listMisdirectedFields,
  type MisdirectedField,
} from "../../../../shared/ownership/model/ignoredFields.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findListIgnoredForManager } from "../../../../shared/ownership/prediction/fields/hiddenListEdits.ts";
import {
  failsOnMissingIgnoredFields,
  findMissingIgnoredFields,
} from "../../../../shared/ownership/prediction/fields/missingIgnoredFields.ts";
import { toRowField } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import {
  hasLookedUpPart,
  listIgnoredParts,
  weighIgnoredEdit,
} from "../../../../shared/ownership/prediction/history/ignoredEdits.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { dependsOnUnknownValue } from "../../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import { findRowsOf, listDiffRows } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { describeValueChange } from "../../../../shared/ownership/wording/changeText.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
} from "../../../../shared/ownership/wording/words.ts";
import { mentionChangedParts } from "../advice/ignoreRule.ts";
import type { RowFinding, Rule } from "../rule.ts";

/**
 * An ignore rule stops your edit of this field, or makes the apply fail.
 *
 * With `ignore` in a Flux Kustomization, or `ignoreDifferences` and `RespectIgnoreDifferences=true` in Argo CD, the
 * tool sends the live value, so your edit never arrives. A rule for a field manager covers the whole of each atomic
 * list that the manager has changed. For a field inside a list without a merge key, as any list of a custom resource
 * is, Argo CD sends the whole live list. Argo CD 3.6 does so only if your list sets an ignored field, and otherwise
 * sends your list. This is a warning, or information if nothing shows that the difference is your edit. A single value
 * that another manager owns is reported only if it is.
 *
 * [The `lookup` that `resolve` writes into a chart](../field-keeps-changing.md#if-the-file-needs-the-field) works as
 * such a rule. Only Git shows an edit of your value behind it. Without that history, or with `--set`, any difference is
 * information.
 *
 * Flux fails if the file lacks an ignored field: `replicas` before the HPA has written it, or a part of an atomic map,
 * such as one key of a Service's `selector`. As long as nothing else of the object changes, Flux applies nothing: then
 * this is a warning.
 *
 * A path of Flux holds a position, such as the first container. If you put another item there, that item gets the live
 * value of the old one, and the old one gets your file's. Add new items after it instead.
 *
 * What to do: make your edit in the cluster too, or sync once without the rule, which also resets the ignored fields.
 * Replace a rule for a manager with `jqPathExpressions` for the fields that it sets. `RespectIgnoreDifferences=true`
 * keeps a whole list under any rule, so sync that object once without it. Write a missing field into the file, or have
 * Flux ignore the map as a whole. To have a chart deploy your value again, replace the `lookup` with your own line.
 */
export const ignoredField: Rule = {
  code: "ignored-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const failsNow = failsOnMissingIgnoredFields(snapshot);
    const verdict = failsNow ? "fails" : "failsLater";
    for (const { path, live, atomicAncestor } of findMissingIgnoredFields(snapshot)) {
      const advice =
        atomicAncestor === undefined
          ? `Add it (live ${formatShortValue(live, 40)})`
          : `Have it ignore all of ${formatShortFieldPath(atomicAncestor)}`;
      report({
        path,
        verdict,
        detail: `${snapshot.policy?.tool} can't ignore ${formatShortFieldPath(path)} where the file lacks it`,
        advice,
        ...(!failsNow && { severity: "warning" as const }),
      });
    }
    for (const { path, hasIgnoredField } of findListsWithLostEdits(snapshot)) {
      const versionNote = hasIgnoredField ? "" : " (newer versions apply it and drop the ignored field)";
      report({
        path,
        severity: "warning",
        verdict: "keeps",
        detail: `change ${formatShortFieldPath(path)}: ${snapshot.policy?.tool} keeps the whole live list when it ignores a field in it${versionNote}`,
        rows: findRowsOf(snapshot, [{ path }]),
      });
    }
    if (snapshot.policy?.ignore === undefined && !hasLookedUpPart(snapshot, [])) return;
    for (const field of listMisdirectedFields(snapshot)) report(describeMisdirectedField(snapshot, field));
    const reportedRows = new Set(findRowsOf(snapshot, findListsWithLostEdits(snapshot)));
    const rows = listDiffRows(snapshot).filter(
      (row) => row.isUnmet && !reportedRows.has(row) && !dependsOnUnknownValue(snapshot, row),
    );
    for (const path of rows.flatMap((row) => listIgnoredParts(snapshot, row.path))) {
      const evidence = weighIgnoredEdit(snapshot, path);
      if (evidence !== "none")
        report(describeDiscardedEdit(snapshot, toRowField(snapshot, path), evidence === "proven"));
    }
  },
};

function describeMisdirectedField(snapshot: Snapshot, { path, livePath, sent }: MisdirectedField): RowFinding {
  const outcome =
    sent === undefined || livePath === undefined
      ? "is left out"
      : `gets the live value of ${formatShortFieldPath(livePath)}`;
  return {
    path,
    severity: "warning",
    verdict: "note",
    detail: `${formatShortFieldPath(path)} ${outcome}: an ignore rule of ${snapshot.policy?.tool} holds a position, and now points at this item`,
    rows: findRowsOf(snapshot, [{ path }]),
  };
}

function describeDiscardedEdit(snapshot: Snapshot, edit: FieldConflict, isProven: boolean): RowFinding {
  const { path, live, managers } = edit;
  const values = snapshot.object.hasMaskedValues ? "" : ` (${describeValueChange(snapshot, edit)})`;
  const ownerNames = managers.length === 0 ? undefined : formatOwnerNames(snapshot, managers);
  const scope =
    ownerNames !== undefined && isList(live) ? `. That rule covers the whole list, which ${ownerNames} changed` : "";
  const list = findListIgnoredForManager(snapshot, path);
  return {
    path,
    severity: isProven ? "warning" : "information",
    verdict: "keeps",
    detail: `change ${formatShortFieldPath(path)}${values}: ${findIgnoredField(snapshot, path)?.because}${scope}${list === undefined ? "" : mentionChangedParts(snapshot, list)}`,
    identity: values + scope,
    rows: findRowsOf(snapshot, [edit]),
    managers,
  };
}
