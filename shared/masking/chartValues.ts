/**
 * Finds the values in a file that may end up in a Secret: those of a chart, of a generator and of a deployer's
 * variables. A template can encode one or use a very short one, so no search for the Secret's data finds them all.
 * Instead, such a value is shown only if it is a switch or a number, or if a rendering shows that it is a setting.
 */

import { isList, isMap, type Value } from "../fieldpath/value.ts";
import type { DocumentSyntaxTrees } from "../manifest/documents.ts";
import { kustomizationNames } from "../manifest/kustomizationNames.ts";
import { type Range, shiftRange } from "../manifest/model.ts";
import type { YamlNode } from "../yaml/node.ts";
import { findContent, findText, getText } from "./scalarNodes.ts";
import { isHarmless, isSwitchOrNumber, unquote } from "./settingValues.ts";
import { readTextLines, type TextLine } from "./textLines.ts";

export interface SettingTexts {
  /** The texts that a report may show anyway. */
  readonly texts: ReadonlySet<string>;
  /** The names of the objects and keys that the rendering refers to. */
  readonly references: ReadonlySet<string>;
}

export const noSettingTexts: SettingTexts = { texts: new Set(), references: new Set() };

export interface KnownSettings {
  /** Costs a walk through the rendering, which only a printed line of a file needs. Not for output. */
  readonly list: () => SettingTexts;
  /** Whether the deployer takes values or variables from ConfigMaps. */
  readonly readsConfigMaps: boolean;
}

/** The kinds and keys that mark a document in which a deployer or kustomize takes values or variables. */
const deployerPattern =
  /\b(?:HelmRelease|HelmChart|HelmChartConfig|ApplicationSet)\b|\b(?:helm|valuesInline|substitute|values\.ya?ml)["']?:/;

const valuesKeys = String.raw`values(?:Object|Inline|Content|Template|\.ya?ml)?|parameters|set(?:String)?|substitute|elements`;
const valuesKeyPattern = new RegExp(`^(?:${valuesKeys})$`);

/** Where values start in a line. A JSON patch has them as its `value`. */
const valuesStartPattern = new RegExp(String.raw`\b(?:${valuesKeys}|value)["']?:|--set[\w-]{0,10}`);

/** These keys say what a `value` beside them is for. */
const labelKeys: readonly string[] = ["name", "op", "path"];

/** The files that are no Kubernetes objects, and that hold values only under certain keys. */
const configurationPattern = /^(?:helmfile\b.*|Chart\.lock|\.field-ownership\.yaml)$/;

/** `text` is one document of the file. */
export function findPossibleSecretValues(
  file: string,
  text: string,
  { roots, error, hasTemplateSyntax }: DocumentSyntaxTrees,
  settings: KnownSettings,
): readonly Range[] {
  const name = getFileName(file);
  const isConfiguration =
    kustomizationNames.includes(name) || configurationPattern.test(name) || /^releases:/m.test(text);
  const isParsed = error === undefined && !hasTemplateSyntax && roots.every(({ kind }) => kind !== "scalar");
  const isManifest = isParsed
    ? roots.every((root) => findText(root, "apiVersion") !== undefined)
    : /[\\/]templates[\\/]/.test(file) || (/^apiVersion:/m.test(text) && /^kind:/m.test(text));
  const isValuesFile = !isConfiguration && !isManifest;
  const isValuesSource = settings.readsConfigMaps && /\bkind["']?: *["']?ConfigMap\b/.test(text);
  if (!isValuesFile && !isConfiguration && !isValuesSource && !deployerPattern.test(text)) return [];
  const isSetting = (value: string): boolean =>
    isHarmless(value) || isSwitchOrNumber(value.trim()) || settings.list().texts.has(value.trim());
  const followedTargets = new Set<YamlNode>();

  function findInNode(node: YamlNode, isValue: boolean): readonly Range[] {
    if (node.kind === "alias") {
      if (!isValue || followedTargets.has(node.target)) return [];
      followedTargets.add(node.target);
      return findInNode(node.target, true);
    }
    if (node.kind === "scalar") {
      if (isSetting(node.text)) return [];
      const { start, end } = findContent(text, node);
      if (isValue && node.style !== "literal") return [{ start, end }];
      return findInLines(text.slice(start, end), isValue, isSetting).map((range) => shiftRange(range, start));
    }
    if (node.kind === "list") return node.entries.flatMap(({ value }) => findInNode(value, isValue));
    const hasLabels = node.entries.some(({ key }) => ["value", "op"].includes(getText(key) ?? ""));
    const isPatchOfValues = /\/(?:values|helm|substitute)/.test(findText(node, "path") ?? "");
    return node.entries.flatMap(({ key, value }) => {
      const keyText = getText(key) ?? "";
      if (labelKeys.includes(keyText) && hasLabels) return [];
      // The texts in a list of `values` name files, or are those of a label selector.
      if (!isValue && keyText === "values" && value.kind === "list")
        return value.entries.flatMap(({ value: item }) => (item.kind === "scalar" ? [] : findInNode(item, true)));
      const startsValues =
        valuesKeyPattern.test(keyText) ||
        (isValuesSource && keyText === "data") ||
        (isPatchOfValues && keyText === "value");
      return findInNode(value, isValue || startsValues);
    });
  }

  if (!isParsed) return findInLines(text, isValuesFile || isValuesSource, isSetting);
  return [...roots.flatMap((root) => findInNode(root, isValuesFile)), ...findInComments(text, isSetting)];
}

/** Finds the values in a text of unknown syntax: all of them, or else those below a key of values. */
function findInLines(text: string, areAllValues: boolean, isSetting: (value: string) => boolean): readonly Range[] {
  // The block that a comment starts holds only comments, and a comment ends no other block.
  const blockStarts: Record<"code" | "comment", number | undefined> = { code: undefined, comment: undefined };
  return readTextLines(text).flatMap((line) => {
    const isAction = line.text.startsWith("{{", line.indentation);
    const kind = line.text.startsWith("#", line.indentation) ? "comment" : "code";
    const isInBlock = [blockStarts.code, blockStarts[kind]].some(
      (blockStart) => blockStart !== undefined && (isAction || line.indentation + Number(line.isItem) > blockStart),
    );
    const key = areAllValues || isInBlock ? undefined : valuesStartPattern.exec(line.text);
    if (key !== undefined) blockStarts[kind] = key === null ? undefined : line.contentStart;
    if (key === null) return [];
    const start = key === undefined ? line.valueStart : key.index + key[0].length;
    const value = unquote(line.text.slice(start).trim());
    const isSyntax = /^(?:[|>][+-]?|\{\}|\[\]|-{1,3})$/.test(value);
    return isSyntax || isSetting(value) ? [] : { start: line.offset + start, end: line.offset + line.text.length };
  });
}

/** A value that is commented out may still be valid. */
function findInComments(text: string, isSetting: (value: string) => boolean): readonly Range[] {
  return [...text.matchAll(/(?<!\S)(#[ \t#-]{0,40}[\w.-]{1,200}[:=] ?)(.*)/g)].flatMap(
    ({ 0: comment, 1: key = "", 2: value = "", index }) =>
      isSetting(unquote(value.trim())) ? [] : { start: index + key.length, end: index + comment.length },
  );
}

/** The last segment of a path. A backslash separates segments only if the path does not start with a slash. */
function getFileName(file: string): string {
  return file.split(file.startsWith("/") ? "/" : /[\\/]/).at(-1) ?? file;
}

/** Whether a document has values or variables for a deployer or for kustomize. */
export function hasInlineValues(text: string): boolean {
  return deployerPattern.test(text);
}

/**
 * Lists the texts of masked objects, and their parts, since a template may add to a value. The values that an object
 * passes on to a chart are left out.
 */
export function listSettingTexts(maskedValues: readonly Value[]): ReadonlySet<string> {
  const scalars = new Set<string>();
  function visit(value: Value): void {
    if (isList(value)) value.forEach(visit);
    else if (!isMap(value)) scalars.add(String(value));
    else for (const [key, child] of value) if (!valuesKeyPattern.test(key)) visit(child);
  }
  visit(maskedValues);
  return new Set([...scalars].flatMap(listParts));
}

function listParts(text: string): readonly string[] {
  const readValue = ({ text: line, valueStart }: TextLine): string => unquote(line.slice(valueStart));
  return [
    text.trim(),
    ...readTextLines(text).map(readValue),
    ...text.split(/[\s"',:=@]+/),
    ...text.split(/[\s"',:=@/]+/),
  ];
}
