/** Finds the source lines that an error is about: by the object's name if the error has one, and by manager and path. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printElement, printPath } from "../../shared/fieldpath/printPath.ts";
import { has } from "../../shared/fieldpath/set.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { formatObjectKey, toOneLine } from "../../shared/ownership/words.ts";
import type { ErrorSource } from "../../shared/protocol/explain.ts";
import { findBundledKindByName, isCalled } from "../../shared/schema/kindNames.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listParts } from "../../shared/typed/atPath.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { Plan, PlannedObject } from "../model/plan.ts";
import { toFileLocation } from "../views/identity.ts";
import type { ApplyError, ObjectHint } from "./parseErrors.ts";

export interface ErrorMatch {
  readonly source: ErrorSource;
  /** Higher is better evidence. */
  readonly rank: number;
  readonly advice: string | undefined;
}

export function mayBeObject({ kind, namespace, name }: ObjectHint, key: ObjectKey): boolean {
  if ((name ?? key.name) !== key.name || (namespace !== undefined && (key.namespace ?? namespace) !== namespace)) return false;
  return kind === undefined || isCalled(kind, key) || findBundledKindByName(kind)?.kind === key.kind;
}

export function matchError(error: ApplyError, plan: Plan): readonly ErrorMatch[] {
  return plan.objects
    .filter(({ object }) => mayBeObject(error.object, object))
    .flatMap((planned) => matchObject(error, plan, planned) ?? []);
}

function matchObject({ object, path: text, cause }: ApplyError, plan: Plan, planned: PlannedObject): ErrorMatch | undefined {
  const { snapshot, states, findings } = planned;
  const path = snapshot && text !== undefined ? resolvePath(text, snapshot.object.value, snapshot.kind.type) : undefined;
  const manager = "manager" in cause ? cause.manager : undefined;
  const finding = findings.find(
    (candidate) =>
      candidate.severity === "error" &&
      printPath(candidate.path) === (path ? printPath(path) : text) &&
      (manager === undefined ? candidate.managers.length === 0 : candidate.managers.some((owner) => owner.manager === manager)),
  );
  const isOwned = path && states?.before?.managedFields.some((entry) => entry.manager === manager && has(entry.fields, path));
  const isCertain = finding !== undefined || object.name !== undefined;
  // Without a name, a live object in which that manager does not own the field rules the object out.
  if (!isCertain && (path === undefined || (manager !== undefined && isOwned === false))) return undefined;
  const location = finding ?? (path && states?.locate(path)) ?? planned;
  const source = { ...toFileLocation(plan, location), object: toOneLine(formatObjectKey(planned.object)), isCertain };
  return { source, rank: finding ? 2 : Number(isOwned === true), advice: finding?.advice };
}

/** A printed path is ambiguous, since keys may contain dots, so it is resolved against the object. Validation errors index lists. */
function resolvePath(text: string, value: Value, type: SchemaType | undefined): FieldPath | undefined {
  if (text === "") return [];
  for (const [index, part] of listParts(value, type).entries()) {
    const spellings = [printElement(part.element), `[${part.element.kind === "field" ? part.element.name : index}]`];
    const step = spellings.find((spelling) => text.startsWith(spelling));
    const rest = step === undefined ? undefined : resolvePath(text.slice(step.length), part.value, part.type);
    if (rest !== undefined) return [part.element, ...rest];
  }
  return undefined;
}
