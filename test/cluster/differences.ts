/**
 * The paths at which two objects differ, such as `/spec/ports/http/port`. Items of a list go by their name, if they
 * have one.
 */
export function differences(
  a: unknown,
  b: unknown,
  isSame: (a: unknown, b: unknown) => boolean = Object.is,
  at = "",
): readonly string[] {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return isSame(a, b) ? [] : [at];
  const one = indexChildren(a);
  const other = indexChildren(b);
  return [...new Set([...one.keys(), ...other.keys()])].flatMap((key) =>
    differences(one.get(key), other.get(key), isSame, `${at}/${key}`),
  );
}

function indexChildren(value: object): ReadonlyMap<string, unknown> {
  const nameOf = (item: unknown, index: number): string =>
    (item as { readonly name?: string } | null)?.name ?? String(index);
  return new Map(
    Array.isArray(value) ? value.map((item, index) => [nameOf(item, index), item]) : Object.entries(value),
  );
}
