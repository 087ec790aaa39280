/** Finds an object in another rendering of its unit. */
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";

/** Finds an object by kind, name and namespace. A deployer may have added the namespace to a manifest that has none. */
export function findSameValue(objects: readonly Value[], value: Value): Value | undefined {
  const listMatches = (withNamespace: boolean): readonly Value[] =>
    objects.filter(
      (object) => printObjectIdentity(object, withNamespace) === printObjectIdentity(value, withNamespace),
    );
  const exactMatches = listMatches(true);
  const matches = exactMatches.length > 0 ? exactMatches : listMatches(false);
  return matches.length === 1 ? matches[0] : undefined;
}

export function printObjectIdentity(value: Value, withNamespace: boolean): string {
  const keyPaths = [["apiVersion"], ["kind"], ["metadata", "name"]];
  if (withNamespace) keyPaths.push(["metadata", "namespace"]);
  return JSON.stringify(keyPaths.map((keys) => stringAt(value, ...keys)));
}
