/**
 * Compares field values semantically and finds the first real difference. The API server compares literally, so it reports conflicts
 * between equivalent values.
 * Invariant: when unsure, `explainNotation` treats values as different and `findFirstDifference` as equal, so neither causes a false finding.
 */
import { isSameQuantity } from "../apply/quantity.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { isBase64 } from "../schema/base64Fields.ts";
import { findBundledKind } from "../schema/bundled.ts";
import type { SchemaType } from "../schema/model.ts";
import { elementType, fieldType, resolve } from "../schema/resolve.ts";
import { typeAtPath } from "../typed/atPath.ts";
import { indexItems } from "../typed/listItem.ts";
import { type DefaultsContext, withDefaults } from "./defaults.ts";
import { readMaskedLength } from "./secrets.ts";

/** Explains how two equivalent values differ in notation. Returns undefined if they are identical or not equivalent. */
export function explainNotation(context: DefaultsContext, path: FieldPath, live: Value, sent: Value): readonly SpellingCause[] | undefined {
  const type = typeAtPath(context.kind.type, path);
  if (type === undefined || context.kind.schemaSource === "deduced" || equalValues(live, sent)) return undefined;
  const custom = findBundledKind(context.object.apiVersion, context.object.kind) === undefined;
  const bytes = isBytesAt(context, path);
  const found = listNotationCauses(live, sent, type, { custom, bytes });
  if (found !== undefined || (!isMap(sent) && !isList(sent))) return found;
  const filled = listNotationCauses(live, withDefaults(context, path, sent).value, type, { custom, bytes });
  return filled && ["defaults", ...filled];
}

/** The reason that two equivalent values are not literally equal. */
export type SpellingCause = "numberOrText" | "amount" | "duration" | "bytes" | "defaults";

/** Explains why the API server treats two equivalent scalars as different. */
export function explainScalarNotation(
  live: Value | undefined,
  sent: Value | undefined,
  type: SchemaType | undefined,
): SpellingCause | undefined {
  if (live === undefined || sent === undefined || isList(live) || isList(sent) || isMap(live) || isMap(sent)) return undefined;
  if (type === undefined || resolve(type)?.scalar !== "untyped" || equalValues(live, sent)) return undefined;
  if (String(live) === String(sent)) return "numberOrText";
  return isSameQuantity(String(live), String(sent)) ? "amount" : undefined;
}

interface ValueContext {
  /** True for a custom resource. No built-in kind is known to contain durations. */
  readonly custom: boolean;
  readonly bytes: boolean;
}

/** The distinct notation differences, or undefined if the values are not equivalent. */
function listNotationCauses(live: Value, sent: Value, type: SchemaType, valueContext: ValueContext): readonly SpellingCause[] | undefined {
  const found = new Set<SpellingCause>();
  return isEquivalent(live, sent, type, valueContext, found) ? [...found] : undefined;
}

function isEquivalent(live: Value, sent: Value, type: SchemaType, valueContext: ValueContext, found: Set<SpellingCause>): boolean {
  if (equalValues(live, sent)) return true;
  if (isList(live) && isList(sent)) {
    const element = elementType(type);
    if (element === undefined || live.length !== sent.length) return false;
    return live.every((item, index) => isEquivalent(item, sent[index] as Value, element, valueContext, found));
  }
  if (isMap(live) && isMap(sent)) {
    return (
      live.size === sent.size &&
      [...live].every(([key, value]) => {
        const [own, below] = [sent.get(key), fieldType(type, key)];
        const bytes = valueContext.bytes || isBase64(type.type.named, key);
        return own !== undefined && below !== undefined && isEquivalent(value, own, below, { ...valueContext, bytes }, found);
      })
    );
  }
  const cause = explainScalarNotation(live, sent, type) ?? explainTextNotation(live, sent, valueContext);
  if (cause !== undefined) found.add(cause);
  return cause !== undefined;
}

function explainTextNotation(live: Value, sent: Value, { custom, bytes }: ValueContext): SpellingCause | undefined {
  if (typeof live !== "string" || typeof sent !== "string") return undefined;
  if (bytes && live.replace(lineBreaks, "") === sent.replace(lineBreaks, "")) return "bytes";
  const [a, b] = custom ? [parseDuration(live), parseDuration(sent)] : [undefined, undefined];
  return a !== undefined && a === b ? "duration" : undefined;
}

const lineBreaks = /[\r\n]/g;

/** Whether the field, or the map that it is a key of, holds bytes. */
function isBytesAt({ kind }: DefaultsContext, path: FieldPath): boolean {
  return [1, 2].some((up) => {
    const last = path[path.length - up];
    return last?.kind === "field" && isBase64(typeAtPath(kind.type, path.slice(0, path.length - up))?.type.named, last.name);
  });
}

/** Parses a Go duration such as "1h30m"; returns undefined if it is invalid. */
function parseDuration(text: string): bigint | undefined {
  let at = /^[+-]/.test(text) ? 1 : 0;
  if (at === text.length || text.length > longestDuration) return undefined;
  let sum = 0n;
  while (at < text.length) {
    durationPart.lastIndex = at;
    const [part = "", integer = "", fraction = "", unit = ""] = durationPart.exec(text) ?? [];
    if (integer === "" && fraction === "") return undefined;
    sum += (BigInt(`${integer}${fraction}`) * (units[unit] ?? 0n)) / 10n ** BigInt(fraction.length);
    at += part.length;
  }
  return text.startsWith("-") ? -sum : sum;
}

/** Length limit for untrusted input; real durations are far shorter. */
const longestDuration = 200;

const durationPart = /(\d*)(?:\.(\d*))?(ns|us|\u00b5s|ms|s|m|h)/y;

const units: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1000n,
  µs: 1000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
};

/** The first difference at or below a path. `inside`: the path is within an atomic value, so omitted map keys are removed. */
export function findFirstDifference(path: FieldPath, sent: Value, live: Value, type: SchemaType, inside = false): Difference | undefined {
  if (isMap(sent) && isMap(live)) {
    const atomic = resolve(type)?.map?.relationship === "atomic";
    const isAtomic = inside || atomic;
    if (isAtomic && [...live.keys()].some((key) => !sent.has(key) && resolve(type)?.map?.fields.has(key) !== true))
      return { path, sent, live };
    for (const [key, own] of sent) {
      const [other, below] = [live.get(key), fieldType(type, key)];
      if (own === null || below === undefined) continue;
      if (other === undefined) {
        if (!isEmpty(own)) return { path: [...path, field(key)], sent: own, live: null };
        continue;
      }
      const difference = findFirstDifference([...path, field(key)], own, other, below, isAtomic);
      if (difference !== undefined) return atomic ? { path, sent, live } : difference;
    }
    return undefined;
  }
  if (isList(sent) && isList(live)) {
    const associative = resolve(type)?.list?.relationship === "associative";
    const isAtomic = inside || !associative;
    if (isAtomic && sent.length !== live.length) return { path, sent, live };
    const all = pairItems(path, sent, live, type);
    if (associative && all.length < sent.length) return { path, sent, live };
    for (const pair of all) {
      const difference = findFirstDifference(pair.path, pair.sent, pair.live, pair.type, isAtomic);
      // A list of scalars is reported as one value.
      if (difference !== undefined) return isAtomic && !isMap(pair.sent) ? { path, sent, live } : difference;
    }
    return undefined;
  }
  return areSameScalars(sent, live, type) ? undefined : { path, sent, live };
}

/** A path at which the sent and live values differ; `live` is null if the sent value is new. */
export interface Difference {
  readonly path: FieldPath;
  readonly live: Value;
  readonly sent: Value;
}

/** Pairs the items of both lists by merge key, or else by index. */
export function pairItems(
  path: FieldPath,
  sent: Value,
  live: Value,
  type: SchemaType,
): readonly (Difference & { readonly type: SchemaType })[] {
  const [list, element] = [resolve(type)?.list, elementType(type)];
  if (!isList(sent) || !isList(live) || list === undefined || element === undefined) return [];
  if (list.relationship !== "associative") {
    return sent.flatMap((item, index) => {
      const other = live[index];
      return other === undefined ? [] : [{ path: [...path, { kind: "index" as const, index }], sent: item, live: other, type: element }];
    });
  }
  const others = indexItems(live, list, type.schema);
  return [...indexItems(sent, list, type.schema)].flatMap(([text, { element: at, items }]) => {
    const [own, other] = [items[0], others.get(text)?.items[0]];
    return own === undefined || other === undefined ? [] : [{ path: [...path, at], sent: own, live: other, type: element }];
  });
}

function areSameScalars(sent: Value, live: Value, type: SchemaType): boolean {
  if (equalValues(sent, live) || explainScalarNotation(live, sent, type) !== undefined) return true;
  const [a, b] = [String(sent), String(live)];
  if (areSameBytes(a, b)) return true;
  if (resolve(type)?.scalar !== "untyped") return false;
  return (timestamp.test(a) && Date.parse(a) === Date.parse(b)) || (duration.test(a) && duration.test(b));
}

/** Whether two base64 strings, or masked tokens, differ only in line breaks. */
function areSameBytes(a: string, b: string): boolean {
  const [left, right] = [a, b].map((text) => text.replace(/[\r\n]/g, ""));
  return left !== undefined && left === right && (readMaskedLength(left) !== undefined || base64.test(left));
}

const base64 = /^(?:[A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/](?:=|[A-Za-z0-9+/]))$/;

const timestamp = /^\d{4}-\d\d-\d\dT/;

/** Durations are rare enough to leave comparing them to the server. */
const duration = /^(?:[\d.]+(?:h|m|s|ms|us|\u00b5s|ns))+$/;

export function isEmpty(value: Value): boolean {
  return value === "" || value === 0 || value === false || (isMap(value) && value.size === 0) || (isList(value) && value.length === 0);
}
