/** Writes the edits and the patch files of the chosen resolutions, and says what is left to do. */

import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import { patchFolder } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { formatCount, formatList, pluralize } from "../../../shared/util/text.ts";
import { listRemainingSteps, type RemainingStep, takeFingerprint } from "../../applyPlan/queries/public.ts";
import type { Preview } from "../../applyPlan/types/public.ts";
import type { PastableCommand } from "../../repositoryPlan/migrate/public.ts";
import { writeCommandFiles } from "../../repositoryPlan/migrate/public.ts";
import { writeRewrites } from "../fix/rewrites.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { hasRoomFor } from "../plan/commandLines.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { listGitOpsSteps } from "./applyStep.ts";
import { describeSuppressedStep } from "./choices.ts";
import type { CombinedResult } from "./combinedResult.ts";
import { combineResult } from "./combinedResult.ts";
import { describeDeferral } from "./deferral.ts";
import type { FinalCommand } from "./finalCommand.ts";
import { describeRemainingLoss } from "./remainingLoss.ts";
import { describeApplyAfterSteps, describeRunWithoutChoices } from "./verdict.ts";
import { listWarningSteps } from "./warningSteps.ts";

export const changedMessage =
  "nothing was written: a file or a live object has changed since it was read. Run the command again";

export interface WrittenResult {
  readonly files: readonly string[];
  readonly commands: readonly PastableCommand[];
}

export function hasFilesToWrite({ files, commands }: Preview): boolean {
  return files.length > 0 || commands.some(needsPatchFile);
}

/** The question before writing. It names the patch files, which the diff does not show. */
export function composeWriteQuestion({ files, commands }: Preview): string {
  if (!commands.some(needsPatchFile)) return "Write these changes?";
  const patches = `the patches of the commands to ${patchFolder}/`;
  return `Write ${files.length > 0 ? "these changes, and " : ""}${patches}? The cluster is not changed.`;
}

function needsPatchFile({ effect }: AdvisedCommand): boolean {
  return effect.kind === "jsonPatch";
}

/** `freshRun` is a plan of the same choices that was made after the result was shown. */
export async function writeIfUnchanged(
  { getFileName }: PlanRun,
  result: CombinedResult,
  freshRun: PlanRun | undefined,
  { cwd }: CliEnvironment,
): Promise<WrittenResult | { readonly problems: readonly string[] }> {
  const freshResult = freshRun && combineResult(freshRun);
  const identify = ({ fields, preview }: CombinedResult): string => takeFingerprint({ fields, ...preview });
  if (freshResult === undefined || identify(freshResult) !== identify(result)) return { problems: [changedMessage] };
  // A patch file changes nothing by itself, so it is written first.
  const patches = await writeCommandFiles(freshResult.preview.commands, cwd);
  if ("problem" in patches) return { problems: [`no file was changed: ${patches.problem}`] };
  const { files } = result.preview;
  const problems = await writeRewrites(files);
  if (problems.length === 0) return { files: files.map(({ path }) => path), commands: patches.commands };
  await patches.remove();
  return {
    problems: [
      ...problems.map(({ file, problem }) => `cannot write ${getFileName(file)}: ${problem}`),
      "no file was changed",
    ],
  };
}

export function printNextSteps(
  run: PlanRun,
  result: CombinedResult,
  written: WrittenResult | undefined,
  finalCommand: FinalCommand | undefined,
): string {
  const { fields, openFields, preview, verdict, deferral } = result;
  const warningSteps = verdict.isDecided || fields.length > 0 ? listWarningSteps(run.plans, result) : [];
  const hasSteps = [fields, verdict.leftOutFields, preview.files, preview.commands, warningSteps].flat().length > 0;
  const lines: string[] = [];
  if (run.plans.some(({ recipe }) => recipe?.mergesPatch))
    lines.push(
      "A patch hides a change of the chart or of your values. The edit merges it in, and keeps the patch's lines",
    );
  if (written !== undefined && written.files.length > 0)
    lines.push(`Changed ${formatList(written.files.map(run.getFileName), 5)}`);
  if (!hasSteps) lines.push(describeRunWithoutChoices(run, verdict));
  else {
    lines.push("Next:", ...describeNextSteps(run, result, written, warningSteps).flatMap(numberStep));
    lines.push(...describeJoinedCommands(result, written));
    const isDecided = openFields.length + verdict.leftOutFields.length + verdict.otherErrorCount === 0;
    if (isDecided && !(verdict.succeeds && deferral) && !needsAnotherRun(run, result))
      lines.push(describeApplyAfterSteps(run, verdict));
    if (deferral !== undefined) lines.push(describeDeferral(deferral, preview));
  }
  const undoLines = written?.commands.flatMap(({ undoLine }) => undoLine ?? []).toReversed() ?? [];
  if (undoLines.length > 0)
    lines.push(
      `To undo the ${pluralize(undoLines.length, "command", "commands")} before the apply:`,
      ...undoLines.map((line) => `  ${line}`),
    );
  if (written === undefined && printsPatchesInline(result) && preview.commands.some(({ patch }) => patch?.undoBody))
    lines.push("To be able to undo a patch, add --write before you run it");
  if (finalCommand !== undefined && (hasSteps || verdict.isResolved) && !needsAnotherRun(run, result)) {
    const heading = hasSteps ? "The command for the apply" : "Your command needs no change";
    lines.push(
      `${heading}${finalCommand.hasHiddenValues ? " (fill in the hidden values)" : ""}:`,
      `  ${finalCommand.line}`,
    );
  }
  return `${[...lines, ...describeRemainingLoss(run)].map(sanitizeLine).join("\n")}\n`;
}

/** An edit may change a field that another manager shares. That conflict has choices only once the edit is saved. */
function needsAnotherRun({ plans }: PlanRun, { isBlocked, openFields, verdict }: CombinedResult): boolean {
  const isDecided = !isBlocked && openFields.length + verdict.otherErrorCount === 0;
  return isDecided && (causesConflict(plans) || verdict.unplayedUnits.length > 0);
}

function causesConflict(plans: PlanRun["plans"]): boolean {
  return plans.some(({ recipe }) => recipe?.hasOpenConflict && recipe.files.length > 0);
}

function describeNextRun({ plans }: PlanRun, { verdict }: CombinedResult): string {
  const unitNames = verdict.unplayedUnits.map(({ unit }) => unit.name);
  const effect = causesConflict(plans) ? "cause another conflict" : `also change ${formatList(unitNames)}`;
  return `Run resolve again before you apply, since the edits ${effect}`;
}

/**
 * Joins the commands if the steps show all of them. Those without a context must each run against their own cluster, so
 * they are never joined.
 */
function describeJoinedCommands(result: CombinedResult, written: WrittenResult | undefined): readonly string[] {
  const { commands } = result.preview;
  const areShown = printsPatchesInline(result) || !commands.some(needsPatchFile);
  const lines = (written?.commands ?? (areShown ? commands : [])).map(({ line }) => line);
  if (lines.length < 2 || commands.some(({ lacksContext }) => lacksContext)) return [];
  return [`To run the ${lines.length} commands at once:`, `  ${getShellSyntax().joinSteps(lines)}`];
}

/** Whether the commands are all that is left to do, and are short enough to need no run with `--write`. */
function printsPatchesInline({ openFields, preview: { files, commands } }: CombinedResult): boolean {
  const fits = (command: AdvisedCommand): boolean => !command.hasHiddenValues && hasRoomFor(command, commands.length);
  return openFields.length + files.length === 0 && commands.every(fits);
}

type StepLines = readonly [text: string, ...commandLines: string[]];

function numberStep([text, ...commandLines]: StepLines, index: number): readonly string[] {
  return [`  ${index + 1}. ${text}`, ...commandLines.map((line) => `       ${line}`)];
}

function describeNextSteps(
  run: PlanRun,
  result: CombinedResult,
  written: WrittenResult | undefined,
  warningSteps: readonly string[],
): readonly StepLines[] {
  const { fields, openFields, suppressedConflict, isBlocked, preview } = result;
  const { otherErrorCount, leftOutFields } = result.verdict;
  const commandLines = written?.commands ?? (printsPatchesInline(result) ? preview.commands : undefined);
  const steps: string[] = [];
  const recommendedCount = openFields.filter(({ dispute }) => dispute.isRecommendationUnasked).length;
  const fightCount = openFields.filter(({ dispute }) => dispute.fight !== undefined).length;
  if (openFields.length > fightCount)
    steps.push(
      `Choose for ${formatCount(openFields.length - fightCount, "open field")}${recommendedCount > 0 ? `. --yes takes the recommendation for ${recommendedCount}` : ""}`,
    );
  if (fightCount > 0) steps.push(`End the fight over ${formatCount(fightCount, "field")}, as its guide says`);
  if (commandLines === undefined && hasFilesToWrite(preview))
    steps.push(
      `Add --write to ${preview.files.length > 0 ? `change ${formatCount(preview.files.length, "file")}` : "write the patch files"}`,
    );
  if (leftOutFields.length > 0)
    steps.push(`Follow the help above for ${formatCount(leftOutFields.length, "field")} without choices`);
  if (otherErrorCount > 0)
    steps.push(`Correct ${formatCount(otherErrorCount, "other error")}: see kubectl ownership check`);
  if (suppressedConflict !== undefined) steps.push(describeSuppressedStep(suppressedConflict));
  steps.push(...warningSteps);
  const runsAgain = needsAnotherRun(run, result);
  const namesApply = !runsAgain && (!isBlocked || preview.options.length > 0);
  const remainingSteps = listRemainingSteps(preview, commandLines ?? []);
  const gitOpsSteps = namesApply ? listGitOpsSteps(run, fields, preview) : [];
  const shownSteps = remainingSteps.filter(({ kind }) => kind !== "apply" || (namesApply && gitOpsSteps.length === 0));
  const lastSteps = runsAgain ? [describeNextRun(run, result)] : gitOpsSteps;
  const toLines = (text: string): StepLines => [text];
  return [...steps.map(toLines), ...shownSteps.map(describeStep), ...lastSteps.map(toLines)];
}

/** Several commands get a line each. */
function describeStep(step: RemainingStep): StepLines {
  if (step.kind !== "command") return [step.text];
  const { purpose, objects, commands, lines } = step;
  const goal = `To ${purpose}${objects === "" ? "" : ` (${objects})`}`;
  if (lines === undefined)
    return [
      `${goal}, run the ${pluralize(commands.length, "command", `${commands.length} commands`)} that --write prints`,
    ];
  const place = commands.some(({ lacksContext }) => lacksContext) ? " against its cluster" : "";
  return lines.length === 1 ? [`${goal}, run${place}: ${lines[0]}`] : [`${goal}, run${place}:`, ...lines];
}
