import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../shared/manifest/placeholders.ts";
import { formatShortFieldPath, formatShortValue } from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { resolveSchemaType } from "../../shared/schema/resolve.ts";
import { listValueChildren } from "../../shared/typed/atPath.ts";
import { resolveAlias, type YamlNode } from "../../shared/yaml/node.ts";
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
    if (kind.schemaSource === "deduced" || object.kind === "Secret" || !yaml11ScalarPrecheckPattern.test(object.source.text)) return;
    for (const { path, value, text } of findAmbiguousYamlScalars(object.value, object.source.root, kind.type, []).slice(0, maxFindings)) {
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      report({
        path,
        verdict: "changes",
        detail: `set ${formatShortFieldPath(path)} to ${formatShortValue(value)}: that is how kubectl reads ${text}`,
        advice: "Quote it if you mean the text",
      });
    }
  },
};

const yaml11BoolOrOctalPattern = /^(?:y|n|yes|no|on|off|[-+]?0[0-7_]+)$/i;

/** A quick pre-check for misleading scalars anywhere in the text. Most documents have none. */
const yaml11ScalarPrecheckPattern = /[\s:,[{-](?:y|n|yes|no|on|off|[-+]?0[0-7_]+)[ \t]*(?:[\r\n,\]}#]|$)/i;

/** Limited because locating each finding can take time linear in the size of its map. */
const maxFindings = 100;

interface AmbiguousYamlScalar {
  readonly path: FieldPath;
  readonly value: Value;
  readonly text: string;
}

/** Finds the misleading scalars in fields whose schema accepts any scalar. Walks the value and its YAML tree together, in linear time. */
function findAmbiguousYamlScalars(
  value: Value,
  source: YamlNode | undefined,
  type: SchemaType | undefined,
  path: FieldPath,
): readonly AmbiguousYamlScalar[] {
  if (source === undefined || type === undefined || typeof value === "string") return [];
  const node = resolveAlias(source);
  if (node.kind === "scalar") {
    const isMisleading =
      node.style === "plain" && yaml11BoolOrOctalPattern.test(node.text) && resolveSchemaType(type)?.scalar === "untyped";
    return isMisleading ? [{ path, value, text: node.text }] : [];
  }
  const nodesByKey = new Map(listFieldNodes(node));
  return listValueChildren(value, type).flatMap((child, index) => {
    const childNode = child.element.kind === "field" ? nodesByKey.get(child.element.name) : node.entries[index]?.value;
    return findAmbiguousYamlScalars(child.value, childNode, child.type, [...path, child.element]);
  });
}

/** Lists a map's keys and value nodes, including those that `<<` merges. Of equal keys, the last takes effect. */
function listFieldNodes(source: YamlNode): readonly (readonly [key: string, node: YamlNode])[] {
  const node = resolveAlias(source);
  if (node.kind !== "map") return [];
  return node.entries.flatMap(({ name = "", merge, value }) => {
    if (merge !== true) return [[name, value] as const];
    return value.kind === "list" ? value.entries.toReversed().flatMap((item) => listFieldNodes(item.value)) : listFieldNodes(value);
  });
}
