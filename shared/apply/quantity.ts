/**
 * Parses and compares Kubernetes quantities ("1000m" equals "1"). The API server stores a canonical form, but detects
 * conflicts by comparing strings rather than numeric values.
 * Counterpart in Go: apimachinery `resource.Quantity`.
 */

/** Whether both strings are quantities of equal value. */
export function isSameQuantity(a: string, b: string): boolean {
  return compareQuantities(a, b) === 0;
}

/**
 * Compares two quantities by value: negative if `a` is smaller, 0 if they are equal. Undefined if either is not a
 * quantity.
 */
export function compareQuantities(a: string, b: string): number | undefined {
  const left = parseQuantity(a);
  const right = parseQuantity(b);
  if (left === undefined || right === undefined) return undefined;
  const minExponent10 = Math.min(left.exponent10, right.exponent10);
  const toCommonScale = ({ digits, exponent10: quantityExponent, exponent2 }: Quantity) =>
    digits * 10n ** BigInt(quantityExponent - minExponent10) * 2n ** BigInt(exponent2);
  const difference = toCommonScale(left) - toCommonScale(right);
  return difference === 0n ? 0 : difference < 0n ? -1 : 1;
}

/**
 * The canonical form that the API server stores: "1" for "1000m", "1536Mi" for "1.5Gi". Binary suffixes stay binary.
 * Undefined if the quantity is invalid, would be rounded, or is too large for any suffix.
 */
export function toCanonicalQuantity(text: string): string | undefined {
  const quantity = parseQuantity(text);
  if (quantity === undefined || isQuantityKeptVerbatim(text)) return quantity && text;
  if (quantity.digits === 0n) return "0";
  const integerValue = toScaledInteger(quantity, 0);
  if (
    /i$/.test(text) &&
    (toScaledInteger({ ...quantity, digits: absBigInt(quantity.digits) }, -9) ?? 0n) >= maxBinaryNanoUnits
  )
    return undefined;
  if (/i$/.test(text) && integerValue !== undefined && absBigInt(integerValue) >= 1024n) {
    const { quotient, factorCount } = divideOutFactor(integerValue, 1024n);
    const suffix = Object.keys(binaryExponentBySuffix).find(
      (name) => binaryExponentBySuffix[name] === factorCount * 10,
    );
    return factorCount === 0 ? `${quotient}` : suffix === undefined ? undefined : `${quotient}${suffix}`;
  }
  const nanoUnits = toScaledInteger(quantity, -9);
  if (nanoUnits === undefined) return undefined;
  const { quotient: significand, factorCount: trailingZeroCount } = divideOutFactor(nanoUnits, 10n);
  const exponent10 = trailingZeroCount - 9;
  const suffixExponent = exponent10 - (((exponent10 % 3) + 3) % 3);
  const digits = significand * 10n ** BigInt(exponent10 - suffixExponent);
  if (/[eE][+-]?\d+$/.test(text)) return suffixExponent === 0 ? `${digits}` : `${digits}e${suffixExponent}`;
  const suffix = Object.keys(decimalExponentBySuffix).find((name) => decimalExponentBySuffix[name] === suffixExponent);
  return suffixExponent === 0 ? `${digits}` : suffix === undefined ? undefined : `${digits}${suffix}`;
}

/**
 * Rounds a quantity away from zero to thousandths, or returns the text if that changes nothing. Counterpart in Go:
 * `RoundUp(-3)`.
 */
export function roundUpToThousandths(text: string): string {
  const quantity = parseQuantity(text);
  if (quantity === undefined || toScaledInteger(quantity, -3) !== undefined) return text;
  const { digits, exponent10, exponent2 } = quantity;
  const thousandths = (digits * 2n ** BigInt(exponent2)) / 10n ** BigInt(-3 - exponent10) + (digits < 0n ? -1n : 1n);
  return `${thousandths}${/[eE][+-]?\d+$/.test(text) ? "e-3" : "m"}`;
}

/** A quantity's value in thousandths, rounded up; NaN if the text is not a quantity. */
export function toThousandths(text: string): number {
  const quantity = parseQuantity(roundUpToThousandths(text));
  return Number(quantity && toScaledInteger(quantity, -3));
}

/** The limit on a quantity with a binary suffix (2^63), in units of 10^-9. */
const maxBinaryNanoUnits = 2n ** 63n * 10n ** 9n;

function absBigInt(value: bigint): bigint {
  return value < 0n ? -value : value;
}

/** Whether Go's parser takes the string as already canonical and keeps it verbatim. */
function isQuantityKeptVerbatim(text: string): boolean {
  const match = /^[+-]?0*([1-9]\d*)?(?:\.(\d*))?(?:([A-Za-z]+)([+-]?\d+)?)?$/.exec(text);
  if (text === "0" || match === null) return text === "0";
  const [, integerDigits = "", fraction = "", suffix = "", exponentText] = match;
  const digits = `${integerDigits === "" ? "0" : integerDigits}${fraction}`;
  const exponent2 = binaryExponentBySuffix[suffix];
  if (exponent2 !== undefined)
    return (
      fraction === "" && 14 - digits.length - Math.trunc((exponent2 * 3) / 10) >= 0 && (BigInt(digits) & 7n) !== 0n
    );
  const scale =
    (exponentText === undefined ? (decimalExponentBySuffix[suffix] ?? 0) : Number(exponentText)) - fraction.length;
  return digits.length <= 18 && scale >= -9 && scale % 3 === 0 && !digits.endsWith("000") && !digits.startsWith("0");
}

/** The quantity as a count of units of 10^unitExponent; undefined if that count is not an integer. */
function toScaledInteger({ digits, exponent10, exponent2 }: Quantity, unitExponent: number): bigint | undefined {
  const mantissa = digits * 2n ** BigInt(exponent2);
  const exponentShift = exponent10 - unitExponent;
  if (exponentShift >= 0) return mantissa * 10n ** BigInt(exponentShift);
  const divisor = 10n ** BigInt(-exponentShift);
  return mantissa % divisor === 0n ? mantissa / divisor : undefined;
}

function divideOutFactor(value: bigint, factor: bigint): { readonly quotient: bigint; readonly factorCount: number } {
  let quotient = value;
  let factorCount = 0;
  for (; quotient % factor === 0n; factorCount++) quotient /= factor;
  return { quotient, factorCount };
}

/** A parsed Kubernetes quantity, whose value is digits * 10^exponent10 * 2^exponent2. */
interface Quantity {
  readonly digits: bigint;
  readonly exponent10: number;
  readonly exponent2: number;
}

function parseQuantity(text: string): Quantity | undefined {
  const match = /^([+-]?)(\d{1,40})?(?:\.(\d{0,40}))?([EPTGMK]i|[numkMGTPE]|[eE][+-]?\d{1,2})?$/.exec(text);
  if (match === null || ((match[2] ?? "") === "" && (match[3] ?? "") === "")) return undefined;
  const [, sign, integerDigits = "", fraction = "", suffix = ""] = match;
  const digits = BigInt(`${integerDigits}${fraction}`) * (sign === "-" ? -1n : 1n);
  const suffixExponent = /^[eE][+-]?\d/.test(suffix) ? Number(suffix.slice(1)) : (decimalExponentBySuffix[suffix] ?? 0);
  return { digits, exponent10: suffixExponent - fraction.length, exponent2: binaryExponentBySuffix[suffix] ?? 0 };
}

const decimalExponentBySuffix: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const binaryExponentBySuffix: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };
