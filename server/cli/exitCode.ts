/** The exit code of a command that planned its inputs. */
import type { LiveStatus, Plan } from "../model/plan.ts";
import { countActions, listFindings, listSentObjects } from "../plan/summary.ts";
import type { CheckOptions } from "./arguments.ts";
import { exitCodes, type PlanRun } from "./model.ts";

/** `fails`: the apply, or whatever else the command predicts, will fail. */
export function chooseExitCode(
  { plans, isComplete }: PlanRun,
  options: Pick<CheckOptions, "strict" | "live" | "failOn">,
  fails: boolean = reachesSeverity(plans, options.failOn ?? "error"),
): number {
  if (!isComplete || plans.some(({ leftOut }) => leftOut.some(({ broken }) => broken))) return exitCodes.usage;
  if (fails || (options.strict && countActions(plans).notChecked > 0)) return exitCodes.findings;
  const objects = listSentObjects(plans);
  const verified = objects.flatMap((object) => object.verified ?? []);
  if (verified.some(({ accepted }) => accepted === false || (options.strict && accepted === undefined))) return exitCodes.findings;
  // With saved objects no cluster was to be asked. Without them, a missing kubeconfig counts as unreachable too.
  const unanswered = options.live === undefined && objects.some(({ live }) => isUnanswered(live));
  return unanswered || verified.some(({ unreachable }) => unreachable) ? exitCodes.unreachable : exitCodes.clean;
}

const severities = ["error", "warning", "information", "hint"];

function reachesSeverity(plans: readonly Plan[], lowest: NonNullable<CheckOptions["failOn"]>): boolean {
  if (lowest === "never") return false;
  const fails = plans.some(({ objects }) => objects.some(({ action, isFailureWaived }) => action === "fail" && !isFailureWaived));
  return fails || listFindings(plans).some(({ severity }) => severities.indexOf(severity) <= severities.indexOf(lowest));
}

function isUnanswered({ state }: LiveStatus): boolean {
  return ["denied", "signedOut", "unreachable", "slow", "pending", "off"].includes(state);
}
