/**
 * Compares field values semantically and finds the first real difference. The API server compares literally, so it
 * reports conflicts between equivalent values.
 * Invariant: when unsure, `findNotationDifferences` treats values as different and `findFirstDifference` as equal, so
 * neither causes a false finding.
 */
import { normalizeAsServerStores, quantityTypeName } from "../../apply/asStored.ts";
import { compareQuantities, isSameQuantity } from "../../apply/quantity.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { equalPaths, type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { isCollection, isList, isMap, type Value } from "../../fieldpath/value.ts";
import { readMaskedByteLength } from "../../masking/tokens.ts";
import { isBase64SchemaField } from "../../schema/base64Fields.ts";
import { isBuiltInKind } from "../../schema/bundled.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../../schema/resolve.ts";
import { typeAtPath } from "../../typed/atPath.ts";
import { groupItemsByPathElement } from "../../typed/listItem.ts";
import { memoize } from "../../util/collections.ts";
import { type DefaultsContext, withDefaults } from "./defaults.ts";

/** Explains how two equivalent values differ in notation. Returns undefined if they are identical or not equivalent. */
export function findNotationDifferences(
  context: DefaultsContext,
  path: FieldPath,
  live: Value,
  sent: Value,
): readonly NotationDifference[] | undefined {
  if (!isCollection(live) || !isCollection(sent)) return compareNotation(context, path, live, sent);
  const results = getComparisons(context)(live);
  const known = results.get(sent);
  if (known !== undefined && equalPaths(known.path, path)) return known.causes;
  const causes = compareNotation(context, path, live, sent);
  results.set(sent, { path, causes });
  return causes;
}

interface Comparison {
  readonly path: FieldPath;
  readonly causes: readonly NotationDifference[] | undefined;
}

/** Many rules compare the same two versions of an atomic value, and each comparison copies it to add its defaults. */
const getComparisons = memoize((_: DefaultsContext) => memoize((_live: object) => new WeakMap<object, Comparison>()));

function compareNotation(
  context: DefaultsContext,
  path: FieldPath,
  live: Value,
  sent: Value,
): readonly NotationDifference[] | undefined {
  const type = typeAtPath(context.kind.type, path);
  if (type === undefined || context.kind.schemaSource === "deduced" || equalValues(live, sent)) return undefined;
  const isCustomResource = !isBuiltInKind(context.object);
  const isBase64Field = isBase64FieldAt(context, path);
  /** The distinct notation differences, or undefined if the values are not equivalent. */
  const listCauses = (value: Value): readonly NotationDifference[] | undefined => {
    const foundCauses = new Set<NotationDifference>();
    return isEquivalent(live, value, type, { isCustomResource, isBase64Field }, foundCauses)
      ? [...foundCauses]
      : undefined;
  };
  const listCausesWithDefaults = (value: Value): readonly NotationDifference[] | undefined => {
    const causes = listCauses(value);
    if (causes !== undefined || !isCollection(value)) return causes;
    const causesWithDefaults = listCauses(withDefaults(context, path, value).value);
    return causesWithDefaults && ["defaults", ...causesWithDefaults];
  };
  const causes = listCausesWithDefaults(sent);
  if (causes !== undefined || isCustomResource || !isCollection(sent)) return causes;
  const stored = normalizeAsServerStores(sent, live, type);
  const causesOnceStored = stored === sent ? undefined : listCausesWithDefaults(stored);
  return causesOnceStored && ["empty", ...causesOnceStored];
}

/**
 * Whether the sent value is the live one in another notation, like `1Gi` and `1024Mi`. 80 and "80" are not: in a port,
 * one is a number and the other a name.
 */
export function differsOnlyInNotation(
  context: DefaultsContext,
  {
    path,
    live,
    sent,
  }: { readonly path: FieldPath; readonly live: Value | undefined; readonly sent: Value | undefined },
): boolean {
  const causes =
    live === undefined || sent === undefined ? undefined : findNotationDifferences(context, path, live, sent);
  return causes !== undefined && !causes.includes("numberOrText");
}

/**
 * The reason that two equivalent values are not literally equal. `empty`: one has a null, or an empty value that the
 * server does not store, where the other lacks the field.
 */
export type NotationDifference = "numberOrText" | "amount" | "duration" | "bytes" | "defaults" | "empty";

/** Explains why the API server treats two equivalent scalars as different. */
export function findScalarNotationDifference(
  live: Value | undefined,
  sent: Value | undefined,
  type: SchemaType | undefined,
): NotationDifference | undefined {
  if (live === undefined || sent === undefined || isList(live) || isList(sent) || isMap(live) || isMap(sent))
    return undefined;
  if (type === undefined || resolveSchemaType(type)?.scalar !== "untyped" || equalValues(live, sent)) return undefined;
  if (String(live) === String(sent)) return "numberOrText";
  return isSameQuantity(String(live), String(sent)) ? "amount" : undefined;
}

interface NotationContext {
  /** True for a custom resource. No built-in kind is known to contain durations. */
  readonly isCustomResource: boolean;
  readonly isBase64Field: boolean;
}

function isEquivalent(
  live: Value,
  sent: Value,
  type: SchemaType,
  valueContext: NotationContext,
  causes: Set<NotationDifference>,
): boolean {
  if (equalValues(live, sent)) return true;
  if (isList(live) && isList(sent)) {
    const itemType = getListItemType(type);
    if (itemType === undefined || live.length !== sent.length) return false;
    return live.every((item, index) => isEquivalent(item, sent[index] as Value, itemType, valueContext, causes));
  }
  if (isMap(live) && isMap(sent)) {
    // In a built-in kind, a null may be stored as a value, such as the empty text of a label.
    const isUnset = (value: Value | undefined): boolean => valueContext.isCustomResource && value === null;
    const extraValues = [...sent].filter(([key]) => !live.has(key)).map(([, value]) => value);
    if (extraValues.length > 0) causes.add("empty");
    return (
      extraValues.every(isUnset) &&
      [...live].every(([key, value]) => {
        const sentValue = sent.get(key);
        if (sentValue === undefined && isUnset(value)) {
          causes.add("empty");
          return true;
        }
        const childType = getFieldType(type, key);
        const isBase64Field = valueContext.isBase64Field || isBase64SchemaField(type.type.named, key);
        return (
          sentValue !== undefined &&
          childType !== undefined &&
          isEquivalent(value, sentValue, childType, { ...valueContext, isBase64Field }, causes)
        );
      })
    );
  }
  const cause =
    findScalarNotationDifference(live, sent, type) ?? findStringNotationDifference(live, sent, valueContext);
  if (cause !== undefined) causes.add(cause);
  return cause !== undefined;
}

function findStringNotationDifference(
  live: Value,
  sent: Value,
  { isCustomResource, isBase64Field }: NotationContext,
): NotationDifference | undefined {
  if (typeof live !== "string" || typeof sent !== "string") return undefined;
  if (isBase64Field && live.replace(lineBreakPattern, "") === sent.replace(lineBreakPattern, "")) return "bytes";
  if (!isCustomResource) return undefined;
  const liveNanos = parseDuration(live);
  const sentNanos = parseDuration(sent);
  return liveNanos !== undefined && liveNanos === sentNanos ? "duration" : undefined;
}

const lineBreakPattern = /[\r\n]/g;

/** Whether the field at a path, or the map that contains it, is declared to hold base64-encoded bytes. */
function isBase64FieldAt({ kind }: DefaultsContext, path: FieldPath): boolean {
  return [1, 2].some((levelsUp) => {
    const element = path[path.length - levelsUp];
    return (
      element?.kind === "field" &&
      isBase64SchemaField(typeAtPath(kind.type, path.slice(0, path.length - levelsUp))?.type.named, element.name)
    );
  });
}

/** Parses a Go duration such as "1h30m" into nanoseconds; returns undefined if it is invalid. */
export function parseDuration(text: string): bigint | undefined {
  let offset = /^[+-]/.test(text) ? 1 : 0;
  if (offset === text.length || text.length > maxDurationTextLength) return undefined;
  let totalNanos = 0n;
  while (offset < text.length) {
    durationComponentPattern.lastIndex = offset;
    const [componentText = "", integer = "", fraction = "", unit = ""] = durationComponentPattern.exec(text) ?? [];
    if (integer === "" && fraction === "") return undefined;
    totalNanos +=
      (BigInt(`${integer}${fraction}`) * (nanosByDurationUnit[unit] ?? 0n)) / 10n ** BigInt(fraction.length);
    offset += componentText.length;
  }
  return text.startsWith("-") ? -totalNanos : totalNanos;
}

/** Length limit for untrusted input; real durations are far shorter. */
const maxDurationTextLength = 200;

const durationComponentPattern = /(\d*)(?:\.(\d*))?(ns|us|\u00b5s|ms|s|m|h)/y;

const nanosByDurationUnit: Readonly<Record<string, bigint>> = {
  ns: 1n,
  us: 1000n,
  µs: 1000n,
  ms: 1_000_000n,
  s: 1_000_000_000n,
  m: 60_000_000_000n,
  h: 3_600_000_000_000n,
};

/**
 * Finds the first difference between the sent and live values at or below a path. With `isInsideAtomic`, the path lies
 * within an atomic value, so omitted map keys count as removed.
 */
export function findFirstDifference(
  path: FieldPath,
  sent: Value,
  live: Value,
  type: SchemaType,
  isInsideAtomic = false,
): ValueDifference | undefined {
  if (isMap(sent) && isMap(live)) {
    const isAtomicMap = resolveSchemaType(type)?.map?.relationship === "atomic";
    const isAtomic = isInsideAtomic || isAtomicMap;
    if (
      isAtomic &&
      [...live.keys()].some((key) => !sent.has(key) && resolveSchemaType(type)?.map?.fields.has(key) !== true)
    )
      return { path, sent, live };
    for (const [key, sentValue] of sent) {
      const liveValue = live.get(key);
      const childType = getFieldType(type, key);
      if (sentValue === null || childType === undefined) continue;
      if (liveValue === undefined) {
        if (!isGoZeroValue(sentValue)) return { path: [...path, field(key)], sent: sentValue, live: null };
        continue;
      }
      const difference = findFirstDifference([...path, field(key)], sentValue, liveValue, childType, isAtomic);
      if (difference !== undefined) return isAtomicMap ? { path, sent, live } : difference;
    }
    return undefined;
  }
  if (isList(sent) && isList(live)) {
    const isAssociative = resolveSchemaType(type)?.list?.relationship === "associative";
    const isAtomic = isInsideAtomic || !isAssociative;
    if (isAtomic && sent.length !== live.length) return { path, sent, live };
    const itemPairs = pairSentAndLiveItems(path, sent, live, type);
    if (isAssociative && itemPairs.length < sent.length) return { path, sent, live };
    for (const pair of itemPairs) {
      const difference = findFirstDifference(pair.path, pair.sent, pair.live, pair.type, isAtomic);
      // A list of scalars is reported as one value.
      if (difference !== undefined) return isAtomic && !isMap(pair.sent) ? { path, sent, live } : difference;
    }
    return undefined;
  }
  return areSameScalars(sent, live, type) ? undefined : { path, sent, live };
}

/** A path at which the sent and live values differ; `live` is null if the sent value is new. */
export interface ValueDifference {
  readonly path: FieldPath;
  readonly live: Value;
  readonly sent: Value;
}

/** Pairs the items of both lists by merge key, or else by index. */
export function pairSentAndLiveItems(
  path: FieldPath,
  sent: Value,
  live: Value,
  type: SchemaType,
): readonly (ValueDifference & { readonly type: SchemaType })[] {
  const list = resolveSchemaType(type)?.list;
  const element = getListItemType(type);
  if (!isList(sent) || !isList(live) || list === undefined || element === undefined) return [];
  if (list.relationship !== "associative") {
    return sent.slice(0, live.length).map((item, index) => ({
      path: [...path, { kind: "index" as const, index }],
      sent: item,
      live: live[index] as Value,
      type: element,
    }));
  }
  const liveItemsByKey = groupItemsByPathElement(live, list, type.schema);
  return [...groupItemsByPathElement(sent, list, type.schema)].flatMap(([keyText, { element: itemElement, items }]) => {
    const sentItem = items[0];
    const liveItem = liveItemsByKey.get(keyText)?.items[0];
    return sentItem === undefined || liveItem === undefined
      ? []
      : [{ path: [...path, itemElement], sent: sentItem, live: liveItem, type: element }];
  });
}

function areSameScalars(sent: Value, live: Value, type: SchemaType): boolean {
  if (equalValues(sent, live) || findScalarNotationDifference(live, sent, type) !== undefined) return true;
  const sentText = String(sent);
  const liveText = String(live);
  if (areSameBase64(sentText, liveText)) return true;
  if (resolveSchemaType(type)?.scalar !== "untyped") return false;
  if (type.type.named === quantityTypeName) return quantityRoundsUpTo(sentText, liveText);
  if (timestampPattern.test(sentText)) return Date.parse(sentText) === Date.parse(liveText);
  const sentNanos = parseDuration(sentText);
  return sentNanos !== undefined && sentNanos === parseDuration(liveText);
}

/**
 * Whether a quantity becomes the live one when the server rounds it up to thousandths, as it does in resource lists.
 */
function quantityRoundsUpTo(sent: string, live: string): boolean {
  const [, digits, suffix] = /^(\d{1,20})(m?)$/.exec(live) ?? [];
  if (digits === undefined) return false;
  const liveMillis = BigInt(digits) * (suffix === "m" ? 1n : 1000n);
  return compareQuantities(sent, `${liveMillis - 1n}m`) === 1 && compareQuantities(sent, live) === -1;
}

/** Whether two base64 strings, or masked tokens, differ only in line breaks. */
function areSameBase64(a: string, b: string): boolean {
  const left = a.replace(/[\r\n]/g, "");
  const right = b.replace(/[\r\n]/g, "");
  return left === right && (readMaskedByteLength(left) !== undefined || base64Pattern.test(left));
}

const base64Pattern = /^(?:[A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}(?:==|[A-Za-z0-9+/](?:=|[A-Za-z0-9+/]))$/;

const timestampPattern = /^\d{4}-\d\d-\d\dT/;

export function isGoZeroValue(value: Value): boolean {
  return (
    value === "" ||
    value === 0 ||
    value === false ||
    (isMap(value) && value.size === 0) ||
    (isList(value) && value.length === 0)
  );
}
