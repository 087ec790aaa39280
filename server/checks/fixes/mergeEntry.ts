import { has } from "../../../shared/fieldpath/set.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { fitTextIntoTitle } from "../resolutions/titles.ts";
import { planLeftoverRetirement } from "../rules/removals/leftBehind.ts";
import { findHalfRemovedItem, planExclusionRetirement } from "../rules/retirement/conflictAdvice.ts";
import { isAnonymous, planRetirement, type Retirement } from "../rules/retirement/planRetirement.ts";
import { adviseRetirement, nameRetiredDeployers } from "../rules/retirement/retirementText.ts";
import type { FindingToFix, FixProposal, FixProvider } from "./fix.ts";

/**
 * Offers the command that merges an old managedFields entry into the applier's current entry. The old entry belongs to
 * a former deployer or to the applier itself. The command changes no value, but the next apply removes the merged
 * fields that the manifest lacks. The editor shows these fields before it copies the command.
 */
export const mergeManagedFieldsEntry: FixProvider = {
  id: "hand-over",
  findingCodes: ["keeps-field", "invalid-field", "excluded-field"],
  replacedBy: "take-over",
  propose(target) {
    const { snapshot, wantsPreferredOnly, wantsHoverLinksOnly } = target;
    const retirement = wantsPreferredOnly || wantsHoverLinksOnly ? undefined : findRetirement(target);
    return (retirement && proposeRetirement(snapshot, retirement)) ?? [];
  },
};

/**
 * Turns a retirement (a plan to get rid of old managedFields entries) into a fix. Returns undefined if the retirement
 * has no command, or if its command removes values instead of merging entries.
 */
function proposeRetirement(snapshot: Snapshot, retirement: Retirement): FixProposal | undefined {
  const command = adviseRetirement(snapshot, retirement)?.command;
  const { step } = retirement;
  if (command === undefined || step?.method !== "merge") return undefined;
  const deployerNames = nameRetiredDeployers(snapshot, retirement);
  const title =
    deployerNames === undefined
      ? composeMergeTitle(retirement, step.removed.length)
      : fitTextIntoTitle(deployerNames, (names) => `Copy command to take over from ${names}…`);
  return { title, copies: command.line, afterCommand: () => step.after };
}

function composeMergeTitle({ entries }: Retirement, removedCount: number): string {
  const title = "Copy command to merge the old entry";
  if (removedCount > 0) return `${title} (will remove ${formatCount(removedCount, "field")})`;
  return fitTextIntoTitle(
    formatList([...new Set(entries.map(({ manager }) => manager))]),
    (names) => `${title} of ${names}`,
  );
}

function findRetirement({ snapshot, code, path }: FindingToFix): Retirement | undefined {
  switch (code) {
    case "invalid-field": {
      const item = findHalfRemovedItem(snapshot, path);
      return item === undefined || item.role === "hand" ? undefined : planLeftoverRetirement(snapshot, [item]);
    }
    case "excluded-field":
      return planExclusionRetirement(snapshot, path);
    case "keeps-field": {
      const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
      return planRetirement(
        snapshot,
        entries.filter((entry) => isAnonymous(snapshot, entry) && has(entry.fields, path)),
      );
    }
    default:
      return undefined;
  }
}
