/** The diffs of a pull request comment. A change that several objects share is shown once. */

import { hasKustomizeHash } from "../../../shared/manifest/generatedNames.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { PlanAction } from "../../applyPlan/types/public.ts";
import { type DiffBlock, printBlocks } from "./diffBlocks.ts";
import { fold, listFirst, toCodeBlock, toCodeElement, toCodeSpan } from "./markdownText.ts";
import type { ReportedObjectDiff } from "./objectDiffs.ts";
import { describeEnvironments, listTitles } from "./places.ts";

/**
 * The diff blocks that all of these objects have and no other object has. `blocks` are taken from the first object's
 * diff.
 */
interface SharedChange {
  readonly diffs: readonly [ReportedObjectDiff, ...ReportedObjectDiff[]];
  readonly blocks: readonly DiffBlock[];
}

/** The actions in the order of the comment. */
const labelsByAction = new Map<PlanAction, string>([
  ["replace", "Replace"],
  ["update", "Update"],
  ["create", "Create"],
  ["delete", "Delete"],
  ["fail", "Will fail"],
  ["notChecked", "Uncertain"],
  ["outOfScope", "Uncertain"],
]);
/** Updates and replacements are unfolded up to about one screen. */
const maxOpenLines = 40;
const maxListedTitles = 100;

export function listImageItems(diffs: readonly ReportedObjectDiff[]): readonly string[] {
  const occurrences = diffs.flatMap((diff) => (diff.images ?? []).map((image) => ({ image, diff })));
  return Array.from(
    groupBy(occurrences, ({ image }) => image),
    ([image, group]) => `- ${toCodeSpan(image)} in ${listFirst(listTitles(group.map(({ diff }) => diff)))}`,
  );
}

export function listChangeItems(diffs: readonly ReportedObjectDiff[]): readonly string[] {
  const actions = [...labelsByAction.keys()];
  function getRank(change: SharedChange): number {
    if (changesOnlyHashes(change)) return actions.length + 1;
    const isSchema = change.diffs.every(({ kind }) => kind === "CustomResourceDefinition");
    return isSchema ? actions.length : actions.indexOf(change.diffs[0].action);
  }
  const countRepeats = memoize(createRepeatCounter(diffs));
  // Within one action, show an unusual change before one that many objects have, such as a new version label.
  const changes = groupSharedChanges(diffs).toSorted(
    (a, b) => getRank(a) - getRank(b) || countRepeats(a) - countRepeats(b) || a.diffs.length - b.diffs.length,
  );
  let remainingOpenLines = maxOpenLines;
  return changes.map((change) => {
    const lines = change.blocks.length === 0 ? [change.diffs[0].text.trimEnd()] : printBlocks(change.blocks);
    const isOpen = getRank(change) <= actions.indexOf("update") && lines.length <= remainingOpenLines;
    if (isOpen) remainingOpenLines -= lines.length;
    return `${printChange(change, lines, isOpen)}\n`;
  });
}

/**
 * Returns a function that counts the objects which have a change's rarest edit. Only the changed lines are compared, so
 * the same edit counts as repeated even below containers with different names.
 */
function createRepeatCounter(diffs: readonly ReportedObjectDiff[]): (change: SharedChange) => number {
  const printEdit = ({ lines }: DiffBlock): string =>
    lines.flatMap(({ text }) => (text.startsWith(" ") ? [] : text.charAt(0) + text.slice(1).trim())).join("\n");
  const occurrencesByEdit = groupBy(
    diffs.flatMap(({ blocks }) => [...new Set(blocks.map(printEdit))]),
    (edit) => edit,
  );
  return ({ blocks }) =>
    blocks.reduce(
      (least, block) => Math.min(least, occurrencesByEdit.get(printEdit(block))?.length ?? 1),
      diffs.length,
    );
}

/**
 * Whether the change only replaces the hash suffixes in the names of generated objects. Such a change results from an
 * edit that is shown elsewhere.
 */
const changesOnlyHashes = memoize(({ blocks }: SharedChange): boolean => {
  const texts = blocks.flatMap(({ lines }) => lines.map(({ text }) => text)).filter((text) => !text.startsWith(" "));
  const printSide = (sign: string): string =>
    texts.flatMap((text) => (text.startsWith(sign) ? text.slice(1, -10) : [])).join("\n");
  return texts.length > 0 && texts.every(hasKustomizeHash) && printSide("-") === printSide("+");
});

function groupSharedChanges(diffs: readonly ReportedObjectDiff[]): readonly SharedChange[] {
  const occurrences = diffs.flatMap((diff, index) => diff.blocks.map((block) => ({ diff, index, block })));
  const occurrencesByBlock = groupBy(occurrences, ({ diff, block }) => `${diff.action} ${diff.qualifier} ${block.key}`);
  const blocksByObjects = groupBy([...occurrencesByBlock.values()], (group) =>
    [...new Set(group.map(({ index }) => index))].join(),
  );
  const changes = [...blocksByObjects.values()].map((groups): SharedChange => {
    const [{ diff: firstDiff }] = groups[0];
    return {
      diffs: [firstDiff, ...new Set(groups[0].flatMap(({ diff }) => (diff === firstDiff ? [] : diff)))],
      blocks: groups.flat().flatMap(({ diff, block }) => (diff === firstDiff ? block : [])),
    };
  });
  const tooLargeDiffs = diffs.filter(({ blocks, text }) => blocks.length === 0 && text !== "");
  return [...changes, ...tooLargeDiffs.map((diff): SharedChange => ({ diffs: [diff], blocks: [] }))];
}

function printChange({ diffs }: SharedChange, lines: readonly string[], isOpen: boolean): string {
  const [{ action, qualifier }] = diffs;
  const label = `${labelsByAction.get(action)}${qualifier}`;
  const titles = listTitles(diffs);
  const diffBlock = toCodeBlock(lines, "diff");
  if (titles.length <= 3) return fold(`${label}: ${listFirst(titles, toCodeElement)}`, diffBlock, isOpen);
  const listedTitles = titles.slice(0, maxListedTitles);
  if (titles.length > maxListedTitles) listedTitles.push(`and ${titles.length - maxListedTitles} more`);
  const titleList = fold("Which objects", toCodeBlock(listedTitles));
  const environments = describeEnvironments(diffs).trim();
  return fold(
    `${label}: the same in ${titles.length} objects${environments && ` ${toCodeElement(environments)}`}`,
    `${diffBlock}\n\n${titleList}`,
    isOpen,
  );
}
