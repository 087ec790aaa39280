/** The functions of Go templates, Sprig and Argo CD that are evaluated in ApplicationSets. */

import path from "node:path";
import { printJson } from "../../../../../shared/fieldpath/json.ts";
import { isList, isMap, isTruthy, type Value } from "../../../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../../../shared/manifest/printYaml.ts";

/** A template function returns undefined for arguments that it does not support. */
type TemplateFunction = (operands: readonly Value[]) => Value | undefined;

/** String arguments are limited, because `replace` multiplies their lengths. */
const maxArgumentLength = 2_000;
const maxIndentedLength = 1_000_000;

export const templateFunctions: ReadonlyMap<string, TemplateFunction> = new Map(
  Object.entries<TemplateFunction>({
    and: (args) => args[args.findIndex((arg, index) => !isTruthy(arg) || index === args.length - 1)],
    or: (args) => args.find(isTruthy) ?? args.at(-1),
    not: ([value]) => !isTruthy(value),
    empty: ([value]) => !isTruthy(value),
    eq: ([firstOperand = null, ...otherOperands]) => otherOperands.includes(firstOperand),
    ne: ([first, second]) => first !== second,
    default: ([fallback, value]) => (isTruthy(value) ? value : fallback),
    coalesce: (args) => args.find(isTruthy) ?? null,
    ternary: ([valueIfTrue, valueIfFalse, condition]) =>
      typeof condition === "boolean" ? (condition ? valueIfTrue : valueIfFalse) : undefined,
    index: ([value = null, ...keys]) => keys.reduce(lookUpChild, value),
    dig: (args) => args.slice(0, -2).reduce(lookUpChild, args.at(-1) ?? null) ?? args.at(-2),
    get: ([map, key]) => (isMap(map) && typeof key === "string" ? (map.has(key) ? map.get(key) : "") : undefined),
    hasKey: ([map, key]) => (isMap(map) ? map.has(String(key)) : undefined),
    first: ([list]) => (isList(list) ? list[0] : undefined),
    last: ([list]) => (isList(list) ? list.at(-1) : undefined),
    toJson: ([value = null]) => printJson(value),
    toYaml: ([value = null]) => printYaml(value, { indent: 2, indentSeq: false }).slice(0, -1),
    indent: ([width, text]) => indentLines("", width, text),
    nindent: ([width, text]) => indentLines("\n", width, text),
    toString: ([value]: readonly Value[]) => (typeof value === "object" ? undefined : String(value)),
    quote: ([value]) => (typeof value === "object" ? undefined : JSON.stringify(String(value))),
    trunc: ([count, text]) =>
      typeof count === "number" && typeof text === "string"
        ? count < 0
          ? text.slice(count)
          : text.slice(0, count)
        : undefined,
    printf: wrapStringFunction((format, ...texts) =>
      /%[^sv]/.test(format) ? undefined : format.replace(/%[sv]/g, () => texts.shift() ?? ""),
    ),
    lower: wrapStringFunction((text) => text.toLowerCase()),
    upper: wrapStringFunction((text) => text.toUpperCase()),
    trim: wrapStringFunction((text) => text.trim()),
    base: wrapStringFunction((text) => path.posix.basename(text)),
    dir: wrapStringFunction((text) => path.posix.dirname(text)),
    normalize: wrapStringFunction(normalizeName),
    replace: wrapStringFunction((oldText, newText, text) => text.replaceAll(oldText, () => newText)),
    contains: wrapStringFunction((substring, text) => text.includes(substring)),
    hasPrefix: wrapStringFunction((prefix, text) => text.startsWith(prefix)),
    hasSuffix: wrapStringFunction((suffix, text) => text.endsWith(suffix)),
    trimPrefix: wrapStringFunction((prefix, text) => (text.startsWith(prefix) ? text.slice(prefix.length) : text)),
    trimSuffix: wrapStringFunction((suffix, text) =>
      text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text,
    ),
    splitList: wrapStringFunction((separator, text) => text.split(separator)),
  }),
);

/**
 * Converts a name to a valid DNS name, as the `normalize` template function does.
 * Counterpart in Go: `SanitizeName` of Argo CD's applicationset/utils.
 */
export function normalizeName(name: string): string {
  const validText = name.toLowerCase().replace(/[^-a-z0-9.]/g, "-");
  return /[a-z0-9](?:.*[a-z0-9])?/.exec(validText.slice(0, 253))?.[0] ?? "";
}

function indentLines(prefix: string, width: Value | undefined, text: Value | undefined): string | undefined {
  if (
    typeof width !== "number" ||
    typeof text !== "string" ||
    width < 0 ||
    width * (text.length + 1) > maxIndentedLength
  )
    return undefined;
  return prefix + `\n${text}`.replaceAll("\n", `\n${" ".repeat(width)}`).slice(1);
}

function lookUpChild(value: Value, key: Value): Value {
  return (isMap(value) ? value.get(String(key)) : isList(value) ? value[Number(key)] : null) ?? null;
}

function wrapStringFunction(stringFunction: (...texts: string[]) => Value | undefined): TemplateFunction {
  const isShortString = (value: Value): value is string =>
    typeof value === "string" && value.length <= maxArgumentLength;
  return (operands) =>
    operands.length >= stringFunction.length && operands.every(isShortString) ? stringFunction(...operands) : undefined;
}
