/**
 * Detects placeholders that are substituted before the apply, so that the sent value is unknown. Only likely substitutions count:
 * `$(POD_IP)` is Kubernetes syntax, and `${HOME}` in a script or `<html>` in a page is literal text.
 * Invariant: reads the source text, because the object's value has Secrets masked, and takes linear time even on hostile input.
 */
import { equalValues } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { resolveAlias, type YamlNode } from "../yaml/node.ts";
import { findOccurrences } from "./locate.ts";
import type { ManifestObject } from "./model.ts";

/** Whether a placeholder occurs at or below a path, or in one of its keys. */
export function touchesPlaceholder(object: ManifestObject, path: FieldPath, type: SchemaType): boolean {
  if (!mayHavePlaceholder(object.source)) return false;
  if (hasPlaceholderName(path)) return true;
  if (path.length === 0) return holdsPlaceholder(object);
  return findOccurrences(object.source.root, path, type).some(({ entry }) => nodeHoldsPlaceholder(object, entry.value, entry.name));
}

/** Whether the value has a placeholder that could resolve to the live value, so that no difference can be reported. */
export function mayBecomeLive(object: ManifestObject, path: FieldPath, type: SchemaType, live: Value | undefined): boolean {
  if (!touchesPlaceholder(object, path, type)) return false;
  if (object.hidesValues === true || hasPlaceholderName(path)) return true;
  const sent = valueAtPath(object.value, path, type);
  return sent === undefined || (live !== undefined && canResolveTo(sent, live));
}

/** Whether the object contains any placeholder. */
export function holdsPlaceholder(object: ManifestObject): boolean {
  return mayHavePlaceholder(object.source) && nodeHoldsPlaceholder(object, object.source.root, undefined);
}

/**
 * Whether a name, namespace, kind or version contains a placeholder. Looser than the check for values: valid names never contain these
 * characters, so an opening delimiter or template braces are enough.
 */
export function isPlaceholderName(text: string): boolean {
  return ["${", "$(", "{{"].some((opening) => text.includes(opening)) || encloses(text, "<", ">") || encloses(text, "__", "__");
}

function encloses(text: string, opening: string, closing: string): boolean {
  const start = text.indexOf(opening);
  return start >= 0 && text.lastIndexOf(closing) > start + opening.length;
}

/** A value that is exactly `${VAR}`, `<VAR>` or `__VAR__`, to be replaced by envsubst, sed or hand. */
const wholePlaceholder = /^(?:\$\{\w[^{}]*\}|<[A-Za-z][\w .-]*>|__[A-Za-z]\w*__)$/;
/** Template expressions specific to Helm. */
const helmWords = /\{\{-?[ \t]*(?:\$?\.(?:Values|Release|Chart|Capabilities|Template|Files)\b|(?:include|template|tpl)[ \t])/;
const variable = /\$\{\w[^{}]*\}/;
/** Also matches the extra `$` that escapes a variable for Flux. */
const variables = /\$?\$\{\w[^{}]*\}/g;

/** `name`: the field that holds the string. In an image, an embedded `${TAG}` counts too, because it cannot be literal there. */
function isPlaceholder({ substituted }: ManifestObject, text: string, name: string | undefined): boolean {
  if (wholePlaceholder.test(text.trim()) || isHelmValue(text)) return true;
  return (substituted === true || name === "image") && variable.test(text);
}

/** Templates of several lines are data, such as those of sidecars. */
function isHelmValue(text: string): boolean {
  return text.includes("{{") && !text.trimEnd().includes("\n") && helmWords.test(text);
}

function nodeHoldsPlaceholder(object: ManifestObject, node: YamlNode, name: string | undefined): boolean {
  const target = resolveAlias(node);
  if (target.kind === "scalar") return isPlaceholder(object, target.text, name);
  return target.entries.some(
    (entry) =>
      (entry.key !== undefined && nodeHoldsPlaceholder(object, entry.key, undefined)) ||
      nodeHoldsPlaceholder(object, entry.value, entry.name),
  );
}

/** Whether a map key or merge key on the path is a placeholder, which makes the field's identity unknown. */
function hasPlaceholderName(path: FieldPath): boolean {
  return path.some((element) => {
    if (element.kind === "field") return wholePlaceholder.test(element.name);
    if (element.kind === "value") return typeof element.value === "string" && wholePlaceholder.test(element.value);
    return (
      element.kind === "key" &&
      element.keys.some(({ name, value }) => name === "name" && typeof value === "string" && isPlaceholderName(value))
    );
  });
}

/** Whether substitution could turn the sent value into the live one. Extra live map keys may be defaults. */
function canResolveTo(sent: Value, live: Value): boolean {
  if (isMap(sent))
    return isMap(live) && [...sent].every(([key, value]) => isPlaceholderName(key) || canResolveTo(value, live.get(key) ?? null));
  if (isList(sent))
    return isList(live) && sent.length === live.length && sent.every((item, index) => canResolveTo(item, live[index] ?? null));
  if (typeof sent !== "string" || equalValues(sent, live)) return equalValues(sent, live);
  if (wholePlaceholder.test(sent.trim())) return true;
  return !isMap(live) && !isList(live) && hasInOrder(String(live), fixedParts(sent));
}

/** The literal parts around the placeholders. */
function fixedParts(text: string): readonly string[] {
  if (isHelmValue(text)) return [text.slice(0, text.indexOf("{{")), text.slice(text.lastIndexOf("}}") + 2)];
  const parts = [""];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(variables)) {
    const isEscaped = found.startsWith("$$");
    parts[parts.length - 1] += text.slice(end, index) + (isEscaped ? found.slice(1) : "");
    if (!isEscaped) parts.push("");
    end = index + found.length;
  }
  parts[parts.length - 1] += text.slice(end);
  return parts;
}

/** Whether a text begins with the first part, ends with the last, and has the others between them in this order. */
function hasInOrder(text: string, [first = "", ...others]: readonly string[]): boolean {
  const last = others.pop();
  if (last === undefined) return text === first;
  if (!text.startsWith(first) || !text.endsWith(last)) return false;
  let at = first.length;
  for (const part of others) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return at <= text.length - last.length;
}

/** A cached pre-check, since most objects have no placeholders. An alias may refer to one outside the object. */
function mayHavePlaceholder(source: ManifestObject["source"]): boolean {
  let cached = precheckCache.get(source);
  if (cached === undefined) {
    cached = /\$\{|<[A-Za-z]|__[A-Za-z]|\{\{|\*\w/.test(source.text.slice(source.root.start, source.root.end));
    precheckCache.set(source, cached);
  }
  return cached;
}

const precheckCache: WeakMap<ManifestObject["source"], boolean> = new WeakMap();
