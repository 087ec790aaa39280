/** The value at a path. A step is a key, `key=value` for an item of a list, or "length". */
export function at(value: unknown, path: readonly string[]): unknown {
  let found = value;
  for (const step of path) {
    if (Array.isArray(found) && step !== "length") {
      const keys = step.split(/,(?=\w+=)/).map((pair) => pair.split("="));
      found = found.find((item: Readonly<Record<string, unknown>>) =>
        keys.every(([key = "", wanted]) => String(item[key]) === wanted),
      );
    } else found = (found as Readonly<Record<string, unknown>> | undefined)?.[step];
  }
  return found;
}
