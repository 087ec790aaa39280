/** Redacts the Secrets in a manifest's text. Invariant: every character keeps its offset. */
import { equalValues } from "../fieldpath/compare.ts";
import { isCollection, isList, isMap, type Value } from "../fieldpath/value.ts";
import { splitDocuments } from "../manifest/documents.ts";
import type { Range } from "../manifest/model.ts";
import { parseDocument } from "../manifest/parseDocument.ts";
import { resolveAlias, type YamlNode } from "../yaml/node.ts";
import { maskSecret, mentionsSecretKind } from "./maskSecret.ts";
import { isHarmless } from "./settingValues.ts";
import { readTextLines } from "./textLines.ts";

export function redactSecrets(text: string): string {
  const documents = splitDocuments(text).map((document) => document.text);
  return documents.map((document) => (/secret|\\/i.test(document) ? redactDocument(document) : document)).join("");
}

/** Like `redactSecrets`, but leaves templates and the documents that are no objects to `findSecretData`. */
export function redactSecretObjects(text: string): string {
  return splitDocuments(text)
    .map(({ text: document }) =>
      /secret|\\/i.test(document) && ["objects", "broken"].includes(parseDocument(document).kind)
        ? redactDocument(document)
        : document,
    )
    .join("");
}

/** Finds the data of a Secret where it is only text: in a template, a patch or a generator. */
export function findSecretData(text: string): readonly Range[] {
  if (!/\bkind["']?: *["']?Secret\b|secretGenerator/.test(text)) return [];
  // A JSON patch names the Secret as its `target`, and has the data as its `value`.
  const keyPattern = /\btarget["']?:/.test(text)
    ? /\b(?:data|stringData|literals|value)["']?:/
    : /\b(?:data|stringData|literals)["']?:/;
  let blockStart: number | undefined;
  return readTextLines(text).flatMap(({ text: line, offset, indentation, contentStart, isItem, valueStart }) => {
    const isAction = /^\{\{(?:(?!\}\}).)*\}\}$/.test(line.slice(indentation));
    const isInBlock = blockStart !== undefined && (isAction || indentation + Number(isItem) > blockStart);
    const key = isInBlock ? null : keyPattern.exec(line);
    if (!isInBlock) blockStart = key === null ? undefined : contentStart;
    // A template may keep a password in a variable.
    const assignment = blockStart === undefined && /["`]/.test(line) ? /\$\w{1,100} :?= /.exec(line) : null;
    if (assignment !== null)
      return { start: offset + assignment.index + assignment[0].length, end: offset + line.length };
    const start = key === null ? valueStart : key.index + key[0].length;
    const value = line.slice(start);
    return blockStart === undefined || isHarmless(value) ? [] : { start: offset + start, end: offset + line.length };
  });
}

function redactDocument(text: string): string {
  const { kind, objects } = parseDocument(text);
  if (kind !== "objects")
    return mayBeSecret(text) ? replaceWithDots(text, { shownRanges: [], hiddenRanges: [] }) : text;
  const ranges: RedactionRanges = { shownRanges: [], hiddenRanges: [] };
  let holdsSecret = false;
  for (const { source, value } of objects) {
    const maskedValue = maskSecret(value, String, mentionsSecretKind(source.root));
    if (maskedValue === value)
      ranges.shownRanges.push({ start: findItemStart(text, source.root.start), end: source.root.end });
    else {
      holdsSecret = true;
      collectRedactionRanges(source.root, value, maskedValue, ranges);
    }
  }
  return holdsSecret ? replaceWithDots(text, ranges) : text;
}

/** Moves an offset back over the indentation and the list dash before it. */
function findItemStart(text: string, start: number): number {
  let itemStart = start;
  while (text[itemStart - 1] === " " || text[itemStart - 1] === "-") itemStart--;
  return itemStart;
}

/**
 * Guesses whether text that cannot be parsed as an object may hold a Secret. An escape sequence in a quoted `kind`
 * counts, since it could stand for any letter.
 */
function mayBeSecret(text: string): boolean {
  return /\bSecret\b|[sS]tring[dD]ata|secretGenerator/.test(text) || /\bkind\b.{0,100}(?:secret|\\)/i.test(text);
}

interface RedactionRanges {
  readonly shownRanges: Range[];
  /** The anchored values that aliases in masked values refer to. They stay hidden even inside `shownRanges`. */
  readonly hiddenRanges: Range[];
}

/** Marks keys and unmasked values as shown, and the targets of masked aliases as hidden. */
function collectRedactionRanges(node: YamlNode, value: Value, maskedValue: Value, ranges: RedactionRanges): void {
  if ((node.kind === "map" || node.kind === "list") && node.flow && isCollection(maskedValue)) {
    const commas = node.entries.flatMap(({ commaOffset }) => commaOffset ?? []);
    for (const start of [node.start, ...commas, node.end - 1]) ranges.shownRanges.push({ start, end: start + 1 });
  }
  if (node.kind === "map" && isMap(value) && isMap(maskedValue)) {
    // If a key is duplicated, `value` and `maskedValue` have only its last value, so only the last entry can be
    // compared.
    const lastEntryByKey = new Map(node.entries.map((entry) => [entry.name, entry]));
    for (const entry of node.entries) {
      const { key, name = "", value: child } = entry;
      const originalChild = value.get(name);
      const maskedChild = maskedValue.get(name);
      // Include the key's colon.
      if (key !== undefined && maskedChild !== undefined)
        ranges.shownRanges.push({ start: key.start, end: key.end + 1 });
      if (originalChild !== undefined && maskedChild !== undefined && lastEntryByKey.get(name) === entry)
        collectRedactionRanges(child, originalChild, maskedChild, ranges);
      else hideAliasTargets(child, ranges);
    }
  } else if (node.kind === "list" && isList(value) && isList(maskedValue) && value.length === maskedValue.length) {
    for (const [index, { value: item }] of node.entries.entries())
      collectRedactionRanges(item, value[index] ?? null, maskedValue[index] ?? null, ranges);
  } else if (equalValues(value, maskedValue)) ranges.shownRanges.push(node);
  else hideAliasTargets(node, ranges);
}

function hideAliasTargets(node: YamlNode, ranges: RedactionRanges): void {
  if (node.kind === "alias") ranges.hiddenRanges.push(resolveAlias(node));
  else if (node.kind !== "scalar") for (const { value } of node.entries) hideAliasTargets(value, ranges);
}

function replaceWithDots(text: string, { shownRanges, hiddenRanges }: RedactionRanges): string {
  const isShown = new Uint8Array(text.length).fill(0);
  if (text.startsWith("---")) isShown.fill(1, 0, 3);
  for (const { start, end } of shownRanges) isShown.fill(1, start, end);
  for (const { start, end } of hiddenRanges) isShown.fill(0, start, end);
  return text.replace(/\S/g, (character, offset: number) => (isShown[offset] === 1 ? character : "•"));
}
