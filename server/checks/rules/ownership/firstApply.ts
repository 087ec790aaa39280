import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isEmpty } from "../../../../shared/fieldpath/set.ts";
import { computeAppliedLeafFields } from "../../../../shared/ownership/owners/owners.ts";
import { assumeNoManagedFields, predict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatFieldPaths } from "../../../../shared/ownership/wording/groupByAncestor.ts";
import { adviseForce } from "../advice/force.ts";
import type { Rule } from "../rule.ts";

/**
 * The live object has no `managedFields`, so its first server-side apply conflicts on every value that it changes.
 * Either the object predates field tracking, or its entries were removed. The first apply assigns all existing fields
 * to `before-first-apply`. Flux then takes that entry over, and so do kubectl and Argo CD after a client-side apply,
 * which [deletes the fields](removes-field.md) that the file lacks.
 *
 * An object in a dump without `managedFields` may have lost them only when it was saved, which `--show-managed-fields`
 * prevents. For such an object the severity is information, and only where the file changes a value.
 *
 * What to do: force the first apply. At the next conflict, a fix merges the old `before-first-apply` entry.
 */
export const firstApply: Rule = {
  code: "first-apply",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { live, applier } = snapshot;
    if (!applier.decided || applier.with !== "server-side" || applier.force) return;
    const path = fieldPath("kind");
    if (live.state === "ownersUnknown") {
      const assumedConflicts = predict(assumeNoManagedFields(snapshot)).conflicts;
      if (assumedConflicts.length === 0) return;
      report({
        path,
        severity: "information",
        verdict: "notChecked",
        detail: `the object in the dump has no managedFields. If the live object has none either, the apply will fail on ${formatFieldPaths(assumedConflicts)} (before-first-apply)`,
        ...adviseForce("Force it once"),
        certainty: { kind: "serverDecides", reason: "the object in the dump has no managedFields" },
      });
      return;
    }
    if (live.state !== "live" || live.stale !== undefined) return;
    if (live.live.managedFields.length > 0 || live.live.problems.length > 0) return;
    if (isEmpty(computeAppliedLeafFields([snapshot.object.value], snapshot.kind))) return;
    report({
      path,
      verdict: "failsIf",
      detail: "where it changes a value: the object has no managedFields yet",
      ...adviseForce("Force this apply, then merge the managedFields entry that it leaves"),
    });
  },
};
