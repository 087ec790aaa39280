/** helmfile reads YAML 1.2 into typed fields, so a scalar that kubectl would take for a number or a boolean often stays text. */
import { isList, isMap } from "../../../shared/fieldpath/value.ts";
import { resolveAlias } from "../../../shared/yaml/node.ts";
import { assembleList, assembleMap, getFields, type LocatedValue, listItems } from "../../render/locatedValues.ts";

const textFields: readonly string[] = ["name", "namespace", "chart", "version", "set", "setString"];

/** Restores what is written in the text fields of a release or a lock entry, such as `1.10`, and `yes` or `on` in inline values. */
export function keepWrittenText(entry: LocatedValue): LocatedValue {
  const fields = [...getFields(entry)].map(([key, field]): readonly [string, LocatedValue] => {
    if (textFields.includes(key)) return [key, restoreScalars(field, () => true)];
    return [key, key === "values" ? restoreScalars(field, (text) => /^(?:y|n|yes|no|on|off)$/i.test(text)) : field];
  });
  return isMap(entry.value) ? assembleMap(new Map(fields), entry) : entry;
}

function restoreScalars(part: LocatedValue, isText: (written: string) => boolean): LocatedValue {
  if (isList(part.value))
    return assembleList(
      listItems(part).map((item) => restoreScalars(item, isText)),
      part,
    );
  if (isMap(part.value)) {
    const fields = [...getFields(part)].map(([name, field]) => {
      const key = field.key && resolveAlias(field.key);
      return [key?.kind === "scalar" && isText(key.text) ? key.text : name, restoreScalars(field, isText)] as const;
    });
    return assembleMap(new Map(fields), part);
  }
  const node = resolveAlias(part.node);
  const isConverted = part.value !== null && typeof part.value !== "string";
  return isConverted && node.kind === "scalar" && isText(node.text) ? { ...part, value: node.text } : part;
}
