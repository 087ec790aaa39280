/**
 * The text of a path as Kubernetes prints it in messages: `.spec.ports[port=80,protocol="TCP"].name`.
 * Invariant: equal, byte for byte, to what kubectl shows. Names are raw; strings are quoted as by Go's `%q`; a float
 * prints as by Go's `%v`, and every number read from FieldsV1 is a float (so port 1000000 prints `1e+06`).
 * Counterpart in Go: fieldpath `Path.String`, value `ToString`.
 */
import { compareUtf8Strings } from "./compare.ts";
import type { FieldPath, PathElement } from "./pathElement.ts";
import type { Value } from "./value.ts";

/** Prints a field path in kubectl's notation. The root path prints as the empty string. */
export function printPath(path: FieldPath): string {
  let text = "";
  for (const element of path) text += printPathElement(element);
  return text;
}

/** One step: `.name`, `[key=value]`, `[=value]` or `[0]`. */
export function printPathElement(element: PathElement): string {
  switch (element.kind) {
    case "field":
      return `.${element.name}`;
    case "key":
      return `[${element.keys.map(({ name, value }) => `${name}=${printValueInPath(value, element.decoded === true)}`).join(",")}]`;
    case "value":
      return `[=${printValueInPath(element.value, element.decoded === true)}]`;
    case "index":
      return `[${element.index}]`;
  }
}

/**
 * Prints a value as it appears in a field path. Set `printsAsFloat` for values from FieldsV1, whose numbers are all
 * floats.
 */
export function printValueInPath(value: Value, printsAsFloat: boolean): string {
  switch (typeof value) {
    case "string":
      return quoteAsGo(value);
    case "boolean":
      return String(value);
    case "bigint":
      return value.toString();
    case "number":
      return printsAsFloat || !Number.isSafeInteger(value) ? printFloatAsGo(value) : String(value);
  }
  if (value === null) return "null";
  if (value instanceof Map) {
    const entries = [...value].sort((a, b) => compareUtf8Strings(a[0], b[0]));
    return entries.map(([key, item]) => `${key}=${printValueInPath(item, printsAsFloat)}`).join("");
  }
  return `[${(value as readonly Value[]).map((item) => printValueInPath(item, printsAsFloat)).join(",")}]`;
}

/** Quotes a string like Go's `%q`, escaping every non-printable character. */
export function quoteAsGo(text: string): string {
  return `"${plainTextPattern.test(text) ? text : text.replace(needsEscapePattern, escapeCharacter)}"`;
}

/** Matches nearly all names in a path, much faster than a pattern with Unicode's classes. */
const plainTextPattern = /^[\w./-]*$/;

/**
 * Code points added after Unicode 15, the version of Go 1.26, with which Kubernetes 1.37 is released. The ranges include
 * unassigned code points.
 */
const postUnicode15Ranges =
  "88f-897 c5c cdc 1acf-1aeb 1b4e-1b4f 1b7f 1c89-1c8a 20c1 2427-2429 2b96 2ffc-2fff 31e4-31ef a7cb-a7cf a7d2 a7d4 a7da-a7f1 " +
  "fbc3-fbd2 fd90-fd91 fdc8-fdce 105c0-105f3 10940-10959 10d40-10d8f 10ec2-10efc 11380-113e2 116d0-116e3 11b60-11bf9 11db0-11de9 " +
  "11f5a 13460-143fa 16100-16139 16d40-16d79 16ea0-16ed3 16ff2-16ff6 187f8-187ff 18cff 18d09-18df2 1cc00-1cef0 1e5d0-1e6ff 1f6d8 " +
  "1f777-1f77a 1f8b2-1f8d8 1fa54-1fa57 1fa89-1fa8f 1fabe 1fac6-1facd 1fadc-1fadf 1fae9-1faef 1fbcb-1fbef 1fbfa 2b73a-2b73f " +
  "2cea2-2cead 2ebf0-2ee5d 323b0-33479";

const postUnicode15CharClass = postUnicode15Ranges.replace(/[\da-f]+/g, "\\u{$&}");
const needsEscapePattern = new RegExp(
  `["\\\\${postUnicode15CharClass.replaceAll(" ", "")}]|[^\\p{L}\\p{M}\\p{N}\\p{P}\\p{S} ]`,
  "gu",
);

const shortEscapes: ReadonlyMap<string, string> = new Map([
  ['"', '\\"'],
  ["\\", "\\\\"],
  ["\x07", "\\a"],
  ["\b", "\\b"],
  ["\f", "\\f"],
  ["\n", "\\n"],
  ["\r", "\\r"],
  ["\t", "\\t"],
  ["\v", "\\v"],
]);

function escapeCharacter(character: string): string {
  const shortEscape = shortEscapes.get(character);
  if (shortEscape !== undefined) return shortEscape;
  const code = character.codePointAt(0) as number;
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, "0")}`;
  return code > 0xffff ? `\\U${code.toString(16).padStart(8, "0")}` : `\\u${code.toString(16).padStart(4, "0")}`;
}

/**
 * Go's `%v` of a float64: shortest digits, exponent form below 1e-4 and from 1e6 (unlike JSON, which switches at 1e21).
 */
function printFloatAsGo(number: number): string {
  if (number === 0) return Object.is(number, -0) ? "-0" : "0";
  const [mantissa = "", exponentText = "0"] = number.toExponential().split("e");
  const exponent10 = Number(exponentText);
  if (exponent10 >= -4 && exponent10 < 6) return String(number);
  const exponentDigits = String(Math.abs(exponent10)).padStart(2, "0");
  return `${mantissa}e${exponent10 < 0 ? "-" : "+"}${exponentDigits}`;
}
