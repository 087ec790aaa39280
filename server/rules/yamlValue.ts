import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { scalarAt } from "../../shared/manifest/locate.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { shortenPath, shortenValue } from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { resolve } from "../../shared/schema/resolve.ts";
import { listValueChildren } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * This value does not mean what it appears to, because kubectl parses YAML 1.1: `yes`, `no`, `on`, `off`, `y` and `n` are booleans, and
 * `012` is ten. Reported where the schema accepts any type. Otherwise `wrong-type` reports a mismatch.
 *
 * What to do: quote the value, or write what you mean.
 */
export const yamlValue: Rule = {
  code: "yaml-1.1-value",
  severity: "hint",
  check(snapshot, _prediction, report) {
    const { object, kind } = snapshot;
    if (kind.schemaSource === "deduced" || object.kind === "Secret" || !misleadingTextPattern.test(object.source.text)) return;
    for (const { path, value } of findNumbersAndBooleans(object.value, kind.type, []).slice(0, maxCheckedValues)) {
      const node = scalarAt(object, path, kind.type)?.node;
      if (node?.style !== "plain" || !misleadingScalarPattern.test(node.text) || touchesPlaceholder(object, path, kind.type)) continue;
      report({
        path,
        verdict: "changes",
        detail: `set ${shortenPath(path)} to ${shortenValue(value)}: that is how kubectl reads ${node.text}`,
        advice: "Quote it if you mean the text",
      });
    }
  },
};

const misleadingScalarPattern = /^(?:y|n|yes|no|on|off|[-+]?0[0-7_]+)$/i;

/** A quick pre-check for misleading scalars anywhere in the text. Most documents have none. */
const misleadingTextPattern = /[\s:,[{-](?:y|n|yes|no|on|off|[-+]?0[0-7_]+)[ \t]*(?:[\r\n,\]}#]|$)/i;

/** Limited because locating each value takes time linear in the size of its map or list. */
const maxCheckedValues = 100;

/** Finds the numbers and booleans in fields whose schema accepts any scalar. */
function findNumbersAndBooleans(value: Value, type: SchemaType | undefined, path: FieldPath): { path: FieldPath; value: Value }[] {
  if (type === undefined) return [];
  if (isMap(value) || isList(value)) {
    return listValueChildren(value, type).flatMap((child) => findNumbersAndBooleans(child.value, child.type, [...path, child.element]));
  }
  return typeof value !== "string" && value !== null && resolve(type)?.scalar === "untyped" ? [{ path, value }] : [];
}
