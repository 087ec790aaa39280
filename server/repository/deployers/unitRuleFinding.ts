/**
 * The raw findings of a deployer or of a check of a whole unit. Each becomes a `Finding` once the user's severities and
 * suppressions are applied.
 */
import type { FindingStatement, Severity } from "../../../shared/ownership/model/finding.ts";
import type { UnitRule } from "../../checks/rules/public.ts";
import type { SourceLocation } from "./applyUnit.ts";

/** The `RuleFinding` of a `UnitRule`. Without a location, it is reported where the unit is declared. */
export interface UnitRuleFinding extends FindingStatement, Partial<SourceLocation> {
  readonly rule: UnitRule;
  /** Overrides the rule's default severity. */
  readonly severity?: Severity;
}

/** A `UnitRuleFinding` whose location is settled. */
export type UnitFindingDraft = UnitRuleFinding & SourceLocation;
