import { deferredApply } from "../../checks/rules/public.ts";
import type { UnitDecision, UnitRun } from "./deployer.ts";

/**
 * Returns the run of a unit that does not start, in which every change is deferred. Its finding is a warning if the
 * unit is blocked until the user acts.
 */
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
