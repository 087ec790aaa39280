/** Finds an object in another rendering of its unit. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";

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

export function printObjectIdentity(value: Value): string {
  const keyPaths = [["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"]];
  return JSON.stringify(keyPaths.map((keys) => stringAt(value, ...keys)));
}
