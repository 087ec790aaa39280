/** Collects the rendered values that findings are about, so that a chart's other values need not be traced. */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, listScalarTexts, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { PlanFinding } from "../../applyPlan/types/public.ts";
import type { RenderedObject } from "../../desiredState/render/public.ts";

/** Undefined if a finding is about no object, and so may need any value. */
export function collectTracedText(
  findings: readonly PlanFinding[],
  objects: readonly RenderedObject[],
): string | undefined {
  if (findings.some(({ object }) => object === undefined)) return undefined;
  const objectsByName = groupBy(objects, ({ value }) => stringAt(value, "metadata", "name"));
  const texts = findings.flatMap(({ object, path, causePath }) =>
    (objectsByName.get(object?.name) ?? [])
      .filter(({ value }) => stringAt(value, "kind") === object?.kind)
      .flatMap(({ value }) => listTextsAt(value, causePath ?? path)),
  );
  return [...new Set(texts)].join("\n");
}

/** Every item of a list counts, since only a schema tells items apart. A missing field is located by its parent. */
function listTextsAt(value: Value, [step, ...rest]: FieldPath): readonly string[] {
  if (step !== undefined && isList(value)) return value.flatMap((item) => listTextsAt(item, rest));
  const child = step?.kind === "field" ? valueAt(value, step.name) : undefined;
  if (child !== undefined) return listTextsAt(child, rest);
  // A Secret's data is the base64 of its chart value.
  return listScalarTexts(value).flatMap((text) => [text, Buffer.from(text, "base64").toString()]);
}
