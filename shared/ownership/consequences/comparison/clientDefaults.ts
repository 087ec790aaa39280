/**
 * The defaults that are compiled into a client. They are the server's, without what it adds while it converts or
 * serializes an object. Counterpart in Go: `patchDefaultValues` of gitops-engine's pkg/diff.
 */
import { normalizeAsServerStores } from "../../../apply/asStored.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { isList, isMap, type Value } from "../../../fieldpath/value.ts";
import { getGoSerializationRules } from "../../../schema/goFields.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../../../schema/resolve.ts";
import { type DefaultsContext, withDefaults } from "../../model/defaults.ts";

/** Adds the defaults to both sides of a comparison. A default that is not known keeps its live value. */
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
    // Argo CD adds the defaults by a patch, which replaces a changed list without a merge key as a whole. Such a list
    // therefore keeps its zero values.
    const isReplaced =
      !keepsZeroValues &&
      isList(child) &&
      !resolveSchemaType(type)?.map?.fields.get(key)?.patch?.strategy.includes("merge");
    result.set(key, isReplaced && !equalValues(reducedChild, originalChild) ? reduce(true) : reducedChild);
  }
  return result;
}
