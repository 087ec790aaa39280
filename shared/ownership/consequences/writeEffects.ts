/** What a write means for the managers whose fields it changes. */

import { extractAppliedConfiguration } from "../../apply/extractApplied.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "../../apply/model.ts";
import { predictApply } from "../../apply/predictApply.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { type FieldPath, pathsOverlap } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { groupBy } from "../../util/collections.ts";
import type { DeployingUnit, ValueOrigin } from "../model/origin.ts";
import type { LiveObject } from "../model/snapshot.ts";
import { forcesConflicts } from "../owners/managers.ts";
import { findFieldDeployment, isEvidentFor, predictFieldDeployment } from "../owners/origin/fieldDeployment.ts";
import { findValueOrigin, type OriginContext } from "../owners/origin/findOrigin.ts";
import type { WriteRequest } from "./predictWrite.ts";

/** A field whose value or owners change. */
export interface WrittenField {
  readonly path: FieldPath;
  /** Undefined if the field is absent. */
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  readonly ownersBefore: readonly ManagedFieldsEntry[];
  readonly ownersAfter: readonly ManagedFieldsEntry[];
}

/** What follows for some of the changed fields from one of the object's managers. */
export interface WriteEffect {
  /** Where the old values came from. Its `entry` is the manager. */
  readonly origin: ValueOrigin;
  /**
   * `fails`: the manager's next apply or upgrade conflicts. `undone`: the manager restores the old state, as
   * `origin.undo` says. `none`: the write takes the manager's field, and nothing is known to follow.
   */
  readonly outcome: "fails" | "undone" | "none";
  /** The paths of the changed fields. */
  readonly paths: readonly FieldPath[];
  /** If the outcome is `fails`, the managers that the error will name. */
  readonly conflictsWith: readonly ManagerIdentity[];
}

/** `context.live` is the object before the write. `changedFields` are those whose value changes. */
export function listWriteEffects(
  context: OriginContext,
  write: WriteRequest,
  after: LiveObject,
  changedFields: readonly WrittenField[],
): readonly WriteEffect[] {
  const operation = write.how === "apply" ? "Apply" : "Update";
  const isWriter = (entry: ManagedFieldsEntry): boolean =>
    entry.manager === write.manager && entry.operation === operation && entry.subresource === write.subresource;
  const writer = after.managedFields.find(isWriter);
  const predictors = context.live.managedFields
    .filter((entry) => !isWriter(entry) && !context.units?.some(({ entries }) => entries.includes(entry)))
    .map((entry) =>
      entry.operation === "Apply" && entry.subresource === ""
        ? createApplierPredictor(context, entry, after)
        : createUpdaterPredictor(context, entry),
    );
  const unitPredictors = (context.units ?? [])
    .filter(({ entries }) => !entries.some(isWriter))
    .map((unit) => createUnitPredictor(context, unit, writer ?? unit.origin.entry));
  return [...unitPredictors, ...predictors].flatMap((predictEffect) =>
    mergeEffects(changedFields.flatMap((field) => predictEffect(field) ?? [])),
  );
}

type EffectPredictor = (field: WrittenField) => WriteEffect | undefined;

/** A deployer also restores the values that it sends without owning them. */
function createUnitPredictor(context: OriginContext, unit: DeployingUnit, writer: ManagedFieldsEntry): EffectPredictor {
  return ({ path, after, ownersBefore }) => {
    const entry = ownersBefore.find((owner) => unit.entries.includes(owner));
    const ownOrigin = entry && findValueOrigin(context, entry, path);
    const deployment =
      entry?.operation === "Apply"
        ? predictFieldDeployment(context, unit, path, writer)
        : findFieldDeployment(context, path, writer);
    if (deployment?.unit !== unit) return ownOrigin && createEffect(ownOrigin, "none", path);
    // Server-side appliers share an object on purpose, so one's field is no sign that the other sends it.
    const isSharer = ({ kind, entry: { operation } }: ValueOrigin): boolean =>
      kind !== "hand" && operation === "Apply" && unit.applier.with === "server-side";
    const writers = ownersBefore
      .map((owner) => findValueOrigin(context, owner, path))
      .filter((origin) => !isSharer(origin));
    if (entry === undefined && !isEvidentFor(deployment, writers, path)) return undefined;
    const origin = { ...ownOrigin, ...deployment.origin, ...(entry && { entry }) };
    const isRemovalKept = after === undefined && deployment.isSent === false;
    if (origin.undo === undefined || isRemovalKept || isSame(deployment.sentValue, after))
      return entry && createEffect(origin, "none", path);
    return origin.undo.conflicts && after !== undefined
      ? { ...createEffect(origin, "fails", path), conflictsWith: [writer] }
      : createEffect(origin, "undone", path);
  };
}

/** Simulates the manager's next server-side apply, with the values that it owns. */
function createApplierPredictor(context: OriginContext, entry: ManagedFieldsEntry, after: LiveObject): EffectPredictor {
  const { live, kind } = context;
  const { manager } = entry;
  const { type, typeAt, resetFields } = kind;
  const config = extractAppliedConfiguration(live, manager, "", type).value;
  const force = forcesConflicts(manager, "server-side") === true;
  const nextApply =
    config === undefined
      ? undefined
      : predictApply({ live: after, config, type, typeAt, manager, force, subresource: "", resetFields });
  return (field) => {
    const { path, before } = field;
    const origin = findValueOrigin(context, entry, path);
    const isTaken = field.ownersBefore.includes(entry);
    const conflictsWith = (nextApply?.verdict === "conflict" ? nextApply.conflicts : [])
      .filter((conflict) => pathsOverlap(conflict.path, path))
      .map((conflict) => conflict.manager);
    // A controller's conflicts are not predicted, since nearly all of them force.
    const isController = origin.kind === "controller" || origin.kind === "owningResource";
    if (isController) return isTaken ? createEffect(origin, "undone", path) : undefined;
    if (conflictsWith.length > 0) return { ...createEffect(origin, "fails", path), conflictsWith };
    const isRestored = nextApply?.verdict === "accepted" && isSame(before, valueAtPath(nextApply.object, path, type));
    if (isRestored)
      return createEffect({ ...origin, undo: origin.undo ?? { isCertain: true, at: "apply" } }, "undone", path);
    return isTaken ? createEffect(origin, "none", path) : undefined;
  };
}

function createUpdaterPredictor(context: OriginContext, entry: ManagedFieldsEntry): EffectPredictor {
  return ({ path, ownersBefore }) => {
    if (!ownersBefore.includes(entry)) return undefined;
    const origin = findValueOrigin(context, entry, path);
    return createEffect(origin, origin.undo === undefined ? "none" : "undone", path);
  };
}

function isSame(a: Value | undefined, b: Value | undefined): boolean {
  return a !== undefined && b !== undefined && equalValues(a, b);
}

function createEffect(origin: ValueOrigin, outcome: WriteEffect["outcome"], path: FieldPath): WriteEffect {
  return { origin, outcome, paths: [path], conflictsWith: [] };
}

/** Joins one manager's effects that differ only in their fields. */
function mergeEffects(effects: readonly WriteEffect[]): readonly WriteEffect[] {
  const groups = groupBy(
    effects,
    ({ origin, outcome }) => `${outcome} ${origin.kind} ${origin.undo?.at} ${origin.undo?.isCertain}`,
  );
  return [...groups.values()].map((group) => ({
    ...group[0],
    paths: group.flatMap(({ paths }) => paths),
    conflictsWith: group.flatMap(({ conflictsWith }) => conflictsWith),
  }));
}
