/**
 * Plans all commands that one object needs before its apply. Invariant: they follow from its files, its live object and
 * the choices at hand, so they are the same after any mix of earlier runs, quick fixes and edits by hand.
 */

import { type FieldPath, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import type { AdvisedCommand, Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { checkSnapshot } from "./checkSnapshot.ts";
import { joinPatches } from "./joinPatches.ts";
import { listKeptPaths } from "./keptHotfix.ts";
import type { DisputeChoice, LiveChange, PlannedCommand } from "./model.ts";
import type { SimulationFailure } from "./simulation.ts";
import { findHarmOfCommands, listLiveChanges, planCommands, withCommands } from "./steps.ts";

export interface CommandRequest {
  readonly snapshot: Snapshot;
  /** The snapshot with the edits of the choices. */
  readonly edited: Snapshot;
  readonly choices: readonly DisputeChoice[];
  /** The commands of the steps on top of which the choices are made. */
  readonly earlier: readonly AdvisedCommand[];
  /** The object's disputed fields without a choice. */
  readonly openPaths: readonly FieldPath[];
  /**
   * `required`: only what the choices need for the next apply. `choices`: also what makes the fields that they keep the
   * user's again. `all`: also what is left to do without any choice.
   */
  readonly extent: "required" | "choices" | "all";
}

export interface ObjectCommands {
  readonly commands: readonly PlannedCommand[];
  /** The edited snapshot after the commands that the next apply needs. */
  readonly commanded: Snapshot;
  /** The same after all commands, if one frees kept fields. */
  readonly freed?: Snapshot;
}

export function planObjectCommands(request: CommandRequest): ObjectCommands | SimulationFailure {
  const { snapshot, edited, choices, earlier, openPaths, extent } = request;
  const overdue = extent === "all" ? listOverdueFindings(withCommands(edited, earlier) ?? edited) : [];
  // The command of a disputed field belongs to one of its choices.
  const first = [...earlier, ...overdue.flatMap(({ command, isDisputed }) => (isDisputed ? [] : (command ?? [])))];
  const start = withCommands(snapshot, first) ?? snapshot;
  const changes = listLiveChanges(choices);
  const own = planCommands(start, changes);
  const required = own && joinPatches(snapshot, [...first, ...own], openPaths);
  const commanded = required && withCommands(edited, required);
  if (own === undefined || required === undefined || commanded === undefined)
    return { failure: "no command was found that the API server accepts" };
  const harm = findHarmOfCommands(start, own);
  if (harm !== undefined) return { failure: `its command would ${harm}` };

  const freeings = listFreeings(request);
  const freeing = freeings.length === 0 ? undefined : planCommands(start, [...freeings, ...changes], openPaths);
  const commands = freeing && joinPatches(snapshot, [...first, ...freeing], openPaths);
  const freed = commands && withCommands(edited, commands);
  if (commands === undefined || freed === undefined || findHarmOfCommands(edited, commands) !== undefined)
    return { commands: required, commanded };
  const isOptional = required.length === 0;
  return { commands: commands.map((command) => (isOptional ? { ...command, isOptional } : command)), commanded, freed };
}

function listFreeings({ edited, choices, openPaths, extent }: CommandRequest): readonly LiveChange[] {
  const chosenPaths = choices.flatMap(({ proposal: { intent, writes = [] } }) =>
    intent === "keep-mine" ? [] : writes.map(({ path }) => path),
  );
  if (extent === "required" || (extent === "choices" && chosenPaths.length === 0)) return [];
  return listKeptPaths(edited, chosenPaths)
    .filter((path) => !openPaths.some((open) => pathsOverlap(open, path)))
    .map((path) => ({ kind: "free", path }));
}

/** The warnings of a harm that the apply does unless their command runs first. */
function listOverdueFindings(snapshot: Snapshot): readonly Finding[] {
  return checkSnapshot(snapshot).filter(({ severity, command }) => severity === "warning" && command?.runsFirst);
}

/** The commands that are left for an object before any choice is made, with those of a recommended one. Memoized. */
export const planRemainingCommands: (snapshot: Snapshot) => readonly PlannedCommand[] = memoize((snapshot) => {
  const openPaths = checkSnapshot(snapshot).flatMap(({ isDisputed, fields, path }) =>
    isDisputed ? (fields ?? [path]) : [],
  );
  const earlier = listOverdueFindings(snapshot).flatMap(({ command, contested }) =>
    command && contested?.offers.some(({ intent, isRecommended }) => intent === "leave" && isRecommended)
      ? command
      : [],
  );
  const planned = planObjectCommands({ snapshot, edited: snapshot, choices: [], earlier, openPaths, extent: "all" });
  return "failure" in planned ? [] : planned.commands;
});
