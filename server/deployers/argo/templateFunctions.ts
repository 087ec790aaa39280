/** The functions of Go templates, Sprig and Argo CD that are evaluated in ApplicationSets. */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";

/** A template function returns undefined for arguments that it does not support. */
type TemplateFunction = (operands: readonly Value[]) => Value | undefined;

/** String arguments are limited, because `replace` multiplies their lengths. */
const maxLength = 2_000;

export const templateFunctions: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries<TemplateFunction>({
    and: (args) => args[args.findIndex((arg, index) => !isTruthy(arg) || index === args.length - 1)],
    or: (args) => args.find(isTruthy) ?? args.at(-1),
    not: ([value]) => !isTruthy(value),
    empty: ([value]) => !isTruthy(value),
    eq: ([first = null, ...others]) => others.includes(first),
    ne: ([first, second]) => first !== second,
    default: ([fallback, value]) => (isTruthy(value) ? value : fallback),
    coalesce: (args) => args.find(isTruthy) ?? null,
    ternary: ([yes, no, condition]) => (typeof condition === "boolean" ? (condition ? yes : no) : undefined),
    index: ([value = null, ...keys]) => keys.reduce(lookUp, value),
    dig: (args) => args.slice(0, -2).reduce(lookUp, args.at(-1) ?? null) ?? args.at(-2),
    hasKey: ([map, key]) => (isMap(map) ? map.has(String(key)) : undefined),
    first: ([list]) => (isList(list) ? list[0] : undefined),
    last: ([list]) => (isList(list) ? list.at(-1) : undefined),
    toJson: ([value = null]) => printJson(value),
    toString: ([value]: readonly Value[]) => (typeof value === "object" ? undefined : String(value)),
    quote: ([value]) => (typeof value === "object" ? undefined : JSON.stringify(String(value))),
    trunc: ([count, text]) =>
      typeof count === "number" && typeof text === "string" ? (count < 0 ? text.slice(count) : text.slice(0, count)) : undefined,
    printf: ofStrings((format, ...texts) => (/%[^sv]/.test(format) ? undefined : format.replace(/%[sv]/g, () => texts.shift() ?? ""))),
    lower: ofStrings((text) => text.toLowerCase()),
    upper: ofStrings((text) => text.toUpperCase()),
    trim: ofStrings((text) => text.trim()),
    base: ofStrings((text) => path.posix.basename(text)),
    dir: ofStrings((text) => path.posix.dirname(text)),
    normalize: ofStrings(normalizeName),
    replace: ofStrings((from, to, text) => text.replaceAll(from, () => to)),
    contains: ofStrings((part, text) => text.includes(part)),
    hasPrefix: ofStrings((prefix, text) => text.startsWith(prefix)),
    hasSuffix: ofStrings((suffix, text) => text.endsWith(suffix)),
    trimPrefix: ofStrings((prefix, text) => (text.startsWith(prefix) ? text.slice(prefix.length) : text)),
    trimSuffix: ofStrings((suffix, text) => (text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text)),
    splitList: ofStrings((separator, text) => text.split(separator)),
  }),
);

export function isTruthy(value: Value | undefined): boolean {
  return isMap(value) ? value.size > 0 : isList(value) ? value.length > 0 : Boolean(value);
}

/** Counterpart in Go: `SanitizeName` of Argo CD's applicationset/utils. */
export function normalizeName(name: string): string {
  const characters = [
    ...name
      .toLowerCase()
      .replace(/[^-a-z0-9.]/g, "-")
      .slice(0, 253),
  ];
  const isAlphanumeric = (character: string): boolean => !"-.".includes(character);
  return characters.slice(characters.findIndex(isAlphanumeric), characters.findLastIndex(isAlphanumeric) + 1).join("");
}

function lookUp(value: Value, key: Value): Value {
  return (isMap(value) ? value.get(String(key)) : isList(value) ? value[Number(key)] : null) ?? null;
}

function ofStrings(call: (...texts: string[]) => Value | undefined): TemplateFunction {
  const isShortString = (value: Value): value is string => typeof value === "string" && value.length <= maxLength;
  return (operands) => (operands.length >= call.length && operands.every(isShortString) ? call(...operands) : undefined);
}
