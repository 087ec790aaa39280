/**
 * Reads the merge strategies of a CRD's lists and maps, and finds how applying the CRD changes them.
 * Invariant: runs in time linear in the CRD's size, and skips the contents of atomic lists and maps, where strategies have no effect.
 */
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, maxDepth, stringAt, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { formatList } from "./words.ts";

/** One version of a CRD. */
export interface DefinedVersion {
  readonly name: string;
  /** Undefined if `served` is missing, which the server rejects. */
  readonly served: boolean | undefined;
  /** The version's path in the CRD. */
  readonly path: FieldPath;
  readonly schema: Value | undefined;
}

/** A list or map of a custom resource: its path in the CRD and its display path in the resource. */
export interface SchemaLocation {
  readonly path: FieldPath;
  /** `.spec.servers[].ports` */
  readonly name: string;
}

/** An atomic list whose items have a required name that could serve as a merge key. */
export interface UnmergedList extends SchemaLocation {
  readonly nameField: string;
}

/** A list or map whose merge strategy differs from the live CRD's. */
export interface MergeChange extends SchemaLocation {
  readonly what: "list" | "map";
  /** The strategy as displayed: "atomic", "a set", "merged by name and port", "granular". */
  readonly live: string;
  readonly sent: string;
  /** `rekeyed`: granular before and after, but with different merge keys. */
  readonly becomes: "atomic" | "granular" | "rekeyed";
}

/** Whether the object is a CRD. */
export function isCrd({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): boolean {
  return kind === "CustomResourceDefinition" && apiVersion === "apiextensions.k8s.io/v1";
}

/** The versions that a CRD lists. */
export function listCrdVersions(crd: Value): readonly DefinedVersion[] {
  const versions = valueAt(crd, "spec", "versions");
  return (isList(versions) ? versions : []).flatMap((version, index) => {
    const name = stringAt(version, "name");
    const path: FieldPath = [...fieldPath("spec", "versions"), { kind: "index", index }];
    const schema = valueAt(version, "schema", "openAPIV3Schema");
    const served = valueAt(version, "served");
    return name === undefined ? [] : [{ name, served: typeof served === "boolean" ? served : undefined, path, schema }];
  });
}

/** Finds atomic lists that could merge by name. Lists already in the live CRD are skipped; `mergeChanges` covers those. */
export function findUnmergedLists(version: DefinedVersion, live: DefinedVersion | undefined): readonly UnmergedList[] {
  const found: UnmergedList[] = [];
  walk(version, live, (schema, other, location) => {
    if (isAtomic(other)) return false;
    if (getType(schema) !== "array" || schema.has(listType)) return !isAtomic(schema);
    const nameField = findKeyField(schema.get("items"));
    if (nameField !== undefined && (!isMap(other) || getType(other) !== "array")) found.push({ ...location, nameField });
    return false;
  });
  return found;
}

/** Finds the lists and maps of a version whose merge strategy differs from the live CRD's. */
export function mergeChanges(version: DefinedVersion, live: DefinedVersion): readonly MergeChange[] {
  const found: MergeChange[] = [];
  walk(version, live, (schema, other, location) => {
    if (!isMap(other) || getType(schema) !== getType(other)) return false;
    const what = getType(schema) === "array" ? "list" : "map";
    const [before, now] = [describeMerging(other), describeMerging(schema)];
    if (before === undefined || now === undefined) return false;
    if (before === now) return !isAtomic(schema);
    const becomes = isAtomic(schema) ? "atomic" : isAtomic(other) ? "granular" : "rekeyed";
    const keyword = what === "map" ? mapType : schema.get(listType) === other.get(listType) ? listKeys : listType;
    found.push({ ...location, path: [...location.path, field(keyword)], what, live: before, sent: now, becomes });
    return false;
  });
  return found;
}

const listType = "x-kubernetes-list-type";
const listKeys = "x-kubernetes-list-map-keys";
const mapType = "x-kubernetes-map-type";

/** Visits each schema of a version with its live counterpart. The visitor decides whether to descend. */
function walk(
  version: DefinedVersion,
  live: DefinedVersion | undefined,
  visit: (schema: ValueMap, other: Value | undefined, location: SchemaLocation) => boolean,
): void {
  const descend = (schema: Value | undefined, other: Value | undefined, location: SchemaLocation, depth: number): void => {
    if (!isMap(schema) || depth > maxDepth || !visit(schema, other, location)) return;
    const properties = schema.get("properties");
    for (const [name, property] of isMap(properties) ? properties : []) {
      const path = [...location.path, ...fieldPath("properties", name)];
      descend(property, valueAt(other, "properties", name), { path, name: `${location.name}.${name}` }, depth + 1);
    }
    for (const [keyword, sign] of [
      ["items", "[]"],
      ["additionalProperties", "[*]"],
    ] as const) {
      const path = [...location.path, field(keyword)];
      descend(schema.get(keyword), valueAt(other, keyword), { path, name: `${location.name}${sign}` }, depth + 1);
    }
  };
  descend(version.schema, live?.schema, { path: [...version.path, ...fieldPath("schema", "openAPIV3Schema")], name: "" }, 0);
}

function getType(schema: Value): string | undefined {
  return stringAt(schema, "type");
}

function isAtomic(schema: Value | undefined): boolean {
  return describeMerging(schema) === "atomic";
}

/** How a list or map merges; undefined for everything else. */
function describeMerging(schema: Value | undefined): string | undefined {
  const type = stringAt(schema, "type");
  if (type === "object") return stringAt(schema, mapType) ?? "granular";
  if (type !== "array") return undefined;
  const list = stringAt(schema, listType) ?? "atomic";
  const keys = valueAt(schema, listKeys);
  return list === "map" ? `merged by ${formatList((isList(keys) ? keys : []).map(String))}` : list === "set" ? "a set" : list;
}

/** The required field that identifies an item. */
function findKeyField(items: Value | undefined): string | undefined {
  const required = valueAt(items, "required");
  if (stringAt(items, "type") !== "object" || !isList(required)) return undefined;
  return ["name", "key", "id"].find((name) => required.includes(name) && stringAt(items, "properties", name, "type") === "string");
}
