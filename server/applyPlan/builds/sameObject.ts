/** Finds an object in another rendering of its unit. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../desiredState/render/public.ts";

/** Finds an object by kind, name and namespace. A deployer may have added the namespace to a manifest that has none. */
export function findSameValue(objects: readonly Value[], value: Value): Value | undefined {
  const keepSame = (candidates: readonly Value[], ...keys: readonly string[]): readonly Value[] => {
    const wanted = stringAt(value, ...keys);
    return candidates.filter((object) => stringAt(object, ...keys) === wanted);
  };
  const namesakes = keepSame(keepSame(keepSame(objects, "metadata", "name"), "kind"), "apiVersion");
  const exactMatches = keepSame(namesakes, "metadata", "namespace");
  const matches = exactMatches.length > 0 ? exactMatches : namesakes;
  return matches.length === 1 ? matches[0] : undefined;
}

export function findSameObject(
  { rendering }: Pick<RenderedUnit, "rendering">,
  value: Value,
): RenderedObject | undefined {
  const namesakes = indexByName(rendering.objects).get(stringAt(value, "metadata", "name")) ?? [];
  const sameValue = findSameValue(
    namesakes.map((object) => object.value),
    value,
  );
  return namesakes.find((object) => object.value === sameValue);
}

/** Memoized, since comparing two renderings looks up each of their objects. */
const indexByName = memoize((objects: readonly RenderedObject[]) =>
  groupBy(objects, ({ value }) => stringAt(value, "metadata", "name")),
);
