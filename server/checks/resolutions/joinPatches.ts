/**
 * Joins the patches of one object into one. Each patch tests what the one before it leaves, so separate ones would work
 * in one order only, and one of them could be skipped.
 */

import { serializeManagerIdentity } from "../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalSets } from "../../../shared/fieldpath/set.ts";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { type AdvisedCommand, listStepsBeforeCommands } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { buildPatchCommand, toKubectlObjectTarget } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { formatList } from "../../../shared/util/text.ts";
import { buildEntryPatch, type EntryChange, type ReversiblePatch } from "../rules/retirement/patches.ts";
import type { PlannedCommand } from "./model.ts";
import { withCommands } from "./steps.ts";

/** The commands stay apart if no single patch can be built, as when it would be too long for a command line. */
export function joinPatches(
  snapshot: Snapshot,
  commands: readonly AdvisedCommand[],
  openPaths: readonly FieldPath[],
): readonly PlannedCommand[] {
  const patches = commands.filter(({ effect }) => effect.kind === "jsonPatch");
  const target = patches.length < 2 ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return commands;
  const valuePatches = patches.filter((command) => !editsEntries(command));
  const ofEntries = joinEntryPatches(snapshot, patches.filter(editsEntries), openPaths);
  if (ofEntries === undefined) return commands;
  const [manager] = patches.flatMap(({ effect }) => (effect.kind === "jsonPatch" && effect.manager) || []);
  const purposes = [...new Set(patches.map(({ purpose }) => purpose))];
  const command = buildPatchCommand(
    manager === undefined ? target : { ...target, manager },
    formatList(purposes, purposes.length),
    [...ofEntries.operations, ...valuePatches.flatMap(listOperations)],
    // The undo of the entries tests `generation`, which a change of a value increments.
    valuePatches.length === 0 ? ofEntries.undoOperations : joinUndoOperations(valuePatches),
  );
  if (command === undefined || withCommands(snapshot, [command]) === undefined) return commands;
  const prerequisites = listStepsBeforeCommands(patches);
  const freedPaths = patches.flatMap((patch) => patch.freedPaths ?? []);
  const joined = { ...command, prerequisites, parts: patches, ...(freedPaths.length > 0 && { freedPaths }) };
  return [joined, ...commands.filter((other) => !patches.includes(other))];
}

function listOperations({ effect }: AdvisedCommand): readonly Value[] {
  return effect.kind === "jsonPatch" ? effect.operations : [];
}

function editsEntries(command: AdvisedCommand): boolean {
  return listOperations(command).some((operation) =>
    stringAt(operation, "path")?.startsWith("/metadata/managedFields/"),
  );
}

function joinEntryPatches(
  snapshot: Snapshot,
  patches: readonly AdvisedCommand[],
  openPaths: readonly FieldPath[],
): ReversiblePatch | undefined {
  const [before, after] = [snapshot.live, withCommands(snapshot, patches)?.live];
  if (before.state !== "live" || after?.state !== "live") return undefined;
  const changes = listEntryChanges(before.live.managedFields, after.live.managedFields);
  return buildEntryPatch(snapshot, before.live, changes, openPaths);
}

function listEntryChanges(
  entries: readonly ManagedFieldsEntry[],
  entriesAfter: readonly ManagedFieldsEntry[],
): readonly EntryChange[] {
  const findIn = (others: readonly ManagedFieldsEntry[], entry: ManagedFieldsEntry): ManagedFieldsEntry | undefined =>
    others.find((other) => serializeManagerIdentity(other) === serializeManagerIdentity(entry));
  return [
    ...entries.flatMap((before): EntryChange | [] => {
      const after = findIn(entriesAfter, before);
      if (after === undefined) return { kind: "remove", before };
      return equalSets(before.fields, after.fields) ? [] : { kind: "replace", before, after };
    }),
    ...entriesAfter.flatMap((after): EntryChange | [] => (findIn(entries, after) ? [] : { kind: "add", after })),
  ];
}

function joinUndoOperations(patches: readonly AdvisedCommand[]): readonly Value[] | undefined {
  const bodies = patches.toReversed().map(({ patch }) => patch?.undoBody);
  return bodies.every((body) => body !== undefined)
    ? bodies.flatMap((body) => listAt(parseJson(body).value))
    : undefined;
}
