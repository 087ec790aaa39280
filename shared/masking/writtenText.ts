/**
 * Rules read a manifest's source text only through this file, because that text is not masked.
 * Invariant: no text is returned of an object that has Secret values.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";
import { scalarAt } from "../manifest/locate.ts";
import type { ManifestObject } from "../manifest/model.ts";
import type { SchemaType } from "../schema/model.ts";
import { resolveSchemaType } from "../schema/resolve.ts";
import { listValueChildren } from "../typed/atPath.ts";
import { resolveAlias, type YamlNode } from "../yaml/node.ts";

/** Whether the object is or embeds a Secret, so that messages must not quote its values. */
export function hasSecretValues({ kind, hasMaskedValues }: ManifestObject): boolean {
  return kind === "Secret" || hasMaskedValues === true;
}

/** A scalar as the user spelled it, without quotes; undefined if the field is no scalar or may be secret. */
export function readWrittenScalar(object: ManifestObject, path: FieldPath, type: SchemaType): string | undefined {
  return hasSecretValues(object) ? undefined : scalarAt(object, path, type)?.node.text;
}

/**
 * Lists the unquoted values that YAML 1.1 reads as a boolean or an octal number, in fields whose schema accepts any
 * scalar.
 */
export function listAmbiguousYamlScalars(object: ManifestObject, type: SchemaType): readonly AmbiguousYamlScalar[] {
  if (hasSecretValues(object) || object.source.printedRange || !yaml11ScalarPrecheckPattern.test(object.source.text))
    return [];
  return findAmbiguousYamlScalars(object.value, object.source.root, type, []);
}

const yaml11BoolOrOctalPattern = /^(?:y|n|yes|no|on|off|[-+]?0[0-7_]+)$/i;

/** A quick pre-check for misleading scalars anywhere in the text. Most documents have none. */
const yaml11ScalarPrecheckPattern = /[\s:,[{-](?:y|n|yes|no|on|off|[-+]?0[0-7_]+)[ \t]*(?:[\r\n,\]}#]|$)/i;

interface AmbiguousYamlScalar {
  readonly path: FieldPath;
  readonly value: Value;
  readonly text: string;
}

/** Walks the value and its YAML tree together, in linear time. */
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
      node.style === "plain" &&
      yaml11BoolOrOctalPattern.test(node.text) &&
      resolveSchemaType(type)?.scalar === "untyped";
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
    return value.kind === "list"
      ? value.entries.toReversed().flatMap((item) => listFieldNodes(item.value))
      : listFieldNodes(value);
  });
}
