/**
 * The steps that are left once the edits of the chosen resolutions are saved, for `resolve`, the review and the status
 * item. Invariant: each kind of command is one step, whatever the number of objects.
 */

import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { listStepsBeforeCommands } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { capitalize, formatCount, formatList } from "../../../../shared/util/text.ts";
import { describeForgetting } from "../../../checks/fixes/public.ts";
import { describeOptionStep, type PlannedCommand, planRemainingCommands } from "../../../checks/resolutions/public.ts";
import type { Preview } from "../../types/resolutions.ts";

export type RemainingStep =
  | { readonly kind: "prerequisite"; readonly text: string }
  | CommandStep
  | { readonly kind: "apply"; readonly text: string };

export interface CommandStep {
  readonly kind: "command";
  /** Follows "To": "make 3 kept fields yours again". */
  readonly purpose: string;
  /** Such as "Deployment web and ConfigMap web-config". Empty if the commands change no object. */
  readonly objects: string;
  readonly commands: readonly PlannedCommand[];
  /** Undefined until the files of the patches are written. */
  readonly lines: readonly string[] | undefined;
}

const maxNamedObjects = 5;

/** `written` has the lines of the commands, in the same order. The last step is always the apply. */
export function listRemainingSteps(
  { commands, options }: Pick<Preview, "commands" | "options">,
  written: readonly { readonly line: string }[],
): readonly RemainingStep[] {
  const linesByCommand = new Map(
    commands.map((command, index) => [command, written[index]?.line ?? (command.patch ? undefined : command.line)]),
  );
  const toStep = (group: readonly PlannedCommand[]): CommandStep => {
    const lines = group.map((command) => linesByCommand.get(command));
    const names = group.flatMap(({ objects = [] }) => objects.map(({ kind, name }) => `${kind} ${name}`));
    return {
      kind: "command",
      purpose: describePurpose(group),
      objects: formatList([...new Set(names)], maxNamedObjects),
      commands: group,
      lines: lines.every((line) => line !== undefined) ? lines : undefined,
    };
  };
  return [
    ...listStepsBeforeCommands(commands).map((text): RemainingStep => ({ kind: "prerequisite", text })),
    ...groupByKind(commands).map(toStep),
    { kind: "apply", text: capitalize(options.map(describeOptionStep).join(", and ") || "apply as usual") },
  ];
}

/** The number of steps before the apply that these objects need without any further choice. */
export function countRemainingSteps(snapshots: readonly Snapshot[]): number {
  return groupByKind(snapshots.flatMap(planRemainingCommands)).length;
}

/** The kinds that one object's patch joins are one step for all objects. */
function groupByKind(commands: readonly PlannedCommand[]): readonly (readonly PlannedCommand[])[] {
  const joinedKinds = new Set(commands.flatMap(({ parts = [] }) => parts.map(getKind)));
  const isJoined = (command: PlannedCommand): boolean =>
    command.parts !== undefined || joinedKinds.has(getKind(command));
  return [...groupBy(commands, (command) => (isJoined(command) ? undefined : getKind(command))).values()];
}

function getKind({ freedPaths, forgottenPaths, purpose }: PlannedCommand): string {
  return (freedPaths && "freeing") ?? (forgottenPaths && "forgetting") ?? purpose;
}

function describePurpose(commands: readonly PlannedCommand[]): string {
  const parts = commands.flatMap((command) => command.parts ?? command);
  const purposes = [...groupBy(parts, getKind).values()].map((group) => {
    const [{ freedPaths, forgottenPaths, purpose }] = group;
    if (freedPaths !== undefined) return `make ${formatCount(countFreedFields(group), "kept field")} yours again`;
    return forgottenPaths === undefined
      ? purpose
      : describeForgetting(group.flatMap((one) => one.forgottenPaths ?? []));
  });
  return formatList(purposes, purposes.length);
}

/** A list or map that goes with its fields does not count itself. */
function countFreedFields(commands: readonly PlannedCommand[]): number {
  return commands.flatMap(({ freedPaths = [] }) =>
    freedPaths.filter((path) => !freedPaths.some((other) => other.length > path.length && isAtOrBelow(other, path))),
  ).length;
}
