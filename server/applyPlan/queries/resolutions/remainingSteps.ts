/** The steps that are left once the edits of the chosen resolutions are saved, for `resolve` and for the review. */

import { type AdvisedCommand, listStepsBeforeCommands } from "../../../../shared/ownership/model/finding.ts";
import { capitalize } from "../../../../shared/util/text.ts";
import { describeOptionStep } from "../../../checks/resolutions/public.ts";
import type { Preview } from "../../types/resolutions.ts";

export type RemainingStep =
  | { readonly kind: "prerequisite"; readonly text: string }
  /** `line` is undefined until the command's files are written. */
  | { readonly kind: "command"; readonly command: AdvisedCommand; readonly line: string | undefined }
  | { readonly kind: "apply"; readonly text: string };

/** `written` has the lines of the commands, in the same order. The last step is always the apply. */
export function listRemainingSteps(
  { commands, options }: Pick<Preview, "commands" | "options">,
  written: readonly { readonly line: string }[],
): readonly RemainingStep[] {
  return [
    ...listStepsBeforeCommands(commands).map((text): RemainingStep => ({ kind: "prerequisite", text })),
    ...commands.map((command, index): RemainingStep => ({ kind: "command", command, line: written[index]?.line })),
    { kind: "apply", text: capitalize(options.map(describeOptionStep).join(", and ") || "apply as usual") },
  ];
}
