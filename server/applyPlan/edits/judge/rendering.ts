/**
 * The judge's second stage: renders a candidate once, and lists what it changes besides its goal. One value or template
 * line often sets many fields, which alone is no reason to refuse the edit.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../../shared/manifest/applyEdits.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";
import { causesNewError } from "../../../checks/resolutions/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { NeededFlags } from "../../../desiredState/render/public.ts";
import { formatKindAndName } from "../../../io/files/public.ts";
import type { Candidate } from "../candidate.ts";
import type { AffectedField } from "../compareRenderings.ts";
import { compareRenderings, isDerivedField } from "../compareRenderings.ts";
import type { Attempt, Goal, SearchScope } from "../goal.ts";
import { renderWithEdits } from "../goal.ts";
import { describeNeededFlags } from "../neededFlags.ts";
import { judgePatch } from "./patches.ts";
import type { Effect, Hazard } from "./policy.ts";
import { findRefusedEffect, toFieldEffects } from "./policy.ts";
import { judgeTemplateEdits } from "./templates.ts";
import { judgeSharedFiles, judgeTexts } from "./texts.ts";

export const missedGoal: Effect = { hazard: "missedGoal", text: "the edited files do not render as wanted" };

/** Goes from cheap to costly, and stops at a refusal. `attempt` is absent if the candidate was not rendered. */
export async function judgeCandidate<Tried extends Candidate>(
  scope: SearchScope,
  goal: Goal<Tried>,
  candidate: Tried,
): Promise<{ readonly effects: readonly Effect[]; readonly attempt?: Attempt<Tried> }> {
  const { unit } = goal;
  const files = [...candidate.texts].map(([path, editedText]) => {
    const text = unit.rendering.files.get(path) ?? "";
    return { path, text, edits: [computeSpanningEdit(text, editedText)] };
  });
  const textEffects = [
    ...judgeSharedFiles(scope.knownUnit, candidate),
    ...judgeTexts(files, scope.knownUnit.rendering),
    ...(candidate.readsEntry ? [] : judgeTemplateEdits(unit.rendering, candidate.texts)),
    ...judgePatch(unit, candidate.patch),
  ];
  const refusal = findRefusedEffect(textEffects, scope.policy) ?? (await goal.judgeDraft?.(candidate));
  if (refusal !== undefined) return { effects: [refusal] };
  const edited = await renderWithEdits(scope, "objects", candidate.texts);
  const diff = compareRenderings(unit, edited, scope.snapshots);
  const otherFields = diff.changed
    .flatMap(({ fields }) => fields)
    .filter((field) => !goal.isIntended(field) && !getsLiveValue(field));
  const attempt = { candidate, edited, diff, otherFields };
  if (hasNewProblem(unit, edited) || !goal.isReached(attempt)) return { effects: [missedGoal], attempt };
  return {
    effects: [...textEffects, ...listSideEffects(goal, attempt), ...judgeNeededFlags(edited.rendering)],
    attempt,
  };
}

export function judgeNeededFlags({
  neededFlags,
}: {
  readonly neededFlags?: NeededFlags | undefined;
}): readonly Effect[] {
  return neededFlags === undefined
    ? []
    : [{ hazard: "needsFlags", text: `the upgrade needs ${describeNeededFlags(neededFlags).text}. Use resolve` }];
}

function listSideEffects<Tried extends Candidate>(goal: Goal<Tried>, attempt: Attempt<Tried>): readonly Effect[] {
  const { candidate, diff, otherFields } = attempt;
  const describe = (hazard: Hazard, action: string): readonly Effect[] => [
    { hazard, text: `${goal.introduce(candidate)} ${action}` },
  ];
  const removed = diff.removed.find((object) => object !== goal.omittedObject);
  if (removed !== undefined) return describe("deletion", `remove ${formatKindAndName(removed.value)}`);
  const fieldsByObject = groupBy(otherFields, ({ object }) => object);
  for (const { object, edited, isRenamed } of diff.changed) {
    const harm = isRenamed ? undefined : findHarm(fieldsByObject.get(object) ?? [], edited);
    if (harm !== undefined) return describe("newFailure", harm);
  }
  const noun = goal.unit.release === undefined ? "overlay" : "release";
  const harmlessNames = nameChangedFields(otherFields.filter(losesOnlyLineBreak)).map(
    (name) => `the last line break of ${name}`,
  );
  const names = [
    ...nameChangedFields(otherFields.filter((field) => !isDerivedField(field.path) && !losesOnlyLineBreak(field))),
    ...diff.added.map(({ value }) => `the ${noun} by adding ${formatKindAndName(value)}`),
  ];
  if (names.length > 0 && goal.isExact(candidate)) return describe("overreach", `change ${formatList(names)}`);
  return [...toFieldEffects([...names, ...harmlessNames]), ...(goal.listEffects?.(attempt) ?? [])];
}

/** Any post-renderer has this effect on some texts under Helm 4. In a Secret, a line break may be part of a password. */
function losesOnlyLineBreak({ object, before, after }: AffectedField): boolean {
  return typeof after === "string" && before === `${after}\n` && stringAt(object.value, "kind") !== "Secret";
}

function hasNewProblem({ rendering: before }: RenderedUnit, { rendering: after }: RenderedUnit): boolean {
  const countProblems = ({ errors = [], leftOut = [], duplicateKeyCount = 0 }: RenderedUnit["rendering"]): number =>
    errors.length + leftOut.length + duplicateKeyCount;
  return after.refusal !== undefined || countProblems(after) > countProblems(before);
}

/** A field that gets its live value is no side effect, since the apply does not change it. */
function getsLiveValue({ path, after, snapshot }: AffectedField): boolean {
  const live = snapshot && valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
  return after !== undefined && live !== undefined && equalValues(after, live);
}

function findHarm(fields: readonly AffectedField[], edited: Value): string | undefined {
  const [{ object, snapshot } = {}] = fields;
  if (object === undefined) return undefined;
  // The snapshot of a Secret has masked values, so it cannot take the rendered ones.
  if (stringAt(edited, "kind") === "Secret" || snapshot?.object.hasMaskedValues)
    return fields.some(({ after }) => after === undefined)
      ? `remove data from ${formatKindAndName(edited)}`
      : undefined;
  if (snapshot === undefined) return undefined;
  const withValue = (value: Value): Snapshot => ({ ...snapshot, object: { ...snapshot.object, value } });
  return causesNewError(withValue(object.value), withValue(edited))
    ? `make the apply of ${formatKindAndName(edited)} fail or lose data`
    : undefined;
}

/** Names a field once for all objects that have it, such as a label with the version. */
export function nameChangedFields(fields: readonly AffectedField[]): readonly string[] {
  return [...groupBy(fields, ({ path }) => formatShortFieldPath(path))].map(([name, namesakes]) => {
    const { size } = new Set(namesakes.map(({ object }) => object));
    return `${name} of ${size > 1 ? formatCount(size, "object") : formatKindAndName(namesakes[0].object.value)}`;
  });
}
