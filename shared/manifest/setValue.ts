/**
 * Sets one value in any YAML document, such as chart values or a kustomization, creating missing parent maps.
 * Invariant: the result is parsed again and returned only if no other value has changed.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { asMap, isList, isMap, type Value } from "../fieldpath/value.ts";
import { YamlError, type YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { evaluateTrees, parseDocumentTrees, splitDocuments } from "./documents.ts";
import { type EditStyle, hasEntries, listNextEdits } from "./entryEdits.ts";
import type { TextEdit } from "./model.ts";
import { printYaml } from "./printYaml.ts";
import { detectNewline } from "./writeValues.ts";

/** A path of map keys and list indexes. An index equal to a list's length appends an item. */
export type KeyPath = readonly (string | number)[];

/** A parsed document of a file. The offsets of its nodes are relative to `start`. */
export interface ParsedYamlDocument {
  readonly start: number;
  readonly text: string;
  readonly root: YamlNode | undefined;
  readonly value: Value;
}

/** The document at an offset of a file; undefined if it does not parse. */
export function parseYamlDocumentAt(fileText: string, offset: number): ParsedYamlDocument | undefined {
  const { start, text } = splitDocuments(fileText).findLast((document) => document.start <= offset) ?? {
    start: 0,
    text: fileText,
  };
  return parseText(text, start, offset - start);
}

/** In a stream of JSON objects, the document starts at the object that has the offset. */
function parseText(text: string, start: number, offset = 0): ParsedYamlDocument | undefined {
  const trees = evaluateTrees(parseDocumentTrees(text));
  if (trees instanceof YamlError) return undefined;
  const later = trees.slice(1).findLast(({ node }) => node.start <= offset)?.node;
  if (later !== undefined) return parseText(text.slice(later.start, later.end), start + later.start);
  return { start, text, root: trees[0]?.node, value: trees[0]?.value ?? null };
}

export function valueAtKeyPath(root: Value | undefined, keys: KeyPath): Value | undefined {
  return keys.reduce(
    (value, key) => (isMap(value) ? value.get(String(key)) : isList(value) ? value[Number(key)] : undefined),
    root,
  );
}

export function withValueAtKeyPath(root: Value | undefined, [key, ...remainingKeys]: KeyPath, value: Value): Value {
  if (key === undefined) return value;
  const child = withValueAtKeyPath(valueAtKeyPath(root, [key]), remainingKeys, value);
  return typeof key === "number"
    ? (isList(root) ? root : []).toSpliced(key, 1, child)
    : new Map(isMap(root) ? root : []).set(key, child);
}

/** The value without an entry, and without the maps and lists that this empties. */
export function withoutKeyPath(root: Value, keys: KeyPath): Value {
  const key = keys.at(-1);
  if (key === undefined || valueAtKeyPath(root, keys) === undefined) return root;
  const parentKeys = keys.slice(0, -1);
  const parent = valueAtKeyPath(root, parentKeys);
  const rest = isList(parent)
    ? parent.toSpliced(Number(key), 1)
    : new Map([...asMap(parent)].filter(([name]) => name !== key));
  const isEmptied = [...rest].length === 0 && parentKeys.length > 0;
  return isEmptied ? withoutKeyPath(root, parentKeys) : withValueAtKeyPath(root, parentKeys, rest);
}

/**
 * Returns the file's text with a value set in the YAML document at `offset`. If the key path reaches a string, the
 * remaining keys apply to the YAML embedded in that string, such as an inline patch.
 */
export function setValueInYamlText(fileText: string, offset: number, keys: KeyPath, value: Value): string | undefined {
  const yamlDocument = parseYamlDocumentAt(fileText, offset);
  if (yamlDocument === undefined) return undefined;
  const embeddedYamlDepth = keys.findIndex(
    (_, length) => length > 0 && typeof valueAtKeyPath(yamlDocument.value, keys.slice(0, length)) === "string",
  );
  if (embeddedYamlDepth > 0) {
    const embeddedYaml = String(valueAtKeyPath(yamlDocument.value, keys.slice(0, embeddedYamlDepth)));
    const editedEmbeddedYaml = setValueInYamlText(
      embeddedYaml,
      embeddedYaml.length,
      keys.slice(embeddedYamlDepth),
      value,
    );
    return editedEmbeddedYaml === undefined
      ? undefined
      : setValueInYamlText(fileText, offset, keys.slice(0, embeddedYamlDepth), editedEmbeddedYaml);
  }
  const { start, text } = yamlDocument;
  const editedText = rewriteDocument(yamlDocument, withValueAtKeyPath(yamlDocument.value, keys, value));
  return editedText === undefined
    ? undefined
    : fileText.slice(0, start) + editedText + fileText.slice(start + text.length);
}

/**
 * Returns the document's text, edited until it has this value. An anchor is edited for all its uses if they change alike.
 * Only otherwise does a use get a value of its own.
 */
export function rewriteDocument(document: ParsedYamlDocument, value: Value): string | undefined {
  for (const anchorStyle of document.text.includes("&") ? anchorStyles : anchorStyles.slice(0, 1))
    for (const allowsBlocks of [true, false]) {
      const editedText = rewriteInStyle(document, value, { ...anchorStyle, allowsBlocks });
      if (editedText !== undefined) return editedText;
    }
  return undefined;
}

const anchorStyles: readonly Omit<EditStyle, "allowsBlocks">[] = [
  { editsAnchors: false, editsAliases: false },
  { editsAnchors: true, editsAliases: false },
  { editsAnchors: true, editsAliases: true },
];

/**
 * The most rounds of edits for one document, since each round parses the document again. Each nesting level that
 * changes takes up to four rounds.
 */
const maxRounds = 24;

function rewriteInStyle(original: ParsedYamlDocument, value: Value, style: EditStyle): string | undefined {
  let document: ParsedYamlDocument | undefined = original;
  for (let round = 0; round < maxRounds && document !== undefined; round++) {
    const { text, root }: ParsedYamlDocument = document;
    if (equalValues(document.value, value)) return text;
    const edits: readonly TextEdit[] | undefined =
      root !== undefined && hasEntries(root)
        ? listNextEdits({ text, root, ...style }, root, value)
        : [buildEmptyDocumentEdit(document, value)];
    if (edits === undefined || edits.length === 0) return undefined;
    const editedText = applyEdits(text, edits);
    document = parseText(editedText, 0);
  }
  return undefined;
}

function buildEmptyDocumentEdit({ text, root }: ParsedYamlDocument, value: Value): TextEdit {
  const lines = printYaml(value, { indent: 2, indentSeq: true }).replaceAll("\n", detectNewline(text));
  if (root?.kind === "map") return { range: root, newText: lines.trimEnd() };
  return {
    range: { start: text.length, end: text.length },
    newText: text === "" || text.endsWith("\n") ? lines : detectNewline(text) + lines,
  };
}
