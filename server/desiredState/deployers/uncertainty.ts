/**
 * Handles inputs that a deployer may render differently than we do, by refusing the unit or marking the affected fields
 * as unknown.
 */

import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, type Value } from "../../../shared/fieldpath/value.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import { getFields, type LocatedValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import { throwRenderErrorAt } from "../render/refusals.ts";
import { hasNonZeroValue } from "./locatedFields.ts";

/**
 * Throws `RenderError` for an option that is not in `knownOptions`, since it could change any object. `label` names the
 * options in the message, such as "source.helm".
 */
export function refuseUnknownOptions(
  options: LocatedValue | undefined,
  label: string,
  knownOptions: readonly string[],
): void {
  if (options === undefined) return;
  for (const [name, option] of getFields(options)) {
    if (!knownOptions.includes(name) && hasNonZeroValue(option.value))
      throwRenderErrorAt(
        option,
        `${label}.${name} may change what is applied, and is not modelled`,
        "Check its spelling, or check the tool's own output with -f -",
        "plugin",
      );
  }
}

/** Returns the path (keys and list indexes) of each string that satisfies the predicate. */
export function findMatchingStringPaths(
  value: Value,
  predicate: (text: string) => boolean,
  parentKeys: KeyPath = [],
): readonly KeyPath[] {
  if (!isCollection(value)) return typeof value === "string" && predicate(value) ? [parentKeys] : [];
  return [...value.entries()].flatMap(([key, child]) =>
    findMatchingStringPaths(child, predicate, [...parentKeys, key]),
  );
}

/**
 * Marks the rendered fields whose strings satisfy `isUnknown` as depending on an unknown input. `inputName` completes
 * the message "depends on …".
 */
export function markUnknownStrings(
  rendering: Rendering,
  inputName: string,
  isUnknown: (text: string) => boolean,
): Rendering {
  const objects = rendering.objects.map((object) => {
    const fieldPointers = findMatchingStringPaths(object.value, isUnknown).map(toJsonPointer);
    return fieldPointers.length === 0
      ? object
      : {
          ...object,
          unknownInputs: [...(object.unknownInputs ?? []), { name: inputName, fields: fieldPointers, incomplete: [] }],
        };
  });
  return { ...rendering, objects };
}
