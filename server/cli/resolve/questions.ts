/**
 * Asks on a terminal: one question per field, or per group of fields that are valid only together. Invariant: a letter
 * means the same choice in every question, so an answer given out of habit is that choice or is refused.
 */

import type { Intent } from "../../../shared/intents.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { Resolution } from "../../applyPlan/types/public.ts";
import type { CliEnvironment } from "../model.ts";
import { toCharacterSet } from "../plan/layout.ts";
import type { Menu } from "../terminal/menu.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type DisputedField, type FieldGroup, groupCoupledFields, identifyField, nameChoice } from "./choices.ts";
import {
  describeDisputedField,
  describeEditByHand,
  describeResolution,
  type ResolveTextOptions,
} from "./resolutionText.ts";

type Ask = NonNullable<CliEnvironment["ask"]>;

const lettersByChoice: Readonly<Record<ReturnType<typeof nameChoice>, string>> = {
  "take-theirs": "t",
  merge: "m",
  remove: "r",
  leave: "l",
  "take-over": "o",
  "keep-mine": "k",
};

interface Answer {
  /** Undefined if the question is skipped. */
  readonly resolution: Resolution | undefined;
  /** Whether it also answers the later questions about the same managers. */
  readonly coversManager: boolean;
}

interface AnsweredGroups {
  readonly groups: readonly FieldGroup[];
  readonly intent: Intent | undefined;
}

/** Returns the intents by field id. A skipped field has none. Undefined if the user quits. */
export async function askForChoices(
  fields: readonly DisputedField[],
  options: ResolveTextOptions,
  ask: Ask,
  print: (text: string) => void,
): Promise<ReadonlyMap<string, Intent> | undefined> {
  const groups = groupCoupledFields(fields);
  const answered: AnsweredGroups[] = [];
  for (;;) {
    const done = new Set(answered.flatMap((answer) => answer.groups));
    const [group, ...laterGroups] = groups.filter((candidate) => !done.has(candidate));
    if (group === undefined) return new Map(answered.flatMap(listIntentsById));
    const [field, ...partners] = group;
    const lines = describeDisputedField(field, partners, options, `${done.size + 1} of ${groups.length}`);
    print(`${lines.join("\n")}\n`);
    const sameManagerGroups = laterGroups.filter(([other]) => nameManagers(other) === nameManagers(field));
    const answer = await askUntilValid(
      field,
      createMenu(field, options),
      answered.length > 0,
      nameManagers(field) !== "" && sameManagerGroups.length > 0,
      ask,
    );
    if (answer === "quit") return undefined;
    if (answer === "back") answered.pop();
    else {
      const { resolution, coversManager } = answer;
      const intent = resolution?.intent;
      const covered = coversManager ? sameManagerGroups.filter(([other]) => canFollow(other, resolution)) : [];
      const answeredGroups = [group, ...covered];
      const deleted = laterGroups.filter(([other]) => answeredGroups.some(([own]) => deletes(own, intent, other)));
      answered.push({ groups: [...answeredGroups, ...deleted], intent });
    }
  }
}

function listIntentsById({ groups, intent }: AnsweredGroups): readonly (readonly [string, Intent])[] {
  if (intent === undefined) return [];
  return groups.flat().flatMap((field) => (offers(field, intent) ? [[field.id, intent] as const] : []));
}

/** Whether the field's resolution, a take-over, deletes the other field. */
function deletes({ finding, dispute }: DisputedField, intent: Intent | undefined, other: DisputedField): boolean {
  const { deletedPaths = [] } = dispute.resolutions.find((resolution) => resolution.intent === intent) ?? {};
  return offers(other, intent) && deletedPaths.some((path) => identifyField({ ...finding, path }) === other.id);
}

function canFollow({ dispute }: DisputedField, chosen: Resolution | undefined): boolean {
  const letter = chosen && getLetter(chosen);
  return dispute.resolutions.some((resolution) => getLetter(resolution) === letter && !resolution.needsOwnQuestion);
}

function getLetter(resolution: Resolution): string {
  return lettersByChoice[nameChoice(resolution)];
}

function offers({ dispute }: DisputedField, intent: Intent | undefined): boolean {
  return dispute.resolutions.some((resolution) => resolution.intent === intent);
}

function nameManagers({ finding }: DisputedField): string {
  return formatList([...new Set(finding.managers.map(({ manager }) => manager))].sort());
}

/** Edit by hand keeps both changes, so it stands before Keep mine, which is last unless it is recommended. */
function createMenu(field: DisputedField, options: ResolveTextOptions): Menu {
  const { resolutions } = field.dispute;
  const itemLayout = { ...options, columns: options.columns && options.columns - "❯ ".length };
  const items = resolutions.map((resolution) => ({
    answer: getLetter(resolution),
    lines: describeResolution(field, resolution, `${getLetter(resolution)}  `, itemLayout),
  }));
  const recommendedIndex = resolutions.findIndex(({ isRecommended }) => isRecommended);
  const byHand = recommendedIndex < 0 ? describeEditByHand(field, "e  ", itemLayout) : [];
  if (byHand.length > 0)
    items.splice(resolutions.at(-1)?.intent === "keep-mine" ? -1 : items.length, 0, { answer: "e", lines: byHand });
  return {
    items: [...items, { answer: "s", lines: ["s  Skip"] }],
    initialIndex: recommendedIndex < 0 ? undefined : recommendedIndex,
    pointer: toCharacterSet("❯", options),
  };
}

/** Enter takes the recommended resolution, and nothing if there is none. */
async function askUntilValid(
  field: DisputedField,
  menu: Menu,
  canGoBack: boolean,
  canCoverManager: boolean,
  ask: Ask,
): Promise<Answer | "back" | "quit"> {
  const letters = menu.items.map(({ answer }) => answer);
  const allHint = canCoverManager ? ` (add "a" for all fields of ${sanitizeLine(nameManagers(field))})` : "";
  const question = `Choose [${letters.join(",")}]${allHint}, ${canGoBack ? "b to go back, " : ""}q to quit: `;
  for (let correction = ""; ;) {
    const answer = (await ask(correction + question, menu))?.trim().toLowerCase();
    if (answer === undefined || answer === "q") return "quit";
    if (answer === "b" && canGoBack) return "back";
    const coversManager = canCoverManager && /^\w ?a$/.test(answer);
    const letter = coversManager ? answer.charAt(0) : answer;
    const resolution = field.dispute.resolutions.find((one) =>
      answer === "" ? one.isRecommended : getLetter(one) === letter,
    );
    if (resolution !== undefined || letters.includes(answer)) return { resolution, coversManager };
    correction = answer === "" ? "No choice is recommended, so pick one.\n" : "That is not one of the choices.\n";
  }
}
