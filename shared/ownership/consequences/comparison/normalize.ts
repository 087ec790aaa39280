/**
 * What a deployer does to both sides before it compares them.
 * Counterparts in Go: `remarshal` and `Normalize` of gitops-engine's pkg/diff, and Argo CD's util/argo/normalizers.
 */
import { normalizeAsGoClientSends } from "../../../apply/asStored.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { findBundledKind, findBundledType } from "../../../schema/bundled.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { typeAtPath } from "../../../typed/atPath.ts";
import { listValidationErrors } from "../../../typed/validate.ts";
import type { ComparisonPolicy } from "../../model/comparison.ts";
import type { FieldSelector } from "../../model/fieldSelector.ts";
import { removeFieldsAt, selectPaths } from "../../model/ignoredFields.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { convertMaskedStringData } from "../../model/stringData.ts";
import { dropUndeclaredFields } from "../predictWrite.ts";

/** Whether client-go has a Go type for the kind. CRDs and APIServices are built in, but their types live elsewhere. */
export function hasClientType({ apiVersion, kind }: Pick<Snapshot["object"], "apiVersion" | "kind">): boolean {
  return (
    findBundledKind(apiVersion, kind) !== undefined && !/^api(extensions|registration)\.k8s\.io\//.test(apiVersion)
  );
}

/**
 * Simulates a round trip of an object through its Go type, which drops empty values. An object that cannot be decoded,
 * for example because of an unknown field, is returned unchanged.
 */
export function remarshal(object: Value, type: SchemaType): Value {
  const isDecodable = listValidationErrors(object, type).every(({ kind, path }) => {
    const name = path.at(-1);
    if (kind !== "undeclared" || name?.kind !== "field") return kind !== "wrongType";
    // Go's decoder matches field names in any letter case.
    const parentType = typeAtPath(type, path.slice(0, -1));
    const declaredNames = (parentType && resolveSchemaType(parentType))?.map?.fields.keys() ?? [];
    return [...declaredNames].some((declaredName) => declaredName.toLowerCase() === name.name.toLowerCase());
  });
  return isDecodable ? normalizeAsGoClientSends(dropUndeclaredFields(object, type), type) : object;
}

/**
 * Normalizes equivalent spellings: a Secret's `stringData` becomes `data`, and an RBAC role's empty `rules` become
 * null.
 */
export function normalizeKind(object: Value): Value {
  const apiVersion = stringAt(object, "apiVersion") ?? "";
  const kind = stringAt(object, "kind");
  if (apiVersion === "v1" && kind === "Secret") return convertMaskedStringData(object);
  const rules = valueAt(object, "rules");
  const hasEmptyRules = apiVersion.startsWith("rbac.authorization.k8s.io/") && isList(rules) && rules.length === 0;
  return hasEmptyRules && isMap(object) ? new Map(object).set("rules", null) : object;
}

/** Removes the ignored fields, and round-trips each of `typedFields` through its Go type. */
export function applyComparisonRules(object: Value, { ignoredFields, typedFields = [] }: ComparisonPolicy): Value {
  const withoutIgnored = ignoredFields.reduce(removeSelectedFields, object);
  return typedFields.reduce(
    (value, { keys, typeName }) => remarshalField(value, keys, findBundledType(typeName)),
    withoutIgnored,
  );
}

export function removeSelectedFields(object: Value, selector: FieldSelector): Value {
  const paths = [...selectPaths(object, undefined, selector)];
  return paths.some(({ length }) => length === 0) ? null : removeFieldsAt(object, paths);
}

function remarshalField(value: Value, keys: readonly string[], type: SchemaType | undefined): Value {
  const [key, ...remainingKeys] = keys;
  if (type === undefined) return value;
  if (isList(value)) return value.map((item) => remarshalField(item, keys, type));
  if (key === undefined) return normalizeAsGoClientSends(dropUndeclaredFields(value, type), type);
  const child = valueAt(value, key);
  return isMap(value) && child !== undefined
    ? new Map(value).set(key, remarshalField(child, remainingKeys, type))
    : value;
}

/** Reduces `live` to the map keys that `shape` has, at any depth. Counterpart in Go: `RemoveMapFields`. */
export function keepFieldsOf(shape: Value | undefined, live: Value): Value {
  if (isList(shape) && isList(live)) return live.map((item, index) => keepFieldsOf(shape[index], item));
  if (!isMap(shape) || !isMap(live)) return live;
  return new Map(
    [...live].filter(([key]) => shape.has(key)).map(([key, child]) => [key, keepFieldsOf(shape.get(key), child)]),
  );
}
