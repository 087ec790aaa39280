/**
 * Parses and compares Kubernetes quantities ("1000m" equals "1"). The API server stores a canonical form, but detects conflicts by
 * comparing strings rather than numeric values.
 * Counterpart in Go: apimachinery `resource.Quantity`.
 */

/** Whether both strings are quantities of equal value. */
export function isSameQuantity(a: string, b: string): boolean {
  return compareQuantities(a, b) === 0;
}

/** Negative if the first is smaller; undefined if either is not a quantity. */
export function compareQuantities(a: string, b: string): number | undefined {
  const left = parse(a);
  const right = parse(b);
  if (left === undefined || right === undefined) return undefined;
  const ten = Math.min(left.ten, right.ten);
  const scale = ({ digits, ten: own, two }: Quantity) => digits * 10n ** BigInt(own - ten) * 2n ** BigInt(two);
  const difference = scale(left) - scale(right);
  return difference === 0n ? 0 : difference < 0n ? -1 : 1;
}

/**
 * The canonical form that the API server stores: "1" for "1000m", "1536Mi" for "1.5Gi". Binary suffixes stay binary. Undefined if the
 * quantity is invalid, would be rounded, or is too large for any suffix.
 */
export function toCanonicalQuantity(text: string): string | undefined {
  const amount = parse(text);
  if (amount === undefined || isKept(text)) return amount && text;
  if (amount.digits === 0n) return "0";
  const exact = scaled(amount, 0);
  if (/i$/.test(text) && (scaled({ ...amount, digits: magnitude(amount.digits) }, -9) ?? 0n) >= maxBinary) return undefined;
  if (/i$/.test(text) && exact !== undefined && magnitude(exact) >= 1024n) {
    const { left, times } = withoutFactors(exact, 1024n);
    const suffix = Object.keys(binary).find((name) => binary[name] === times * 10);
    return times === 0 ? `${left}` : suffix === undefined ? undefined : `${left}${suffix}`;
  }
  const inNano = scaled(amount, -9);
  if (inNano === undefined) return undefined;
  const { left, times } = withoutFactors(inNano, 10n);
  const ten = times - 9;
  const power = ten - (((ten % 3) + 3) % 3);
  const digits = left * 10n ** BigInt(ten - power);
  if (/[eE][+-]?\d+$/.test(text)) return power === 0 ? `${digits}` : `${digits}e${power}`;
  const suffix = Object.keys(decimal).find((name) => decimal[name] === power);
  return power === 0 ? `${digits}` : suffix === undefined ? undefined : `${digits}${suffix}`;
}

/** The cap on binary quantities, in nano units. */
const maxBinary = 2n ** 63n * 10n ** 9n;

function magnitude(value: bigint): bigint {
  return value < 0n ? -value : value;
}

/** Whether Go's parser takes the string as already canonical and keeps it verbatim. */
function isKept(text: string): boolean {
  const match = /^[+-]?0*([1-9]\d*)?(?:\.(\d*))?(?:([A-Za-z]+)([+-]?\d+)?)?$/.exec(text);
  if (text === "0" || match === null) return text === "0";
  const [, whole = "", fraction = "", suffix = "", power] = match;
  const digits = `${whole === "" ? "0" : whole}${fraction}`;
  const two = binary[suffix];
  if (two !== undefined) return fraction === "" && 14 - digits.length - Math.trunc((two * 3) / 10) >= 0 && (BigInt(digits) & 7n) !== 0n;
  const scale = (power === undefined ? (decimal[suffix] ?? 0) : Number(power)) - fraction.length;
  return digits.length <= 18 && scale >= -9 && scale % 3 === 0 && !digits.endsWith("000") && !digits.startsWith("0");
}

/** The quantity in units of 10^unit; undefined if that is not an integer. */
function scaled({ digits, ten, two }: Quantity, unit: number): bigint | undefined {
  const all = digits * 2n ** BigInt(two);
  const by = ten - unit;
  if (by >= 0) return all * 10n ** BigInt(by);
  const divisor = 10n ** BigInt(-by);
  return all % divisor === 0n ? all / divisor : undefined;
}

function withoutFactors(value: bigint, factor: bigint): { readonly left: bigint; readonly times: number } {
  let left = value;
  let times = 0;
  for (; left % factor === 0n; times++) left /= factor;
  return { left, times };
}

/** digits · 10^ten · 2^two */
interface Quantity {
  readonly digits: bigint;
  readonly ten: number;
  readonly two: number;
}

function parse(text: string): Quantity | undefined {
  const match = /^([+-]?)(\d{1,40})?(?:\.(\d{0,40}))?([EPTGMK]i|[numkMGTPE]|[eE][+-]?\d{1,2})?$/.exec(text);
  if (match === null || ((match[2] ?? "") === "" && (match[3] ?? "") === "")) return undefined;
  const [, sign, whole = "", fraction = "", suffix = ""] = match;
  const digits = BigInt(`${whole}${fraction}`) * (sign === "-" ? -1n : 1n);
  const power = /^[eE][+-]?\d/.test(suffix) ? Number(suffix.slice(1)) : (decimal[suffix] ?? 0);
  return { digits, ten: power - fraction.length, two: binary[suffix] ?? 0 };
}

const decimal: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const binary: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 };
