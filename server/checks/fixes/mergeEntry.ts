import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import { formatCount, formatList } from "../../../shared/ownership/words.ts";
import { groupLeftBehindFields, planLeftoverRetirement } from "../rules/removals/leftBehind.ts";
import { findHalfRemovedItem, planConflictRetirement, planExclusionRetirement } from "../rules/retirement/conflictAdvice.ts";
import { isAnonymous, planRetirement, type Retirement } from "../rules/retirement/planRetirement.ts";
import { adviseRetirement, nameRetiredDeployers } from "../rules/retirement/retirementText.ts";
import type { FindingToFix, FixProvider } from "./fix.ts";
import { fitTextIntoTitle } from "./titles.ts";

/**
 * Offers the command that retires a former deployer, or the applier's own old entry, by merging it into the applier's. No value changes,
 * but the next apply removes the fields that the manifest lacks. The editor shows them before it copies the command.
 */
export const mergeManagedFieldsEntry: FixProvider = {
  id: "hand-over",
  findingCodes: ["self-conflict", "left-behind", "apply-conflict", "keeps-field", "invalid-field", "excluded-field"],
  propose(target) {
    const { snapshot, wantsPreferredOnly, wantsHoverLinksOnly } = target;
    const retirement = wantsPreferredOnly || wantsHoverLinksOnly ? undefined : findRetirement(target);
    const command = retirement && adviseRetirement(snapshot, retirement)?.command;
    const step = retirement?.step;
    if (retirement === undefined || command === undefined || step?.method !== "merge") return [];
    const deployerNames = nameRetiredDeployers(snapshot, retirement);
    const title =
      deployerNames === undefined
        ? composeMergeTitle(retirement, step.removed.length)
        : fitTextIntoTitle(deployerNames, (names) => `Copy command to take over from ${names}…`);
    return { title, copies: command.line, afterCommand: () => step.after, retiresWriter: true };
  },
};

function composeMergeTitle({ entries }: Retirement, removedCount: number): string {
  const title = "Copy command to merge the old entry";
  if (removedCount > 0) return `${title} (will remove ${formatCount(removedCount, "field")})`;
  return fitTextIntoTitle(formatList([...new Set(entries.map(({ manager }) => manager))]), (names) => `${title} of ${names}`);
}

function findRetirement({ snapshot, code, path }: FindingToFix): Retirement | undefined {
  switch (code) {
    case "left-behind": {
      const group = groupLeftBehindFields(snapshot).find(([first]) => equalPaths(first.path, path));
      return group?.[0].fate === "adopted" ? undefined : group && planLeftoverRetirement(snapshot, group);
    }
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
    default: {
      const conflict = findContestedField(snapshot, path)?.conflict;
      return conflict && planConflictRetirement(snapshot, conflict);
    }
  }
}
