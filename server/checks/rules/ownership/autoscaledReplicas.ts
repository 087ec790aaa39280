import { valueAt } from "../../../../shared/fieldpath/value.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import { isApplyEntryOf, listOwnersAtOrBelow } from "../../../../shared/ownership/owners/owners.ts";
import type { Rule } from "../rule.ts";

/**
 * A chart renders both `replicas` and an HPA or another autoscaler for the same workload, which has not scaled it yet.
 * This upgrade succeeds. After the autoscaler changes the count it owns the field, and the next upgrade conflicts.
 *
 * Reported for an installed release that the helm command applies server-side and without force, as Helm 4 does. Once
 * the autoscaler has scaled, `apply-conflict` reports the field instead.
 *
 * What to do: render `replicas` only while autoscaling is off. Check again before you upgrade: while Helm is the only
 * owner, dropping the field resets the count to 1, and `removes-field` gives the command that prevents that.
 */
export const autoscaledReplicas: Rule = {
  code: "autoscaled-replicas",
  severity: "warning",
  check({ object, kind, live, applier, policy, scalerName }, _prediction, report) {
    if (scalerName === undefined || policy?.release === undefined || !policy.isCommand) return;
    if (!applier.decided || applier.with !== "server-side" || applier.force === true) return;
    if (live.state !== "live" || live.stale !== undefined || kind.schemaSource === "deduced") return;
    if (typeof valueAt(object.value, "spec", "replicas") !== "number") return;
    const path = replicasPath;
    const owners = listOwnersAtOrBelow(live.live, path, kind.type);
    if (owners.length === 0 || !owners.every((owner) => isApplyEntryOf(applier.manager, owner))) return;
    report({
      path,
      verdict: "failsLater",
      detail: `replicas conflicts once ${scalerName} scales this ${object.kind}`,
      advice: "Render replicas only while autoscaling is off. Then check again, since dropping it can reset the count",
    });
  },
};
