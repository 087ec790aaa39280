/**
 * Detects placeholders that are substituted before the apply, so that the sent value is unknown. They are the object's
 * `markers`, which the last apply shows. Without that evidence, only likely substitutions count: `$(POD_IP)` is
 * Kubernetes syntax, and `${HOME}` in a script, `<html>` in a page and `Logging__LogLevel__Default` are literal text.
 * So is any text that reached the cluster unchanged, or that a known deployer sends as it is.
 * Invariant: reads the source text, because the object's value has Secrets masked, and takes linear time even on
 * hostile input.
 */

import { equalValues } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { memoize } from "../util/collections.ts";
import { resolveAlias, type YamlNode } from "../yaml/node.ts";
import { findFieldOccurrences } from "./locate.ts";
import type { ManifestObject } from "./model.ts";

/** Whether a placeholder occurs at or below a path, or in one of its keys. */
export function hasPlaceholderAtOrBelow(object: ManifestObject, path: FieldPath, type: SchemaType): boolean {
  if (!mayHavePlaceholder(object)) return false;
  if (pathHasPlaceholderKey(object, path)) return true;
  if (path.length === 0) return containsPlaceholder(object);
  return findFieldOccurrences(object.source.root, path, type).some(({ entry }) =>
    nodeContainsPlaceholder(object, entry.value, entry.name),
  );
}

/** Whether the value has a placeholder that could resolve to the live value, so that no difference can be reported. */
export function mayResolveToLiveValue(
  object: ManifestObject,
  path: FieldPath,
  type: SchemaType,
  liveValue: Value | undefined,
): boolean {
  if (!hasPlaceholderAtOrBelow(object, path, type)) return false;
  if (object.hasMaskedValues === true || pathHasPlaceholderKey(object, path)) return true;
  const sentValue = valueAtPath(object.value, path, type);
  return (
    sentValue === undefined || (liveValue !== undefined && canSubstitutionYieldLiveValue(object, sentValue, liveValue))
  );
}

/** Whether the object contains any placeholder. */
export function containsPlaceholder(object: ManifestObject): boolean {
  return mayHavePlaceholder(object) && nodeContainsPlaceholder(object, object.source.root, undefined);
}

/**
 * Whether a name, namespace, kind or version contains a placeholder. Looser than the check for values: valid names
 * never contain these characters, so an opening delimiter or template braces are enough.
 */
export function nameContainsPlaceholder(text: string): boolean {
  if (["${", "$(", "{{"].some((opening) => text.includes(opening))) return true;
  if (text.includes("<") && text.lastIndexOf(">") > text.indexOf("<") + 1) return true;
  // `__` inside a word separates the levels of a setting, as in `Logging__Level`. A placeholder for sed is a whole
  // word, as in `web-__ENV__`.
  return text.includes("__") && text.split(/\W/).some((word) => /^__[A-Za-z]\w*__$/.test(word));
}

/**
 * A value that is exactly `${VAR}`, `<VAR>` or `__VAR__`, to be replaced by envsubst, by sed or by hand. Prometheus'
 * lower-case `__name__` does not match.
 */
const wholeValuePlaceholderPattern = /^(?:\$\{\w[^{}]*\}|<[A-Za-z][\w .-]*>|__[A-Z]\w*__)$/;
/** Template expressions specific to Helm. */
const helmExpressionPattern =
  /\{\{-?[ \t]*(?:\$?\.(?:Values|Release|Chart|Capabilities|Template|Files)\b|(?:include|template|tpl)[ \t])/;
const variablePattern = /\$\{\w[^{}]*\}/;
/**
 * The variables of envsubst and the markers for sed inside a text: `${VAR}`, `$VAR`, `__VAR__` and `<VAR>`. Also
 * matches the extra `$` that escapes a variable for Flux.
 */
const embeddedVariablePattern =
  /\$?\$\{\w[^{}]*\}|(?<![\w$])\$[A-Z][A-Z\d_]+\b|(?<!\w)__[A-Z]\w*__\b|<[A-Z][A-Z\d_-]+>/g;

/**
 * Whether a string value has a placeholder. A variable in part of it counts if the live object shows that it is filled
 * in. `${VAR}` also counts if Flux substitutes variables in the object, or in an `image` field, where it cannot be
 * literal.
 */
export function stringHasPlaceholder(object: ManifestObject, text: string, fieldName: string | undefined): boolean {
  const looksLikePlaceholder =
    wholeValuePlaceholderPattern.test(text.trim()) ||
    hasHelmExpression(text) ||
    ((object.substituted === true || fieldName === "image") && containsVariable(text)) ||
    hasFilledMarker(object, text);
  return looksLikePlaceholder && !isKnownLiteral(object, text);
}

/** Lists what may be a variable in a text, with its delimiters. An escaped one changes on its way too. */
export function listVariables(text: string): readonly string[] {
  return text.match(embeddedVariablePattern) ?? [];
}

/** The object as it is if the variables in doubt are placeholders too. */
export function withFilledVariables(object: ManifestObject): ManifestObject {
  const { markers } = object;
  return markers === undefined ? object : { ...object, markers: { ...markers, filled: markers.all } };
}

function hasFilledMarker({ markers }: ManifestObject, text: string): boolean {
  if (!markers?.filled.size) return false;
  return text.match(getMarkerPattern(markers.filled))?.some((marker) => markers.filled.has(marker)) === true;
}

/** Matches these markers, the longest first and never as part of a longer name, and then any variable. */
const getMarkerPattern = memoize((markers: ReadonlySet<string>): RegExp => {
  const sources = [...markers]
    .filter((marker) => listVariables(marker)[0] !== marker)
    .sort((a, b) => b.length - a.length)
    .map((marker) =>
      marker
        .replace(/[^\w\s]/g, "\\$&")
        .replace(/[a-z\d]$/i, "$&(?![A-Za-z\\d_])")
        .replace(/^[a-z\d]/i, "(?<![A-Za-z\\d])$&"),
    );
  return new RegExp([...sources, embeddedVariablePattern.source].join("|"), "g");
});

/** Lists the actions in a text that only Helm can have meant, such as `{{ .Release.Name }}`. */
export function listHelmExpressions(text: string): readonly string[] {
  return text.match(/\{\{[^{}]*\}\}/g)?.filter((action) => helmExpressionPattern.test(action)) ?? [];
}

export function containsVariable(text: string): boolean {
  return variablePattern.test(text);
}

function isKnownLiteral({ literalTexts }: ManifestObject, text: string): boolean {
  return literalTexts === "all" || literalTexts?.has(text) === true;
}

/**
 * Collects all map keys and strings in objects that were already applied. A text that looks like a placeholder, but
 * reached the cluster unchanged, is evidently not substituted.
 */
export function collectTexts(values: readonly Value[], texts: Set<string> = new Set()): ReadonlySet<string> {
  for (const value of values) {
    if (typeof value === "string") texts.add(value);
    else if (isList(value)) collectTexts(value, texts);
    else if (isMap(value))
      value.forEach((child, key) => {
        texts.add(key);
        collectTexts([child], texts);
      });
  }
  return texts;
}

/**
 * Whether a single-line string contains a Helm template expression. Multi-line templates, such as those for sidecars,
 * count as literal data.
 */
function hasHelmExpression(text: string): boolean {
  return text.includes("{{") && !text.trimEnd().includes("\n") && helmExpressionPattern.test(text);
}

function nodeContainsPlaceholder(object: ManifestObject, node: YamlNode, fieldName: string | undefined): boolean {
  const target = resolveAlias(node);
  if (target.kind === "scalar") return stringHasPlaceholder(object, target.text, fieldName);
  return target.entries.some(
    (entry) =>
      (entry.key !== undefined && nodeContainsPlaceholder(object, entry.key, undefined)) ||
      nodeContainsPlaceholder(object, entry.value, entry.name),
  );
}

/** Whether a map key or merge key on the path is a placeholder, which makes the field's identity unknown. */
function pathHasPlaceholderKey(object: ManifestObject, path: FieldPath): boolean {
  const isPlaceholderName = (name: Value): boolean =>
    typeof name === "string" &&
    (nameContainsPlaceholder(name) || hasFilledMarker(object, name)) &&
    !isKnownLiteral(object, name);
  const isPlaceholder = (text: Value): boolean =>
    typeof text === "string" && wholeValuePlaceholderPattern.test(text) && !isKnownLiteral(object, text);
  return path.some((element) => {
    if (element.kind === "field") return isPlaceholder(element.name);
    if (element.kind === "value") return isPlaceholder(element.value);
    return (
      element.kind === "key" && element.keys.some(({ name, value }) => name === "name" && isPlaceholderName(value))
    );
  });
}

/** Whether substitution could turn the sent value into the live one. Extra live map keys may be defaults. */
export function canSubstitutionYieldLiveValue(object: ManifestObject, sentValue: Value, liveValue: Value): boolean {
  if (isMap(sentValue))
    return (
      isMap(liveValue) &&
      [...sentValue].every(
        ([key, value]) =>
          nameContainsPlaceholder(key) || canSubstitutionYieldLiveValue(object, value, liveValue.get(key) ?? null),
      )
    );
  if (isList(sentValue))
    return (
      isList(liveValue) &&
      sentValue.length === liveValue.length &&
      sentValue.every((item, index) => canSubstitutionYieldLiveValue(object, item, liveValue[index] ?? null))
    );
  if (typeof sentValue !== "string" || equalValues(sentValue, liveValue)) return equalValues(sentValue, liveValue);
  if (wholeValuePlaceholderPattern.test(sentValue.trim())) return true;
  return (
    !isMap(liveValue) &&
    !isList(liveValue) &&
    readFilledTexts(String(liveValue), splitAroundPlaceholders(sentValue, object)) !== undefined
  );
}

/** The literal parts around the placeholders. Unless `object` knows its variables, each `${VAR}` is one. */
export function splitAroundPlaceholders(text: string, object?: ManifestObject): readonly string[] {
  if (hasHelmExpression(text)) return [text.slice(0, text.indexOf("{{")), text.slice(text.lastIndexOf("}}") + 2)];
  const parts = [""];
  let end = 0;
  const filled = object?.markers?.filled.size ? object.markers.filled : undefined;
  for (const { 0: variableText, index } of text.matchAll(filled ? getMarkerPattern(filled) : embeddedVariablePattern)) {
    const isEscaped = variableText.startsWith("$${");
    const isPlaceholder = filled?.has(variableText) ?? containsVariable(variableText);
    if (!isEscaped && !isPlaceholder) continue;
    parts[parts.length - 1] += text.slice(end, index) + (isEscaped ? variableText.slice(1) : "");
    if (!isEscaped) parts.push("");
    end = index + variableText.length;
  }
  parts[parts.length - 1] += text.slice(end);
  return parts;
}

/**
 * Returns what a text has between the literal parts. Undefined unless it begins with the first part, ends with the
 * last, and contains the other parts between them in order.
 */
export function readFilledTexts(text: string, parts: readonly string[]): readonly string[] | undefined {
  const [prefix = "", ...middleParts] = parts;
  const suffix = middleParts.pop();
  if (suffix === undefined) return text === prefix ? [] : undefined;
  if (!text.startsWith(prefix) || !text.endsWith(suffix)) return undefined;
  const filledTexts: string[] = [];
  let searchOffset = prefix.length;
  for (const part of middleParts) {
    const partOffset = text.indexOf(part, searchOffset);
    if (partOffset < 0) return undefined;
    filledTexts.push(text.slice(searchOffset, partOffset));
    searchOffset = partOffset + part.length;
  }
  const end = text.length - suffix.length;
  return searchOffset <= end ? [...filledTexts, text.slice(searchOffset, end)] : undefined;
}

/**
 * A cheap, cached check that rules out most objects, which have no placeholders. Any YAML alias counts as a possible
 * placeholder, because its anchor may lie outside the object.
 */
export function mayHavePlaceholder({ source, literalTexts, markers }: ManifestObject): boolean {
  return literalTexts !== "all" && (markers !== undefined || mayTextHavePlaceholder(source));
}

const mayTextHavePlaceholder = memoize((source: ManifestObject["source"]): boolean => {
  const { start, end } = source.printedRange ?? source.root;
  return /\$[{A-Z]|<[A-Za-z]|__[A-Za-z]|\{\{|\*\w/.test(source.text.slice(start, end));
});
