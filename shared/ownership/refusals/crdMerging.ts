/**
 * Reads the merge strategies of a CRD's lists and maps, and finds how applying the CRD changes them.
 * Invariant: runs in time linear in the CRD's size, and skips the contents of atomic lists and maps, where strategies
 * have no effect.
 */
import { type FieldPath, field, fieldPath } from "../../fieldpath/pathElement.ts";
import { isMap, listAt, maxNestingDepth, stringAt, type Value, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import { formatList } from "../../util/text.ts";

/** One version of a CRD. */
export interface CrdVersion {
  readonly name: string;
  /** Undefined if `served` is missing, which the server rejects. */
  readonly served: boolean | undefined;
  /** The version's path in the CRD. */
  readonly path: FieldPath;
  readonly schema: Value | undefined;
}

/** A list or map of a custom resource: its path in the CRD and its display path in the resource. */
export interface CrdSchemaLocation {
  readonly path: FieldPath;
  /** The display path in the custom resource, such as `.spec.servers[].ports`. */
  readonly name: string;
}

/** An atomic list whose items have a required name that could serve as a merge key. */
export interface MergeableAtomicList extends CrdSchemaLocation {
  readonly mergeKeyCandidate: string;
}

/** A list or map whose merge strategy differs from the live CRD's. */
export interface MergeStrategyChange extends CrdSchemaLocation {
  readonly collectionKind: "list" | "map";
  /** The strategy as displayed: "atomic", "a set", "merged by name and port", "granular". */
  readonly liveStrategy: string;
  readonly sentStrategy: string;
  /** The new merge behavior. `rekeyed` means granular before and after, but with different merge keys. */
  readonly newMergeBehavior: "atomic" | "granular" | "rekeyed";
}

/** Whether the object is a CRD. */
export function isCrdType({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): boolean {
  return kind === "CustomResourceDefinition" && apiVersion === "apiextensions.k8s.io/v1";
}

/** The versions that a CRD lists. */
export function listCrdVersions(crd: Value): readonly CrdVersion[] {
  return listAt(crd, "spec", "versions").flatMap((version, index) => {
    const name = stringAt(version, "name");
    const path: FieldPath = [...fieldPath("spec", "versions"), { kind: "index", index }];
    const schema = valueAt(version, "schema", "openAPIV3Schema");
    const served = valueAt(version, "served");
    return name === undefined ? [] : [{ name, served: typeof served === "boolean" ? served : undefined, path, schema }];
  });
}

/**
 * Finds atomic lists that could merge by name. Lists already in the live CRD are skipped; `findMergeStrategyChanges`
 * covers those.
 */
export function findMergeableAtomicLists(
  version: CrdVersion,
  liveVersion: CrdVersion | undefined,
): readonly MergeableAtomicList[] {
  const atomicLists: MergeableAtomicList[] = [];
  walkSchemaPairs(version, liveVersion, (schema, liveSchema, location) => {
    if (isAtomic(liveSchema)) return false;
    if (getSchemaType(schema) !== "array" || schema.has(listTypeKeyword)) return !isAtomic(schema);
    const nameField = findMergeKeyCandidate(schema.get("items"));
    if (nameField !== undefined && (!isMap(liveSchema) || getSchemaType(liveSchema) !== "array"))
      atomicLists.push({ ...location, mergeKeyCandidate: nameField });
    return false;
  });
  return atomicLists;
}

/** Finds the lists and maps of a version whose merge strategy differs from the live CRD's. */
export function findMergeStrategyChanges(version: CrdVersion, liveVersion: CrdVersion): readonly MergeStrategyChange[] {
  const changes: MergeStrategyChange[] = [];
  walkSchemaPairs(version, liveVersion, (schema, liveSchema, location) => {
    if (!isMap(liveSchema) || getSchemaType(schema) !== getSchemaType(liveSchema)) return false;
    const collectionKind = getSchemaType(schema) === "array" ? "list" : "map";
    const liveStrategy = describeMergeStrategy(liveSchema);
    const sentStrategy = describeMergeStrategy(schema);
    if (liveStrategy === undefined || sentStrategy === undefined) return false;
    if (liveStrategy === sentStrategy) return !isAtomic(schema);
    const becomes = isAtomic(schema) ? "atomic" : isAtomic(liveSchema) ? "granular" : "rekeyed";
    const keyword =
      collectionKind === "map"
        ? mapTypeKeyword
        : schema.get(listTypeKeyword) === liveSchema.get(listTypeKeyword)
          ? listMapKeysKeyword
          : listTypeKeyword;
    changes.push({
      ...location,
      path: [...location.path, field(keyword)],
      collectionKind,
      liveStrategy,
      sentStrategy,
      newMergeBehavior: becomes,
    });
    return false;
  });
  return changes;
}

const listTypeKeyword = "x-kubernetes-list-type";
const listMapKeysKeyword = "x-kubernetes-list-map-keys";
const mapTypeKeyword = "x-kubernetes-map-type";

/** Visits each schema of a version with its live counterpart. The visitor decides whether to descend. */
function walkSchemaPairs(
  version: CrdVersion,
  liveVersion: CrdVersion | undefined,
  visit: (schema: ValueMap, liveSchema: Value | undefined, location: CrdSchemaLocation) => boolean,
): void {
  const descend = (
    schema: Value | undefined,
    liveSchema: Value | undefined,
    location: CrdSchemaLocation,
    depth: number,
  ): void => {
    if (!isMap(schema) || depth > maxNestingDepth || !visit(schema, liveSchema, location)) return;
    const properties = schema.get("properties");
    for (const [name, property] of isMap(properties) ? properties : []) {
      const path = [...location.path, ...fieldPath("properties", name)];
      descend(property, valueAt(liveSchema, "properties", name), { path, name: `${location.name}.${name}` }, depth + 1);
    }
    for (const [keyword, displaySuffix] of [
      ["items", "[]"],
      ["additionalProperties", "[*]"],
    ] as const) {
      const path = [...location.path, field(keyword)];
      descend(
        schema.get(keyword),
        valueAt(liveSchema, keyword),
        { path, name: `${location.name}${displaySuffix}` },
        depth + 1,
      );
    }
  };
  descend(
    version.schema,
    liveVersion?.schema,
    { path: [...version.path, ...fieldPath("schema", "openAPIV3Schema")], name: "" },
    0,
  );
}

function getSchemaType(schema: Value): string | undefined {
  return stringAt(schema, "type");
}

function isAtomic(schema: Value | undefined): boolean {
  return describeMergeStrategy(schema) === "atomic";
}

/** Describes the merge strategy of a list or map schema; undefined for other types. */
function describeMergeStrategy(schema: Value | undefined): string | undefined {
  const type = stringAt(schema, "type");
  if (type === "object") return stringAt(schema, mapTypeKeyword) ?? "granular";
  if (type !== "array") return undefined;
  const listStrategy = stringAt(schema, listTypeKeyword) ?? "atomic";
  if (listStrategy === "map") return `merged by ${formatList(listAt(schema, listMapKeysKeyword).map(String))}`;
  return listStrategy === "set" ? "a set" : listStrategy;
}

/** Finds a required string field (`name`, `key` or `id`) that could serve as a list's merge key. */
function findMergeKeyCandidate(itemSchema: Value | undefined): string | undefined {
  if (stringAt(itemSchema, "type") !== "object") return undefined;
  return ["name", "key", "id"].find(
    (name) =>
      listAt(itemSchema, "required").includes(name) && stringAt(itemSchema, "properties", name, "type") === "string",
  );
}
