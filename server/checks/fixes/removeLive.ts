import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import type { Leftover } from "../../../shared/ownership/fields/leftovers.ts";
import { formatCount } from "../../../shared/ownership/words.ts";
import { groupAddedFields } from "../rules/ownership/editedByHand.ts";
import { groupLeftBehindFields } from "../rules/removals/leftBehind.ts";
import { planLiveRemoval } from "../rules/retirement/liveRemoval.ts";
import type { FindingToFix, FixProvider } from "./fix.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/**
 * Offers a command that removes live fields that applying the file would never remove: manual additions and leftovers of earlier applies.
 */
export const removeFromLiveObject: FixProvider = {
  id: "remove-live",
  findingCodes: ["edited-by-hand", "left-behind"],
  propose(target) {
    const { snapshot, wantsPreferredOnly } = target;
    const fields = wantsPreferredOnly ? [] : listLeftoversOfFinding(target).filter(({ fate }) => fate === "stays");
    const removal = planLiveRemoval(snapshot, fields);
    if (removal === undefined) return [];
    const { command, step } = removal;
    const composeTitle = (subject: string): string => `Copy command to remove ${subject} from the cluster`;
    const [onlyField, secondField] = step.removed;
    return {
      title:
        onlyField !== undefined && secondField === undefined
          ? fitFieldIntoTitle(onlyField.path, composeTitle)
          : composeTitle(formatCount(step.removed.length, "field")),
      copies: command.line,
      afterCommand: () => step.after,
    };
  },
};

/** All fields of a `left-behind` finding, or of an `edited-by-hand` finding about added fields. */
export function listLeftoversOfFinding({ snapshot, code, path }: FindingToFix): readonly Leftover[] {
  const groups = code === "left-behind" ? groupLeftBehindFields(snapshot) : groupAddedFields(snapshot);
  return groups.find(([first]) => equalPaths(first.path, path)) ?? [];
}
