/**
 * Finds out why there can be no verdict now. Such an obstacle is the newest answer, so it replaces whatever an earlier text, an earlier
 * read or the base revision would say. Only a predicted harm outranks it.
 */

import { createSyntaxFinding, summarize } from "../../unit/plan/public.ts";
import type { Gap, Plan, PlannedObject } from "../../unit/types/public.ts";
import type { Comparison } from "../background/model.ts";
import { describeClusterFailure } from "../queries/statusItem.ts";
import type { Obstacle } from "./model.ts";

/** `ownPlans` are those of an open file, which follow the cluster most closely. `commitPlans` stand for that file, if any do. */
export function findPlanObstacle(ownPlans: readonly Plan[], commitPlans: readonly Plan[]): Obstacle | undefined {
  return findClusterObstacle(ownPlans.flatMap(({ objects }) => objects)) ?? findBuildObstacle([...ownPlans, ...commitPlans]);
}

function findClusterObstacle(objects: readonly PlannedObject[]): Obstacle | undefined {
  if (objects.some(hasCurrentAnswer)) return undefined;
  for (const planned of objects) {
    const { live, action } = planned;
    if (action === "outOfScope") continue;
    if (live?.state === "off" && live.connect !== undefined) return { kind: "notConnected", context: live.connect.context };
    const reason = describeClusterFailure(planned);
    if (reason !== undefined) return { kind: "unreachable", reason };
  }
  return undefined;
}

function hasCurrentAnswer({ live }: PlannedObject): boolean {
  return live?.state === "absent" || live?.state === "ownersUnknown" || (live?.state === "live" && live.stale === undefined);
}

/** The status menu asks for what the other causes lack. */
const buildCauses: readonly Gap["cause"][] = ["tool-missing", "render-failed", "invalid-input", "not-fetched", "unsupported", "too-large"];

function findBuildObstacle(plans: readonly Plan[]): Obstacle | undefined {
  if (plans.some(({ objects }) => objects.length > 0) || summarize(plans).outcome !== "notChecked") return undefined;
  const gaps = plans.flatMap((plan) => (plan.unit.source.kind === "files" ? [] : plan.gaps));
  const gap = gaps.find(({ cause }) => buildCauses.includes(cause));
  return gap && { kind: "build", reason: shortenReason(gap) };
}

const maxReasonLength = 60;

/** What follows the first colon of a reason is advice or a tool's own words. */
function shortenReason({ shortReason, reason }: Gap): string {
  const [clause = ""] = (shortReason ?? reason).split(": ");
  return clause.length > maxReasonLength ? `${clause.slice(0, maxReasonLength)}…` : clause;
}

/** Makes a failure of each syntax error that the user's changes have put on disk. One in unsaved text may be half typed. */
export function reportSyntaxErrors(comparison: Comparison, isUnsaved: (file: string) => boolean): Comparison {
  function reportIn(plan: Plan): Plan {
    const findings = plan.leftOut.flatMap(({ file, syntaxError }) => {
      if (syntaxError === undefined || isUnsaved(file) || !comparison.changedFiles.includes(file)) return [];
      return createSyntaxFinding(file, syntaxError, plan.texts.positionAt(file, syntaxError.range.start).line) ?? [];
    });
    if (findings.length === 0) return plan;
    const isReported = ({ file }: { readonly file: string }): boolean => findings.some((finding) => finding.file === file);
    return {
      ...plan,
      findings: [...plan.findings, ...findings],
      gaps: plan.gaps.filter((gap) => gap.cause !== "invalid-input" || !isReported(gap)),
      leftOut: plan.leftOut.filter((document) => document.syntaxError === undefined || !isReported(document)),
    };
  }
  const plans = comparison.plans.map(reportIn);
  return plans.every((plan, index) => plan === comparison.plans[index]) ? comparison : { ...comparison, plans };
}
