/** The law that an apply without force preserves other managers' fields, checked between any two states. */
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import {
  difference,
  type FieldSet,
  has,
  intersection,
  iteratePaths,
  leaves,
  union,
} from "../../../shared/fieldpath/set.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { compare } from "../../../shared/typed/compare.ts";
import { ensureNamedFieldsAreMembers } from "../../../shared/typed/ensureNamed.ts";
import { computeFieldSet } from "../../../shared/typed/toFieldSet.ts";

export interface Observed {
  readonly before: Value;
  readonly after: Value;
  /** What the applier owned before and owns now. */
  readonly last: FieldSet;
  readonly now: FieldSet;
  /** What all others owned before. */
  readonly others: FieldSet;
}

/**
 * The printed paths of other managers' fields that changed illegally: none may change or appear, and a leaf may be
 * removed only with an enclosing item, key or struct that the applier alone owned and dropped.
 */
export function takenFromOthers({ before, after, last, now, others }: Observed, type: SchemaType): readonly string[] {
  const { modified, added, removed } = compare(before, after, type);
  const changed = intersection(union(modified, added), others);
  const dropped = difference(
    difference(ensureNamedFieldsAreMembers(last, type), ensureNamedFieldsAreMembers(now, type)),
    ensureNamedFieldsAreMembers(others, type),
  );
  const gone = difference(intersection(intersection(removed, others), leaves(computeFieldSet(before, type))), last);
  const stolen = [...iteratePaths(gone)].filter(
    (path) => !containersOf(path).some((container) => has(dropped, container)),
  );
  return [...iteratePaths(changed), ...stolen].map(printPath);
}

function containersOf(path: FieldPath): readonly FieldPath[] {
  return path.map((_, length) => path.slice(0, length));
}
