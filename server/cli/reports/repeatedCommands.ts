/**
 * Keeps the JSON report linear in its findings. A patch grows with the number of fields that it takes over, and the
 * finding of each of those fields has that patch.
 */

import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";

/** One text is repeated until its copies have this many characters, which only hundreds of findings reach. */
const maxRepeatedLength = 1_000_000;

/** Counts one more copy of a text. If that copy is not to be printed, returns the place of the first one. */
export type RepeatCounter<Place> = (text: string, place: Place) => Place | undefined;

export function createRepeatCounter<Place>(): RepeatCounter<Place> {
  const usesByText = new Map<string, { readonly firstPlace: Place; readonly count: number }>();
  return (text, place) => {
    const { firstPlace, count } = usesByText.get(text) ?? { firstPlace: place, count: 0 };
    usesByText.set(text, { firstPlace, count: count + 1 });
    return count * text.length > maxRepeatedLength ? firstPlace : undefined;
  };
}

/** For each command that is not to be printed again, returns the index of its first occurrence. */
export function findRepeatedCommands(
  commands: readonly (AdvisedCommand | undefined)[],
): readonly (number | undefined)[] {
  const countRepeat = createRepeatCounter<number>();
  return commands.map((command, index) => command && countRepeat(command.line, index));
}
