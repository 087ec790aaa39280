/**
 * Reads the merge strategy of lists and maps from the `x-kubernetes-*` keys of an OpenAPI schema.
 * Invariant: `x-kubernetes-list-type` decides over the older patch strategy; without either a list is atomic. What the
 * server would refuse is reported and read as atomic.
 * Counterpart in Go: kube-openapi schemaconv smd.go.
 */
import { isList, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import type { ListType, MapType, PatchMeta } from "./model.ts";

type ReportProblem = (message: string) => void;
type ListRelationship = Pick<ListType, "relationship" | "keys">;

const atomicList: ListRelationship = { relationship: "atomic", keys: [] };

/** Whether a list is keyed, a set or atomic. */
export function readListRelationship(definition: Value, report: ReportProblem): ListRelationship {
  const type = valueAt(definition, "x-kubernetes-list-type");
  if (type === undefined) return inferListTypeFromPatchStrategy(definition, report);
  if (type === "set") return { relationship: "associative", keys: [] };
  if (type === "map") return { relationship: "associative", keys: readListMapKeys(definition, report) };
  if (type !== "atomic") report("unknown x-kubernetes-list-type");
  return atomicList;
}

/** Whether a map is granular or atomic; undefined if unspecified. */
export function readMapRelationship(definition: Value, report: ReportProblem): MapType["relationship"] | undefined {
  const type = valueAt(definition, "x-kubernetes-map-type");
  if (type === "atomic") return "atomic";
  if (type === "granular") return "separable";
  if (type !== undefined) report("unknown x-kubernetes-map-type");
  return undefined;
}

/** The strategic merge patch metadata, if any. */
export function readPatchMeta(definition: Value): PatchMeta | undefined {
  const strategy = stringAt(definition, "x-kubernetes-patch-strategy");
  const mergeKey = stringAt(definition, "x-kubernetes-patch-merge-key");
  return strategy === undefined && mergeKey === undefined
    ? undefined
    : { strategy: strategy ?? "", mergeKey: mergeKey ?? "" };
}

function inferListTypeFromPatchStrategy(definition: Value, report: ReportProblem): ListRelationship {
  const strategy = valueAt(definition, "x-kubernetes-patch-strategy");
  if (strategy === "merge" || strategy === "merge,retainKeys") {
    const key = valueAt(definition, "x-kubernetes-patch-merge-key");
    if (key !== undefined && typeof key !== "string") report("x-kubernetes-patch-merge-key must be a name");
    return { relationship: "associative", keys: typeof key === "string" ? [key] : [] };
  }
  if (strategy !== undefined && strategy !== "retainKeys") report("unknown x-kubernetes-patch-strategy");
  return atomicList;
}

function readListMapKeys(definition: Value, report: ReportProblem): readonly string[] {
  const keys = valueAt(definition, "x-kubernetes-list-map-keys");
  if (isList(keys)) return keys.filter((key) => typeof key === "string");
  report("x-kubernetes-list-map-keys must be a list of names where x-kubernetes-list-type is map");
  return [];
}
