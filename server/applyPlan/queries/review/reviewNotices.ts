/** Selects the findings that a review shows without choices, so that no difference is missing from it. */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { verdictsOfChanges, verdictsOfFailures } from "../../../../shared/ownership/model/finding.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { describeReversion } from "../../../../shared/ownership/wording/reversion.ts";
import { getSnapshot, type UnitObject } from "../../edits/unitObjects.ts";
import type { ObjectFinding, PlanFinding } from "../../types/findings.ts";
import type { LocatedUnownedField, ReviewNotice } from "../../types/review.ts";
import type { ResolvedDispute } from "../resolutions/resolveDispute.ts";
import { getFieldId } from "./lineRemovals.ts";

/** Leaves out the findings that have a row among `resolved`, and those whose fields the review's steps remove. */
export function listNotices(
  object: UnitObject,
  resolved: readonly ResolvedDispute[],
  fields: readonly LocatedUnownedField[],
): readonly ReviewNotice[] {
  const own = resolved.filter(({ target }) => target.object === object);
  const deletedPaths = own.flatMap(
    ({ finding: { dispute } }) =>
      dispute.resolutions.find(({ intent }) => intent === dispute.chosen)?.deletedPaths ?? [],
  );
  const isRemoved = (path: FieldPath): boolean =>
    fields.some(
      (field) =>
        field.state === "ticked" && field.objectId === object.located.summary.id && isAtOrBelow(path, field.path),
    );
  return object.planned.findings
    .filter(isAboutDifference)
    .filter((finding) => !own.some(({ target }) => target.finding === finding))
    .filter(({ path }) => !deletedPaths.some((deleted) => isAtOrBelow(path, deleted)))
    .filter((finding) => !(finding.fields ?? [finding.path]).every(isRemoved))
    .map((finding) => toNotice(object, finding));
}

/** The review's verdict has the failures. */
function isAboutDifference({ severity, verdict, isAboutRows, accountsForRow }: PlanFinding): boolean {
  return isAboutRows === true && severity !== "hint" && (accountsForRow || !verdictsOfFailures.includes(verdict));
}

function toNotice(object: UnitObject, finding: ObjectFinding<PlanFinding>): ReviewNotice {
  const { code, path, severity, verdict, contested } = finding;
  const snapshot = getSnapshot(object);
  const isDrift = snapshot && findRowsOf(snapshot, [finding]).some((row) => judgeRow(snapshot, row) === "undone");
  const hasOffers = contested !== undefined && contested.offers.length > 0;
  return {
    id: `${code} ${getFieldId(object.located, path)}`,
    finding,
    reversion: isDrift ? describeReversion(snapshot, path) : undefined,
    isHarmless:
      hasOffers && !finding.accountsForRow && severity === "information" && !verdictsOfChanges.includes(verdict),
  };
}
