/**
 * Puts dots in place of the hidden values in the text of a file.
 * Invariant: every character keeps its offset.
 */

import { parseDocumentTrees, splitDocuments } from "../manifest/documents.ts";
import { type Range, shiftRange } from "../manifest/model.ts";
import { resolveAlias, type ScalarNode, type YamlNode } from "../yaml/node.ts";
import { inlineValuesPattern } from "./codeFrames.ts";
import type { ValueHider } from "./hiddenValues.ts";
import { findLikelySecrets } from "./likelySecrets.ts";
import { createQuoteSearch } from "./quotedValues.ts";
import { replaceWithDots } from "./ranges.ts";
import { findSecretData, redactSecretObjects } from "./redactSource.ts";
import { findSecretForms } from "./secretForms.ts";
import { judgeEntry, judgeItem, type Secrecy } from "./secretNames.ts";
import type { SecretSearch } from "./secretSearch.ts";
import { isHarmless, isPlainText } from "./settingValues.ts";
import { minSecretLength } from "./storedValues.ts";

/** Gives a file's text with dots for what is hidden. `formerText` is the text before the edits that led to it. */
export type SourceRedactor = (text: string, formerText?: string) => string;

export interface SourceSecrets {
  /** The decision for the values of files. */
  readonly written: ValueHider;
  /** Finds the values of the cluster, which only an edit can have brought into the file. */
  readonly inNewLine: SecretSearch;
  /**
   * Finds short and plain secrets too. It is for values files and templates, in which a value's name says nothing of
   * the field that gets it.
   */
  readonly outsideManifest: SecretSearch;
  /** Set if the Secret objects in the texts are masked already, and their placeholders must stay readable. */
  readonly hasMaskedSecrets?: true;
}

type NamedSearch = (text: string, secrecy: Secrecy) => readonly Range[];

export function createSourceRedactor({
  written,
  inNewLine,
  outsideManifest,
  hasMaskedSecrets,
}: SourceSecrets): SourceRedactor {
  const find: NamedSearch = (text, secrecy) =>
    findLikelySecrets(text, secrecy).filter((secret) => written.hides(secret, text));
  // A Secret's value is hidden at its source however plain it is, unless it is a switch or a small number.
  const findInValues: NamedSearch = (text, secrecy) =>
    text.length >= minSecretLength && !isHarmless(text) && written.isCertain(text)
      ? [{ start: 0, end: text.length }]
      : find(text, secrecy);
  function findInDocument(text: string): readonly Range[] {
    const { roots, error, hasTemplateSyntax } = parseDocumentTrees(text);
    if (error !== undefined || hasTemplateSyntax)
      return [...outsideManifest(text), ...find(text, "plain"), ...findSecretData(text)];
    const isManifest = roots.length > 0 && roots.every((root) => findText(root, "apiVersion") !== undefined);
    const hasValues = !isManifest || inlineValuesPattern.test(text);
    return [
      ...(isManifest ? [] : outsideManifest(text)),
      ...roots.flatMap((root) => findInNode(text, root, "plain", hasValues ? findInValues : find)),
      ...findInComments(text, find),
      ...findSecretData(text),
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
    return replaceWithDots(hasMaskedSecrets ? text : redactSecretObjects(text), [
      ...byName,
      ...written.search(text),
      ...inNewLines,
    ]);
  };
}

/** A setting that is commented out keeps its value. A sentence that only speaks of a secret is left readable. */
function findInComments(text: string, find: NamedSearch): readonly Range[] {
  return [...text.matchAll(/(?<!\S)#.*/g)].flatMap(({ 0: comment, index }) => {
    const isSetting = /^#[ \t#-]{0,40}[\w.-]{1,200}[:=]/.test(comment);
    const ranges = isSetting ? find(comment, "plain") : findSecretForms(comment, false);
    return ranges.map((range) => shiftRange(range, index));
  });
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
