/**
 * Keeps the JSON of `resolve` linear in its fields. A choice that takes over or forces a whole object has the same
 * patch and the same consequences in each of the object's fields, and both grow with the number of those fields.
 */

import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { RepeatCounter } from "../reports/repeatedCommands.ts";
import type { JsonResolution, JsonStep } from "./resolutionJson.ts";

/**
 * Replaces what was repeated too often by the path of its first copy. `path` is the resolution's own, from the root of
 * the report.
 */
export function referToFirstCopies(
  resolution: JsonResolution,
  path: KeyPath,
  countRepeat: RepeatCounter<KeyPath>,
): object {
  const shortenStep = (step: JsonStep, index: number): object => {
    const commandAt =
      step.kind === "command" ? countRepeat(step.command, [...path, "steps", index, "command"]) : undefined;
    return commandAt === undefined ? step : { ...step, command: undefined, commandAt };
  };
  const consequencesAt = countRepeat(JSON.stringify(resolution.consequences), [...path, "consequences"]);
  return {
    ...resolution,
    steps: resolution.steps.map(shortenStep),
    ...(consequencesAt && { consequences: undefined, consequencesAt }),
  };
}
