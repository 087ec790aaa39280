/**
 * A recursive search of a repository also finds overlays meant for other clusters. Their namespace is missing from this cluster, which must
 * not be reported as an error.
 */
import type { NotCheckedReason } from "../deployers/applyUnit.ts";
import type { Plan } from "../model/plan.ts";
import { namespaceMissing } from "../rules/namespaces.ts";
import { listFindings, listSentObjects } from "./summary.ts";

/** Marks a unit's objects as not checked if none of them exists and the only error is their missing namespace. */
export function skipIfMeantForOtherCluster(plan: Plan): Plan {
  const errors = listFindings([plan]).filter(({ severity }) => severity === "error");
  const areAllAbsent = listSentObjects([plan]).every(({ live }) => live.state === "absent");
  if (!areAllAbsent || errors.length === 0 || errors.some(({ code }) => code !== namespaceMissing.code)) return plan;
  const notChecked: NotCheckedReason = {
    cause: "other-target",
    reason: `neither the objects of ${plan.unit.name} nor their namespace are in this cluster`,
    nextStep: "Check it against its own context, or name it without -R",
  };
  const objects = plan.objects.map(({ object, file, range, findings }) => ({
    object,
    file,
    range,
    action: "notChecked" as const,
    notChecked,
    findings: findings.filter(({ code }) => code !== namespaceMissing.code),
  }));
  return { ...plan, objects };
}
