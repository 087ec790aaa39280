/**
 * The fields that an API endpoint resets before a write. They cannot be owned through that endpoint and never conflict.
 * Invariant: built-in kinds use resetFields.json, recorded from a real server by test/cluster/tables. Other kinds use only the rules common
 * to all custom resources.
 * Counterpart in Go: each kind's strategy, `GetResetFields`.
 */
import { keepAlong, type Pattern } from "../fieldpath/filter.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { emptySet, type FieldSet, recursiveDifference, setOf } from "../fieldpath/set.ts";
import data from "../schema/resetFields.json" with { type: "json" };
import type { Filter } from "./updater.ts";

/** The reset subtrees by kind and subresource ("" for the main resource). */
export interface ResetsTable {
  readonly version: string;
  readonly kinds: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
}

/** The subtrees that a write to `subresource` ("" for the main resource) cannot change. */
export function resetFieldsOf(apiVersion: string, kind: string, subresource: string, hasStatusSubresource: boolean): FieldSet {
  const key = `${apiVersion} ${kind}`;
  const row = Object.hasOwn(table.kinds, key) ? table.kinds[key] : undefined;
  if (row !== undefined) return setOf(...(row[subresource] ?? []).map((path): FieldPath => fieldPath(...path.split("."))));
  if (subresource === "") return hasStatusSubresource ? setOf(fieldPath("status")) : emptySet;
  return subresource === "status" ? setOf(fieldPath("metadata"), fieldPath("spec")) : emptySet;
}

const table: ResetsTable = data;

/** Builds a filter that keeps only the fields that the endpoint can write. */
export function writeFilter(kind: string, subresource: string, resetFields: FieldSet): Filter {
  const only = kind === "Pod" ? podPatterns.get(subresource) : undefined;
  return only === undefined ? (set) => recursiveDifference(set, resetFields) : (set) => keepAlong(set, only);
}

/** The only fields that these two Pod subresources accept. */
const podPatterns: ReadonlyMap<string, readonly Pattern[]> = new Map<string, readonly Pattern[]>([
  ["ephemeralcontainers", [fieldPath("spec", "ephemeralContainers")]],
  [
    "resize",
    [
      ...["containers", "initContainers"].flatMap((list) =>
        ["resources", "resizePolicy"].map((name): Pattern => [field("spec"), field(list), "*", field(name)]),
      ),
      fieldPath("spec", "resources"),
    ],
  ],
]);
