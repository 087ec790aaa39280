import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { includesAutoscaler } from "../../../../shared/ownership/consequences/controllers.ts";
import { isPatchedFromUnreadRelease } from "../../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  type DiffRow,
  listDiffRows,
  predictStoredResult,
} from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isLeftUnpatched } from "../../../../shared/ownership/prediction/unreadRelease.ts";
import { describeValueChange } from "../../../../shared/ownership/wording/changeText.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { findExistingPathPrefix, identifyPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import type { Rule } from "../rule.ts";

/**
 * This field of a custom resource was changed in the cluster, and the upgrade does not put the chart's value back. Helm
 * 3 compares a custom resource only with its last release, never with the live object. So does Helm 4 for a release
 * that is applied client-side.
 *
 * Until the last release is read, only Git can show that the chart's value is new.
 *
 * What to do: nothing, if the live value is wanted, as an HPA's is. Otherwise correct the live object with `kubectl
 * edit`, or move the release to server-side apply.
 */
export const unpatchedField: Rule = {
  code: "unpatched-field",
  severity: "information",
  check(snapshot, _prediction, report) {
    const { live, kind } = snapshot;
    if (live.state !== "live" || kind.schemaSource === "deduced") return;
    const unpatchedRows = listDiffRows(snapshot).filter((row) => isLeftUnpatched(snapshot, row));
    for (const rows of groupBy(unpatchedRows, (row) => identifyPath(getDriftedPath(snapshot, row))).values()) {
      const [{ holders, result, written }] = rows;
      const path = getDriftedPath(snapshot, rows[0]);
      const field = { path, live: result, sent: written };
      const driftText = field.live === undefined ? "removed in the cluster" : describeValueChange(snapshot, field);
      const unlessValueIsNewClause = isPatchedFromUnreadRelease(snapshot) ? " unless the chart's value is new" : "";
      report({
        path,
        verdict: "keeps",
        detail: `restore ${formatShortFieldPath(path)} (${driftText})${unlessValueIsNewClause}: Helm 3 ignores drift in custom resources`,
        rows,
        managers: holders,
        ...(includesAutoscaler(snapshot, holders) && { severity: "hint" }),
      });
    }
  },
};

/** The row's field, or the item or map around it that is missing as a whole. */
function getDriftedPath(snapshot: Snapshot, { path }: DiffRow): FieldPath {
  return path.slice(0, findExistingPathPrefix(predictStoredResult(snapshot), path, snapshot.kind.type).length + 1);
}
