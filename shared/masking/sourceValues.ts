/**
 * Puts dots in place of the hidden values in the text of a file, for code frames and for the diffs of edits.
 * Invariant: every character keeps its offset.
 */

import { type DocumentSyntaxTrees, parseDocumentTrees, splitDocuments } from "../manifest/documents.ts";
import { type Range, shiftRange } from "../manifest/model.ts";
import { resolveAlias, type ScalarNode, type YamlNode } from "../yaml/node.ts";
import { findPossibleSecretValues, hasInlineValues } from "./chartValues.ts";
import type { ValueHider } from "./hiddenValues.ts";
import { findLikelySecrets, withWords } from "./likelySecrets.ts";
import { findPasswordsInItems } from "./passwordArguments.ts";
import { createQuoteSearch } from "./quotedValues.ts";
import { replaceWithDots } from "./ranges.ts";
import { findSecretData, redactSecretObjects } from "./redactSource.ts";
import { findContent, findText, getText } from "./scalarNodes.ts";
import { findSecretForms } from "./secretForms.ts";
import { judgeEntry, judgeItem, type Secrecy } from "./secretNames.ts";
import type { SecretSearch } from "./secretSearch.ts";
import { isHarmless, isPlainText, minSecretLength } from "./settingValues.ts";

/** Gives a file's text with dots for what is hidden. `formerText` is the text before the edits that led to it. */
export type SourceRedactor = (file: string, text: string, formerText?: string) => string;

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
  /** Set if the texts are outlines, whose secret values are masked already. Their placeholders must stay readable. */
  readonly isOutline?: true;
}

/** `passwords` are those that a text has as an argument in a list. */
type NamedSearch = (text: string, secrecy: Secrecy, passwords?: readonly Range[]) => readonly Range[];

export function createSourceRedactor({
  written,
  inNewLine,
  outsideManifest,
  isOutline,
}: SourceSecrets): SourceRedactor {
  const find: NamedSearch = (text, secrecy, passwords = []) =>
    [...findLikelySecrets(text, secrecy), ...withWords(text, passwords)].filter((secret) =>
      written.hides(secret, text),
    );
  // A Secret's value is hidden at its source however plain it is, unless it is a switch or a small number.
  const findInValues: NamedSearch = (text, secrecy, passwords) =>
    text.length >= minSecretLength && !isHarmless(text) && written.isCertain(text)
      ? [{ start: 0, end: text.length }]
      : find(text, secrecy, passwords);
  const { findInArgument } = written;
  const isReference = (text: string): boolean => written.settings.list().references.has(text);
  function findInDocument(text: string, { roots, error, hasTemplateSyntax }: DocumentSyntaxTrees): readonly Range[] {
    if (error !== undefined || hasTemplateSyntax)
      return [...outsideManifest(text), ...find(text, "plain"), ...findSecretData(text)];
    const isManifest = roots.length > 0 && roots.every((root) => findText(root, "apiVersion") !== undefined);
    const hasValues = !isManifest || hasInlineValues(text);
    return [
      ...(isManifest ? [] : outsideManifest(text)),
      ...roots.flatMap((root) =>
        findInNode({ text, find: hasValues ? findInValues : find, isReference, findInArgument }, root, "plain"),
      ),
      ...findInComments(text, find),
      ...findSecretData(text),
    ];
  }
  const listPossibleValues = (file: string, text: string): readonly string[] =>
    splitDocuments(text).flatMap(({ text: document }) =>
      findPossibleSecretValues(file, document, parseDocumentTrees(document), written.settings).map(({ start, end }) =>
        document.slice(start, end).trim(),
      ),
    );
  return (file, text, formerText = text) => {
    let end = 0;
    const documents = splitDocuments(text).map(({ text: document }) => {
      const start = end;
      end += document.length;
      const trees = parseDocumentTrees(document);
      const shift = (range: Range): Range => shiftRange(range, start);
      return {
        certain: findInDocument(document, trees).map(shift),
        possible: isOutline ? [] : findPossibleSecretValues(file, document, trees, written.settings).map(shift),
      };
    });
    const formerLines = new Set(formerText.split("\n"));
    const newLines = [...text.matchAll(/[^\n]+/g)].filter(([line]) => !formerLines.has(line));
    // An edit writes no value of a Secret, so what it has added needs no rendering to be shown.
    const formerValues = new Set(formerText === text ? [] : listPossibleValues(file, formerText));
    const isFormer = ({ start, end }: Range): boolean =>
      formerText === text || formerValues.has(text.slice(start, end).trim());
    return replaceWithDots(isOutline ? text : redactSecretObjects(text), [
      ...documents.flatMap(({ possible }) => possible).filter(isFormer),
      ...documents.flatMap(({ certain }) => certain),
      ...written.search(text),
      ...newLines.flatMap(({ 0: line, index }) => inNewLine(line).map((range) => shiftRange(range, index))),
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

interface NodeSearch {
  /** The text of the document. */
  readonly text: string;
  readonly find: NamedSearch;
  /** Whether the rendering uses a text as the name of an object or of a key. */
  readonly isReference: (text: string) => boolean;
  /** Knows the passwords of the rendering, since a patch may have `args` without their program. */
  readonly findInArgument: SecretSearch;
}

/** `command` is the program of which a list holds the arguments. */
function findInNode(
  search: NodeSearch,
  node: YamlNode,
  secrecy: Secrecy,
  command: readonly string[] = [],
): readonly Range[] {
  if (node.kind === "list") {
    const items = listItemTexts(search.text, node);
    const passwords = findPasswordsInItems(command, items).map((ranges, index) =>
      command.length === 0 ? ranges : [...ranges, ...search.findInArgument(items[index] ?? "")],
    );
    return node.entries.flatMap(({ value }, index) => {
      const itemSecrecy = judgeItem(secrecy, getText(node.entries[index - 1]?.value));
      return value.kind === "scalar"
        ? findInScalar(search, value, itemSecrecy, passwords[index])
        : findInNode(search, value, itemSecrecy);
    });
  }
  if (node.kind !== "map") {
    const target = resolveAlias(node);
    return target.kind !== "scalar" || (node !== target && secrecy === "plain")
      ? []
      : findInScalar(search, target, secrecy);
  }
  const nodesByKey = new Map(node.entries.map(({ key, value }) => [getText(key), value]));
  const readText = (key: string): string | undefined => getText(nodesByKey.get(key));
  return node.entries.flatMap(({ key, value }) => {
    const name = getText(key) ?? "";
    // `existingSecretKey` and `passwordSecret` may hold a credential, or only say where it is.
    const isReference = /(?:secret|key)$/i.test(name) && search.isReference(getText(value) ?? "");
    const program =
      name === "args" ? [findText(node, "image") ?? "", ...listItemTexts(search.text, nodesByKey.get("command"))] : [];
    return findInNode(search, value, isReference ? "reference" : judgeEntry(secrecy, name, readText), program);
  });
}

function findInScalar(
  { text, find }: NodeSearch,
  node: ScalarNode,
  secrecy: Secrecy,
  passwords: readonly Range[] = [],
): readonly Range[] {
  const { start, end } = findContent(text, node);
  return find(text.slice(start, end), secrecy, passwords).map((range) => shiftRange(range, start));
}

function listItemTexts(text: string, list: YamlNode | undefined): readonly string[] {
  return (list?.kind === "list" ? list.entries : []).map(({ value }) => {
    const { start, end } = value.kind === "scalar" ? findContent(text, value) : { start: 0, end: 0 };
    return text.slice(start, end);
  });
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
