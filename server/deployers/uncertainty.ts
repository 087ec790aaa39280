/** Marks what a deployer may render differently than we do, so that nothing is claimed about it. */
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue } from "../render/locatedValues.ts";
import { appendToPointer, type Rendering } from "../render/model.ts";
import { refuseAt } from "../render/refusals.ts";
import { isSet } from "./locatedFields.ts";

/** An option that is not listed may change any object, so the unit is not checked. `label` names the map, as in "source.helm". */
export function refuseUnknownOptions(options: LocatedValue | undefined, label: string, knownOptions: readonly string[]): void {
  for (const [name, part] of options === undefined ? [] : getFields(options)) {
    if (!knownOptions.includes(name) && isSet(part.value))
      refuseAt(
        part,
        `${label}.${name} may change what is applied, and is not modelled`,
        "Check its spelling, or check the tool's own output with -f -",
      );
  }
}

/** The keys and indexes that lead to each string that passes the test. */
export function findStrings(
  value: Value,
  test: (text: string) => boolean,
  parentKeys: readonly (string | number)[] = [],
): readonly (readonly (string | number)[])[] {
  if (typeof value === "string") return test(value) ? [parentKeys] : [];
  return isMap(value) || isList(value)
    ? [...value.entries()].flatMap(([key, child]) => findStrings(child, test, [...parentKeys, key]))
    : [];
}

/** Marks the fields whose strings pass the test as depending on an unknown input. `name` completes "depends on …". */
export function markUnknownStrings(rendering: Rendering, name: string, test: (text: string) => boolean): Rendering {
  const objects = rendering.objects.map((object) => {
    const fields = findStrings(object.value, test).map((keys) => keys.map(String).reduce(appendToPointer, ""));
    return fields.length === 0 ? object : { ...object, unknownInputs: [...(object.unknownInputs ?? []), { name, fields, incomplete: [] }] };
  });
  return { ...rendering, objects };
}
