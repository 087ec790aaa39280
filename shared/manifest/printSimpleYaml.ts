/** A fast path of `printYaml` for the usual object, whose scalars each fit on one line. Invariant: both print the same text. */
import { isList, isMap, type Value } from "../fieldpath/value.ts";

export interface ScalarPrinter {
  /** Each is undefined where the scalar needs more than one line. */
  key(text: string): string | undefined;
  value(scalar: Value): string | undefined;
}

/** With an indentation of two spaces. Undefined unless the value is a non-empty map whose scalars can all be printed. */
export function printSimpleYaml(root: Value, indentSeq: boolean, scalars: ScalarPrinter): string | undefined {
  let text = "";

  /** `lead` is printed before the first entry, and `indent` before the others. */
  function writeEntries(collection: Value, lead: string, indent: string): boolean {
    let before = lead;
    for (const [name, value] of isMap(collection) || isList(collection) ? collection.entries() : []) {
      const key = typeof name === "string" ? scalars.key(name) : "-";
      if (key === undefined) return false;
      const head = typeof name === "string" ? `${before}${key}:` : `${before}-`;
      before = indent;
      if (!hasEntries(value)) {
        const scalar = isMap(value) ? "{}" : isList(value) ? "[]" : scalars.value(value);
        if (scalar === undefined) return false;
        text += `${head} ${scalar}\n`;
        continue;
      }
      const isItem = typeof name === "number";
      const below = isItem || indentSeq || isMap(value) ? `${indent}  ` : indent;
      if (!writeEntries(value, isItem ? `${head} ` : `${head}\n${below}`, below)) return false;
    }
    return true;
  }

  return isMap(root) && hasEntries(root) && writeEntries(root, "", "") ? text : undefined;
}

function hasEntries(value: Value): boolean {
  return isMap(value) ? value.size > 0 : isList(value) && value.length > 0;
}
