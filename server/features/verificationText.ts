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
const max = 20;

export function describeVerification({ outcome, answer, differences }: Verification): VerificationText {
  const told = differences.slice(0, max).map(describeDifference);
  const details = differences.length > max ? [...told, `and ${differences.length - max} more`] : told;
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
  const unforeseen = differences.filter((difference) => !isExpected(difference)).length;
  return unforeseen > 0 ? `Not as expected in ${formatCount(unforeseen, "place")}: ${answer}` : `Not as expected: ${answer}`;
}
