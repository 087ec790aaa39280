import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { alternativeCondition, tryAlternative } from "../../../../shared/ownership/refusals/alternativeTrial.ts";
import { describeLikelyApplier, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * It is not known which tool applies this file, so only the conflicts that every likely tool would meet are reported.
 * Neither the live object nor the repository's other files [show the tool](../configure.md#say-who-applies-a-file).
 *
 * If the tool is [only a guess](../configure.md#say-who-applies-a-file), an apply that passes is also tried as
 * `kubectl apply --server-side`. If that would fail, or overwrite a value by force, this is a warning. If the conflict
 * is only about the notation of a value, such as `0.5` for `500m`, the object is only reported as not checked.
 *
 * What to do: click the status bar and choose the tool, or write a comment `# field-manager: NAME` at the top of the
 * document.
 */
export const whoApplies: Rule = {
  code: "who-applies",
  severity: "information",
  check(snapshot, _prediction, report) {
    const { applier, live } = snapshot;
    reportHarmOfAlternative(snapshot, report);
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

/** A manager never conflicts with itself, so a change that passes as the guessed one may fail as another. */
function reportHarmOfAlternative(snapshot: Snapshot, report: (finding: RuleFinding) => void): void {
  const { applier } = snapshot;
  const harm = tryAlternative(snapshot);
  // Many objects of an untouched rendered folder differ in notation. The verdict names the condition for all of them.
  if (harm === undefined || harm.isOnlyNotation || !applier.decided) return;
  const managers = [...new Set(harm.fields.flatMap((field) => field.managers))];
  const ownerNames = formatList([...new Set(managers.map((owner) => getManagerDisplayName(owner, snapshot.names)))], 2);
  const fieldNames = formatList(
    harm.fields.map(({ path }) => formatShortFieldPath(path)),
    2,
  );
  const statement: Pick<RuleFinding, "verdict" | "detail"> =
    harm.kind === "fails"
      ? { verdict: "failsIf", detail: `${alternativeCondition}: ${ownerNames} set ${fieldNames}` }
      : {
          verdict: "possiblyChanges",
          detail: `overwrite ${fieldNames}, which ${ownerNames} set, ${alternativeCondition}`,
        };
  report({
    path: fieldPath("kind"),
    severity: "warning",
    ...statement,
    advice: `Say who applies it, with the comment "# field-manager: kubectl" or "# field-manager: ${applier.manager}"`,
    managers,
  });
}
