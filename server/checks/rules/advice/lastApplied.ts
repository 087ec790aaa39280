/**
 * Builds the command that edits kubectl's last-applied annotation, so that the next client-side apply leaves some
 * fields alone.
 * Invariant: a finding's command covers all such fields of its object, because the user copies only one command. Each
 * command is safe to run twice.
 */

import { lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { LiveObjectEffect } from "../../../../shared/ownership/model/commandEffect.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { readLastAppliedObject } from "../../../../shared/ownership/owners/owners.ts";
import {
  areAllAutomaticWriters,
  hasDeployedManifest,
  isManualEdit,
} from "../../../../shared/ownership/owners/roles.ts";
import { listOverwrittenFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { findDroppedFields, type RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { holdsOwnPart } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { lastAppliedPinsResourceVersion } from "../../../../shared/ownership/refusals/validation/stateRefusals.ts";
import { createMergeKeyTests, createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { buildKubectlPipeline } from "./tool.ts";

/** What `buildLastAppliedRemoval` does, for use in advice. */
export const lastAppliedRemovalInstruction = "make kubectl forget that it set this field";

/**
 * Builds the command that removes `paths` from the last-applied annotation, along with the other fields that the file
 * leaves to other managers.
 *
 * The command reads no file, so it may run before or after the edit. Where the edits of a whole apply are known,
 * `composeSetLastApplied` may find a shorter one.
 */
export function buildLastAppliedRemoval(
  snapshot: Snapshot,
  ...paths: readonly FieldPath[]
): AdvisedCommand | undefined {
  return buildExactRemoval(snapshot, [...listFieldsForOwners(snapshot), ...paths]);
}

/** Like `buildLastAppliedRemoval`, but for these paths alone. */
export function buildExactRemoval(snapshot: Snapshot, paths: readonly FieldPath[]): AdvisedCommand | undefined {
  const patchArgs = buildPatchArguments(snapshot, paths);
  const annotation = `${printJson(withoutFields(readLastApplied(snapshot), paths, snapshot.kind.type))}\n`;
  const command =
    patchArgs &&
    buildKubectlPipeline(snapshot, "edit the last-applied annotation", toLastAppliedEffect(annotation), (resource) => [
      ["apply", "view-last-applied", resource],
      ["patch", "--local", "-f-", ...patchArgs, "-ojson"],
      ["apply", "set-last-applied", "-f-"],
    ]);
  return command && { ...command, forgottenPaths: paths };
}

/** Words the purpose of a command that takes these fields out of the last-applied annotation. */
export function describeForgetting(paths: readonly FieldPath[]): string {
  const names = [...new Set(paths.map((path) => formatShortFieldPath(path)))];
  return `make kubectl forget that it set ${names.length > 2 ? `${names.length} fields` : formatList(names)}`;
}

/** The effect of setting the last-applied annotation, or of removing it with null. */
export function toLastAppliedEffect(annotation: string | null): LiveObjectEffect {
  return {
    kind: "mergePatch",
    patch: withValueAtKeyPath(new Map(), ["metadata", "annotations", lastAppliedAnnotation], annotation),
  };
}

/**
 * Like `buildLastAppliedRemoval`, but marks the command as one that must run before the next apply, which would
 * otherwise do harm or fail.
 */
export function buildOverdueRemoval(snapshot: Snapshot, ...paths: readonly FieldPath[]): AdvisedCommand | undefined {
  const command = buildLastAppliedRemoval(snapshot, ...paths);
  return command && { ...command, runsFirst: true };
}

/**
 * Whether the last-applied annotation has the field, and taking it out keeps nothing that the user has removed. kubectl
 * forgets a field only as a whole, so their own lines, keys or items in it would stay unnoticed.
 */
export function canForgetField(snapshot: Snapshot, path: FieldPath): boolean {
  const { applier, kind } = snapshot;
  if (!applier.decided || applier.with !== "client-side") return false;
  if (valueAtPath(readLastApplied(snapshot), path, kind.type) === undefined) return false;
  return !findRowsOf(snapshot, [{ path }]).some((row) => row.written === undefined && holdsOwnPart(snapshot, row));
}

/**
 * Whether a client-side apply would delete a field only because the last-applied annotation has it, although
 * controllers or other programs now own every part of the field.
 */
export function isLeftToOwner(snapshot: Snapshot, { path, others }: Pick<RemovedField, "path" | "others">): boolean {
  // Ignore owners that are former deployers. They own the field only because this manifest once had it, so removing the
  // field from the manifest must still delete it.
  const programs = others.filter((entry) => !hasDeployedManifest(snapshot, entry));
  const isTakenOver = (at: FieldPath, value: Value | undefined): boolean => {
    if (isMap(value) && value.size > 0)
      return [...value].every(([name, child]) => isTakenOver([...at, field(name)], child));
    return (
      value !== undefined &&
      !(isList(value) && value.length > 0) &&
      programs.some(({ fields }) => hasAtOrBelow(fields, at))
    );
  };
  if (path.at(-1)?.kind !== "field" || isManualEdit(snapshot, others) || !canForgetField(snapshot, path)) return false;
  return isTakenOver(path, valueAtPath(readLastApplied(snapshot), path, snapshot.kind.type));
}

/**
 * Lists the fields to remove from the last-applied annotation: those that the file has left to other managers, and
 * those that the user is advised to leave. Including the latter is harmless while the file still has them.
 *
 * A removed field that still has its last applied value is left out. Others only share it, so its removal may be an
 * edit that the user wants to arrive.
 */
export const listFieldsForOwners: (snapshot: Snapshot) => readonly FieldPath[] = memoize((snapshot) => {
  const overwritten = listOverwrittenFields(snapshot)
    .filter(({ managers }) => areAllAutomaticWriters(snapshot, managers))
    .map(({ path, managers }) => ({ path, others: managers }));
  const taken = findDroppedFields(snapshot).removed.filter(
    ({ path, live }) => !equalValues(valueAtPath(readLastApplied(snapshot), path, snapshot.kind.type) ?? null, live),
  );
  const fields = [...taken, ...overwritten].filter((candidate) => isLeftToOwner(snapshot, candidate));
  const paths = fields.map(({ path }) => path);
  if (lastAppliedPinsResourceVersion(snapshot)) paths.push(fieldPath("metadata", "resourceVersion"));
  return paths;
});

function readLastApplied({ live }: Snapshot): Value {
  return (live.state === "live" ? readLastAppliedObject(live.live) : undefined) ?? null;
}

function buildPatchArguments(snapshot: Snapshot, fieldPaths: readonly FieldPath[]): readonly string[] | undefined {
  const lastApplied = readLastApplied(snapshot);
  const { type } = snapshot.kind;
  // Also remove parents that become empty. If such a parent stayed in the annotation while the file lacks it, the next
  // apply would delete it, including the keys that other managers have added.
  const remaining = withoutFields(lastApplied, fieldPaths, type);
  const outermostPaths = fieldPaths.map((path) =>
    path.slice(0, findExistingPathPrefix(remaining, path, type).length + 1),
  );
  const paths = [...new Map(outermostPaths.map((path) => [printPath(path), path]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, path]) => path);
  const keyPaths = paths.map((path) => toKeyPath(lastApplied, path, type) ?? []);
  if (paths.length === 0 || keyPaths.some(({ length }) => length === 0)) return undefined;
  if (keyPaths.flat().every((key) => typeof key === "string"))
    return [
      "--type=merge",
      "-p",
      printJson(keyPaths.reduce<Value>((patch, keys) => withValueAtKeyPath(patch, keys, null), new Map())),
    ];
  const operations = keyPaths.flatMap((keys, index) => {
    const tests = createMergeKeyTests(lastApplied, paths[index] ?? [], keys);
    // Add the key before removing it, because a JSON patch `remove` fails on a missing key and the command must be safe
    // to run twice.
    const addition = typeof keys.at(-1) === "string" ? [createPatchOperation("add", keys, "")] : [];
    return [...tests, ...addition, createPatchOperation("remove", keys)];
  });
  return ["--type=json", "-p", printJson(operations)];
}
