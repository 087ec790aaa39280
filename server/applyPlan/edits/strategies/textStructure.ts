/** Reads a configuration file as the structure that a chart may have printed it from. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isCollection, isList, listAt } from "../../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { locateValue, parseDocumentsIfValid } from "../../../desiredState/render/public.ts";
/** The ways to read a text: as YAML or JSON, as INI or properties with and without types, and as TOML. */
export const structureReaders: readonly ((text: string) => Value | undefined)[] = [
  readYaml,
  (text) => readSections(text, (name) => [name], readPrintedScalar),
  readIni,
  (text) => readSections(text, splitTomlKey, (value) => parseDocumentsIfValid("", value)[0]?.value ?? value),
];

/**
 * Whether two texts differ at most in their layout: the order of their keys, their spacing, quotes and comments. An
 * action is never layout, since a template that took it in a comment would run it unseen.
 */
export function haveSameStructure(text: Value | undefined, other: Value | undefined): boolean {
  if (typeof text !== "string" || typeof other !== "string" || listWords(text) !== listWords(other)) return false;
  return [readYaml, readIni].some((read) => {
    const structure = read(text);
    if (structure === undefined || !equalValues(structure, read(other) ?? null)) return false;
    return [text, other].every((one) => countActions(one) === countActions(printJson(structure)));
  });
}

/** The program that reads the text may tell `1.10` from `1.1`, or `no` from `false`, where our parser does not. */
function listWords(text: string): string {
  return (text.replace(/(?<!\S)[#;].*/g, "").match(/[\w.!+]+/g) ?? []).sort().join();
}

function countActions(text: string): number {
  return text.split("{{").length - 1;
}

/** Like Go's, the parser stops after a first line such as `[server]`, so the rest of the text must be comments. */
function readYaml(text: string): Value | undefined {
  const [document] = parseDocumentsIfValid("", text);
  if (document === undefined || !isCollection(document.value)) return undefined;
  const rest = text.slice(locateValue(document).value.end).split("\n");
  return rest.every((line) => /^(?:#|$)/.test(line.trim())) ? document.value : undefined;
}

function readIni(text: string): Value | undefined {
  return readSections(text, (name) => [name], String);
}

/** Undefined unless each line is a section, a comment, or a key that its section has only once. */
function readSections(
  text: string,
  splitName: (name: string) => readonly string[],
  readValue: (text: string) => Value,
): Value | undefined {
  let root: Value = new Map();
  let section: KeyPath = [];
  for (const line of text.split("\n").map((written) => written.trim())) {
    if (/^(?:[#;]|$)/.test(line)) continue;
    const [, brackets, name = ""] = /^(\[\[?)([^[\]]+)\]\]?$/.exec(line) ?? [];
    const separator = line.indexOf("=");
    if (brackets === undefined && separator < 1) return undefined;
    let keys: KeyPath = brackets === undefined ? section : [];
    for (const key of splitName(brackets === undefined ? line.slice(0, separator).trim() : name)) {
      // The sections below a repeated one belong to its last item.
      const parent = valueAtKeyPath(root, keys);
      keys = isList(parent) ? [...keys, parent.length - 1, key] : [...keys, key];
    }
    if (brackets === "[[") keys = [...keys, listAt(valueAtKeyPath(root, keys)).length];
    if (valueAtKeyPath(root, keys) !== undefined) return undefined;
    root = withValueAtKeyPath(root, keys, brackets ? new Map() : readValue(line.slice(separator + 1).trim()));
    if (brackets !== undefined) section = keys;
  }
  return root;
}

function splitTomlKey(name: string): readonly string[] {
  return (name.match(/"[^"]*"|[^."]+/g) ?? []).map((key) => key.replaceAll('"', ""));
}

export function readPrintedScalar(text: string): Value {
  if (text === "true" || text === "false") return text === "true";
  return String(Number(text)) === text && Number.isFinite(Number(text)) ? Number(text) : text;
}
