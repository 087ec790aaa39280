/** Turns the steps of proposals into commands and arguments, and into the snapshot that the next apply starts from. */

import { type FieldPath, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { toServerSideApplier } from "../../../shared/ownership/consequences/migration.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getServerSideOptionName, serverSideFlag } from "../../../shared/ownership/prediction/clientSideApply.ts";
import { assumeCompleteManifest, isPartialManifest } from "../../../shared/ownership/prediction/completeness.ts";
import { findBase } from "../../../shared/ownership/prediction/history/base.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { buildExactRemoval, listFieldsForOwners } from "../rules/advice/lastApplied.ts";
import { getForceFlags, getForceOption } from "../rules/advice/tool.ts";
import { findCommandHarm } from "../rules/commands/harm.ts";
import { isLiveObjectEffect, simulateCommand } from "../rules/commands/simulateCommand.ts";
import { planDisowning, planFreeing } from "../rules/retirement/disownFields.ts";
import { planFieldExchange } from "../rules/retirement/fieldExchange.ts";
import { planLiveRemoval } from "../rules/retirement/liveRemoval.ts";
import { planMapReplacement } from "../rules/retirement/mapReplacement.ts";
import { planRetirement } from "../rules/retirement/planRetirement.ts";
import { adviseRetirement } from "../rules/retirement/retirementText.ts";
import { planKeyRestoration } from "../rules/validity/changedKeys.ts";
import type { ApplyOption, DisputeChoice, LiveChange } from "./model.ts";
import { planKeepingObject } from "./secretPlaceholders.ts";

/**
 * Builds the kubectl commands for these changes to the live object. Changes of one kind share a command, except
 * `restore-key` and `replace-map`. Undefined if any command cannot be built.
 */
export function planCommands(
  snapshot: Snapshot,
  changes: readonly LiveChange[],
  openPaths?: readonly FieldPath[],
): readonly AdvisedCommand[] | undefined {
  const commands: AdvisedCommand[] = [];
  let current = snapshot;
  for (const plan of listPlanners(changes, openPaths)) {
    // A patch tests the entries that it edits, so it is planned against the result of the commands before it.
    current = withCommands(current, commands.slice(-1)) ?? current;
    const command = plan(current);
    if (command === undefined) return undefined;
    commands.push(command);
  }
  return commands;
}

type Planner = (snapshot: Snapshot) => AdvisedCommand | undefined;

/** The patches of managedFields come first, since they test `generation`, which a change of a value increments. */
function listPlanners(changes: readonly LiveChange[], openPaths: readonly FieldPath[] | undefined): readonly Planner[] {
  const freedPaths = changes.flatMap((change) => (change.kind === "free" ? [change.path] : []));
  const entries = changes.flatMap((change) => (change.kind === "retire" ? change.entries : []));
  const disownedPaths = changes.flatMap((change) => (change.kind === "disown" ? [change.path] : []));
  const forgettings = changes.filter((change) => change.kind === "forget");
  const leftovers = changes.flatMap((change) => (change.kind === "remove" ? change.leftovers : []));
  const exchangedPaths = changes.flatMap((change) => (change.kind === "exchange" ? [change.path] : []));
  const planners: Planner[] = [];
  if (freedPaths.length > 0) planners.push((snapshot) => planFreeing(snapshot, freedPaths, openPaths));
  if (disownedPaths.length > 0) planners.push((snapshot) => planDisowning(snapshot, disownedPaths, () => true));
  if (entries.length > 0)
    planners.push((snapshot) => adviseRetirement(snapshot, planRetirement(snapshot, entries))?.command);
  for (const change of changes) {
    if (change.kind === "restore-key") planners.push((snapshot) => planKeyRestoration(snapshot, change.path));
    if (change.kind === "replace-map") planners.push((snapshot) => planMapReplacement(snapshot, change.path));
  }
  if (exchangedPaths.length > 0) planners.push((snapshot) => planFieldExchange(snapshot, exchangedPaths));
  if (leftovers.length > 0) planners.push((snapshot) => planLiveRemoval(snapshot, leftovers));
  if (changes.some(({ kind }) => kind === "keep-object")) planners.push(planKeepingObject);
  if (forgettings.length > 0) planners.push((snapshot) => planForgetting(snapshot, forgettings));
  return planners;
}

function planForgetting(
  snapshot: Snapshot,
  changes: readonly Extract<LiveChange, { kind: "forget" }>[],
): AdvisedCommand | undefined {
  const exceptions = changes.flatMap(({ except = [] }) => except);
  const leftPaths = listFieldsForOwners(snapshot).filter(
    (path) => !exceptions.some((other) => pathsOverlap(other, path)),
  );
  return buildExactRemoval(snapshot, [...leftPaths, ...changes.flatMap(({ paths }) => paths)]);
}

/** The snapshot after the commands have run. Undefined if the API server would refuse a command. */
export function withCommands(edited: Snapshot, commands: readonly AdvisedCommand[]): Snapshot | undefined {
  let snapshot = edited;
  for (const { effect } of commands) {
    const after = isLiveObjectEffect(effect) ? simulateCommand(snapshot, effect) : undefined;
    if (after === undefined) return undefined;
    // After taking over another entry's fields, the applier's entry owns more fields than the file has. That normally
    // suggests a partial manifest, so mark the manifest as complete explicitly.
    snapshot = isPartialManifest(edited) ? after : assumeCompleteManifest(after);
  }
  return snapshot;
}

/** Describes the first harm that the commands would do, each to the object as the earlier ones leave it. */
export function findHarmOfCommands(snapshot: Snapshot, commands: readonly AdvisedCommand[]): string | undefined {
  const [first, ...later] = commands;
  if (first === undefined) return undefined;
  const harm = findCommandHarm(first.effect, snapshot);
  if (harm !== undefined || later.length === 0) return harm;
  return findHarmOfCommands(withCommands(snapshot, [first]) ?? snapshot, later);
}

const getSnapshotsByOptions = memoize((_snapshot: Snapshot) => new Map<string, Snapshot>());

/** Returns the same snapshot for the same options, so that the trials of several fields share its prediction. */
export function withApplyOptions(snapshot: Snapshot, options: readonly ApplyOption[]): Snapshot {
  if (options.length === 0 || !snapshot.applier.decided) return snapshot;
  let applier = snapshot.applier;
  for (const option of options) {
    if (option.kind === "server-side") applier = toServerSideApplier(applier);
    if (option.kind === "field-manager") applier = { ...applier, manager: option.manager };
  }
  const isForced = applier.with === "server-side" && options.some(({ kind }) => kind === "force");
  return getOrCompute(getSnapshotsByOptions(snapshot), JSON.stringify(options), () => ({
    ...snapshot,
    applier: isForced ? { ...applier, force: true } : applier,
  }));
}

export interface OptionText {
  /** The option in the words of the deployer. */
  readonly text: string;
  /** Follows the step that names the option, such as "in place of your value for tag". */
  readonly remark?: string | undefined;
  /** What to add to the command line. Empty if the tool takes the option elsewhere. */
  readonly arguments: readonly string[];
  /** Whether every later apply needs it too. */
  readonly isPermanent: boolean;
  /** Set if the edits do not work without it. It forces nothing, and so need not wait for open conflicts. */
  readonly enablesEdits?: "postRenderer" | "values";
  /** Set if the option is listed beside the applies of other units, which must not get it. */
  readonly unitName?: string;
}

/**
 * Words one option of the apply. `options` are all options of that apply, since the way to force depends on whether it
 * is server-side.
 */
export function describeOption(snapshot: Snapshot, option: ApplyOption, options: readonly ApplyOption[]): OptionText {
  switch (option.kind) {
    case "force": {
      const forced = withApplyOptions(
        snapshot,
        options.filter(({ kind }) => kind === "server-side"),
      );
      return { text: getForceOption(forced) ?? "force", arguments: getForceFlags(forced), isPermanent: false };
    }
    case "server-side": {
      const text = getServerSideOptionName(snapshot);
      return { text, arguments: text.startsWith(serverSideFlag) ? [text] : [], isPermanent: true };
    }
    case "undo-drift":
      return { text: snapshot.policy?.advice?.undoDrift?.command ?? "", arguments: [], isPermanent: false };
    case "post-renderer": {
      const flags = snapshot.renderFacts?.unpassedPatches?.flags ?? [];
      return { text: flags.join(" "), arguments: flags, isPermanent: true, enablesEdits: "postRenderer" };
    }
    case "field-manager": {
      const flag = `--field-manager=${option.manager}`;
      return { text: flag, arguments: [flag], isPermanent: true };
    }
  }
}

/** The snapshot after a command has changed the live object. */
export function replaceLiveObject(snapshot: Snapshot, change: Partial<LiveObject>): Snapshot {
  const { live } = snapshot;
  return live.state === "live" ? { ...snapshot, live: { ...live, live: { ...live.live, ...change } } } : snapshot;
}

/**
 * The live changes of one object's choices. If kubectl must forget a field, it also forgets those that Take theirs
 * unsets: they would keep their parent in the annotation, and the apply would delete that with all that is left in it.
 * It must remember those that Keep mine deletes.
 */
export function listLiveChanges(choices: readonly DisputeChoice[]): readonly LiveChange[] {
  const changes = choices.flatMap(({ proposal }) => proposal.liveChange ?? []);
  if (!changes.some(({ kind }) => kind === "forget")) return changes;
  const paths = choices.flatMap(({ dispute: { snapshot, field }, proposal }) => {
    const wasApplied = valueAtPath(findBase(snapshot).record, field.path, snapshot.kind.type) !== undefined;
    const isUnset = proposal.intent === "take-theirs" && proposal.leaving === "removal";
    return wasApplied && isUnset && field.path.at(-1)?.kind === "field" ? [field.path] : [];
  });
  const except = choices.flatMap(({ dispute, proposal }) =>
    proposal.intent === "keep-mine" ? dispute.leftovers.map(({ path }) => path) : [],
  );
  return [...changes, { kind: "forget", paths, except }];
}
