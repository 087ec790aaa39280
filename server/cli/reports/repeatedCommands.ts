/**
 * Keeps the JSON report linear in its findings. A patch grows with the number of fields that it takes over, and the
 * finding of each of those fields has that patch.
 */

import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";

/** One command is repeated until its copies have this many characters, which only hundreds of findings reach. */
const maxRepeatedLength = 1_000_000;

/** For each command that is not to be printed again, returns the index of its first occurrence. */
export function findRepeatedCommands(
  commands: readonly (AdvisedCommand | undefined)[],
): readonly (number | undefined)[] {
  const usesByLine = new Map<string, { readonly firstIndex: number; readonly count: number }>();
  return commands.map((command, index) => {
    if (command === undefined) return undefined;
    const { firstIndex, count } = usesByLine.get(command.line) ?? { firstIndex: index, count: 0 };
    usesByLine.set(command.line, { firstIndex, count: count + 1 });
    return count * command.line.length > maxRepeatedLength ? firstIndex : undefined;
  });
}
