/** Prints the command of a finding, or says where to get one that is too long for the plan. */

import { type AdvisedCommand, describeCommandOrPreview } from "../../../shared/ownership/model/finding.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { formatProse, type Layout } from "./layout.ts";

export interface CommandLayout extends Layout {
  readonly printsFullCommands?: boolean | undefined;
  /** How many different commands the plan has. */
  readonly commandCount?: number;
  /** The advice and the commands that the plan already has. What several findings share is printed once. */
  readonly printedTexts?: Set<string>;
}

/** Where a plan has many commands, a longer one would bury the findings around it. */
const maxPrintedCommandLength = 400;
/** A plan with so few commands has room for their inline patches, up to this length. */
const fewCommands = { maxCount: 3, maxLength: 1_000 };

/** Whether a command is printed whole, even with an inline patch. A retirement has its own preview instead. */
export function hasRoomFor({ line, previewLine }: AdvisedCommand, commandCount: number): boolean {
  return previewLine === undefined && commandCount <= fewCommands.maxCount && line.length <= fewCommands.maxLength;
}

/** A command stays on one line, so that it can be copied. */
export function formatCommand(command: AdvisedCommand, indentation: string, layout: CommandLayout): readonly string[] {
  const { line, purpose, lacksContext } = command;
  const pointer = pointToCommand(command, layout);
  if (pointer !== undefined) return formatProse(indentation, pointer, layout);
  if (layout.printedTexts?.has(line)) return formatProse(indentation, `To ${purpose}, run the command above`, layout);
  layout.printedTexts?.add(line);
  return [
    ...formatProse(indentation, `To ${purpose}${lacksContext ? ", in its cluster" : ""}:`, layout),
    sanitizeLine(`${indentation}  ${line}`),
  ];
}

/** Undefined if the command is printed. */
function pointToCommand(
  command: AdvisedCommand,
  { printsFullCommands, isVerbose, commandCount = Number.POSITIVE_INFINITY }: CommandLayout,
): string | undefined {
  const { line, purpose, previewLine, patch } = command;
  if (printsFullCommands || isVerbose || hasRoomFor(command, commandCount)) return undefined;
  if (previewLine !== undefined) return describeCommandOrPreview(command);
  return patch !== undefined || line.length > maxPrintedCommandLength
    ? `To ${purpose}, run the command that --full-commands prints here`
    : undefined;
}
