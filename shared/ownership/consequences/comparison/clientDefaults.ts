/**
 * Models the defaults that a client such as Argo CD has compiled in. They equal the API server's defaults, minus the
 * values that the server adds while it converts or serializes an object. Counterpart in Go: `patchDefaultValues` of
 * gitops-engine's pkg/diff.
 */
import { normalizeAsServerStores } from "../../../apply/asStored.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../../fieldpath/value.ts";
import { getGoSerializationRules } from "../../../schema/goFields.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../../../schema/resolve.ts";
import { type DefaultsContext, withDefaults } from "../../model/defaults.ts";

/**
 * Adds the client's defaults to both the live and the expected object. If a field's default is unknown, the field is
 * assumed to keep its live value.
 */
export function addClientDefaults(
  context: DefaultsContext,
  live: Value,
  expected: Value,
): Readonly<Record<"live" | "expected", Value>> {
  const { type } = context.kind;
  const normalizedLive = normalizeAsServerStores(live, null, type);
  const normalizedExpected = normalizeAsServerStores(expected, null, type);
  const defaultedLive = withDefaults(context, [], normalizedLive).value;
  const defaultedExpected = withDefaults(context, [], normalizedExpected, defaultedLive).value;
  return {
    live: withoutServerAdditions(defaultedLive, normalizedLive, type, false),
    expected: withoutServerAdditions(defaultedExpected, normalizedExpected, type, false),
  };
}

/**
 * Removes what only the server adds to a defaulted value: zero values such as `divisor: "0"`, and a claim template's
 * apiVersion and kind.
 */
function withoutServerAdditions(
  defaulted: Value,
  original: Value | undefined,
  type: SchemaType | undefined,
  keepsZeroValues: boolean,
): Value {
  if (defaulted === original || type === undefined) return defaulted;
  if (isList(defaulted) && isList(original))
    return defaulted.map((item, index) =>
      withoutServerAdditions(item, original[index], getListItemType(type), keepsZeroValues),
    );
  if (!isMap(defaulted) || !isMap(original)) return defaulted;
  const { zeroValuesByField } = getGoSerializationRules(type.type);
  const result = new Map<string, Value>();
  for (const [key, child] of defaulted) {
    const originalChild = original.get(key);
    const zeroValue = zeroValuesByField.get(key);
    if (originalChild === undefined) {
      const isTypeMeta =
        type.type.named?.endsWith(".PersistentVolumeClaim") === true && (key === "apiVersion" || key === "kind");
      if (!isTypeMeta && (keepsZeroValues || zeroValue === undefined || !equalValues(child, zeroValue)))
        result.set(key, child);
      continue;
    }
    const reduce = (keeps: boolean): Value =>
      withoutServerAdditions(child, originalChild, getFieldType(type, key), keeps);
    const reducedChild = reduce(keepsZeroValues);
    // Argo CD adds the defaults with a patch. If a list has no merge key and gains a default, the patch replaces the
    // whole list, so the list keeps its zero values.
    const isReplaced =
      !keepsZeroValues &&
      isList(child) &&
      !resolveSchemaType(type)?.map?.fields.get(key)?.patch?.strategy.includes("merge");
    result.set(key, isReplaced && !equalValues(reducedChild, originalChild) ? reduce(true) : reducedChild);
  }
  return result;
}
