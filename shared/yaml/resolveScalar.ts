/**
 * Resolves YAML scalars to typed values as go-yaml v2 does, including YAML 1.1's boolean and null keywords, octal
 * numbers and explicit tags.
 * Counterpart in Go: go-yaml v2 resolve.go.
 */

/** A number with its Go type, which determines how it prints as a key and in JSON. */
export interface ScalarNumber {
  readonly goType: "int64" | "uint64" | "float64";
  readonly number: number;
  /** The exact value of an integer, which `number` may round; 0 if the text is a float. */
  readonly integer: bigint;
}

export type ResolvedScalar = null | boolean | string | ScalarNumber;

/** Resolves an unquoted, untagged scalar to null, a boolean, a number or a string. */
export function resolvePlainScalar(text: string): ResolvedScalar {
  const firstCharCode = text.charCodeAt(0);
  // Fast path: a scalar is a string unless it starts with +, -, ., a digit, or the first character of a keyword such as
  // `true`.
  if (firstCharCode >= 0x3a && !keywordFirstCharCodes.has(firstCharCode)) return text;
  const keywordValue = valuesByKeyword.get(text);
  if (keywordValue !== undefined) return keywordValue;
  if (firstCharCode === 0x2e)
    return floatPattern.test(text) ? (parseFloatScalar(text.replaceAll("_", "")) ?? text) : text;
  if ((firstCharCode >= 0x30 && firstCharCode <= 0x39) || firstCharCode === 0x2b || firstCharCode === 0x2d)
    return parseNumberScalar(text.replaceAll("_", "")) ?? text;
  return text;
}

/** Resolves a scalar with an explicit tag; undefined if the text is not valid for the tag. */
export function resolveTaggedScalar(text: string, tag: string): ResolvedScalar | undefined {
  if (!tag.startsWith(yamlTagPrefix)) return text;
  const kind = tag.slice(yamlTagPrefix.length);
  if (kind === "binary") {
    const bytes = decodeBase64Bytes(text);
    return bytes && decodeUtf8(bytes);
  }
  if (kind === "timestamp") return isTimestamp(text) ? text : undefined;
  if (kind !== "bool" && kind !== "int" && kind !== "float" && kind !== "null") return text;
  const plainValue = resolvePlainScalar(text);
  if (kind === "null") return plainValue === null ? null : undefined;
  if (kind === "bool") return typeof plainValue === "boolean" ? plainValue : undefined;
  if (plainValue === null || typeof plainValue !== "object") return undefined;
  if (kind === "int") return plainValue.goType === "float64" ? undefined : plainValue;
  return plainValue.goType === "uint64" ? undefined : { ...plainValue, goType: "float64" };
}

const yamlTagPrefix = "tag:yaml.org,2002:";

const valuesByKeyword: ReadonlyMap<string, ResolvedScalar> = new Map<string, ResolvedScalar>([
  ...mapSpellingsToValue(["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"], true),
  ...mapSpellingsToValue(["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"], false),
  ...mapSpellingsToValue(["", "~", "null", "Null", "NULL"], null),
  ...mapSpellingsToValue([".nan", ".NaN", ".NAN"], toFloat64Scalar(Number.NaN)),
  ...mapSpellingsToValue(
    [".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"],
    toFloat64Scalar(Number.POSITIVE_INFINITY),
  ),
  ...mapSpellingsToValue(["-.inf", "-.Inf", "-.INF"], toFloat64Scalar(Number.NEGATIVE_INFINITY)),
]);
const keywordFirstCharCodes: ReadonlySet<number> = new Set(
  [...valuesByKeyword.keys()].map((word) => word.charCodeAt(0)),
);

function mapSpellingsToValue(spellings: readonly string[], value: ResolvedScalar): [string, ResolvedScalar][] {
  return spellings.map((text) => [text, value]);
}

const floatPattern = /^\.\d+(?:_\d+)*(?:[eE][-+]?\d+(?:_\d+)*)?$/;
const numberPattern = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const integerPattern = /^([-+]?)(?:0[xX]([\da-fA-F]+)|0[oO]?([0-7]+)|0[bB]([01]+)|(0|[1-9]\d*))$/;
const maxInt64 = 2n ** 63n - 1n;
const maxUint64 = 2n ** 64n - 1n;
/** The digit count of the largest uint64. The limit avoids slow parsing of huge numbers. */
const maxUint64Digits = 20;

function parseNumberScalar(text: string): ScalarNumber | undefined {
  return parseIntegerScalar(text) ?? (numberPattern.test(text) ? parseFloatScalar(text) : undefined);
}

function parseIntegerScalar(text: string): ScalarNumber | undefined {
  const match = integerPattern.exec(text);
  if (match === null) return undefined;
  const [, sign, hex, octal, binary, decimal] = match;
  if (decimal !== undefined && decimal.length > maxUint64Digits) return undefined;
  const digits = decimal ?? (hex !== undefined ? `0x${hex}` : octal !== undefined ? `0o${octal}` : `0b${binary}`);
  const magnitude = BigInt(digits);
  const value = sign === "-" ? -magnitude : magnitude;
  if (value <= maxInt64 && value >= -maxInt64 - 1n) return { goType: "int64", number: Number(value), integer: value };
  return sign === "" && value <= maxUint64 ? { goType: "uint64", number: Number(value), integer: value } : undefined;
}

/** Parses a float; undefined if it is out of range for a float64. */
function parseFloatScalar(text: string): ScalarNumber | undefined {
  const value = Number(text);
  return Number.isFinite(value) ? toFloat64Scalar(value) : undefined;
}

function toFloat64Scalar(value: number): ScalarNumber {
  return { goType: "float64", number: value, integer: 0n };
}

/**
 * Whether the text is a YAML timestamp: a date alone, a date and time separated by `T` with a time zone, or a date and
 * time separated by spaces without one.
 */
function isTimestamp(text: string): boolean {
  const match = zonedTimestampPattern.exec(text) ?? localTimestampPattern.exec(text);
  if (match === null) return false;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, zoneHour = 0, zoneMinute = 0] = match
    .slice(1)
    .map((part) => Number(part ?? 0));
  // Go accepts a zone offset of up to 24 hours and 60 minutes.
  if (zoneHour > 24 || zoneMinute > 60) return false;
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const daysInMonth = month === 2 ? (isLeapYear ? 29 : 28) : [4, 6, 9, 11].includes(month) ? 30 : 31;
  return month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth && hour < 24 && minute < 60 && second < 60;
}

const zonedTimestampPattern = /^(\d{4})-(\d\d?)-(\d\d?)[Tt](\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?(?:Z|[-+](\d\d):(\d\d))$/;
const localTimestampPattern = /^(\d{4})-(\d\d?)-(\d\d?)(?: +(\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?)?$/;

const base64Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Decodes padded base64, ignoring line breaks; undefined if it is invalid. */
export function decodeBase64Bytes(text: string): readonly number[] | undefined {
  const textWithoutBreaks = text.replace(/[\r\n]/g, "");
  if (textWithoutBreaks.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(textWithoutBreaks)) return undefined;
  const bytes: number[] = [];
  let bufferedBitCount = 0;
  let bitBuffer = 0;
  for (const letter of textWithoutBreaks.replaceAll("=", "")) {
    bitBuffer = (bitBuffer << 6) | base64Letters.indexOf(letter);
    bufferedBitCount += 6;
    if (bufferedBitCount >= 8) {
      bufferedBitCount -= 8;
      bytes.push((bitBuffer >> bufferedBitCount) & 0xff);
      bitBuffer &= (1 << bufferedBitCount) - 1;
    }
  }
  return bytes;
}

/** A well-formed UTF-8 sequence as percent escapes, by table 3-7 of the Unicode standard, or else one byte. */
const utf8SequencePattern =
  /(%[0-7].|%(?:c[2-9a-f]|d.)%[89ab].|%(?:e0%[ab]|ed%[89]|e[^0d]%[89ab]).%[89ab].|%(?:f0%[9ab]|f[123]%[89ab]|f4%8).(?:%[89ab].){2})|%../g;

/** Decodes UTF-8. Each invalid byte becomes U+FFFD, as in Go's JSON output. */
function decodeUtf8(bytes: readonly number[]): string {
  const escapes = bytes.map((byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
  return escapes.replace(utf8SequencePattern, (_, sequence?: string) =>
    sequence === undefined ? "\ufffd" : decodeURIComponent(sequence),
  );
}
