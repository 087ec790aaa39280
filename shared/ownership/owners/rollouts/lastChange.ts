/** Finds the rollout that gave a field of a pod template its live value. It says nothing about who changed it. */

import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listCopiesAtPath, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { findAtomicAncestor, findFieldOwners, isAtomicCollection } from "../owners.ts";
import { findRevisionKind, type Rollout } from "./rollouts.ts";

export interface LastChange extends Pick<Rollout, "revision" | "isRollback"> {
  /** The field that was asked for, or the list without keys that contains it. */
  readonly path: FieldPath;
  readonly value: Value;
  /** Undefined if the field was added. */
  readonly formerValue: Value | undefined;
  /** Undefined if the revisions do not tell. */
  readonly changedAt: string | undefined;
}

const templatePath = fieldPath("spec", "template");

/** How long after a write its rollout may start. The strategy Recreate waits for the old pods to end. */
const maxRolloutDelayMs = 60_000;

/** Whether the object's revisions can tell about this field: a scalar or an atomic value in its pod template. */
export function isInRevisions(object: Value, path: FieldPath, type: SchemaType): boolean {
  if (findRevisionKind(object) === undefined || !isAtOrBelow(path, templatePath)) return false;
  if (findAtomicAncestor(type, path) !== undefined) return true;
  const value = valueAtPath(object, path, type);
  return value !== undefined && (!isCollection(value) || isAtomicCollection(typeAtPath(type, path), value));
}

/** Undefined if all `rollouts` have the live value, or if that has not been rolled out yet. */
export function findLastChange(
  live: LiveObject,
  rollouts: readonly Rollout[],
  askedPath: FieldPath,
  type: SchemaType,
): LastChange | undefined {
  if (rollouts.length < 2 || !isInRevisions(live.object, askedPath, type)) return undefined;
  // A position in a list may have been another item's.
  const indexDepth = askedPath.findIndex(({ kind }) => kind === "index");
  const path = indexDepth < 0 ? askedPath : askedPath.slice(0, indexDepth);
  const value = valueAtPath(live.object, path, type);
  if (value === undefined || hasDuplicateKey(live.object, path, type)) return undefined;
  let laterRollout: Rollout | undefined;
  for (const rollout of rollouts) {
    const object = new Map([["spec", new Map([["template", rollout.template]])]]);
    if (hasDuplicateKey(object, path, type)) return undefined;
    const formerValue = valueAtPath(object, path, type);
    if (formerValue !== undefined && equalValues(formerValue, value)) {
      laterRollout = rollout;
      continue;
    }
    if (laterRollout === undefined) return undefined;
    const { revision, isRollback, startedAt } = laterRollout;
    const changedAt = wasWrittenEarlier(live, path, type, startedAt) ? undefined : startedAt;
    return { path, value, formerValue, revision, isRollback, changedAt };
  }
  return undefined;
}

/** A path does not tell which of two items with one key it means, as of a variable that `env` has twice. */
function hasDuplicateKey(object: Value, path: FieldPath, type: SchemaType): boolean {
  return path.some(
    (element, depth) => element.kind === "key" && listCopiesAtPath(object, path.slice(0, depth + 1), type).length > 1,
  );
}

/**
 * A value is at least as old as its owner's last write. A rollout that started later does not date it: the Deployment
 * was paused, or its revision was created again.
 */
function wasWrittenEarlier(live: LiveObject, path: FieldPath, type: SchemaType, startedAt = ""): boolean {
  const { owners } = findFieldOwners(live, path, type);
  return owners.some(({ time = "" }) => Date.parse(time) < Date.parse(startedAt) - maxRolloutDelayMs);
}
