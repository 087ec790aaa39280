/** Defines the field of a chart for which values are guessed. */
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { FieldChange } from "../../../checks/resolutions/public.ts";
import type { KnownValues } from "./knownValues.ts";
import type { ChartObject } from "./valueSlots.ts";

export interface ChartField extends ChartObject {
  /** The object as the chart is to render it. */
  readonly fixedObject: Value;
  readonly change: FieldChange;
}

export interface KnownField extends ChartField {
  readonly known: KnownValues;
}

/** No chart has a value for all of these fields. */
export const structuralFields: readonly string[] = ["metadata", "spec", "template", "jobTemplate"];

/** Lists the paths of the field and of its ancestors that end in a name, the innermost first. */
export function listNamedPaths({ change }: ChartField): readonly { readonly path: FieldPath; readonly name: string }[] {
  return change.path
    .flatMap((element, index) =>
      element.kind === "field" ? [{ path: change.path.slice(0, index + 1), name: element.name }] : [],
    )
    .filter(({ name }) => !structuralFields.includes(name))
    .toReversed();
}
