/**
 * A fast path of `printYaml` for objects whose scalars each fit on one line. Invariant: it prints the same text as the
 * general path.
 */
import { hasChildren, isList, isMap, type Value } from "../fieldpath/value.ts";

export interface ScalarPrinter {
  /** Both methods return undefined if the scalar cannot be printed on one line. */
  printKey(text: string): string | undefined;
  printValue(scalar: Value): string | undefined;
}

/**
 * Prints a value as YAML with two-space indentation. Undefined unless it is a non-empty map whose scalars can all be
 * printed.
 */
export function printYamlFastPath(root: Value, indentSeq: boolean, scalarPrinter: ScalarPrinter): string | undefined {
  let text = "";

  /**
   * Appends a map's or list's entries to the output. `firstPrefix` precedes the first entry, and `indent` the others.
   * Returns false if a scalar cannot be printed.
   */
  function writeEntries(collection: Value, firstPrefix: string, indent: string): boolean {
    let entryPrefix = firstPrefix;
    for (const [name, value] of isMap(collection) || isList(collection) ? collection.entries() : []) {
      const key = typeof name === "string" ? scalarPrinter.printKey(name) : "-";
      if (key === undefined) return false;
      const entryHead = typeof name === "string" ? `${entryPrefix}${key}:` : `${entryPrefix}-`;
      entryPrefix = indent;
      if (!hasChildren(value)) {
        const scalar = isMap(value) ? "{}" : isList(value) ? "[]" : scalarPrinter.printValue(value);
        if (scalar === undefined) return false;
        text += `${entryHead} ${scalar}\n`;
        continue;
      }
      const isItem = typeof name === "number";
      const childIndent = isItem || indentSeq || isMap(value) ? `${indent}  ` : indent;
      if (!writeEntries(value, isItem ? `${entryHead} ` : `${entryHead}\n${childIndent}`, childIndent)) return false;
    }
    return true;
  }

  return isMap(root) && hasChildren(root) && writeEntries(root, "", "") ? text : undefined;
}
