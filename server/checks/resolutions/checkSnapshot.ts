/** Completes the rules' findings for one object with their advice. That of a dispute comes from its resolutions. */

import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getDecisiveSnapshot } from "../../../shared/ownership/refusals/decisiveWrite.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { describeForceDamage } from "../rules/advice/force.ts";
import { pointToGuide } from "../rules/advice/guides.ts";
import { listDrafts, toFinding, type UnadvisedDraft } from "../rules/check.ts";
import type { RowFinding } from "../rules/rule.ts";
import { adviseOnDispute } from "./advice.ts";
import { findDisputeAt } from "./dispute.ts";

/** Runs all rules on one object and returns their findings. Memoized. */
export const checkSnapshot: (snapshot: Snapshot) => readonly Finding[] = memoize((snapshot) => {
  if (snapshot.document.kind !== "objects") return [];
  if (getDecisiveSnapshot(snapshot) !== snapshot) return checkSnapshot(getDecisiveSnapshot(snapshot));
  return listDrafts(snapshot).map(({ advise, origin, ...draft }) =>
    toFinding({ ...draft, ...adviseOnFinding(draft, origin), ...advise?.() }, snapshot),
  );
});

function adviseOnFinding(
  { code, severity, accountsForRow }: Pick<Finding, "code" | "severity" | "accountsForRow">,
  { snapshot, finding }: UnadvisedDraft["origin"],
): Partial<Finding> | undefined {
  if (finding.rows === undefined) return undefined;
  // A note predicts nothing about this apply, and a field that was handed over is settled. Neither leaves a choice.
  const isSettled =
    finding.verdict === "keeps" && finding.severity === "hint" && severity === "hint" && !accountsForRow;
  const dispute = finding.verdict === "note" || isSettled ? undefined : findDisputeAt(snapshot, finding.path);
  const advice: Partial<Finding> | undefined = dispute && { ...adviseOnDispute(dispute), isDisputed: true };
  const choices = { contested: advice?.contested, isDisputed: advice?.isDisputed };
  if (finding.missingInput !== undefined) return { advice: requestsByInput[finding.missingInput], ...choices };
  // The way to keep a deleted field may be none of the choices, as for a replace, or a command that must run first.
  const keeping = dispute?.kind === "extra" ? finding.simulateAdvice?.() : undefined;
  if (keeping !== undefined) return { ...keeping, ...choices };
  if (dispute?.kind === "conflict") return { ...advice, forceDamage: describeForceDamage(snapshot, dispute.field) };
  if (advice !== undefined || severity === "hint") return advice;
  const needsGuide =
    severity === "error" || severity === "warning" || (severity === "information" && finding.verdict !== "changes");
  return finding.simulateAdvice?.() ?? (needsGuide ? pointToGuide(`rules/${code}`) : undefined);
}

const requestsByInput: Readonly<Record<NonNullable<RowFinding["missingInput"]>, string>> = {
  applier: "Name the tool that applies this file to get all fixes",
  completeness: "If not, set partial: true in .field-ownership.yaml",
  release: "Pass --read-release to find out",
};
