import { deferredApply } from "../../checks/rules/public.ts";
import type { UnitDecision, UnitRun } from "./deployer.ts";

/** The run of a unit that does not start, so that every change waits. Its finding is a warning if somebody must act. */
export function leaveUnstarted(name: string, decision: UnitDecision): UnitRun {
  const { action, cause, reason, nextStep: advice, isRacy } = decision;
  const severity = action === "blocked" && cause !== "waiting" ? ({ severity: "warning" } as const) : {};
  return {
    decision,
    getFate: (step) =>
      isRacy && (step.action === "delete" || step.action === "replace")
        ? { when: "maybe", cause: "race", condition: "Suspending the unit in the same commit may come too late" }
        : { when: "later", cause: cause === "suspended" ? "suspended" : "not-started" },
    findings: [
      { rule: deferredApply, verdict: "note", detail: `Nothing of ${name} is applied: ${reason}`, advice, ...severity },
    ],
  };
}
