/** JSON pointers, as in RFC 6901. */

export function toJsonPointer(keys: readonly (string | number)[]): string {
  return keys.map(String).reduce(appendToPointer, "");
}

/** The unescaped keys of a pointer. Text before its first slash is ignored. */
export function splitJsonPointer(pointer: string): string[] {
  const [, ...segments] = pointer.split("/");
  return segments.map((segment) => segment.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** Appends a field name to a JSON pointer. */
export function appendToPointer(parentPointer: string, name: string): string {
  return `${parentPointer}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
}
