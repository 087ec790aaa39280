import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findPodViolations, type PodJudge } from "../../../../shared/ownership/refusals/admission/newPods.ts";
import {
  findClaimTemplateViolations,
  findQuotaRefusals,
} from "../../../../shared/ownership/refusals/admission/objectQuotas.ts";
import { findResourceViolations } from "../../../../shared/ownership/refusals/admission/podResources.ts";
import { findSecurityViolations } from "../../../../shared/ownership/refusals/admission/podSecurity.ts";
import { getDecisiveSnapshot } from "../../../../shared/ownership/refusals/decisiveWrite.ts";
import type { Rule, RuleFinding } from "../rule.ts";

/**
 * A new or changed pod template violates the Pod Security level that its Namespace enforces. The API server accepts the
 * workload and refuses its pods, so a rollout or a hook waits for ever. The standard is that of the label
 * `enforce-version`, but no later than the server's own version. Without a cluster, `latest` is the newest one.
 *
 * It is a warning, because exemptions in the server's configuration and mutating webhooks cannot be seen. For the same
 * reason it is silent about a violation with which the workload already runs under that level. A default level for the
 * whole cluster shows only with `--verify`.
 *
 * What to do: change the pod, or run it in a namespace whose `pod-security.kubernetes.io/enforce` label allows it.
 */
export const podSecurity: Rule = {
  code: "pod-security",
  severity: "warning",
  check: (snapshot, _prediction, report) =>
    reportRefusedPods(snapshot, report, (template, policies) =>
      policies.after.flatMap((policy) => findSecurityViolations(template, policy, policies)),
    ),
};

/**
 * A new or changed pod template can never meet a ResourceQuota or LimitRange of its namespace: it lacks a request or
 * limit that the quota requires, lies outside the range, or its replicas alone need more than the whole quota. What
 * other pods use is not counted.
 *
 * It is a warning, because a mutating webhook may still change the resources. It is silent if you may not list quotas
 * and LimitRanges.
 *
 * The same holds for a StatefulSet's volume claim templates. A PVC that alone exceeds a quota or lies outside a
 * LimitRange is an error, since the server refuses it, and so is a Service that alone exceeds the quota of load
 * balancers or node ports. If that quota or range is not in force yet, it is a warning.
 *
 * What to do: set the resources as the message says, or change the quota or LimitRange in the same commit.
 */
export const podResources: Rule = {
  code: "pod-resources",
  severity: "warning",
  check(snapshot, _prediction, report) {
    reportRefusedPods(snapshot, report, (template, policies, replicas, workload) => [
      ...findResourceViolations(template, policies, replicas),
      ...findClaimTemplateViolations(workload, policies.after, replicas),
    ]);
    for (const { path, reason: detail, advice, isCertain } of findQuotaRefusals(getDecisiveSnapshot(snapshot)))
      report({
        path,
        detail,
        advice,
        ...(isCertain ? { verdict: "fails", severity: "error" } : { verdict: "possiblyFails" }),
      });
  },
};

function reportRefusedPods(snapshot: Snapshot, report: (finding: RuleFinding) => void, judge: PodJudge): void {
  for (const { path, reason, advice, admittedCount, isDoubtful } of findPodViolations(snapshot, judge)) {
    const pods = admittedCount === undefined ? "no pod will start" : `at most ${admittedCount} of its pods will start`;
    if (snapshot.object.kind === "Pod") report({ path, verdict: "possiblyFails", detail: reason, advice });
    else
      report({
        path,
        verdict: "succeedsBut",
        detail: `${isDoubtful ? "its pods may not start" : pods}: ${reason}`,
        advice,
      });
  }
}
