/** Words why a deploy command cannot be predicted. No message quotes what may be a secret. */

import type { CommandProblem, DeployCommand } from "../../../shared/deployCommand/command.ts";
import { findRefusedValue } from "../../../shared/deployCommand/flagValues.ts";
import { flagsByAction, mayHoldSecret } from "../../../shared/deployCommand/toolFlags.ts";
import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";

export function findCommandError(command: DeployCommand): string | undefined {
  const { tool, action, unknownFlags, problems, unmodelledFlags } = command;
  const subject = `${tool} ${action}`;
  // An unknown flag comes first, since its value reads as an argument too many.
  const [unknownFlag] = unknownFlags;
  if (unknownFlag !== undefined) {
    const names = flagsByAction[action].map(({ name }) => name);
    const nearest = unknownFlag.startsWith("--") ? findMostSimilarName(unknownFlag.slice(2), names) : undefined;
    const advice =
      nearest === undefined ? "If it is a flag of the check, put it before --" : `Did you mean --${nearest}?`;
    return `unknown flag of ${subject}: ${unknownFlag}. ${advice}`;
  }
  const [problem] = problems;
  if (problem !== undefined) return `${subject} ${describeProblem(problem, command)}`;
  // What Helm refuses is a finding of the release.
  const refused = action === "apply" ? findRefusedValue(tool, command.flags) : undefined;
  if (refused !== undefined) return `${subject} takes ${refused.flag} only with ${refused.expected}`;
  if (unmodelledFlags.length === 0) return undefined;
  const count = unmodelledFlags.length;
  return `${subject} cannot be predicted with ${formatList(unmodelledFlags)}. Remove ${pluralize(count, "it", "them")} to check the rest`;
}

function describeProblem(problem: CommandProblem, { words, flags }: DeployCommand): string {
  switch (problem.kind) {
    case "missingValue":
      return `needs a value for ${problem.flag}`;
    case "invalidValue":
      return `takes only ${problem.choices.join(", ")} for ${problem.flag}`;
    case "unknownValue":
    case "unknownArguments":
      return "has a variable: fill in its value";
    case "extraArgument": {
      // Without quotes, a secret with a space becomes two words.
      const mayBeSecret = flags.some(({ flag }) => mayHoldSecret(flag));
      const text = words[problem.index]?.text ?? "";
      const argument = mayBeSecret || text.includes("://") ? `word ${problem.index + 1} of the command` : `"${text}"`;
      return `has an argument too many: ${argument}. Quote a value with spaces, and give each file its own -f`;
    }
    case "missingRelease":
    case "missingChart":
      return "needs the name of a release, and then a chart";
    case "missingInput":
      return "needs -f PATH or -k FOLDER";
    case "exclusiveFlags":
      return `takes either ${problem.flags.join(" or ")}`;
    case "missingFlag":
      return `takes ${problem.neededBy} only with ${problem.flag}`;
  }
}
