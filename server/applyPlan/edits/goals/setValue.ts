/** The goal that a field has a wanted value, or is absent. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getFieldName, isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { isMap, listAt, type Value, type ValueList } from "../../../../shared/fieldpath/value.ts";
import {
  podTemplatePath,
  rollsOutTemplateChanges,
} from "../../../../shared/ownership/prediction/fields/changedFields.ts";
import { isStoredAs } from "../../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { type FieldChange, hasLiveValue, listItemKeys, onlyAddsTo } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { RenderedObject, ValuesProbe } from "../../../desiredState/render/public.ts";
import type { Candidate } from "../candidate.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { isMinorSideEffect } from "../compareRenderings.ts";
import type { Attempt, Goal } from "../goal.ts";
import type { Effect } from "../judge/policy.ts";
import { listAffectedNames, toFieldEffects } from "../judge/policy.ts";
import { nameChangedFields } from "../judge/rendering.ts";
import { listSharingUnits } from "../judge/texts.ts";
import type { SearchResult } from "../search.ts";
import { searchEdit } from "../search.ts";
import { haveSameFlags } from "../strategies/listValues.ts";
import { dependsOnOrder } from "../strategies/mergePatch.ts";
import { strategies } from "../strategies/strategies.ts";
import { findOwnTemplate } from "../strategies/templateLine.ts";
import { haveSameStructure } from "../strategies/textStructure.ts";
import { markValueOverrides } from "../strategies/valueMarks.ts";
import { listValuesLocations } from "../strategies/valuesLocation.ts";
import type { PendingChange } from "./fieldChange.ts";

/**
 * An edit that changes the order of a list, or more of a chart, is taken only if no other works. A new order still goes
 * before an edit of the template, which would give the field a second value to come from.
 */
export function createValueGoal(change: PendingChange): Goal {
  const { unit, object, field } = change;
  const isChart = unit.release !== undefined;
  const template = findOwnTemplate(unit, object);
  const readEdited = ({ diff }: Attempt): Value =>
    diff.changed.find((one) => one.object === object)?.edited ?? object.value;
  const listEffects = (attempt: Attempt): readonly Effect[] => listOrderEffects(change, readEdited(attempt));
  // Another use of the same value in this object, such as a timeout that a probe's command repeats, is meant to follow.
  const follows = (changed: AffectedField): boolean =>
    isMinorSideEffect(changed) ||
    (changed.object === object && changed.before !== undefined && changed.after !== undefined);
  const isMinor = ({ diff, otherFields }: Attempt): boolean =>
    !isChart || (diff.added.length === 0 && otherFields.every(follows));
  const isBest = (attempt: Attempt): boolean => isMinor(attempt) && listEffects(attempt).length === 0;
  return {
    unit,
    introduce: () => "the edit that sets it would also",
    isReached: (attempt) =>
      hasWantedValue(change, readEdited(attempt)) || differsOnlyInLayout(change, readEdited(attempt)),
    isIntended: (changed) => changed.object === object && pathsOverlap(changed.path, field.path),
    isExact: ({ isGuess = false }) => isGuess && !isChart,
    listEffects,
    // The template decides the order of flags and keys, so no other value would print them as the live object has them. In an
    // overlay, a patch that moves its item outlasts one that goes by position.
    endsSearch: (attempt) =>
      !isChart || isBest(attempt) || (isMinor(attempt) && listEffects(attempt).some(({ needsForce }) => needsForce)),
    rank(attempt) {
      const { candidate, otherFields, diff } = attempt;
      const effects = listEffects(attempt);
      if (isMinor(attempt) && !candidate.texts.has(template ?? "")) return Math.sign(effects.length);
      if (isBest(attempt)) return 2;
      return 2 + [...nameChangedFields(otherFields), ...diff.added, ...listAffectedNames(effects)].length;
    },
  };
}

/** Searches the unit's own files first, and then those that the fewest other units use too. */
export async function searchValueEdit(change: PendingChange): Promise<SearchResult<Candidate>> {
  const { scope, unit, object, field } = change;
  const countSharingUnits = (candidate: Candidate): number => listSharingUnits(scope.knownUnit, candidate).length;
  const shared: Candidate[] = [];
  async function* listOwnCandidates(): AsyncGenerator<Candidate> {
    for (const strategy of strategies)
      for await (const proposed of strategy.set?.(change) ?? []) {
        const candidate = { ...proposed, texts: markValueOverrides(unit, change, proposed.texts) };
        if (countSharingUnits(candidate) === 0) yield candidate;
        else shared.push(candidate);
      }
  }
  const goal = createValueGoal(change);
  const own = await searchEdit(scope, goal, listOwnCandidates());
  shared.sort((a, b) => countSharingUnits(a) - countSharingUnits(b));
  const found = "refusals" in own && shared.length > 0 ? await searchEdit(scope, goal, shared) : own;
  if (!("refusals" in found))
    return { ...found, effects: [...found.effects, ...listOverrideEffects(change, found.edited)] };
  const [refusal] = found.refusals;
  if (refusal?.hazard === "forbiddenFile")
    return { reason: `${refusal.text}, and no other file was found that can override it` };
  if (refusal !== undefined) return { reason: refusal.text, hazard: refusal.hazard };
  const [rejection] = found.misses.flatMap((miss) => miss.refusal ?? miss.errors?.[0] ?? []);
  return rejection !== undefined && unit.release !== undefined && unit.rendering.errors === undefined
    ? { reason: `the chart rejects the edit that was tried: ${rejection.message}` }
    : { reason: describeMissingEdit(unit, object, field) };
}

/**
 * Says if the edit replaces something that a new version of the chart would have updated: any default of somebody else's
 * chart, or what the user's own derives from an empty value, such as a tag from `appVersion`.
 */
function listOverrideEffects(
  { unit, object, snapshot, field }: PendingChange,
  edited: RenderedUnit,
): readonly Effect[] {
  const rendered = valueAtPath(object.value, field.path, snapshot.kind.type);
  if (rendered === undefined || onlyAddsTo(rendered, field.live)) return [];
  const [before, after] = [unit, edited].map(({ rendering }) => rendering.probeValues?.());
  if (before === undefined || after === undefined) return [];
  const isOthersChart = findOwnTemplate(unit, object) === undefined;
  const listOwnKeys = ({ passed, given, defaults }: ValuesProbe): readonly string[] =>
    [...passed, ...given, ...(isOthersChart ? [] : defaults.values())]
      .filter(({ value }) => value !== null && value !== "")
      .map(({ keys }) => keys.join("\n"));
  const keysBefore = new Set(listOwnKeys(before));
  return listOwnKeys(after).every((key) => keysBefore.has(key))
    ? []
    : [{ hazard: "overridesChart", text: "later versions of the chart no longer update it" }];
}

function listOrderEffects(change: PendingChange, editedObject: Value): readonly Effect[] {
  const hasOtherLayout = !hasWantedValue(change, editedObject);
  const listPath = hasOtherLayout ? change.field.path : findReorderedList(change, editedObject);
  if (listPath === undefined) return [];
  const aspect = hasOtherLayout && typeof change.field.live === "string" ? "the layout and comments" : "the order";
  const order = `${aspect} of ${formatShortFieldPath(listPath)}`;
  if (hasOtherLayout) {
    const text = `the chart value that sets it changes ${order}, which needs a forced apply. Use resolve`;
    return [...toFieldEffects([order]), { hazard: "needsFlags", text, needsForce: true }];
  }
  const { snapshot, fixedObject } = change;
  const readList = (object: Value): ValueList => listAt(valueAtPath(object, listPath, snapshot.kind.type));
  const listName = getFieldName(listPath.at(-1)) ?? "";
  if (dependsOnOrder(fixedObject, listName, readList(fixedObject), readList(editedObject)))
    return [{ hazard: "overreach", text: `the edit would change ${order}, which has a meaning. Make it by hand` }];
  const restarts = isAtOrBelow(listPath, podTemplatePath) && rollsOutTemplateChanges(fixedObject);
  return toFieldEffects([restarts ? `${order}, which restarts the pods` : order]);
}

/** A chart prints flags in its own order, and a structured text in its own layout. */
function differsOnlyInLayout({ unit, object, snapshot, field }: PendingChange, editedObject: Value): boolean {
  const [before, after] = [object.value, editedObject].map((one) => valueAtPath(one, field.path, snapshot.kind.type));
  // If the layout is all that they changed, it is what must be kept.
  const isSameText = haveSameStructure(after, field.live) && !haveSameStructure(before, field.live);
  return unit.release !== undefined && (isSameText || haveSameFlags(after, field.live));
}

/**
 * Whether the edited object has the wanted value. A list that is addressed by index is compared as a whole, since an
 * edit may shift its items.
 */
function hasWantedValue({ snapshot, field, object, fixedObject }: PendingChange, editedObject: Value): boolean {
  const { type } = snapshot.kind;
  const indexDepth = field.path.findIndex(({ kind }) => kind === "index");
  const path = indexDepth < 0 ? field.path : field.path.slice(0, indexDepth);
  const live = valueAtPath(fixedObject, path, type);
  const isEmptied = indexDepth >= 0 && live === undefined && hasLiveValue(editedObject, { path, live: [] }, type);
  if (isEmptied || hasLiveValue(editedObject, { path, live }, type)) return true;
  // A template may leave a default of a new item to the server, such as a port's protocol.
  const added = valueAtPath(object.value, path, type) === undefined ? valueAtPath(editedObject, path, type) : undefined;
  return isMap(added) && live !== undefined && isStoredAs(snapshot, path, added, live);
}

/** The innermost list around the field whose items the edit puts in another order than they are wanted in. */
function findReorderedList(
  { snapshot, field, fixedObject }: PendingChange,
  editedObject: Value,
): FieldPath | undefined {
  const { type } = snapshot.kind;
  return field.path
    .map((_, depth) => field.path.slice(0, depth))
    .findLast((path) => {
      const [wanted = [], edited = []] = [fixedObject, editedObject].map((object) => listItemKeys(object, path, type));
      return !equalValues(
        wanted.filter((key) => edited.includes(key)),
        edited.filter((key) => wanted.includes(key)),
      );
    });
}

function describeMissingEdit(unit: RenderedUnit, object: RenderedObject, { live }: FieldChange): string {
  const { release } = unit;
  const verb = live === undefined ? "removes" : "sets";
  if (release === undefined && object.chartEntry === undefined)
    return `no edit of the kustomization was found that ${verb} it. Add a patch yourself`;
  if (release !== undefined && listValuesLocations(unit, []).length === 0)
    return "the release has no values of its own that can be edited";
  const places = [
    ...(findOwnTemplate(unit, object) === undefined ? [] : ["the template"]),
    ...(release?.flags.some((flag) => flag.startsWith("--set")) ? ["your --set flags"] : []),
  ];
  const nextStep = places.length === 0 ? "" : `. Change ${places.join(" or ")} yourself`;
  return `no chart value was found that ${verb} it${nextStep}`;
}
