import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { compareAsDeployer } from "../../../shared/ownership/comparison/compareAsDeployer.ts";
import { findIgnoredField, listIgnoredPaths } from "../../../shared/ownership/fields/ignoredFields.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners.ts";
import { listOverwrittenFields, predict } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatShortFieldPath } from "../../../shared/ownership/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * The file changes only fields that `ignoreDifferences` covers. Argo CD sees no difference, so the Application stays Synced and the edit is
 * not applied. It arrives later, with the next sync that some other change starts.
 *
 * What to do: sync by hand, or take the field out of `ignoreDifferences`.
 */
export const ignoredEdit: Rule = {
  code: "ignored-edit",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const isSkipped = snapshot.policy?.comparison?.skipsEqualObjects === true;
    for (const path of listIgnoredEdits(snapshot))
      report({
        path,
        verdict: "note",
        detail: `This edit of ${formatShortFieldPath(path)} starts no sync, since ignoreDifferences covers it. It waits for a change of ${isSkipped ? "this object" : "something else"}`,
        advice: `To apply it now, ${isSkipped ? "" : "sync by hand, or "}take it out of ignoreDifferences`,
      });
  },
};

/** The ignored fields that the file changes, if the deployer sees no other difference in the object. */
export function listIgnoredEdits(snapshot: Snapshot): readonly FieldPath[] {
  if (predict(snapshot).verdict !== "changes") return [];
  const ignoredPaths = listIgnoredPaths(snapshot);
  if (ignoredPaths.length === 0 || compareAsDeployer(snapshot)?.state !== "same") return [];
  return ignoredPaths.filter((path) => isEdited(snapshot, path));
}

/** Tells an edit of the file from a change in the cluster: by the last-applied annotation, or else by who owns the field. */
function isEdited(snapshot: Snapshot, path: FieldPath): boolean {
  const { live, kind, object, applier } = snapshot;
  if (live.state !== "live" || findIgnoredField(snapshot, path)?.isApplied !== true) return false;
  const differsIn = (a: Value | undefined, b: Value | undefined): boolean =>
    !equalValues(valueAtPath(a ?? null, path, kind.type) ?? null, valueAtPath(b ?? null, path, kind.type) ?? null);
  if (!differsIn(live.live.object, predict(snapshot).result?.object)) return false;
  const lastApplied = applier.decided && applier.with === "client-side" ? readLastAppliedObject(live.live) : undefined;
  return lastApplied === undefined
    ? !listOverwrittenFields(snapshot).some((field) => isAtOrBelow(field.path, path) || isAtOrBelow(path, field.path))
    : differsIn(lastApplied, object.value);
}
