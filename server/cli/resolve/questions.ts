/** Asks on a terminal: one question per field, or per group of fields that are valid only together. */

import type { Intent } from "../../../shared/intents.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { CliEnvironment } from "../model.ts";
import { toCharacterSet } from "../plan/layout.ts";
import type { Menu } from "../terminal/menu.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type DisputedField, type FieldGroup, groupCoupledFields, identifyField } from "./choices.ts";
import {
  describeDisputedField,
  describeEditByHand,
  describeResolution,
  type ResolveTextOptions,
} from "./resolutionText.ts";

type Ask = NonNullable<CliEnvironment["ask"]>;

interface Answer {
  /** Undefined if the question is skipped. */
  readonly intent: Intent | undefined;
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
      answered.length > 0,
      nameManagers(field) !== "" && sameManagerGroups.length > 0,
      (question) => ask(question, createMenu(field, options)),
    );
    if (answer === "quit") return undefined;
    if (answer === "back") answered.pop();
    else {
      const { intent, coversManager } = answer;
      const covered = coversManager ? sameManagerGroups.filter(([other]) => canFollow(other, intent)) : [];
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

function canFollow({ dispute }: DisputedField, intent: Intent | undefined): boolean {
  return dispute.resolutions.some((resolution) => resolution.intent === intent && !resolution.needsOwnQuestion);
}

function offers({ dispute }: DisputedField, intent: Intent | undefined): boolean {
  return dispute.resolutions.some((resolution) => resolution.intent === intent);
}

function nameManagers({ finding }: DisputedField): string {
  return formatList([...new Set(finding.managers.map(({ manager }) => manager))].sort());
}

function createMenu(field: DisputedField, options: ResolveTextOptions): Menu {
  const { resolutions } = field.dispute;
  const itemLayout = { ...options, columns: options.columns && options.columns - "❯ ".length };
  const items = resolutions.map((resolution, index) => ({
    answer: String(index + 1),
    lines: describeResolution(field, resolution, `${index + 1}) `, itemLayout),
  }));
  const recommendedIndex = resolutions.findIndex(({ isRecommended }) => isRecommended);
  const byHand = recommendedIndex < 0 ? describeEditByHand(field, "e) ", itemLayout) : [];
  return {
    items: [
      ...(byHand.length > 0 ? [{ answer: "e", lines: byHand }] : []),
      ...items,
      { answer: "s", lines: ["s) Skip"] },
    ],
    initialIndex: recommendedIndex < 0 ? undefined : recommendedIndex,
    pointer: toCharacterSet("❯", options),
  };
}

/** Enter takes the recommended resolution, and nothing if there is none. */
async function askUntilValid(
  field: DisputedField,
  canGoBack: boolean,
  canCoverManager: boolean,
  ask: Ask,
): Promise<Answer | "back" | "quit"> {
  const { resolutions } = field.dispute;
  const recommendedIndex = resolutions.findIndex(({ isRecommended }) => isRecommended);
  const numbers = resolutions.length === 1 ? "1" : `1-${resolutions.length}`;
  const allHint = canCoverManager ? ` (add "a" for all fields of ${sanitizeLine(nameManagers(field))})` : "";
  const question = `Choose ${numbers}${allHint}, ${canGoBack ? "b to go back, " : ""}q to quit: `;
  for (let correction = ""; ;) {
    const answer = (await ask(correction + question))?.trim().toLowerCase();
    if (answer === undefined || answer === "q") return "quit";
    if (answer === "s" || (answer === "e" && field.dispute.restoration))
      return { intent: undefined, coversManager: false };
    if (answer === "b" && canGoBack) return "back";
    const coversManager = canCoverManager && /^\d+ ?a$/.test(answer);
    const number = Number(coversManager ? answer.slice(0, -1) : answer);
    const resolution = resolutions[answer === "" ? recommendedIndex : number - 1];
    if (resolution !== undefined) return { intent: resolution.intent, coversManager };
    correction = answer === "" ? "No choice is recommended, so pick one.\n" : "That is not one of the choices.\n";
  }
}
