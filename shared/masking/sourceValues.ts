/**
 * Puts dots in place of the hidden values in the text of a file.
 * Invariant: every character keeps its offset.
 */

import { parseDocumentTrees, splitDocuments } from "../manifest/documents.ts";
import { type Range, shiftRange } from "../manifest/model.ts";
import { resolveAlias, type ScalarNode, type YamlNode } from "../yaml/node.ts";
import type { ValueHider } from "./hiddenValues.ts";
import { findLikelySecrets } from "./likelySecrets.ts";
import { createQuoteSearch } from "./quotedValues.ts";
import { replaceWithDots } from "./ranges.ts";
import { judgeEntry, judgeItem, type Secrecy } from "./secretNames.ts";
import type { SecretSearch } from "./secretSearch.ts";
import { isPlainText } from "./settingValues.ts";

/** Gives a file's text with dots for what is hidden. `formerText` is the text before the edits that led to it. */
export type SourceRedactor = (text: string, formerText?: string) => string;

export interface SourceSecrets {
  readonly hides: ValueHider["hides"];
  readonly inAnyLine: SecretSearch;
  /** Finds the values of the cluster, which only an edit can have brought into the file. */
  readonly inNewLine: SecretSearch;
  /**
   * Finds short and plain secrets too. It is for values files and templates, in which a value's name says nothing of
   * the field that gets it.
   */
  readonly outsideManifest: SecretSearch;
}

type NamedSearch = (text: string, secrecy: Secrecy) => readonly Range[];

export function createSourceRedactor({ hides, inAnyLine, inNewLine, outsideManifest }: SourceSecrets): SourceRedactor {
  const find: NamedSearch = (text, secrecy) => findLikelySecrets(text, secrecy).filter((secret) => hides(secret, text));
  function findInDocument(text: string): readonly Range[] {
    const { roots, error, hasTemplateSyntax } = parseDocumentTrees(text);
    const trees = error === undefined && !hasTemplateSyntax ? roots : [];
    const isManifest = trees.length > 0 && trees.every((root) => findText(root, "apiVersion") !== undefined);
    return [
      ...(isManifest ? [] : outsideManifest(text)),
      ...trees.flatMap((root) => findInNode(text, root, "plain", find)),
      ...findInComments(text, find),
    ];
  }
  return (text, formerText = text) => {
    let end = 0;
    const byName = splitDocuments(text).flatMap(({ text: document }) => {
      const start = end;
      end += document.length;
      return findInDocument(document).map((range) => shiftRange(range, start));
    });
    const formerLines = new Set(formerText.split("\n"));
    const inNewLines = [...text.matchAll(/[^\n]+/g)].flatMap(({ 0: line, index }) =>
      formerLines.has(line) ? [] : inNewLine(line).map((range) => shiftRange(range, index)),
    );
    return replaceWithDots(text, [...byName, ...inAnyLine(text), ...inNewLines]);
  };
}

/** A setting that is commented out keeps its value. A sentence that only speaks of a secret is left readable. */
function findInComments(text: string, find: NamedSearch): readonly Range[] {
  return [...text.matchAll(/(?<!\S)#[ \t#-]{0,40}[\w.-]{1,200}[:=].*/g)].flatMap(({ 0: comment, index }) =>
    find(comment, "plain").map((range) => shiftRange(range, index)),
  );
}

function findInNode(text: string, node: YamlNode, secrecy: Secrecy, find: NamedSearch): readonly Range[] {
  const target = resolveAlias(node);
  if (target.kind === "scalar") {
    if (node !== target && secrecy === "plain") return [];
    const { start, end } = findContent(text, target);
    return find(text.slice(start, end), secrecy).map((range) => shiftRange(range, start));
  }
  if (node.kind === "list")
    return node.entries.flatMap(({ value }, index) =>
      findInNode(text, value, judgeItem(secrecy, getText(node.entries[index - 1]?.value)), find),
    );
  if (node.kind !== "map") return [];
  const textsByKey = new Map(node.entries.map(({ key, value }) => [getText(key), getText(value)]));
  const readText = (key: string): string | undefined => textsByKey.get(key);
  return node.entries.flatMap(({ key, value }) =>
    findInNode(text, value, judgeEntry(secrecy, getText(key) ?? "", readText), find),
  );
}

/** A scalar without its quotes or the header of its block. */
function findContent(text: string, { start, end, style }: ScalarNode): Range {
  if (style === "literal" || style === "folded") return { start: text.indexOf("\n", start) + 1 || end, end };
  return style === "single" || style === "double" ? { start: start + 1, end: end - 1 } : { start, end };
}

function findText(node: YamlNode, name: string): string | undefined {
  return node.kind === "map" ? getText(node.entries.find(({ key }) => getText(key) === name)?.value) : undefined;
}

function getText(node: YamlNode | undefined): string | undefined {
  return node?.kind === "scalar" ? node.text : undefined;
}

/** Limits the text in which each word is looked up. Beyond it, every word counts as a part. */
const maxJoinedLength = 100_000;

/** Searches a file for these texts and for their parts, since a template may add to a value: `Bearer {{ .Values.a }}`. */
export function createPartSearch(hiddenTexts: readonly string[]): SecretSearch {
  if (hiddenTexts.length === 0) return () => [];
  const searchWhole = createQuoteSearch(hiddenTexts);
  const joined = [...new Set(hiddenTexts)].join("\n");
  const isPart = (word: string): boolean =>
    !word.endsWith(":") && !isPlainText(word) && (joined.length > maxJoinedLength || joined.includes(word));
  return (text) => [
    ...searchWhole(text),
    ...[...text.matchAll(/[^\s"',[\]{}]+/g)].flatMap(({ 0: word, index }) =>
      isPart(word) ? { start: index, end: index + word.length } : [],
    ),
  ];
}
