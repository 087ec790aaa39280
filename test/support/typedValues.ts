/**
 * The operations of Go's `TypedValue`, which validate first. The product validates once, and then calls the inner ones.
 */

import { emptySet, type FieldSet } from "../../shared/fieldpath/set.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { MergingWalker } from "../../shared/typed/merge.ts";
import { computeFieldSet } from "../../shared/typed/toFieldSet.ts";
import type { ValidationProblem } from "../../shared/typed/validate.ts";
import { validate } from "../../shared/typed/validate.ts";

/** A value's field set, or its validation problems. Duplicate list keys are allowed, as in a live object. */
export function toFieldSet(
  value: Value,
  type: SchemaType,
): { readonly set: FieldSet; readonly problems: readonly ValidationProblem[] } {
  const problems = validate(value, type, { allowDuplicates: true });
  return { set: problems.length > 0 ? emptySet : computeFieldSet(value, type), problems };
}

/**
 * Validates both values leniently, then merges them. Duplicate items in a merged list of the configuration are an
 * error, except inside a list item, where Go swallows the error and drops the list.
 */
export function merge(
  live: Value,
  config: Value,
  type: SchemaType,
): { readonly value: Value; readonly problems: readonly ValidationProblem[] } {
  const problems = [live, config].flatMap((value) => validate(value, type, { allowDuplicates: true }));
  if (problems.length > 0) return { value: live, problems };
  const walker = new MergingWalker(type);
  const value = walker.mergeValue(live, config, type.type) ?? null;
  if (walker.hasUnmergeableList)
    return { value: live, problems: [{ path: [], message: "holds a list whose items cannot be told apart" }] };
  return walker.hasDuplicateItem
    ? { value: live, problems: validate(config, type, { allowDuplicates: false }) }
    : { value, problems: [] };
}
