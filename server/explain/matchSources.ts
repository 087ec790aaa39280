/** Finds the source lines that an error is about: by the object's name if the error has one, and by manager and path. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath, printPathElement } from "../../shared/fieldpath/printPath.ts";
import { has } from "../../shared/fieldpath/set.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { formatObjectKey, toSanitizedLine } from "../../shared/ownership/words.ts";
import type { ApplyErrorSourceLocation } from "../../shared/protocol/explain.ts";
import { findBundledKindByName, isNameOfKind } from "../../shared/schema/kindNames.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listValueChildren } from "../../shared/typed/atPath.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { toFileLocation } from "../views/identity.ts";
import type { ApplyError, PartialObjectIdentity } from "./parseErrors.ts";

export interface ErrorSourceMatch {
  readonly source: ApplyErrorSourceLocation;
  /** How strongly the source matches the error: 2 if a finding matches, 1 if the error's field manager owns the field, otherwise 0. */
  readonly matchStrength: number;
  readonly advice: string | undefined;
}

export function matchesPartialIdentity({ kind, namespace, name }: PartialObjectIdentity, key: ObjectKey): boolean {
  if ((name ?? key.name) !== key.name || (namespace !== undefined && (key.namespace ?? namespace) !== namespace)) return false;
  return kind === undefined || isNameOfKind(kind, key) || findBundledKindByName(kind)?.kind === key.kind;
}

export function findErrorSourcesInPlan(error: ApplyError, plan: Plan): readonly ErrorSourceMatch[] {
  return plan.objects
    .filter(({ object }) => matchesPartialIdentity(error.object, object))
    .flatMap((plannedObject) => findErrorSourceInObject(error, plan, plannedObject) ?? []);
}

function findErrorSourceInObject(
  { object, path: text, cause }: ApplyError,
  plan: Plan,
  plannedObject: PlannedObject,
): ErrorSourceMatch | undefined {
  const { snapshot, states, findings } = plannedObject;
  const path = snapshot && text !== undefined ? parsePrintedFieldPath(text, snapshot.object.value, snapshot.kind.type) : undefined;
  const manager = "manager" in cause ? cause.manager : undefined;
  const finding = findings.find(
    (candidate) =>
      candidate.severity === "error" &&
      printPath(candidate.path) === (path ? printPath(path) : text) &&
      (manager === undefined ? candidate.managers.length === 0 : candidate.managers.some((owner) => owner.manager === manager)),
  );
  const isOwnedByManager = path && states?.before?.managedFields.some((entry) => entry.manager === manager && has(entry.fields, path));
  const isCertain = finding !== undefined || object.name !== undefined;
  // With no object name or matching finding, skip an object that lacks the field, or in which the error's field manager does not own it.
  if (!isCertain && (path === undefined || (manager !== undefined && isOwnedByManager === false))) return undefined;
  const location = finding ?? (path && states?.locate(path)) ?? plannedObject;
  const source = { ...toFileLocation(plan, location), object: toSanitizedLine(formatObjectKey(plannedObject.object)), isCertain };
  return { source, matchStrength: finding ? 2 : Number(isOwnedByManager === true), advice: finding?.advice };
}

/** Parses a printed field path by walking the object, because keys may contain dots. Also accepts the list indexes of validation errors. */
function parsePrintedFieldPath(printedPath: string, value: Value, type: SchemaType | undefined): FieldPath | undefined {
  if (printedPath === "") return [];
  for (const [index, child] of listValueChildren(value, type).entries()) {
    const spellings = [printPathElement(child.element), `[${child.element.kind === "field" ? child.element.name : index}]`];
    const matchedSpelling = spellings.find((spelling) => printedPath.startsWith(spelling));
    const remainingPath =
      matchedSpelling === undefined ? undefined : parsePrintedFieldPath(printedPath.slice(matchedSpelling.length), child.value, child.type);
    if (remainingPath !== undefined) return [child.element, ...remainingPath];
  }
  return undefined;
}
