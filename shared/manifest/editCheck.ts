/**
 * The check of an edit's text, which every edit passes before it is offered. It compares the texts before and after,
 * and knows nothing of how the edit was made: outside the values that differ, the file must stay byte for byte. Whether
 * the right values differ is for the simulation to say.
 *
 * Both texts are cut into tokens: keys, leaves, and whole entries that did not change. Between two tokens that are
 * neighbours before and after, nothing may change. Elsewhere an entry was changed, added, removed or moved, so commas
 * and indentation may change there, but only a removed entry may take a comment along.
 */

import { equalValues } from "../fieldpath/compare.ts";
import { isCollection } from "../fieldpath/value.ts";
import { listLineChanges } from "../hunks/lines.ts";
import { groupBy } from "../util/collections.ts";
import { evaluateYaml } from "../yaml/evaluate.ts";
import {
  type CollectionEntry,
  type CollectionNode,
  findLastLeaf,
  isBlockScalar,
  YamlError,
  type YamlNode,
} from "../yaml/node.ts";
import { type EvaluatedTree, evaluateTrees, parseDocumentTrees, splitDocuments } from "./documents.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { hasEntries } from "./entryEdits.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { getEntryRange } from "./locate.ts";
import type { Range } from "./model.ts";
import { pairEditedItems } from "./pairEditedItems.ts";
import { listHelmExpressions } from "./placeholders.ts";

/**
 * Says what an edit changes besides values, phrased to follow "the edit would". Undefined if the edit passes. With
 * `maySplitAliases`, a use of an anchor may get a value of its own.
 */
export function findTextDamage(text: string, editedText: string, maySplitAliases = false): string | undefined {
  const documents = splitDocuments(text);
  const editedDocuments = splitDocuments(editedText);
  if (documents.length !== editedDocuments.length) return compareLines(text, editedText);
  for (const [index, document] of documents.entries()) {
    const edited = editedDocuments[index]?.text ?? "";
    const damage = document.text === edited ? undefined : compareDocuments(document.text, edited, maySplitAliases);
    if (damage !== undefined) return damage;
  }
  return undefined;
}

const dropsComment = "drop a comment";
const replacesAction = "replace a template action";
const changesStyle = "change the style of other lines";

function parseTrees(text: string): readonly EvaluatedTree[] | undefined {
  const trees = evaluateTrees(parseDocumentTrees(text));
  return trees instanceof YamlError ? undefined : trees;
}

function compareDocuments(text: string, editedText: string, maySplitAliases: boolean): string | undefined {
  const trees = parseTrees(text);
  const editedTrees = trees && parseTrees(editedText);
  if (trees === undefined || trees.length === 0 || editedTrees?.length !== trees.length)
    return compareLines(text, editedText);
  const comparison = new TreeComparison(text, editedText);
  for (const [index, { node }] of trees.entries()) comparison.compareNodes(node, editedTrees[index]?.node ?? node);
  // An edit that changes no value is about the text itself, as one of a `# field-manager` comment is.
  const changesValue = trees.some(({ value }, index) => !equalValues(value, editedTrees[index]?.value ?? null));
  if (!changesValue) return undefined;
  return comparison.damage ?? comparison.compareGaps() ?? (maySplitAliases ? undefined : comparison.splitAlias);
}

/** `counterpart` is the start of the same token in the edited text. */
interface Token extends Range {
  readonly counterpart?: number;
}

class TreeComparison {
  damage: string | undefined;
  splitAlias: string | undefined;
  readonly #text: string;
  readonly #editedText: string;
  readonly #tokens: Token[] = [];
  readonly #editedTokens: Token[] = [];

  constructor(text: string, editedText: string) {
    this.#text = text;
    this.#editedText = editedText;
  }

  compareNodes(node: YamlNode, edited: YamlNode): void {
    if (node.kind === "alias" && (edited.kind !== "alias" || edited.name !== node.name))
      this.splitAlias ??= `replace the alias *${node.name}`;
    if (node.anchor !== undefined && node.anchor !== edited.anchor) this.damage ??= `drop the anchor &${node.anchor}`;
    else if (hasEntries(node) && hasEntries(edited) && node.kind === edited.kind) this.#compareEntries(node, edited);
    else this.#compareLeaves(node, edited);
  }

  #compareLeaves(node: YamlNode, edited: YamlNode): void {
    const [source, editedSource] = [this.#read(node), this.#readEdited(edited)];
    if (node.kind === "scalar" && edited.kind === "scalar") {
      const areBlocks = isBlockScalar(node) && isBlockScalar(edited);
      if (areBlocks && source.trimEnd() === editedSource.trimEnd() && node.text !== edited.text)
        this.damage ??= "change the blank lines at the end of a text";
      else if (source !== editedSource && haveSameValue(node, edited)) this.damage ??= changesStyle;
      else if (listHelmExpressions(node.text).some((action) => !edited.text.includes(action)))
        this.damage ??= replacesAction;
    }
    if (source === editedSource) {
      this.#keep(node, edited);
      return;
    }
    if (hasEntries(node)) for (const entry of node.entries) this.#remove(entry);
    else this.#tokens.push(withoutHeader(this.#text, node));
    this.#addEdited(edited);
  }

  #compareEntries(node: CollectionNode, edited: CollectionNode): void {
    if (node.flow !== edited.flow) this.damage ??= changesStyle;
    const pairs = pairEntries(this.#text, node, this.#editedText, edited);
    for (const [index, entry] of node.entries.entries()) {
      const editedEntry = edited.entries[pairs.get(index) ?? -1];
      if (editedEntry === undefined) this.#remove(entry);
      else this.#compareEntry(entry, editedEntry);
    }
    const paired = new Set(pairs.values());
    for (const [index, entry] of edited.entries.entries()) {
      if (paired.has(index)) continue;
      if (node.kind === "map" && isCollection(node.value?.get(entry.name ?? "")))
        this.splitAlias ??= `write out ${entry.name}, which a merge key (<<) brings`;
      if (entry.key !== undefined) this.#addEdited(entry.key);
      this.#addEdited(entry.value);
    }
    if (node.kind !== "map") return;
    const order = node.entries.flatMap((_, index) => pairs.get(index) ?? []);
    if (order.some((place, index) => place < (order[index - 1] ?? 0))) this.damage ??= "reorder other keys";
    if (node.entries.some(({ merge }, index) => merge === true && !pairs.has(index)))
      this.damage ??= "drop a merge key (<<)";
  }

  #compareEntry(entry: CollectionEntry, edited: CollectionEntry): void {
    const [range, editedRange] = [getEntryRange(entry), getEntryRange(edited)];
    // A block scalar that ends the entry may have taken in the lines below it.
    if (this.#read(range) === this.#readEdited(editedRange) && !isBlockScalar(findLastLeaf(entry.value))) {
      this.#keep(range, editedRange);
      return;
    }
    if (entry.key !== undefined && edited.key !== undefined) {
      if (this.#read(entry.key) !== this.#readEdited(edited.key)) this.damage ??= changesStyle;
      this.#keep(entry.key, edited.key);
    }
    this.compareNodes(entry.value, edited.value);
  }

  #keep({ start, end }: Range, edited: Range): void {
    this.#tokens.push({ start, end, counterpart: edited.start });
    this.#editedTokens.push(edited);
  }

  #addEdited(node: YamlNode): void {
    if (!hasEntries(node)) this.#editedTokens.push(withoutHeader(this.#editedText, node));
    else
      for (const { key, value } of node.entries) {
        if (key !== undefined) this.#addEdited(key);
        this.#addEdited(value);
      }
  }

  #remove(entry: CollectionEntry): void {
    this.#tokens.push(includeComments(this.#text, entry));
  }

  compareGaps(): string | undefined {
    const gaps = listGaps(this.#text, this.#tokens);
    const editedGaps = listGaps(this.#editedText, this.#editedTokens);
    const editedComments = groupBy(editedGaps.flatMap(listComments), (comment) => comment);
    if (gaps.flatMap(listComments).some((comment) => editedComments.get(comment)?.pop() === undefined))
      return dropsComment;
    const editedGapsByStart = new Map(editedGaps.map((gap) => [gap.before?.start ?? -1, gap]));
    const isRestyled = gaps.some(({ before, after, text }) => {
      const editedGap = editedGapsByStart.get(before === undefined ? -1 : (before.counterpart ?? Number.NaN));
      const areStillNeighbours =
        after === undefined
          ? editedGap?.after === undefined
          : after.counterpart !== undefined && editedGap?.after?.start === after.counterpart;
      return editedGap !== undefined && areStillNeighbours && editedGap.text !== text;
    });
    return isRestyled ? changesStyle : undefined;
  }

  #read({ start, end }: Range): string {
    return this.#text.slice(start, end);
  }

  #readEdited({ start, end }: Range): string {
    return this.#editedText.slice(start, end);
  }
}

function haveSameValue(node: YamlNode, edited: YamlNode): boolean {
  return equalValues(evaluateYaml(node).value, evaluateYaml(edited).value);
}

/** A block scalar's first line may hold a comment, which is no part of its value. */
function withoutHeader(text: string, node: YamlNode): Range {
  return isBlockScalar(node) ? { start: Math.min(endOfLine(text, node.start), node.end), end: node.end } : node;
}

/** An entry with the comments that may be its own: those above it, beside it, and indented below it. */
function includeComments(text: string, entry: CollectionEntry): Range {
  const range = getEntryRange(entry);
  let start = range.start;
  while (text[start - 1] === " ") start--;
  const column = range.start - start;
  if (start > 0 && !/[\r\n]/.test(text.charAt(start - 1)))
    return { start: range.start, end: range.end + readTrailingComment(text, range.end).length };
  while (start > 0) {
    const lineStart = startOfLine(text, start - (text.startsWith("\r\n", start - 2) ? 2 : 1));
    if (!text.slice(lineStart, start).trimStart().startsWith("#")) break;
    start = lineStart;
  }
  return { start, end: findEndAfterComments(text, entry, column) };
}

function readTrailingComment(text: string, offset: number): string {
  const pattern = /[ \t,]*#.*/y;
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0] ?? "";
}

/** Pairs the entries that read alike first, since only their comments can tell duplicates apart. */
function pairEntries(
  text: string,
  node: CollectionNode,
  editedText: string,
  edited: CollectionNode,
): ReadonlyMap<number, number> {
  const pairs = new Map<number, number>();
  const pairBy = (identify: (source: string, entry: CollectionEntry) => string | undefined): void => {
    const taken = new Set(pairs.values());
    const openEntries = [...edited.entries.entries()].filter(([index]) => !taken.has(index)).reverse();
    const openByIdentity = groupBy(openEntries, ([, entry]) => identify(editedText, entry));
    for (const [index, entry] of node.entries.entries()) {
      const editedIndex = pairs.has(index) ? undefined : openByIdentity.get(identify(text, entry))?.pop()?.[0];
      if (editedIndex !== undefined) pairs.set(index, editedIndex);
    }
  };
  pairBy((source, entry) => {
    const { start, end } = getEntryRange(entry);
    return source.slice(start, end) + readTrailingComment(source, end);
  });
  if (node.kind === "list" && edited.kind === "list")
    return pairEditedItems(node.value ?? [], edited.value ?? [], pairs);
  pairBy((_, { name }) => name);
  return pairs;
}

/** The text between two tokens. At the start and at the end of the document, one of them is absent. */
interface Gap {
  readonly before: Token | undefined;
  readonly after: Token | undefined;
  readonly text: string;
}

function listGaps(text: string, tokens: readonly Token[]): readonly Gap[] {
  const sorted = tokens.toSorted((a, b) => a.start - b.start || a.end - b.end);
  let end = 0;
  return [...sorted, undefined].map((after, index) => {
    const before = sorted[index - 1];
    end = Math.max(end, before?.end ?? 0);
    return { before, after, text: text.slice(end, after?.start) };
  });
}

function listComments({ text }: Pick<Gap, "text">): readonly string[] {
  return text.match(/(?<!\S)#.*/g) ?? [];
}

/**
 * For a text that is no YAML, such as a chart's template. Its lines may be deleted and added, but a line that is
 * rewritten keeps its actions and its comment.
 */
function compareLines(text: string, editedText: string): string | undefined {
  for (const { before, after } of listLineChanges(text, editedText)) {
    const [oldText, newText] = [before.lines.join(""), after.lines.join("")];
    if (isLeftByDeletions(oldText, newText)) continue;
    const actions = oldText.match(/\{\{[^{}]*\}\}/g) ?? [];
    if (actions.some((action) => !newText.includes(action))) return replacesAction;
    if (listComments({ text: oldText }).some((comment) => !newText.includes(comment))) return dropsComment;
  }
  return undefined;
}

function isLeftByDeletions(oldText: string, newText: string): boolean {
  let offset = 0;
  for (const character of newText) {
    offset = oldText.indexOf(character, offset) + 1;
    if (offset === 0) return false;
  }
  return true;
}
