/**
 * Adds quick fixes for the findings that come from the plan of the user's changes and that the open file's own plans
 * lack.
 */
import { type Range, rangesTouch } from "../../../../shared/manifest/model.ts";
import { getStandaloneCommand } from "../../../../shared/ownership/model/finding.ts";
import { approveUnrendered, noEdits } from "../../../applyPlan/edits/public.ts";
import { listOccurrences } from "../../../applyPlan/plan/public.ts";
import type { FileFix, Plan } from "../../../applyPlan/types/public.ts";
import { toShownFinding } from "../../store/combinedFindings.ts";
import { listLossFixes } from "./lossFixes.ts";

/**
 * Adds the fixes of the planned findings to `ownFixes`, the open file's own, without duplicates. The fixes of a loss of
 * data come first. `plans` must be current.
 */
export function addPlannedFixes(
  ownFixes: readonly FileFix[],
  plans: readonly Plan[],
  { file, version }: { readonly file: string; readonly version: number },
  range: Range,
): readonly FileFix[] {
  const fixes = [...listLossFixes(plans, { file, version }, range), ...ownFixes];
  for (const { plan, finding } of listOccurrences(plans)) {
    if (finding.file !== file || !rangesTouch(finding.range, range)) continue;
    const shown = toShownFinding(finding, plan);
    const common = { version, preferred: false, findings: shown.object === undefined ? [] : [shown] };
    for (const { id, title, files } of (finding.fixes ?? []).flatMap((fix) => approveUnrendered(fix) ?? []))
      if (!fixes.some((fix) => fix.title === title)) fixes.push({ ...common, id, title, files });
    const command = getStandaloneCommand(finding);
    if (command !== undefined && !fixes.some(({ copies }) => copies?.includes(command.line)))
      fixes.push({
        ...common,
        id: "copy-command",
        title: `Copy command to ${command.purpose}`,
        files: noEdits,
        copies: command.line,
      });
  }
  return fixes;
}
