import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import type { Rule } from "../rule.ts";

/**
 * The API server accepted a dry run, and sent a warning with its answer: for example about a deprecated field, a Pod
 * Security level that the pods would violate, or an admission policy. It appears only after `--verify` or "Try a dry
 * run". A Secret's warnings are counted, and not shown, because they may quote its values.
 *
 * What to do: follow the warning. If it names a Pod Security level that the cluster enforces, no pod will start.
 */
export const serverWarning: Rule = {
  code: "server-warning",
  severity: "warning",
  check({ dryRun, live }, _prediction, report) {
    if (live.state !== "absent" && getUpToDateLiveObject(live) === undefined) return;
    for (const [ordinal, warning] of (dryRun?.warnings ?? []).entries()) {
      const advice = warning.includes("PodSecurity")
        ? "Correct the pod: where that level is enforced, it will not start"
        : "Follow its advice";
      report({ path: fieldPath("kind"), ordinal, verdict: "note", detail: `The API server warns: ${warning}`, advice });
    }
  },
};
