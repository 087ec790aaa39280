import { equalValues } from "../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../shared/manifest/documents.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { maskSecret, mentionsSecretKind } from "../../shared/ownership/secrets.ts";
import { resolveAlias, type YamlNode } from "../../shared/yaml/node.ts";

export function redactSecrets(text: string): string {
  const documents = splitDocuments(text).map((document) => document.text);
  return documents.map((document) => (/secret|\\/i.test(document) ? redactDocument(document) : document)).join("");
}

function redactDocument(text: string): string {
  const { kind, objects } = parseDocument(text);
  if (kind !== "objects") return mayBeSecret(text) ? replaceWithDots(text, { shown: [], hidden: [] }) : text;
  const found: RedactionRanges = { shown: [], hidden: [] };
  let holdsSecret = false;
  for (const { source, value } of objects) {
    const masked = maskSecret(value, String, mentionsSecretKind(source.root));
    if (masked === value) found.shown.push({ start: findItemStart(text, source.root.start), end: source.root.end });
    else {
      holdsSecret = true;
      classifyRanges(source.root, value, masked, found);
    }
  }
  return holdsSecret ? replaceWithDots(text, found) : text;
}

/** Moves an offset back over the indentation and the list dash before it. */
function findItemStart(text: string, start: number): number {
  let from = start;
  while (text[from - 1] === " " || text[from - 1] === "-") from--;
  return from;
}

/** Guesses for a text that cannot be read as an object. In a quoted kind, an escape may stand for any letter. */
function mayBeSecret(text: string): boolean {
  return /\bSecret\b|[sS]tring[dD]ata|secretGenerator/.test(text) || /\bkind\b.{0,100}(?:secret|\\)/i.test(text);
}

interface RedactionRanges {
  readonly shown: Range[];
  /** The targets of aliases in hidden values. They override `shown`. */
  readonly hidden: Range[];
}

/** Marks keys and unmasked values as shown, and the targets of masked aliases as hidden. */
function classifyRanges(node: YamlNode, value: Value, masked: Value, found: RedactionRanges): void {
  if (node.kind === "map" && isMap(value) && isMap(masked)) {
    // For a duplicate key, only the last value was compared.
    const last = new Map(node.entries.map((entry) => [entry.name, entry]));
    for (const entry of node.entries) {
      const { key, name = "", value: child } = entry;
      const [own, shown] = [value.get(name), masked.get(name)];
      // Include the key's colon.
      if (key !== undefined && shown !== undefined) found.shown.push({ start: key.start, end: key.end + 1 });
      if (own !== undefined && shown !== undefined && last.get(name) === entry) classifyRanges(child, own, shown, found);
      else hideTargets(child, found);
    }
  } else if (node.kind === "list" && isList(value) && isList(masked) && value.length === masked.length) {
    for (const [index, { value: item }] of node.entries.entries()) classifyRanges(item, value[index] ?? null, masked[index] ?? null, found);
  } else if (equalValues(value, masked)) found.shown.push(node);
  else hideTargets(node, found);
}

function hideTargets(node: YamlNode, found: RedactionRanges): void {
  if (node.kind === "alias") found.hidden.push(resolveAlias(node));
  else if (node.kind !== "scalar") for (const { value } of node.entries) hideTargets(value, found);
}

function replaceWithDots(text: string, { shown, hidden }: RedactionRanges): string {
  const isShown = new Uint8Array(text.length).fill(0);
  if (text.startsWith("---")) isShown.fill(1, 0, 3);
  for (const { start, end } of shown) isShown.fill(1, start, end);
  for (const { start, end } of hidden) isShown.fill(0, start, end);
  return text.replace(/\S/g, (character, at: number) => (isShown[at] === 1 ? character : "•"));
}
