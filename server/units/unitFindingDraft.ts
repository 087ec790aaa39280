import type { FindingStatement, Severity } from "../../shared/ownership/finding.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import type { UnitRule } from "../rules/rule.ts";

/** A unit finding before the user's severities and suppressions are applied. `severity` overrides the rule's default. */
export interface UnitFindingDraft extends FindingStatement, SourceLocation {
  readonly rule: UnitRule;
  readonly severity?: Severity;
}
