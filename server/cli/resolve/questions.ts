/** Asks one question per field on a terminal. */

import type { Intent } from "../../../shared/intents.ts";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import type { Resolution } from "../../unit/types/public.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { printLine, sanitizeLine } from "../terminal/printable.ts";
import type { DisputedField } from "./choices.ts";
import { describeDisputedField } from "./resolutionText.ts";

type Ask = NonNullable<CliEnvironment["ask"]>;

/** Returns the intents by field id. A skipped field has none. Undefined if the user quits. */
export async function askForChoices(
  run: PlanRun,
  fields: readonly DisputedField[],
  ask: Ask,
  print: (text: string) => void,
): Promise<ReadonlyMap<string, Intent> | undefined> {
  const intentsById = new Map<string, Intent>();
  let index = 0;
  for (let field = fields[index]; field !== undefined; field = fields[index]) {
    print("\n");
    const [heading, ...lines] = describeDisputedField(field, run.getFileName, (_, position) => `${position + 1})`);
    for (const line of [`(${index + 1}/${fields.length}) ${heading}`, ...lines]) printLine(print, line);
    const answer = await askUntilValid(field.dispute.resolutions, index > 0, ask);
    if (answer === "quit") return undefined;
    if (answer === "back" || answer === "skip") intentsById.delete(field.id);
    else intentsById.set(field.id, answer);
    index += answer === "back" ? -1 : 1;
  }
  return intentsById;
}

/** Enter takes the recommended resolution, and nothing if there is none. */
async function askUntilValid(
  resolutions: readonly Resolution[],
  canGoBack: boolean,
  ask: Ask,
): Promise<Intent | "skip" | "back" | "quit"> {
  const recommendedIndex = resolutions.findIndex(({ isRecommended }) => isRecommended);
  const numbers = resolutions.length === 1 ? "1" : `1-${resolutions.length}`;
  const question = `Choose ${numbers}, s to skip, ${canGoBack ? "b to go back, " : ""}q to quit${recommendedIndex < 0 ? "" : ` [${recommendedIndex + 1}]`}: `;
  for (;;) {
    const answer = (await ask(question))?.trim().toLowerCase();
    if (answer === undefined || answer === "q") return "quit";
    if (answer === "s") return "skip";
    if (answer === "b" && canGoBack) return "back";
    const resolution = resolutions[answer === "" ? recommendedIndex : Number(answer) - 1];
    if (resolution !== undefined) return resolution.intent;
  }
}

/** Undefined if the user quits, as by the end of the input. */
export async function askForConfirmation(question: string, ask: Ask): Promise<boolean | undefined> {
  const answer = await ask(`${question} [y/N]: `);
  return answer === undefined ? undefined : /^y(?:es)?$/i.test(answer.trim());
}

/** Reading a release means reading a Secret, so it needs consent. Undefined if the user quits. */
export function askToReadReleases(names: readonly string[], ask: Ask): Promise<boolean | undefined> {
  const releases = `${pluralize(names.length, "release", "releases")} ${sanitizeLine(formatList(names))}`;
  return askForConfirmation(
    `The choices depend on what Helm last applied. Read the Secret of ${releases}, as --read-release does?`,
    ask,
  );
}
