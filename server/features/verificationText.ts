/** Formats a dry-run verification for the editor and the CLI: a summary line, then one line per difference. */
import { type Difference, describeDifference, isExpected, type Verification } from "../../shared/ownership/verification.ts";
import { capitalize, formatCount } from "../../shared/ownership/words.ts";

export interface VerificationText {
  /** For example "As expected, the cluster would accept it". */
  readonly summary: string;
  /** One complete sentence per difference. */
  readonly details: readonly string[];
}

/** The maximum number of differences listed individually. */
const maxDifferences = 20;

export function describeVerification({ outcome, answer, differences }: Verification): VerificationText {
  const listed = differences.slice(0, maxDifferences).map(describeDifference);
  const details = differences.length > maxDifferences ? [...listed, `and ${differences.length - maxDifferences} more`] : listed;
  return {
    summary: summarizeVerification(outcome, describeAnswer(answer), differences),
    details: outcome === "decided" && answer.kind === "refused" ? [] : details,
  };
}

function describeAnswer(answer: Verification["answer"]): string {
  return answer.kind === "refused" ? `the cluster would refuse it: ${answer.message}` : "the cluster would accept it";
}

function summarizeVerification(outcome: Verification["outcome"], answer: string, differences: readonly Difference[]): string {
  if (outcome === "decided") return capitalize(answer);
  if (outcome === "agrees") {
    const filled = differences.filter(({ cause }) => cause === "defaulted" || cause === "admitted" || cause === "filledIn").length;
    return filled === 0 ? `As expected, ${answer}` : `As expected, ${answer} and fill in ${formatCount(filled, "field")}`;
  }
  const unexpected = differences.filter((difference) => !isExpected(difference)).length;
  return unexpected > 0 ? `Not as expected in ${formatCount(unexpected, "place")}: ${answer}` : `Not as expected: ${answer}`;
}
