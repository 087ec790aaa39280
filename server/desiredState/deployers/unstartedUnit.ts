import { deferredApply } from "../../checks/rules/public.ts";
import type { UnitDecision, UnitRun } from "./deployer.ts";

/**
 * Returns the `UnitRun` for a unit whose deployer does not start applying it, so that every change is deferred. The
 * finding that reports this is a warning if the unit stays blocked until the user acts.
 */
export function leaveUnstarted(name: string, decision: UnitDecision): UnitRun {
  const { action, cause, reason, nextStep: advice, isRacy } = decision;
  const severity = action === "blocked" && cause !== "waiting" ? ({ severity: "warning" } as const) : {};
  return {
    decision,
    getTiming: (step) =>
      isRacy && (step.action === "delete" || step.action === "replace")
        ? { when: "maybe", cause: "race", condition: "Suspending it in the same commit may come too late" }
        : { when: "later", cause: cause === "suspended" ? "suspended" : "not-started" },
    findings: [
      { rule: deferredApply, verdict: "note", detail: `Nothing of ${name} is applied: ${reason}`, advice, ...severity },
    ],
  };
}
