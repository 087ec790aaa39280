/** Simulates a fix without applying it: builds the snapshot that would result, and runs the rules on that snapshot. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { maskSecret, mentionsSecretKind } from "../../../shared/masking/maskSecret.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { withoutServerAnswer } from "../../../shared/ownership/model/serverAnswer.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { assumeNoManagedFields } from "../../../shared/ownership/prediction/predict.ts";
import { listCreationProblems } from "../../../shared/ownership/refusals/validation/creation.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { listProblems } from "../rules/check.ts";

/** The snapshots of one document after edits of its text; undefined if the text no longer parses or loses an object. */
export function simulateEdits(
  snapshots: readonly Snapshot[],
  edits: readonly TextEdit[],
): readonly Snapshot[] | undefined {
  const originalDocument = snapshots[0]?.document;
  if (originalDocument === undefined) return [];
  const document = parseDocument(applyEdits(originalDocument.text, edits));
  if (document.objects.length !== originalDocument.objects.length) return undefined;
  const editedObjectsByOffset = new Map(
    originalDocument.objects.map(({ range }, index) => [range.start, document.objects[index]]),
  );
  return snapshots.map((snapshot) => {
    const object = { ...snapshot.object, ...editedObjectsByOffset.get(snapshot.object.range.start) };
    const value = object.hasMaskedValues
      ? maskSecret(object.value, hashWithProcessKey, mentionsSecretKind(object.source.root))
      : object.value;
    return { ...snapshot, document, object: { ...object, value } };
  });
}

export const toForcedSnapshot: (snapshot: Snapshot) => Snapshot = memoize((snapshot) => {
  const { applier } = snapshot;
  return applier.decided ? { ...assumeNoManagedFields(snapshot), applier: { ...applier, force: true } } : snapshot;
});

type FindingId = Pick<Finding, "code" | "path">;

function getFindingKey({ code, path }: FindingId): string {
  return `${code} ${printPath(path)}`;
}

/**
 * Whether the fix resolves a finding. Compares counts, because an item that is written three times has two findings
 * with the same path.
 */
export function resolvesFinding(before: Snapshot, after: Snapshot, finding: FindingId): boolean {
  const key = getFindingKey(finding);
  const countMatches = (snapshot: Snapshot): number =>
    listProblems(snapshot).filter((candidate) => getFindingKey(candidate) === key).length;
  return countMatches(after) < Math.max(countMatches(before), 1);
}

/** Whether the fix causes an error or a loss of data. */
export function causesNewError(before: Snapshot, after: Snapshot): boolean {
  const listErrors = (snapshot: Snapshot): readonly string[] =>
    listProblems(snapshot).flatMap((finding) =>
      finding.severity === "error" || finding.dataLoss ? [getFindingKey(finding)] : [],
    );
  return hasNewProblem(listErrors, withoutServerAnswer(before), after);
}

/**
 * Like `causesNewError`, but ignores data loss. A resolution is allowed to lose data, because its consequences announce
 * that.
 */
export function causesNewFailure(before: Snapshot, after: Snapshot): boolean {
  return hasNewProblem(listErrorKeys, withoutServerAnswer(before), after);
}

export function hasError(snapshot: Snapshot): boolean {
  return listErrorKeys(snapshot).length > 0;
}

function listErrorKeys(snapshot: Snapshot): readonly string[] {
  return listProblems(snapshot).flatMap((finding) => (finding.severity === "error" ? [getFindingKey(finding)] : []));
}

/**
 * Whether the fix removed a field that is required to create the object on an empty cluster. Validating against the
 * live object would miss this, since the live object keeps the field.
 */
export function breaksObjectCreation(before: Snapshot, after: Snapshot): boolean {
  return hasNewProblem(listCreationProblems, before, after);
}

/**
 * Whether `after` has a problem that `before` lacks. `after` is checked first, because most fixes leave no problem and
 * `before` can then be skipped.
 */
function hasNewProblem(
  listKeys: (snapshot: Snapshot) => readonly string[],
  before: Snapshot,
  after: Snapshot,
): boolean {
  const problemsAfter = listKeys(after);
  if (problemsAfter.length === 0) return false;
  const existingProblems = new Set(listKeys(before));
  return problemsAfter.some((key) => !existingProblems.has(key));
}
