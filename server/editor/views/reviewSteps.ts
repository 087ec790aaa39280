/** Lists the steps that the user must take after saving a review's edits: run its commands, and then apply. */

import { listStepsBeforeCommands } from "../../../shared/ownership/model/finding.ts";
import type { ReviewStep } from "../../../shared/protocol/review.ts";
import { capitalize, toSanitizedLine } from "../../../shared/util/text.ts";
import { describeOptionStep } from "../../unit/queries/public.ts";
import type { UnownedFieldRemoval } from "../../unit/types/public.ts";

interface CommandLines {
  readonly line: string;
  readonly undoLine?: string | undefined;
}

/**
 * `lines` are the command lines of the removal's commands, in the same order. Returns no steps if the files only need
 * to be applied as usual.
 */
export function listReviewSteps(
  { preview, applyLine, verdict, unitName }: UnownedFieldRemoval,
  lines: readonly CommandLines[] = [],
): readonly ReviewStep[] {
  const { commands = [], options = [] } = preview ?? {};
  const steps = listStepsBeforeCommands(commands).map((text): ReviewStep => ({ kind: "instruction", text }));
  for (const [index, { purpose, lacksContext }] of commands.entries()) {
    const text = `Run the command to ${purpose}${lacksContext ? ", against its cluster" : ""}`;
    steps.push({ kind: "command", text, line: lines[index]?.line });
  }
  if (options.length > 0) {
    // An option that is added to the apply of a whole folder would also act on files that the review has not seen.
    const scope = unitName === undefined && applyLine === undefined ? " (this file only)" : "";
    const text = capitalize(options.map(describeOptionStep).join(", and ")) + scope;
    const addition = options.map((option) => option.arguments.join(" ") || option.text).join(" ");
    steps.push(
      applyLine === undefined ? { kind: "option", text, line: addition } : { kind: "command", text, line: applyLine },
    );
  } else if (commands.length > 0 && verdict?.outcome !== "fails") {
    steps.push({ kind: "instruction", text: "Apply as usual" });
  }
  for (const { undoLine } of lines)
    if (undoLine !== undefined)
      steps.push({ kind: "undo", text: "To undo the command before the apply", line: undoLine });
  return steps.map((step) => ({ ...step, text: toSanitizedLine(step.text) }));
}
