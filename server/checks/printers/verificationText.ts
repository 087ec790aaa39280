/** Formats a dry-run verification for the editor and the CLI: a summary line, then one line per difference. */
import {
  type DryRunDifference,
  type DryRunVerification,
  describeDryRunDifference,
  isExpectedDryRunDifference,
} from "../../../shared/ownership/prediction/verification.ts";
import { capitalize, formatCount } from "../../../shared/util/text.ts";

/** The maximum number of differences listed individually. */
const maxDifferences = 20;

/**
 * `summary` is one line, such as "As expected, the cluster would accept it". `details` has one complete sentence per
 * difference.
 */
export function describeDryRunVerification({ outcome, answer, differences }: DryRunVerification): {
  summary: string;
  details: readonly string[];
} {
  const differenceLines = differences.slice(0, maxDifferences).map(describeDryRunDifference);
  const details =
    differences.length > maxDifferences
      ? [...differenceLines, `and ${differences.length - maxDifferences} more`]
      : differenceLines;
  const answerText =
    answer.kind === "refused" ? `the cluster would refuse it: ${answer.message}` : "the cluster would accept it";
  const warningCount = (answer.kind === "accepted" && answer.warnings?.length) || 0;
  const warningText = warningCount === 0 ? "" : `, with ${formatCount(warningCount, "warning")}`;
  return {
    summary: summarizeVerification(outcome, answerText, differences) + warningText,
    details: outcome === "decided" && answer.kind === "refused" ? [] : details,
  };
}

function summarizeVerification(
  outcome: DryRunVerification["outcome"],
  answerText: string,
  differences: readonly DryRunDifference[],
): string {
  if (outcome === "decided") return capitalize(answerText);
  if (outcome === "agrees") {
    const serverFilledCount = differences.filter(
      ({ cause }) => cause === "defaulted" || cause === "admitted" || cause === "filledIn",
    ).length;
    return serverFilledCount === 0
      ? `As expected, ${answerText}`
      : `As expected, ${answerText} and fill in ${formatCount(serverFilledCount, "field")}`;
  }
  const unexpectedCount = differences.filter((difference) => !isExpectedDryRunDifference(difference)).length;
  return unexpectedCount > 0
    ? `Not as expected in ${formatCount(unexpectedCount, "place")}: ${answerText}`
    : `Not as expected: ${answerText}`;
}
