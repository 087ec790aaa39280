/** The numbered steps with which a failing `check` ends. */

import { mayHoldSecret } from "../../../shared/deployCommand/toolFlags.ts";
import { listStepsBeforeCommands } from "../../../shared/ownership/model/finding.ts";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import { capitalize, formatCount, formatList, pluralize } from "../../../shared/util/text.ts";
import { describeOptionStep } from "../../checks/resolutions/public.ts";
import { listFindings } from "../../unit/plan/public.ts";
import type { Plan, Preview, ResolutionRequest } from "../../unit/types/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { scopeFlags } from "../flags/ciFlags.ts";
import { applyMethodFlags, clusterFlags, inputFlags, managerFlags } from "../flags/flagGroups.ts";
import type { FlagGroup } from "../flags/flags.ts";
import { combineFlags, type ParsedFlags } from "../flags/flags.ts";
import type { PlanRun } from "../model.ts";
import { isAdoptedPlan, printAdoptionSteps } from "../reports/adoptedReleases.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import type { DisputedField } from "./choices.ts";
import { describeSuppressedStep, findSuppressedConflict, listDisputedFields } from "./choices.ts";

/** `check` tries this many disputed fields, so that a run with hundreds stays quick. `resolve` tries all. */
const maxTriedDisputes = 25;

/**
 * Creates the request for the resolutions that `check` reports. It chooses the recommended resolution for each conflict
 * that fails an apply, and these choices form the recipe that ends the report.
 */
export function createCheckRequest(tries: ResolutionRequest["tries"]): ResolutionRequest {
  const countsByUnit = new Map<string, number>();
  return {
    tries,
    choose: ({ severity }) => (severity === "error" ? "recommended" : undefined),
    admits(unitId, disputeCount) {
      // Count per unit, so that a unit which is planned again as part of its commit counts once.
      countsByUnit.set(unitId, disputeCount);
      return [...countsByUnit.values()].reduce((sum, count) => sum + count, 0) <= maxTriedDisputes;
    },
  };
}

/**
 * Whether every disputed field was tried. Above the limit, timing decides which units were tried, so reports then show
 * no resolutions at all.
 */
export function areAllDisputesTried(plans: readonly Plan[]): boolean {
  return listFindings(plans).filter(({ isDisputed }) => isDisputed).length <= maxTriedDisputes;
}

/** Formats the steps with which `check` ends. An adopted release should not be upgraded at all, so it has its own. */
export function printRecipeSteps(run: PlanRun, resolveCommand: string | undefined): string {
  const adoptionSteps = printAdoptionSteps(run.plans);
  return (adoptionSteps && `\n${adoptionSteps}`) + printConflictSteps(run, resolveCommand);
}

/**
 * Formats the numbered steps that get a failing apply through. Returns an empty string unless an apply fails because of
 * a conflict with another manager. `resolveCommand` is undefined if this run's inputs cannot be repeated in a `resolve`
 * command.
 */
function printConflictSteps({ plans: allPlans, getFileName }: PlanRun, resolveCommand: string | undefined): string {
  const plans = allPlans.filter((plan) => !isAdoptedPlan(plan));
  const errors = listFindings(plans).filter(({ severity }) => severity === "error");
  const fields = listDisputedFields(plans).filter(({ finding }) => finding.severity === "error");
  const isTried = areAllDisputesTried(allPlans);
  const conflictCount = isTried ? fields.length : errors.filter(({ isDisputed }) => isDisputed).length;
  if (conflictCount === 0) return "";
  const otherErrorCount = errors.length - conflictCount;
  const steps: string[] = [];
  if (otherErrorCount > 0)
    steps.push(`Correct the ${otherErrorCount === 1 ? "other error" : `${otherErrorCount} other errors`} above`);
  const suppressedConflict = findSuppressedConflict(plans);
  if (suppressedConflict !== undefined) steps.push(describeSuppressedStep(suppressedConflict));
  if (isTried) steps.push(...listSteps(fields, getFileName));
  else steps.push(`Choose for ${formatCount(conflictCount, "conflict")}, or take the recommendations`);
  const unitCount = new Set(fields.map(({ plan }) => plan)).size;
  const lines = [
    `To get ${unitCount > 1 ? "these applies" : "this apply"} through:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    resolveCommand === undefined
      ? 'Run "kubectl ownership resolve" with the same inputs to go through these steps.'
      : `Run "${resolveCommand}" to go through these steps.`,
  ];
  return `\n${lines.map(sanitizeLine).join("\n")}\n`;
}

function listSteps(fields: readonly DisputedField[], getFileName: PlanRun["getFileName"]): readonly string[] {
  const recipes = [...new Set(fields.map(({ plan }) => plan.recipe))].filter((recipe) => recipe?.kind === "tried");
  const openFields = fields.filter(
    ({ dispute, plan }) => dispute.chosen === undefined || plan.recipe?.kind !== "tried",
  );
  const choices = openFields.filter(({ dispute }) => dispute.resolutions.length > 0);
  const stuckFields = openFields.filter((field) => !choices.includes(field));
  const nameFields = (selected: readonly DisputedField[]): string =>
    formatList([...new Set(selected.map(({ dispute }) => dispute.subject))], 4);
  const editTexts = [...new Set(recipes.flatMap((recipe) => recipe.editTexts))];
  const fileNames = [...new Set(recipes.flatMap(({ files }) => files.map(({ path }) => getFileName(path))))];
  const purposes = [...new Set(recipes.flatMap(({ commands }) => commands.map(({ purpose }) => purpose)))];
  const steps: string[] = [];
  if (fileNames.length > 0) steps.push(`Edit ${formatList(fileNames)}: ${formatList(editTexts, 5)}`);
  steps.push(...listStepsBeforeCommands(recipes.flatMap(({ commands }) => commands)));
  if (purposes.length > 0)
    steps.push(
      `Run the ${pluralize(recipes.flatMap(({ commands }) => commands).length, "command", "commands")} to ${formatList(purposes)}`,
    );
  if (stuckFields.length > 0) steps.push(`Follow the help above for ${nameFields(stuckFields)}`);
  if (choices.length > 0) steps.push(`Choose for ${nameFields(choices)}`);
  return [...steps, describeApply(recipes, choices)];
}

function describeApply(recipes: readonly Preview[], choices: readonly DisputedField[]): string {
  const listOptionSteps = (previews: readonly Preview[]): readonly string[] => [
    ...new Set(previews.flatMap(({ options }) => options.map(describeOptionStep))),
  ];
  const restartsPods = (previews: readonly Preview[]): boolean =>
    previews.some(({ effects }) =>
      effects.some(({ consequences }) => consequences.some(({ category }) => category === "restart")),
    );
  const resolutions = choices.flatMap(({ dispute }) => dispute.resolutions);
  const optionSteps = listOptionSteps(recipes);
  // The help above warns against a force that does damage, so the steps must not spell it out.
  const mayForce = choices.every(({ finding }) => finding.forceDamage === undefined);
  const oneTimeResolutions = resolutions.filter(({ options }) => options.every(({ isPermanent }) => !isPermanent));
  const [possibleStep] = mayForce ? listOptionSteps(oneTimeResolutions) : [];
  const apply =
    optionSteps.length > 0
      ? capitalize(optionSteps.join(", and "))
      : possibleStep
        ? `Apply. If you keep a value of yours, ${possibleStep}`
        : "Apply";
  if (restartsPods(recipes)) return `${apply}. That restarts pods`;
  return restartsPods(resolutions) ? `${apply}. Some choices restart pods` : apply;
}

/** The flags whose values are safe to print again. Any other, such as `--set`, may hold a secret. */
const repeatableFlags: readonly string[] = [
  "filename",
  "recursive",
  "kustomize",
  "helm",
  "release",
  "values",
  "chart-version",
  "post-renderer",
  "post-renderer-args",
  "helmfile",
  "namespace",
  "context",
  "kubeconfig",
  "use-file-context",
  "live",
  "crds",
  "field-manager",
  "server-side",
  "force-conflicts",
  "apply-with",
  "released",
  "read-release",
  "out-of-scope",
];

/** The `resolve` command with the inputs of this command line; undefined if they cannot be repeated. */
export function composeResolveCommand(allFlags: ParsedFlags): string | undefined {
  const { command, ownFlags: parsedFlags = allFlags } = allFlags.deploy ?? {};
  const givenFlags = resolveInputFlags.flags.filter(({ name }) => parsedFlags.list(name).length > 0);
  const words = givenFlags.flatMap(({ name, short, value }) => {
    const flag = short === undefined ? `--${name}` : `-${short}`;
    if (value !== undefined) return parsedFlags.list(name).flatMap((text) => [flag, text]);
    return parsedFlags.getBoolean(name) ? flag : `--${name}=false`;
  });
  const commandWords = command === undefined ? [] : ["--", ...command.words.map(({ text }) => text)];
  const allWords = [...words, ...parsedFlags.positionals, ...commandWords];
  // The address of a chart may hold a login.
  const isRepeatable =
    givenFlags.every(({ name }) => repeatableFlags.includes(name)) &&
    !command?.flags.some(({ flag, value }) => mayHoldSecret(flag) || value.text === "-") &&
    !allWords.some((word) => word === "-" || word.includes("://"));
  return isRepeatable ? composeCommandLine(["kubectl", "ownership", "resolve", ...allWords]) : undefined;
}

export const resolveInputFlags: FlagGroup<Omit<CheckOptions, "output" | "color" | "verify" | "strict">> = combineFlags(
  inputFlags,
  clusterFlags,
  managerFlags,
  applyMethodFlags,
  scopeFlags,
);
