/** Builds the edits to an Application that make Argo CD leave a field to another field manager. */
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { fromPlainJson, stringAt, stringsAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import type { FieldHandover, FieldOfObject, TargetObject } from "../fieldHandover.ts";

export const respectOption = "RespectIgnoreDifferences=true";

export function handOverFromApplication(application: Value, field: FieldOfObject): FieldHandover {
  const { object, identity, keys } = field;
  const apiVersion = stringAt(object, "apiVersion") ?? "";
  const isInList = keys.some((key) => typeof key === "number");
  // With `RespectIgnoreDifferences`, Argo CD keeps a custom resource's whole live list if a field in it is ignored, and
  // so would discard later edits of the list.
  if (isInList && findBundledKind(apiVersion, identity.kind) === undefined) return {};
  const rule = createIgnoreRule(field, [keys]);
  const optionKeys = ["spec", "syncPolicy", "syncOptions"];
  const ignore = [{ keys: ["spec", "ignoreDifferences"], item: rule }];
  if (!stringsAt(application, ...optionKeys).includes(respectOption))
    ignore.push({ keys: optionKeys, item: respectOption });
  return { ignore };
}

/**
 * Creates an `ignoreDifferences` entry for these fields. A field inside a list gets the jq path that `selectItems`
 * returns, or else one that selects the items by name. All other fields get JSON pointers. Argo CD compares the name
 * and the namespace literally, and takes an absent group for the core group.
 */
export function createIgnoreRule(
  { object, identity: { group, kind, name, namespace } }: TargetObject,
  fields: readonly KeyPath[],
  selectItems: typeof toJqPath = toJqPath,
): Value {
  const jqPaths = fields.map((keys) =>
    keys.some((key) => typeof key === "number") ? (selectItems(object, keys) ?? toJqPath(object, keys)) : undefined,
  );
  const jqPathExpressions = [...new Set(jqPaths.filter((jqPath) => jqPath !== undefined))];
  const jsonPointers = fields.filter((_, index) => jqPaths[index] === undefined).map(toJsonPointer);
  return fromPlainJson({
    ...(group && { group }),
    kind,
    name,
    ...(namespace && { namespace }),
    ...(jsonPointers.length > 0 && { jsonPointers }),
    ...(jqPathExpressions.length > 0 && { jqPathExpressions }),
  });
}

/**
 * Selects list items by name, which still holds after a reordering. Undefined if an item has no name, or a key would
 * need quoting.
 */
function toJqPath(object: Value, keys: KeyPath): string | undefined {
  const steps = keys.map((key, depth) => {
    if (typeof key === "string") return /^[A-Za-z_]\w*$/.test(key) ? `.${key}` : undefined;
    const name = valueAtKeyPath(object, [...keys.slice(0, depth + 1), "name"]);
    return typeof name === "string" && /^[\w./-]+$/.test(name) ? `[] | select(.name == "${name}") | ` : undefined;
  });
  return steps.includes(undefined) || typeof keys.at(-1) === "number" ? undefined : steps.join("");
}
