/**
 * Finds the obstacle that currently prevents a verdict, such as a syntax error or a cluster outage.
 *
 * An obstacle replaces any result that came from an earlier text, an earlier cluster read or the base revision, because
 * the obstacle is more recent. Only a predicted failure or deletion stays visible.
 */

import { truncate } from "../../../shared/util/text.ts";
import { createSyntaxFinding, getVerdict } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import type { RepositoryComparison } from "../background/model.ts";
import { describeClusterFailure } from "../queries/statusItem.ts";
import type { Obstacle, ShownPlans } from "./model.ts";

/**
 * Finds a missing connection, an outage or a failed build.
 *
 * Cluster problems are taken from `ownPlans`, the open file's plans, which have the newest live reads. Failed builds
 * are also looked for in the commit's plans, because `ownPlans` keep their last successful build while a line is half
 * typed.
 */
export function findPlanObstacle(ownPlans: readonly Plan[], { source, plans }: ShownPlans): Obstacle | undefined {
  return (
    findClusterObstacle(ownPlans.flatMap(({ objects }) => objects)) ??
    findBuildObstacle([...ownPlans, ...plans]) ??
    (source === "commit" ? findBuildObstacle(plans) : undefined)
  );
}

function findClusterObstacle(objects: readonly PlannedObject[]): Obstacle | undefined {
  if (objects.some(hasCurrentAnswer)) return undefined;
  for (const planned of objects) {
    const { live, action } = planned;
    if (action === "outOfScope") continue;
    if (live?.state === "off" && live.connect !== undefined)
      return { kind: "notConnected", context: live.connect.context };
    const reason = describeClusterFailure(planned);
    if (reason !== undefined) return { kind: "unreachable", reason };
  }
  return undefined;
}

function hasCurrentAnswer({ live }: PlannedObject): boolean {
  return (
    live?.state === "absent" || live?.state === "ownersUnknown" || (live?.state === "live" && live.stale === undefined)
  );
}

/**
 * The gap causes that are reported as a failed build. Any other cause is left to the status bar menu, which asks the
 * user for the missing information.
 */
const buildCauses: readonly Gap["cause"][] = [
  "tool-missing",
  "render-failed",
  "unknown-input",
  "invalid-input",
  "not-fetched",
  "unsupported",
  "too-large",
];

function findBuildObstacle(plans: readonly Plan[]): Obstacle | undefined {
  if (plans.some(({ objects }) => objects.length > 0) || getVerdict(plans).outcome !== "notChecked") return undefined;
  for (const { unit, gaps } of plans) {
    const gap = unit.source.kind === "files" ? undefined : gaps.find(({ cause }) => buildCauses.includes(cause));
    if (gap !== undefined) return { kind: "build", reason: shortenReason(gap), cause: gap.cause, unit };
  }
  return undefined;
}

const maxReasonLength = 60;

function shortenReason({ shortReason, reason }: Gap): string {
  return truncate(shortReason ?? reason, maxReasonLength);
}

/** Reports each syntax error in a changed, saved file as a failure. An error in unsaved text may just be half typed. */
export function reportSyntaxErrors(
  comparison: RepositoryComparison,
  isUnsaved: (file: string) => boolean,
): RepositoryComparison {
  function reportIn(plan: Plan): Plan {
    const findings = plan.leftOut.flatMap(({ file, syntaxError }) => {
      if (syntaxError === undefined || isUnsaved(file) || !comparison.changedFiles.includes(file)) return [];
      return createSyntaxFinding(file, syntaxError, plan.texts.positionAt(file, syntaxError.range.start).line) ?? [];
    });
    if (findings.length === 0) return plan;
    const isReported = ({ file }: { readonly file: string }): boolean =>
      findings.some((finding) => finding.file === file);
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
