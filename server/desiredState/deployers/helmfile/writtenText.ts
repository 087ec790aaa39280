/**
 * helmfile reads YAML 1.2 into typed fields, so a scalar that kubectl would take for a number or a boolean often stays
 * text.
 */
import { isList, isMap } from "../../../../shared/fieldpath/value.ts";
import { resolveAlias } from "../../../../shared/yaml/node.ts";
import {
  assembleLocatedList,
  assembleLocatedMap,
  getFields,
  type LocatedValue,
  listItems,
} from "../../render/locatedValues.ts";

const stringTypedFields: readonly string[] = ["name", "namespace", "chart", "version", "set", "setString"];

/**
 * Restores scalars that helmfile reads as strings: `1.10` in the string fields of a release or lock entry, and `yes` or
 * `on` in inline values.
 */
export function restoreStringScalars(entry: LocatedValue): LocatedValue {
  const fields = [...getFields(entry)].map(([key, field]): readonly [string, LocatedValue] => {
    if (stringTypedFields.includes(key)) return [key, restoreScalars(field, () => true)];
    return [key, key === "values" ? restoreScalars(field, (text) => /^(?:y|n|yes|no|on|off)$/i.test(text)) : field];
  });
  return isMap(entry.value) ? assembleLocatedMap(new Map(fields), entry) : entry;
}

function restoreScalars(locatedValue: LocatedValue, shouldStayString: (sourceText: string) => boolean): LocatedValue {
  if (isList(locatedValue.value))
    return assembleLocatedList(
      listItems(locatedValue).map((item) => restoreScalars(item, shouldStayString)),
      locatedValue,
    );
  if (isMap(locatedValue.value)) {
    const fields = [...getFields(locatedValue)].map(([name, field]) => {
      const key = field.key && resolveAlias(field.key);
      return [
        key?.kind === "scalar" && shouldStayString(key.text) ? key.text : name,
        restoreScalars(field, shouldStayString),
      ] as const;
    });
    return assembleLocatedMap(new Map(fields), locatedValue);
  }
  const node = resolveAlias(locatedValue.node);
  const isNonStringScalar = locatedValue.value !== null && typeof locatedValue.value !== "string";
  return isNonStringScalar && node.kind === "scalar" && shouldStayString(node.text)
    ? { ...locatedValue, value: node.text }
    : locatedValue;
}
