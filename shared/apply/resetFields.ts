/**
 * The fields that an API endpoint resets before a write. They cannot be owned through that endpoint and never conflict.
 * Invariant: built-in kinds use resetFields.json, recorded from a real server by test/cluster/tables. Other kinds use
 * only the rules common to all custom resources.
 * Counterpart in Go: each kind's strategy, `GetResetFields`.
 */
import { type FieldPathPattern, filterByPatterns } from "../fieldpath/filter.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { createFieldSet, emptySet, type FieldSet, recursiveDifference } from "../fieldpath/set.ts";
import data from "../schema/resetFields.json" with { type: "json" };
import type { FieldSetFilter } from "./updater.ts";

/** The reset subtrees by kind and subresource ("" for the main resource). */
export interface ResetFieldsTable {
  readonly version: string;
  readonly kinds: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
}

/** The subtrees that a write to `subresource` ("" for the main resource) cannot change. */
export function getResetFields(
  apiVersion: string,
  kind: string,
  subresource: string,
  hasStatusSubresource: boolean,
): FieldSet {
  const key = `${apiVersion} ${kind}`;
  const pathsBySubresource = Object.hasOwn(resetFieldsTable.kinds, key) ? resetFieldsTable.kinds[key] : undefined;
  if (pathsBySubresource !== undefined)
    return createFieldSet(
      ...(pathsBySubresource[subresource] ?? []).map((path): FieldPath => fieldPath(...path.split("."))),
    );
  if (subresource === "") return hasStatusSubresource ? createFieldSet(fieldPath("status")) : emptySet;
  return subresource === "status" ? createFieldSet(fieldPath("metadata"), fieldPath("spec")) : emptySet;
}

const resetFieldsTable: ResetFieldsTable = data;

/** Builds a filter that keeps only the fields that the endpoint can write. */
export function createWritableFieldFilter(kind: string, subresource: string, resetFields: FieldSet): FieldSetFilter {
  const writablePatterns = kind === "Pod" ? writablePodPathsBySubresource.get(subresource) : undefined;
  return writablePatterns === undefined
    ? (set) => recursiveDifference(set, resetFields)
    : (set) => filterByPatterns(set, writablePatterns);
}

/** The only fields that can be written through the Pod subresources `ephemeralcontainers` and `resize`. */
const writablePodPathsBySubresource: ReadonlyMap<string, readonly FieldPathPattern[]> = new Map<
  string,
  readonly FieldPathPattern[]
>([
  ["ephemeralcontainers", [fieldPath("spec", "ephemeralContainers")]],
  [
    "resize",
    [
      ...["containers", "initContainers"].flatMap((containerListName) =>
        ["resources", "resizePolicy"].map(
          (name): FieldPathPattern => [field("spec"), field(containerListName), "*", field(name)],
        ),
      ),
      fieldPath("spec", "resources"),
    ],
  ],
]);
