/**
 * Prints the advice about live fields that the file lacks: a former deployer's leftovers, additions by hand, and
 * others' changes of fields that the file has dropped.
 */

import { pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import type { Intent } from "../../../shared/intents.ts";
import {
  type Advice,
  type AdviceText,
  composeAdvice,
  type GuidePage,
  warn,
} from "../../../shared/ownership/model/finding.ts";
import { findFailedRevision } from "../../../shared/ownership/model/releaseState.ts";
import { formatFieldPaths } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import { pointToGuide } from "../rules/advice/guides.ts";
import { canBeCopiedIntoFile } from "../rules/removals/keepingAdvice.ts";
import { isInCurrentEntry, planLeftoverRetirement } from "../rules/removals/leftBehind.ts";
import type { Retirement } from "../rules/retirement/planRetirement.ts";
import { adviseRetirement } from "../rules/retirement/retirementText.ts";
import { describeAddingFields, getIntentWords } from "./intentWords.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { planCommands } from "./steps.ts";
import { adviseOnUndoneRestart } from "./undoneRestart.ts";

/** Words the advice for an `extra` dispute. `proposals` holds the recommended proposal alone, or else all choices. */
export function adviseOnExtraFields(dispute: Dispute, proposals: readonly Proposal[]): Advice {
  const { snapshot, leftovers, behavior } = dispute;
  const restartAdvice = adviseOnUndoneRestart(dispute);
  if (restartAdvice !== undefined) return composeAdvice(restartAdvice);
  const { purpose, instruction } = describeAddingFields(dispute);
  const guide = pointToGuide(chooseGuide(dispute));
  const addAdvice = `To ${purpose}, ${instruction}`;
  const keepAdvice = listProposals(dispute, "take-theirs").length > 0 ? addAdvice : guide;
  const findProposal = (intent: Intent): Proposal | undefined =>
    proposals.find((proposal) => proposal.intent === intent);
  const adviseOn = (proposal: Proposal | undefined): Advice => ({
    advice: proposal && getIntentWords(dispute, proposal).long.advice?.(""),
    command: proposal?.liveChange && planCommands(snapshot, [proposal.liveChange])?.[0],
  });
  if (leftovers[0]?.role === "co-owner") {
    if (findProposal("leave") !== undefined) return adviseOn(findProposal("leave"));
    const canBeCopied = leftovers.every(({ path, owner, otherHolders }) =>
      canBeCopiedIntoFile(snapshot, { path, others: [owner, ...otherHolders] }),
    );
    const copying = canBeCopied ? findProposal("take-theirs") : undefined;
    if (copying === undefined) return composeAdvice(guide);
    const displacedNames = copying.displaced && formatList(copying.displaced.map(formatShortFieldPath));
    return composeAdvice(displacedNames === undefined ? addAdvice : `${addAdvice}, in place of ${displacedNames}`);
  }
  if (leftovers.some(({ outcome }) => outcome !== "stays")) return composeAdvice(...new Set([keepAdvice, guide]));
  if (behavior === "hand" || leftovers[0]?.role === "copy") {
    const { advice, command } = adviseOn(findProposal("keep-mine"));
    return { ...composeAdvice(advice, keepAdvice), command };
  }
  const retirement = planLeftoverRetirement(snapshot, leftovers);
  const retirementAdvice = findProposal("take-over") && adviseRetirement(snapshot, retirement);
  const warnings = describeWithheldFields(dispute, retirement);
  if (retirementAdvice !== undefined)
    return {
      ...composeAdvice(
        ...adviseRollback(dispute),
        retirementAdvice,
        ...warnings,
        findProposal("take-theirs") && keepAdvice,
      ),
      command: retirementAdvice.command,
    };
  return composeAdvice(...warnings, ...new Set([keepAdvice, guide]));
}

function chooseGuide({ leftovers: [first] }: Dispute): GuidePage {
  if (first?.role === "co-owner") return "rules/removes-field";
  return first?.role === "hand" ? "rules/edited-by-hand" : "rules/left-behind";
}

function describeWithheldFields({ leftovers }: Dispute, retirement: Retirement): readonly AdviceText[] {
  const withheld = retirement.withheld.filter(({ path }) =>
    leftovers.some((leftover) => pathsOverlap(leftover.path, path)),
  );
  return [...groupBy(withheld, ({ harm }) => harm)].map(([harm, fields]) =>
    warn(`Removing ${formatFieldPaths(fields)} would ${harm}, so ${pluralize(fields.length, "it stays", "they stay")}`),
  );
}

/**
 * Advises `helm rollback` for fields that a failed upgrade left behind. A rollback is computed against the failed
 * revision and so removes them, but only if it runs before the next upgrade.
 */
function adviseRollback({ snapshot, leftovers: [leftover] }: Dispute): readonly string[] {
  const failedRevision = findFailedRevision(snapshot);
  if (failedRevision === undefined || leftover === undefined || !isInCurrentEntry(snapshot, leftover)) return [];
  return [
    `A helm rollback to revision ${failedRevision.deployedNumber} before this upgrade would undo all of the failed one`,
  ];
}
