/** Completes the rules' findings for one object with their advice. That of a dispute comes from its resolutions. */

import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getDecisiveSnapshot } from "../../../shared/ownership/refusals/decisiveWrite.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { listDrafts, toFinding, type UnadvisedDraft } from "../rules/check.ts";
import { adviseOnDispute } from "./advice.ts";
import { findDispute, mayBeDisputed } from "./dispute.ts";

/** Runs all rules on one object and returns their findings. Memoized. */
export const checkSnapshot: (snapshot: Snapshot) => readonly Finding[] = memoize((snapshot) => {
  if (snapshot.document.kind !== "objects") return [];
  if (getDecisiveSnapshot(snapshot) !== snapshot) return checkSnapshot(getDecisiveSnapshot(snapshot));
  return listDrafts(snapshot).map(({ advise, origin, ...draft }) =>
    toFinding({ ...draft, ...adviseFromResolutions(draft.code, origin), ...advise?.() }, snapshot),
  );
});

/**
 * The advice for a finding about another manager's field. If its rule gives advice of its own, only the offers are
 * added.
 */
function adviseFromResolutions(
  code: string,
  { snapshot, finding }: UnadvisedDraft["origin"],
): Partial<Finding> | undefined {
  const subject = { code, ...(finding.verdict === "losesData" && { dataLoss: true as const }) };
  if (!mayBeDisputed({ ...subject, managers: finding.managers ?? [] })) return undefined;
  const dispute = findDispute(snapshot, { code, path: finding.path });
  const advice = dispute && adviseOnDispute(dispute);
  const hasOwnAdvice = (finding.advice !== undefined && !finding.yieldsToResolutions) || !mayBeDisputed(subject);
  return hasOwnAdvice ? advice && { contested: advice.contested } : advice;
}
