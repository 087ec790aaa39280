/**
 * Keeps a JSON report linear in its findings. A patch grows with the number of fields that it takes over, and each of
 * those fields has that patch. So it is printed once, whatever the size of the report.
 */

import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";

/** Records where a command stands. Returns the place of its first copy if it is a patch that was printed before. */
export type FirstCopyFinder<Place> = (command: AdvisedCommand | undefined, place: Place) => Place | undefined;

export function createFirstCopyFinder<Place>(): FirstCopyFinder<Place> {
  const placesByLine = new Map<string, Place>();
  return (command, place) => {
    if (command?.patch === undefined) return undefined;
    const firstPlace = placesByLine.get(command.line);
    if (firstPlace === undefined) placesByLine.set(command.line, place);
    return firstPlace;
  };
}
