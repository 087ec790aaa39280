/**
 * The raw findings of a deployer or of a check of a whole unit. Each becomes a `Finding` once the user's severities and
 * suppressions are applied.
 */
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { FindingStatement, Severity } from "../../../shared/ownership/model/finding.ts";
import type { UnitRule } from "../../checks/rules/public.ts";
import type { SourceLocation } from "./applyUnit.ts";

/** The `RuleFinding` of a `UnitRule`. Without a location, it is reported where the unit is declared. */
export interface UnitRuleFinding extends FindingStatement, Partial<SourceLocation> {
  readonly rule: UnitRule;
  /** Overrides the rule's default severity. */
  readonly severity?: Severity;
  readonly fixes?: readonly TextFix[];
  /** The file that the read policy refuses, if the build fails for that reason. */
  readonly refusedFile?: string;
}

/** A quick fix that edits one file. */
export interface TextFix {
  /** By default, the finding's own file. */
  readonly file?: { readonly path: string; readonly text: string };
  readonly id: string;
  readonly title: string;
  readonly edits: readonly TextEdit[];
}

/** Empty if the edit could not be made. */
export function toTextFix(id: string, title: string, text: string, editedText: string | undefined): readonly TextFix[] {
  return editedText === undefined || editedText === text
    ? []
    : [{ id, title, edits: [computeSpanningEdit(text, editedText)] }];
}

/** A `UnitRuleFinding` whose location is settled. */
export type UnitFindingDraft = UnitRuleFinding & SourceLocation;
