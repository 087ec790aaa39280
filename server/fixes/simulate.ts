/** Tries a fix without making it: builds the snapshot that the fix would leave, and runs the rules on it. */
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import { findInvalidFields } from "../../shared/ownership/invalidFields.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { maskSecret, mentionsSecretKind } from "../../shared/ownership/secrets.ts";
import type { Applier, LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import { processDigest } from "../files/processDigest.ts";
import { check } from "../rules/check.ts";

/** The snapshots of one document after edits of its text; undefined if the text no longer parses or loses an object. */
export function simulateEdits(snapshots: readonly Snapshot[], edits: readonly TextEdit[]): readonly Snapshot[] | undefined {
  const before = snapshots[0]?.document;
  if (before === undefined) return [];
  const document = parseDocument(applyEdits(before.text, edits));
  if (document.objects.length !== before.objects.length) return undefined;
  const edited = new Map(before.objects.map(({ range }, index) => [range.start, document.objects[index]]));
  return snapshots.map((snapshot) => {
    const object = { ...snapshot.object, ...edited.get(snapshot.object.range.start) };
    const value = object.hidesValues ? maskSecret(object.value, processDigest, mentionsSecretKind(object.source.root)) : object.value;
    return { ...snapshot, document, object: { ...object, value } };
  });
}

/** The snapshot after a command has changed the live object. */
export function replaceLiveObject(snapshot: Snapshot, change: Partial<LiveObject>): Snapshot {
  const { live } = snapshot;
  return live.state === "live" ? { ...snapshot, live: { ...live, live: { ...live.live, ...change } } } : snapshot;
}

type FindingId = Pick<Finding, "code" | "path">;

function getFindingKey({ code, path }: FindingId): string {
  return `${code} ${printPath(path)}`;
}

/** Findings are counted, because an item that is written three times has two findings with one path. */
export function endsFinding(before: Snapshot, after: Snapshot, finding: FindingId): boolean {
  const key = getFindingKey(finding);
  const count = (snapshot: Snapshot): number => check(snapshot).filter((other) => getFindingKey(other) === key).length;
  return count(after) < Math.max(count(before), 1);
}

export function causesNewError(before: Snapshot, after: Snapshot): boolean {
  const listErrors = (snapshot: Snapshot): readonly string[] =>
    check(snapshot).flatMap((finding) => (finding.severity === "error" ? [getFindingKey(finding)] : []));
  return hasNew(listErrors, before, after);
}

/** Whether the manifest has lost a field that an empty cluster requires. The live object hides that, since it keeps the field. */
export function breaksCreation(before: Snapshot, after: Snapshot): boolean {
  return hasNew(validateAlone, before, after);
}

/** A replace takes nothing from the live object, so its result is validated like a new object. */
const validateAlone = memoize((snapshot: Snapshot): readonly string[] => {
  const applier: Applier = { decided: true, manager: "", with: "replace", force: null, inferred: false, partial: false, evidence: "" };
  return findInvalidFields({ ...snapshot, applier }).map(({ path, problem }) => getFindingKey({ code: problem.kind, path }));
});

/** Most fixes leave no problem, so those of `before` are seldom needed. */
function hasNew(listProblems: (snapshot: Snapshot) => readonly string[], before: Snapshot, after: Snapshot): boolean {
  const remaining = listProblems(after);
  if (remaining.length === 0) return false;
  const existingProblems = new Set(listProblems(before));
  return remaining.some((key) => !existingProblems.has(key));
}
