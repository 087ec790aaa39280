/** The edits of an Application that leave a field to another manager. */
import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { fromPlainJson, stringAt, stringsAt, type Value } from "../../../shared/fieldpath/value.ts";
import { valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { type FieldHandover, type FieldOfObject, toPatchTarget } from "../fieldHandover.ts";

export const respectOption = "RespectIgnoreDifferences=true";

export function handOverFromApplication(application: Value, field: FieldOfObject): FieldHandover {
  const { object, keys } = field;
  const [apiVersion, target] = [stringAt(object, "apiVersion") ?? "", toPatchTarget(object)];
  const isInList = keys.some((key) => typeof key === "number");
  // Argo CD would keep the whole live list of a custom resource, and so discard later edits of it.
  if (isInList && findBundledKind(apiVersion, target.kind) === undefined) return {};
  const jqPath = isInList ? toJqPath(field) : undefined;
  const rule = fromPlainJson({
    ...(apiVersion.includes("/") && { group: apiVersion.split("/")[0] }),
    ...target,
    ...(jqPath === undefined ? { jsonPointers: [toJsonPointer(keys)] } : { jqPathExpressions: [jqPath] }),
  });
  const optionKeys = ["spec", "syncPolicy", "syncOptions"];
  return {
    ignore: [
      { keys: ["spec", "ignoreDifferences"], item: rule },
      ...(stringsAt(application, ...optionKeys).includes(respectOption) ? [] : [{ keys: optionKeys, item: respectOption }]),
    ],
  };
}

/** Selects list items by name, which still holds after a reordering. Undefined if an item has no name, or a key would need quoting. */
export function toJqPath({ object, keys }: FieldOfObject): string | undefined {
  const steps = keys.map((key, depth) => {
    if (typeof key === "string") return /^[A-Za-z_]\w*$/.test(key) ? `.${key}` : undefined;
    const name = valueAtKeyPath(object, [...keys.slice(0, depth + 1), "name"]);
    return typeof name === "string" && /^[\w./-]+$/.test(name) ? `[] | select(.name == "${name}") | ` : undefined;
  });
  return steps.includes(undefined) || typeof keys.at(-1) === "number" ? undefined : steps.join("");
}
