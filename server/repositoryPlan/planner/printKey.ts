/** Prints data that may hold maps and big integers, for a comparison. */
export function printKey(data: unknown): string {
  return JSON.stringify(data, (_, value: unknown) =>
    value instanceof Map ? [...value] : typeof value === "bigint" ? `${value}` : value,
  );
}
