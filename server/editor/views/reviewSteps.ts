/** Lists the steps that the user must take after saving a review's edits: run its commands, and then apply. */

import type { ReviewStep } from "../../../shared/protocol/review.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { capitalize, toSanitizedLine } from "../../../shared/util/text.ts";
import { type CommandStep, listRemainingSteps, type RemainingStep } from "../../applyPlan/queries/public.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { describeOptionStep } from "../../checks/resolutions/public.ts";

export interface CommandLines {
  readonly line: string;
  readonly undoLine?: string | undefined;
}

/**
 * `lines` are the command lines of the removal's commands, in the same order. Returns no steps if the files only need
 * to be applied as usual.
 */
export function listReviewSteps(
  removal: UnownedFieldRemoval,
  lines: readonly CommandLines[] = [],
): readonly ReviewStep[] {
  const steps = listRemainingSteps(removal.preview ?? { commands: [], options: [] }, lines).flatMap(
    (step) => toReviewStep(step, removal) ?? [],
  );
  for (const { undoLine } of lines.toReversed())
    if (undoLine !== undefined)
      steps.push({ kind: "undo", text: "To undo the command before the apply", line: undoLine });
  return steps.map((step) => ({ ...step, text: toSanitizedLine(step.text) }));
}

function toReviewStep(step: RemainingStep, removal: UnownedFieldRemoval): ReviewStep | undefined {
  switch (step.kind) {
    case "prerequisite":
      return { kind: "instruction", text: step.text };
    case "command":
      return toCommandStep(step);
    case "apply":
      return toApplyStep(step.text, removal);
  }
}

function toCommandStep({ purpose, objects, commands, lines }: CommandStep): ReviewStep {
  const cluster = commands.some(({ lacksContext }) => lacksContext) ? ", against its cluster" : "";
  const folder = commands.some(({ effect }) => effect.kind === "installPlugin")
    ? ", in the repository's top folder"
    : "";
  const text = `${capitalize(purpose)}${objects === "" ? "" : `: ${objects}`}${cluster}${folder}`;
  return { kind: "command", text, line: lines && getShellSyntax().joinSteps(lines) };
}

function toApplyStep(
  text: string,
  { preview, applyLine, isHelmRelease, verdict, unitName, siblings }: UnownedFieldRemoval,
): ReviewStep | undefined {
  const { commands = [], options = [] } = preview ?? {};
  if (options.length === 0)
    return commands.length > 0 && verdict?.outcome !== "fails" ? { kind: "instruction", text } : undefined;
  // The editor knows a release's values files, but not a flag such as `--set` that a pipeline may add.
  const note = isHelmRelease ? "Add any other flags that you deploy with" : undefined;
  if (applyLine !== undefined) return { kind: "command", text, line: applyLine, ...(note && { note }) };
  // Tell the user to use the option only for the reviewed files. If it were added to the apply of a whole folder, it
  // would also affect files that were not reviewed.
  const scope = unitName === undefined ? ` (${siblings?.areIncluded ? "these files" : "this file"} only)` : "";
  const line = options.map((option) => option.arguments.join(" ") || option.text).join(" ");
  // The verdict and the line to copy both name the option, so the step between them does not.
  const onlyOption = options.length === 1 ? options.find((option) => option.text === line) : undefined;
  const step = onlyOption ? capitalize(describeOptionStep({ ...onlyOption, text: "this option" })) : text;
  return { kind: "option", text: step + scope, line };
}
