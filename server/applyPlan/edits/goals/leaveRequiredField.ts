/**
 * The goals that leave a field to its owner although an install needs it. The template reads it from the cluster, only
 * an install renders it, or a chart value switches its whole object off.
 */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fieldPath, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { toWrittenPath } from "../../../checks/resolutions/public.ts";
import { findSameObject } from "../../builds/sameObject.ts";
import type { CandidateEdit } from "../candidate.ts";
import type { Goal, SearchScope } from "../goal.ts";
import { renderWithEdits } from "../goal.ts";
import type { SearchResult } from "../search.ts";
import { reportEarlierEdit, searchEdit } from "../search.ts";
import { listInstallOnlyEdits, listValueEdits } from "../strategies/chartEdits.ts";
import { listDifferingScalars, listLookupEdits } from "../strategies/lookupEdits.ts";
import { findRenderedField, lacksField } from "./omitField.ts";

export async function leaveFieldByLookup(
  scope: SearchScope,
  snapshot: Snapshot,
  path: FieldPath,
): Promise<SearchResult> {
  const unit = await renderWithEdits(scope, "fields");
  const object = findSameObject(unit, snapshot.object.value);
  if (object === undefined) return { reason: unit.rendering.refusal?.message ?? "the text has changed" };
  const target = { unit, object, snapshot };
  const paths = listDifferingScalars(target, path);
  if (paths.length === 0) return reportEarlierEdit(unit, { instruction: "read it with the same lookup" });
  const candidates = listLookupEdits(target, paths);
  if (candidates.length === 0) return { reason: "no line of your own template was found that can take a lookup" };
  const goal: Goal<CandidateEdit> = {
    unit,
    introduce: () => "a lookup in its template line would also",
    isReached: ({ edited }) =>
      listDifferingScalars({ ...target, object: findSameObject(edited, object.value) ?? object }, path).length === 0,
    isIntended: (changed) => changed.object === object && pathsOverlap(changed.path, path),
    isExact: () => true,
  };
  const found = await searchEdit(scope, goal, candidates);
  if (!("refusals" in found)) return found;
  return { reason: found.refusals[0]?.text ?? "a lookup in its template line did not render the live value" };
}

/** For the placeholders that a Secret cannot be created without, such as the keys of a TLS Secret. */
export async function leaveKeysAfterInstall(
  scope: SearchScope,
  snapshot: Snapshot,
  paths: readonly FieldPath[],
): Promise<SearchResult> {
  const unit = await renderWithEdits(scope, "fields");
  const fields = paths.flatMap(
    (path) => findRenderedField(unit, { snapshot, path: toWrittenPath(snapshot, path) }) ?? [],
  );
  if (fields.length === 0) return reportEarlierEdit(unit, { instruction: "make the same edit" });
  const candidates = listInstallOnlyEdits(fields);
  if (candidates.length === 0) return { reason: "it has no line of its own in your template" };
  const goal: Goal<CandidateEdit> = {
    unit,
    introduce: () => "a condition around its template line would also",
    isReached: ({ edited }) => fields.every((field) => lacksField(field, edited)),
    isIntended: ({ object, path }) =>
      object === fields[0]?.object && ["data", "stringData"].includes(formatShortFieldPath(path.slice(0, 1))),
    isExact: () => true,
  };
  const found = await searchEdit(scope, goal, candidates);
  if (!("refusals" in found)) return found;
  return {
    reason: found.refusals[0]?.text ?? "a condition around its template line would change more than this field",
  };
}

/**
 * Finds the chart value that takes the object out of the release. The caller must protect the live one from deletion.
 */
export async function leaveWholeObject(scope: SearchScope, snapshot: Snapshot): Promise<SearchResult> {
  const { kind } = snapshot.object;
  const unit = await renderWithEdits(scope, "fields");
  const field = findRenderedField(unit, { snapshot, path: fieldPath("kind") });
  if (field === undefined) return reportEarlierEdit(unit, { instruction: "make the same edit" });
  const goal: Goal<CandidateEdit> = {
    unit,
    omittedObject: field.object,
    introduce: () => "the value that switches it off would also",
    isReached: ({ diff }) => diff.removed.includes(field.object),
    isIntended: () => false,
    isExact: () => true,
    listEffects: () => [
      { hazard: "losesValue", text: `a new install then lacks the ${kind}, unless its operator creates it` },
    ],
  };
  const found = await searchEdit(scope, goal, listValueEdits(field));
  return "refusals" in found
    ? { reason: `the ${kind} needs this key, and no edit of your values switches only it off` }
    : found;
}
