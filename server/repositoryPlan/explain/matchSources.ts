/**
 * Finds the source lines that an error is about: by the object's name if the error has one, and by manager and path.
 */

import { type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath, printPathElement } from "../../../shared/fieldpath/printPath.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { composeAdviceWithCommand, describeCommandOrPreview } from "../../../shared/ownership/model/finding.ts";
import { getForceConflictsOption } from "../../../shared/ownership/owners/managers.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { ApplyErrorSourceLocation } from "../../../shared/protocol/explain.ts";
import { findBundledKindByName, isNameOfKind } from "../../../shared/schema/kindNames.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { listValueChildren } from "../../../shared/typed/atPath.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { toFileLocation } from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import { releaseOwnership, unreadableOwners } from "../../checks/rules/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { AdvisedOption } from "./failedCommand.ts";
import type { ApplyError, ApplyFailure, PartialObjectIdentity } from "./parseErrors.ts";

export interface ErrorSourceMatch {
  readonly source: ApplyErrorSourceLocation;
  /**
   * How strongly the source matches the error: 4 by a finding on the field, 3 by one near it, 2 by the field's owner,
   * otherwise 1.
   */
  readonly matchStrength: number;
  readonly advice: string | undefined;
  readonly option: AdvisedOption | undefined;
}

/** An object that a failure may be about. */
export interface Suspect {
  /** One entry for each error of the failure; undefined where the object does not match it. */
  readonly matches: readonly (ErrorSourceMatch | undefined)[];
  readonly rank: number;
}

export function matchesPartialIdentity({ kind, namespace, name }: PartialObjectIdentity, key: ObjectKey): boolean {
  if ((name ?? key.name) !== key.name || (namespace !== undefined && (key.namespace ?? namespace) !== namespace))
    return false;
  return kind === undefined || isNameOfKind(kind, key) || findBundledKindByName(kind)?.kind === key.kind;
}

/** Finds the objects of a plan that the failure may be about. */
export function findSuspects({ errors }: ApplyFailure, plan: Plan): readonly Suspect[] {
  return plan.objects
    .filter(({ object }) => errors.every((error) => matchesPartialIdentity(error.object, object)))
    .flatMap((plannedObject) => {
      const matches = errors.map((error) => findErrorSourceInObject(error, plan, plannedObject));
      const strength = matches.reduce((sum, match) => sum + (match?.matchStrength ?? 0), 0);
      // Prefer an object whose predicted number of conflicts equals the number in the error. An object with more
      // conflicts would have failed with a longer error.
      const hasSameConflictCount =
        plannedObject.serverMessage?.startsWith(`Apply failed with ${errors.length} conflict`) === true;
      return matches.some((match) => match !== undefined)
        ? [{ matches, rank: 2 * strength + Number(hasSameConflictCount) }]
        : [];
    });
}

/**
 * Returns the source locations for each error of the failure. All locations come from the highest-ranked suspects,
 * which are the objects that best match all the errors together.
 */
export function chooseSources(
  { errors, count }: ApplyFailure,
  suspects: readonly Suspect[],
): readonly (readonly ErrorSourceMatch[])[] {
  const bestRank = suspects.reduce((best, { rank }) => Math.max(best, rank), 0);
  const bestSuspects = suspects.filter(({ rank }) => rank === bestRank);
  return errors.map(({ object, cause }, index) => {
    const distinctLines = new Set(
      bestSuspects.map(({ matches }) => JSON.stringify([matches[index]?.source.uri, matches[index]?.source.range])),
    );
    const isAmbiguous = "manager" in cause && distinctLines.size > count;
    return bestSuspects.flatMap(({ matches }) => {
      const match = matches[index];
      const isGuess = object.name === undefined && (isAmbiguous || !matches.every((other) => other?.source.isCertain));
      return match === undefined ? [] : [{ ...match, source: { ...match.source, isCertain: !isGuess } }];
    });
  });
}

function findErrorSourceInObject(
  error: ApplyError,
  plan: Plan,
  plannedObject: PlannedObject,
): ErrorSourceMatch | undefined {
  const { object, path: text, cause } = error;
  const { snapshot, states, findings } = plannedObject;
  const parsePath = (printedPath: string): FieldPath | undefined =>
    snapshot && parsePrintedFieldPath(printedPath, snapshot.object.value, snapshot.kind.type);
  const path = text === undefined ? undefined : parsePath(text);
  const manager = "manager" in cause ? cause.manager : undefined;
  const findingsOfCause = findings.filter(({ code, severity, managers }) =>
    "manager" in cause
      ? severity === "error" && managers.some((owner) => owner.manager === manager)
      : cause.ruleCodes?.includes(code) && (severity === "error" || text === undefined),
  );
  const exactFinding = findingsOfCause.find(
    (candidate) => text === undefined || printPath(candidate.path) === (path ? printPath(path) : text),
  );
  // The server may name a neighbour or the parent of the field that a rule reports: `rollingUpdate` for
  // `type: Recreate`.
  const enclosingPath = manager === undefined && text !== undefined ? findEnclosingPath(text, parsePath) : undefined;
  const finding =
    exactFinding ??
    (enclosingPath && findingsOfCause.find((candidate) => isAtOrBelow(candidate.path, enclosingPath))) ??
    findingsOfCause.find(({ code }) => manager === undefined && code === unreadableOwners.code);
  const isOwnedByManager =
    path && states?.before?.managedFields.some((entry) => entry.manager === manager && has(entry.fields, path));
  const isCertain = exactFinding !== undefined || object.name !== undefined;
  // With no object name or matching finding, skip an object that lacks the field, or in which the error's field manager
  // does not own it.
  if (
    !isCertain &&
    finding === undefined &&
    (path === undefined || (manager !== undefined && isOwnedByManager === false))
  )
    return undefined;
  const location = finding ?? (path && states?.locate(path)) ?? plannedObject;
  const source = {
    ...toFileLocation(plan, location),
    object: toSanitizedLine(formatObjectKey(plannedObject.object)),
    isCertain,
  };
  const matchStrength = exactFinding ? 4 : finding ? 3 : isOwnedByManager ? 2 : 1;
  return {
    source,
    matchStrength,
    advice: finding && composeAdviceWithCommand(finding, describeCommandOrPreview),
    option: finding && findAdvisedOption(finding, plan, plannedObject),
  };
}

const syntaxByTool = { kubectl: "flags", helm: "flags", terraform: "terraform", pulumi: "pulumi" } as const;

function findAdvisedOption(
  finding: PlanFinding,
  { unit }: Plan,
  { applier }: PlannedObject,
): AdvisedOption | undefined {
  // A deployer object, such as a HelmRelease, has a setting instead of the flag.
  if (finding.code === releaseOwnership.code && unit.deployer === undefined)
    return { name: "takeOwnership", syntax: "flags" };
  const advisesForce = finding.adviceWithoutForce !== undefined && finding.forceDamage === undefined;
  const tool = advisesForce && applier?.decided ? getForceConflictsOption(applier.manager)?.tool : undefined;
  return tool && { name: "forceConflicts", syntax: syntaxByTool[tool] };
}

/** Returns the longest prefix of a printed path that exists in the object. */
function findEnclosingPath(
  printedPath: string,
  parsePath: (text: string) => FieldPath | undefined,
): FieldPath | undefined {
  const ends = [...printedPath.matchAll(/[.[]|$/g)].map(({ index }) => index).reverse();
  for (const end of ends) {
    const path = parsePath(printedPath.slice(0, end));
    if (path !== undefined) return path;
  }
  return undefined;
}

/**
 * Parses a printed field path by walking the object, because keys may contain dots. Also accepts the list indexes of
 * validation errors.
 */
function parsePrintedFieldPath(printedPath: string, value: Value, type: SchemaType | undefined): FieldPath | undefined {
  if (printedPath === "") return [];
  for (const [index, child] of listValueChildren(value, type).entries()) {
    const spellings = [
      printPathElement(child.element),
      `[${child.element.kind === "field" ? child.element.name : index}]`,
    ];
    const matchedSpelling = spellings.find((spelling) => printedPath.startsWith(spelling));
    const remainingPath =
      matchedSpelling === undefined
        ? undefined
        : parsePrintedFieldPath(printedPath.slice(matchedSpelling.length), child.value, child.type);
    if (remainingPath !== undefined) return [child.element, ...remainingPath];
  }
  return undefined;
}
