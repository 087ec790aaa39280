import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { describeLikelyApplier } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * It is not known which tool applies this file, so only the conflicts that every likely tool would meet are reported.
 * Neither the live object nor the repository's other files [show the tool](../who-applies.md).
 *
 * What to do: click the status bar and choose the tool, or write a comment `# field-manager: NAME` at the top of the
 * document.
 */
export const whoApplies: Rule = {
  code: "who-applies",
  severity: "information",
  check(snapshot, _prediction, report) {
    const { applier, live } = snapshot;
    if (applier.decided || !applier.ask || live.state !== "live" || live.stale !== undefined) return;
    const candidateManagers = applier.candidates.map(({ manager }) => manager);
    const candidateDescriptions = applier.candidates.map(describeLikelyApplier);
    report({
      path: fieldPath("kind"),
      verdict: "notChecked",
      detail: `choose which tool applies this file (${candidateDescriptions.length === 0 ? applier.evidence : formatList(candidateDescriptions, 2)})`,
      managers: live.live.managedFields.filter(
        (entry) => entry.subresource === "" && candidateManagers.includes(entry.manager),
      ),
    });
  },
};
