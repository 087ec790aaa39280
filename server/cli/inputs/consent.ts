/** On a terminal, asks before a download, in place of naming a missing flag. */

import { isAddress } from "../../../shared/util/address.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { isPipeline } from "../terminal/person.ts";
import { printLine, sanitizeLine } from "../terminal/printable.ts";
import { askForConfirmation } from "../terminal/prompt.ts";
import { type PlanRequest, planInputs } from "./planInputs.ts";

export interface ConsentRequest {
  /** Undefined if nothing may be asked. */
  readonly ask: CliEnvironment["ask"];
  /** Called for each attempt, since an answer starts the plan again. */
  createPlanRequest(): PlanRequest;
}

export interface ConsentedRun<Options> {
  readonly run: PlanRun | undefined;
  /** The options with what the user has allowed. */
  readonly options: Options;
  /** Set if the input ended at a question. That allows nothing. */
  readonly hasQuit: boolean;
}

/**
 * Returns the prompt of `check` and `diff`. They ask only about an input that the user named, and never in a pipeline,
 * which may have a terminal that nobody watches.
 */
export function findReportPrompt(options: CheckOptions, environment: CliEnvironment): CliEnvironment["ask"] {
  const { chart, deployCommand, inputs, output } = options;
  const isNamed = chart !== undefined || deployCommand !== undefined || inputs.some(isAddress);
  return isNamed && output === "plan" && !isPipeline(environment) && !inputs.includes("-")
    ? environment.ask
    : undefined;
}

/** Plans the inputs as `planInputs` does, and again after each yes. Only the last attempt's notes are passed on. */
export async function planWithConsent<Options extends CheckOptions>(
  options: Options,
  environment: CliEnvironment,
  consent: ConsentRequest,
): Promise<ConsentedRun<Options>> {
  const { ask } = consent;
  const request = consent.createPlanRequest();
  if (ask === undefined) return { run: await planInputs(options, environment, request), options, hasQuit: false };
  const neededHosts = new Set<string>();
  const errors: string[] = [];
  const notes: string[] = [];
  const run = await planInputs(
    options,
    { ...environment, onHostNeeded: (host) => neededHosts.add(host) },
    { ...request, onError: (line) => errors.push(line), onNote: (line) => notes.push(line) },
  );
  const question = findFetchQuestion(options, [...neededHosts]);
  const answer = question === undefined ? false : await askForConfirmation(sanitizeLine(question.text), ask);
  if (answer) return planWithConsent({ ...options, ...question?.change }, environment, consent);
  const print = (line: string): void => printLine(environment.stderr, line);
  for (const line of errors) print(line);
  for (const line of notes) (request.onNote ?? print)(line);
  return { run, options, hasQuit: answer === undefined };
}

interface Question {
  readonly text: string;
  /** What a yes changes. */
  readonly change: Partial<CheckOptions>;
}

/** A yes allows only the hosts that the question names. A redirect to another one is asked about again. */
function findFetchQuestion({ fetch, isFetchDecided }: CheckOptions, hosts: readonly string[]): Question | undefined {
  const { allowedHosts = [], mirrors = {} } = fetch ?? {};
  if (isFetchDecided || allowedHosts === "all") return undefined;
  const newHosts = hosts.filter((host) => !allowedHosts.includes(host));
  if (newHosts.length === 0) return undefined;
  return {
    text: `Download from ${newHosts.join(", ")}, as --fetch does?`,
    change: { fetch: { allowedHosts: [...allowedHosts, ...newHosts], mirrors } },
  };
}
