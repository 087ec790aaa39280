/**
 * The `resolve` command: chooses a resolution for each field that is contested with another manager, shows what they do
 * together, and writes their edits. It never writes to the cluster: commands and options of the apply are printed.
 * Invariant: nothing is written unless a fresh read of the files and the live objects gives the result that was shown.
 */

import { type Intent, removalChoice } from "../../../shared/intents.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { isAddress } from "../../../shared/util/address.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { ResolutionRequest } from "../../applyPlan/types/public.ts";
import { createRenderCaches } from "../../desiredState/catalog/public.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { defaultCheckOptions } from "../flags/arguments.ts";
import { verboseFlags } from "../flags/ciFlags.ts";
import { colorFlags, createOutputFlags } from "../flags/flagGroups.ts";
import type { CliCommand } from "../flags/flags.ts";
import { combineFlags, UsageError } from "../flags/flags.ts";
import { verifyFlags } from "../flags/verifyFlags.ts";
import { planWithConsent } from "../inputs/consent.ts";
import { type PlanRequest, planInputs } from "../inputs/planInputs.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { exitCodes } from "../model.ts";
import { chooseLayout } from "../plan/layout.ts";
import { isCausedByAdoption, printAdoptionSteps } from "../reports/adoptedReleases.ts";
import type { ChoiceArgument, DisputedField } from "../resolve/choices.ts";
import {
  choiceNames,
  findChoice,
  findManagerChoice,
  hasChoice,
  hasOpposedChoices,
  identifyField,
  nameChoice,
  namesField,
  namesManager,
  parseChoice,
} from "../resolve/choices.ts";
import { buildResultJson, combineResult, printCombinedResult } from "../resolve/combinedResult.ts";
import { describeUnacceptedObjects } from "../resolve/dryRuns.ts";
import { composeFinalCommand } from "../resolve/finalCommand.ts";
import { joinUnits } from "../resolve/joinUnits.ts";
import { askForChoices } from "../resolve/questions.ts";
import { describeRemainingLoss } from "../resolve/remainingLoss.ts";
import { resolveInputFlags } from "../resolve/resolveStep.ts";
import {
  changedMessage,
  composeWriteQuestion,
  hasFilesToWrite,
  printNextSteps,
  writeIfUnchanged,
} from "../resolve/writeResult.ts";
import { printLine, printSafeJson } from "../terminal/printable.ts";
import { askForConfirmation } from "../terminal/prompt.ts";

interface ResolveOptions extends CheckOptions {
  readonly choices: readonly ChoiceArgument[];
  readonly managerChoices: readonly ChoiceArgument[];
  readonly takesRecommendations: boolean;
  readonly writesFiles: boolean;
}

const failOnLevels = ["data-loss", "error"] as const;

const sharedFlags = combineFlags(resolveInputFlags, createOutputFlags("text", "json"), colorFlags, verboseFlags);

export const resolveCommand: CliCommand<ResolveOptions> = {
  name: "resolve",
  summary: "Choose what becomes of each conflicting field, and get the apply through",
  usage: "[--yes] [--choose PATH=CHOICE] [--write] [flags] (-f PATH | -k FOLDER | --helm CHART | -- DEPLOY_COMMAND)",
  takesDeployCommand: true,
  examples: {
    "Answer one question per field": "-k overlays/prod",
    "End with your own deploy command, changed where needed": "-- kubectl apply --server-side -k overlays/prod",
    "Show the recommended edits as a diff": "-f deploy/ --yes",
    "Also decide two fields, and write": "-f deploy/ --yes --choose image=keep-mine --choose replicas=leave --write",
  },
  notes: [
    `Choices: ${choiceNames.join(", ")} (leave, where that takes the field out of the files).`,
    "Exit codes: 0 resolved, 1 a field is open or not checked, or the apply still fails or loses data, 2 bad usage,",
    "3 no answer or no permission, 74 nothing was written: something has changed since it was read, or a write failed.",
  ].join("\n"),
  flags: [
    ...sharedFlags.flags,
    { name: "yes", short: "y", description: "take the recommended resolutions, and ask nothing" },
    {
      name: "choose",
      value: "PATH=CHOICE",
      description: "decide a field, as in replicas=leave or Deployment/web:replicas=leave (repeatable)",
    },
    {
      name: "choose-all",
      value: "MANAGER=CHOICE",
      description: "decide a manager's other fields, where that choice is possible (repeatable)",
    },
    ...verifyFlags.flags,
    {
      name: "fail-on",
      value: "LEVEL",
      completion: failOnLevels,
      description: "data-loss (the default), or error to let a loss of data pass",
    },
    { name: "write", description: "change the files without asking; otherwise only the diff is printed" },
  ],
  read(parsedFlags) {
    const options = sharedFlags.read(parsedFlags);
    const writesFiles = parsedFlags.getBoolean("write");
    if (writesFiles && options.inputs.includes("-"))
      throw new UsageError("--write cannot change stdin: save it to a file first");
    if (writesFiles && options.inputs.some(isAddress))
      throw new UsageError("--write cannot change a file at an address: download it first");
    return {
      ...defaultCheckOptions,
      ...options,
      ...verifyFlags.read(parsedFlags),
      splitsAddedKeys: true,
      failOn: parsedFlags.getChoice("fail-on", failOnLevels),
      choices: parsedFlags.list("choose").map((text) => parseChoice(text, "choose")),
      managerChoices: parsedFlags.list("choose-all").map((text) => parseChoice(text, "choose-all")),
      takesRecommendations: parsedFlags.getBoolean("yes"),
      writesFiles,
    };
  },
  run: runResolve,
};

async function runResolve(typedOptions: ResolveOptions, environment: CliEnvironment): Promise<number> {
  const { choices, managerChoices, takesRecommendations, output, inputs, deployCommand } = typedOptions;
  const ask = output === "text" && !takesRecommendations && !inputs.includes("-") ? environment.ask : undefined;
  let answers: ReadonlyMap<string, Intent> = new Map();
  const choose: ResolutionRequest["choose"] = (finding) =>
    findChoice(choices, finding)?.intent ??
    answers.get(identifyField(finding)) ??
    findManagerChoice(managerChoices, finding)?.intent ??
    (takesRecommendations ? "recommended" : undefined);
  let renderCaches = createRenderCaches();
  const toRequest = (tries: ResolutionRequest["tries"]): PlanRequest => ({
    isForReport: true,
    renderCaches,
    // The objects show which of the command's values are public.
    ...(deployCommand !== undefined && { states: true }),
    resolutions: {
      tries,
      choose,
      isNamed: (finding) => findChoice(choices, finding) !== undefined || answers.has(identifyField(finding)),
      verifiesResult: true,
      listsAllSteps: true,
      sharesEdits: output === "text",
      commandFolder: environment.cwd,
    },
  });
  const quit = (): number => failWith(environment, "nothing was written: you quit", exitCodes.findings);

  const notes: string[] = [];
  const {
    options,
    hasQuit,
    run: firstRun,
  } = await planWithConsent(typedOptions, environment, {
    ask,
    createPlanRequest() {
      // A rendering that lacked a download must not be used again.
      renderCaches = createRenderCaches();
      return { ...toRequest("all"), onNote: (line) => notes.push(line) };
    },
  });
  if (hasQuit) return quit();
  // Later planning runs discard stderr, because the first run has already printed the same notes about the inputs.
  async function planAgain(tries: ResolutionRequest["tries"]): Promise<PlanRun | undefined> {
    const laterRun = await planInputs(options, { ...environment, stderr: () => undefined }, toRequest(tries));
    return laterRun && joinUnits(laterRun);
  }
  let run = firstRun && joinUnits(firstRun);
  for (const note of notes) printLine(environment.stderr, note);
  if (run === undefined) return exitCodes.usage;
  const readExitCode = chooseExitCode(run, options, false);
  if (readExitCode !== exitCodes.clean) {
    for (const line of describeUnacceptedObjects(run.plans)) printLine(environment.stderr, line);
    const problem = `some inputs or live objects could not be read${options.verify ? " or verified" : ""}`;
    return failWith(environment, `nothing was resolved: ${problem}`, readExitCode);
  }
  let result = combineResult(run);
  const choiceProblem = findChoiceProblem(options, result.fields);
  if (choiceProblem !== undefined) return failWith(environment, choiceProblem);

  const adoptionSteps = output === "text" ? printAdoptionSteps(run.plans) : "";
  if (adoptionSteps !== "") {
    environment.stdout(`${adoptionSteps}\n`);
    const hasOnlyAdoptedFields = result.fields.length > 0 && result.fields.every(isContestedByAdopter);
    if (hasOnlyAdoptedFields && !options.isVerbose && choices.length + managerChoices.length === 0) {
      environment.stdout("Nothing was changed: no choice lasts beyond its next sync. --verbose lists them anyway\n");
      return exitCodes.findings;
    }
  }

  const textOptions = { ...chooseLayout(options, environment), getFileName: run.getFileName };
  const questions = result.openFields.filter(
    (field) => hasChoice(field) && !field.dispute.needsNoQuestion && !isContestedByAdopter(field),
  );
  if (ask !== undefined && questions.length > 0) {
    const answered = await askForChoices(questions, textOptions, ask, environment.stdout);
    if (answered === undefined) return quit();
    answers = answered;
    const askedFields = result.fields;
    run = await planAgain("all");
    if (run === undefined) return failWith(environment, changedMessage, exitCodes.unwritten);
    result = combineResult(run);
    if (!areSameFields(askedFields, result.fields)) return failWith(environment, changedMessage, exitCodes.unwritten);
  }

  const resultText = output === "text" ? printCombinedResult(run, result, textOptions) : "";
  const asksToWrite =
    ask !== undefined && !options.writesFiles && !inputs.some(isAddress) && hasFilesToWrite(result.preview);
  if (asksToWrite) environment.stdout(resultText);
  const writes = asksToWrite
    ? await askForConfirmation(composeWriteQuestion(result.preview), ask)
    : options.writesFiles && hasFilesToWrite(result.preview);
  if (writes === undefined) return quit();
  // Files are written before the rest is printed, since a closed pipe ends the process.
  const written = writes ? await writeIfUnchanged(run, result, await planAgain("needed"), environment) : undefined;
  if (written !== undefined && "problems" in written) {
    for (const problem of written.problems) printLine(environment.stderr, `error: ${problem}`);
    return exitCodes.unwritten;
  }
  const finalCommand = deployCommand && composeFinalCommand(deployCommand, run.plans, result);
  if (output === "json") {
    const json = { ...buildResultJson(run, result, written?.files ?? []), deployCommand: finalCommand };
    environment.stdout(`${printSafeJson(json)}\n`);
    for (const line of describeRemainingLoss(run)) printLine(environment.stderr, line);
  } else environment.stdout((asksToWrite ? "" : resultText) + printNextSteps(run, result, written, finalCommand));
  return result.verdict.isResolved ? exitCodes.clean : exitCodes.findings;
}

function isContestedByAdopter({ plan, finding }: DisputedField): boolean {
  return isCausedByAdoption(plan, finding);
}

function findChoiceProblem(
  { choices, managerChoices }: ResolveOptions,
  fields: readonly DisputedField[],
): string | undefined {
  const unknownManager = managerChoices.find((choice) => !fields.some(({ finding }) => namesManager(choice, finding)));
  if (unknownManager !== undefined) {
    const names = [...new Set(fields.flatMap(({ finding }) => finding.managers.map(({ manager }) => manager)))];
    return `no conflicting field belongs to ${unknownManager.text}${names.length === 0 ? "" : `, only to ${formatList(names, 8)}`}`;
  }
  const unmatched = choices.find((choice) => !fields.some(({ finding }) => namesField(choice, finding)));
  if (unmatched !== undefined)
    return `no conflicting field is named ${unmatched.text}: run resolve without --choose to list them`;
  for (const { finding, dispute } of fields)
    if (hasOpposedChoices(choices, finding))
      return `${dispute.subject} of ${formatObjectKey(finding.object)} take one choice together: give them the same`;
  for (const { finding, dispute } of fields.filter((field) => field.dispute.refusal === undefined)) {
    const choice = findChoice(choices, finding);
    const { intent, wantsRemoval } = choice ?? managerChoices.findLast((other) => namesManager(other, finding)) ?? {};
    const made = dispute.resolutions.find((resolution) => resolution.intent === dispute.chosen);
    const leavesOtherwise = wantsRemoval && made?.intent === "leave" && !made.isRemoval;
    if (intent === undefined || !(leavesOtherwise || (choice !== undefined && dispute.chosen !== intent))) continue;
    if (!leavesOtherwise && dispute.resolutions.some((one) => one.intent === intent && one.writesHiddenValue))
      return `${intent} for ${dispute.subject} writes a hidden value, which may be a credential: name that field too`;
    const reason =
      dispute.failures.get(intent) ?? (intent === "leave" ? finding.contested?.removalObstacle : undefined);
    const offered = dispute.resolutions.map(nameChoice);
    const alternatives = offered.length === 0 ? "" : `. Choose one of ${offered.join(", ")}`;
    return `${wantsRemoval ? removalChoice : intent} is not possible for ${dispute.subject} of ${formatObjectKey(finding.object)}${reason ? `: ${reason}` : ""}${alternatives}`;
  }
  return undefined;
}

function areSameFields(before: readonly DisputedField[], after: readonly DisputedField[]): boolean {
  const describe = (fields: readonly DisputedField[]): string =>
    JSON.stringify(fields.map(({ id, dispute }) => [id, dispute.fingerprint]));
  return describe(before) === describe(after);
}
