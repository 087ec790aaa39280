import { expect } from "vitest";
import type { Finding } from "../../shared/ownership/model/finding.ts";
import type { SeverityByRuleCode } from "../../shared/ownership/model/snapshot.ts";

/**
 * Invariants of every rule's findings, unless the user chose another severity. Checked for all fixtures and recorded
 * cases.
 */
export function expectActionable(
  { code, severity, advice, verdict, certainty, message, dataLoss }: Finding,
  levels: SeverityByRuleCode = {},
): void {
  if (code in levels) return;
  const isHarmlessDeletion = code === "removes-object" && !dataLoss;
  if (severity === "error" || (severity === "warning" && !isHarmlessDeletion))
    expect(advice, `${code} needs advice: ${message}`).toMatch(/\S/);
  if (["fails", "failsServerSide", "failsEvenForced"].includes(verdict) && certainty.kind === "certain")
    expect(severity, `a certain failure is an error: ${message}`).toBe("error");
}
