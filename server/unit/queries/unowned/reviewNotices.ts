/** Selects the findings that a review shows without choices, so that no difference is missing from it. */

import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { verdictsOfChanges } from "../../../../shared/ownership/model/finding.ts";
import { describeReversion } from "../../../../shared/ownership/wording/reversion.ts";
import type { ObjectFinding, PlanFinding } from "../../types/findings.ts";
import type { LocatedUnownedField, ReviewNotice } from "../../types/unowned.ts";
import type { ResolvedDispute } from "../resolutions/resolveDispute.ts";
import { getSnapshot, type UnitObject } from "../resolutions/unitObjects.ts";
import { getFieldId } from "./lineRemovals.ts";

/** The rules about a change that was made in the cluster. */
const driftCodes: readonly string[] = ["takes-over", "edited-by-hand", "replaces-list", "image-rollback"];

/** The rules that say that an apply undoes a change, or that an edit does not arrive. */
export const differenceCodes: readonly string[] = [
  ...driftCodes,
  ...["removes-field", "lost-item", "drops-values"],
  ...["keeps-field", "left-behind", "write-only-field", "ignored-field", "ignored-edit", "unpatched-field"],
];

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
    .filter(
      ({ code, severity, accountsForRow }) => severity !== "hint" && (accountsForRow || differenceCodes.includes(code)),
    )
    .filter((finding) => !own.some(({ target }) => target.finding === finding))
    .filter(({ path }) => !deletedPaths.some((deleted) => isAtOrBelow(path, deleted)))
    .filter((finding) => !(finding.fields ?? [finding.path]).every(isRemoved))
    .map((finding) => toNotice(object, finding));
}

function toNotice(object: UnitObject, finding: ObjectFinding<PlanFinding>): ReviewNotice {
  const { code, path, severity, verdict, contested } = finding;
  const snapshot = driftCodes.includes(code) ? getSnapshot(object) : undefined;
  const hasOffers = contested !== undefined && contested.offers.length > 0;
  return {
    id: `${code} ${getFieldId(object.located, path)}`,
    finding,
    reversion: snapshot && describeReversion(snapshot, path),
    isHarmless:
      hasOffers && !finding.accountsForRow && severity === "information" && !verdictsOfChanges.includes(verdict),
  };
}
