/** Turns the warnings that have a cure, but neither a choice nor a command among the steps, into steps of `resolve`. */

import {
  composeAdviceWithCommand,
  composeFindingHeadline,
  describeAdvisedCommand,
} from "../../../shared/ownership/model/finding.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { listFindings } from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import { hasRoomFor } from "../plan/commandLines.ts";
import type { CombinedResult } from "./combinedResult.ts";
import { listObjectWarnings } from "./verdict.ts";

/** Returns one step for each rule. Whether the change is meant is up to the user, so none affects the verdict. */
export function listWarningSteps(plans: readonly Plan[], { verdict, fields }: CombinedResult): readonly string[] {
  const hasBlocks = fields.length + verdict.leftOutFields.length > 0;
  const shown = [...verdict.leftOutFields, ...(hasBlocks ? listObjectWarnings(plans) : [])];
  const shownFindings = new Set<PlanFinding>(shown.map(({ finding }) => finding));
  // The recipe's edit cures a patch that hides a change.
  const warnings = listFindings(plans.map((plan) => (plan.recipe?.mergesPatch ? { ...plan, findings: [] } : plan)))
    .filter((finding) => finding.severity === "warning" && finding.dispute === undefined && hasCure(finding))
    .filter((finding) => !shownFindings.has(finding) && !finding.command?.runsFirst && !finding.dataLoss);
  return [...groupBy(warnings, ({ code }) => code).values()].map(([first, ...others]) => {
    const place = first.object === undefined ? "" : `${first.object.kind} ${first.object.name}: `;
    const advice = composeAdviceWithCommand(first, (command) =>
      hasRoomFor(command, 1) && !command.hasHiddenValues
        ? describeAdvisedCommand(command)
        : "kubectl ownership check --full-commands prints the command",
    );
    const rest = others.length === 0 ? "" : `. kubectl ownership check has ${others.length} more like it`;
    return `${place}${composeFindingHeadline(first)}. ${advice}${rest}`;
  });
}

/** A pointer to the manual is no cure. */
function hasCure({ advice, adviceWithoutGuide, command }: PlanFinding): boolean {
  return command !== undefined || (advice !== undefined && adviceWithoutGuide?.length !== 0);
}
