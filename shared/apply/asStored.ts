/**
 * Normalizes a merged built-in object as a round trip through the API server's Go type does.
 * Invariant: null, empty lists and maps, and zero non-pointer scalars are written or omitted as in Go; null in a string
 * map becomes "". Quantities are canonicalized and base64 loses its line breaks. No defaults are added. Parts shared
 * with `live` are already normalized. Counterpart in Go: runtime `DefaultUnstructuredConverter` and the `json` tags of
 * k8s.io/api.
 */
import {
  isList,
  isMap,
  mapItems,
  mapValues,
  type Value,
  type ValueMap,
  valueAt,
  withEntry,
} from "../fieldpath/value.ts";
import { isBase64SchemaField } from "../schema/base64Fields.ts";
import { type GoSerializationRules, getGoSerializationRules } from "../schema/goFields.ts";
import type { MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef } from "../schema/resolve.ts";
import { getChildValue, listValueChildren } from "../typed/atPath.ts";
import { isSameQuantity, roundUpToThousandths, toCanonicalQuantity } from "./quantity.ts";

interface NormalizationContext {
  readonly schema: Schema;
  /**
   * Whether the server's defaulting runs, which also rounds resource lists up to thousandths
   * (`SetDefaults_ResourceList`).
   */
  readonly isStored: boolean;
}

/** Normalizes a built-in object to the form in which the API server stores it. */
export function normalizeAsServerStores(object: Value, live: Value, { schema, type }: SchemaType): Value {
  return normalizeValue(object, live, type, { schema, isStored: true });
}

/** Normalizes a built-in object as a client does that passes it through its Go type before sending it. */
export function normalizeAsGoClientSends(object: Value, { schema, type }: SchemaType): Value {
  return normalizeValue(object, null, type, { schema, isStored: false });
}

/** Normalizes a custom resource. Only its metadata and that of embedded resources pass through Go types. */
export function normalizeCustomResourceMetadata(object: Value, live: Value, { schema, type }: SchemaType): Value {
  return normalizeEmbeddedMetadata(object, live, type, schema);
}

function normalizeEmbeddedMetadata(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema): Value {
  if (value === live) return value;
  if (ref.named === "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")
    return normalizeValue(value, live, ref, { schema, isStored: false });
  const { map, list } = resolveTypeRef(schema, ref) ?? {};
  if (isList(value) && list !== undefined)
    return mapItems(value, (item) => normalizeEmbeddedMetadata(item, undefined, list.element, schema));
  if (!isMap(value) || map === undefined) return value;
  return mapValues(value, (child, key) => {
    const type = findValueTypeForKey(map, key);
    return type === undefined ? child : normalizeEmbeddedMetadata(child, valueAt(live, key), type, schema);
  });
}

export const quantityTypeName = "io.k8s.apimachinery.pkg.api.resource.Quantity";

function normalizeValue(value: Value, live: Value | undefined, ref: TypeRef, context: NormalizationContext): Value {
  if (value === live) return value;
  if (!isMap(value) || !isMap(live) || value.size < minCachedMapSize)
    return computeNormalized(value, live, ref, context);
  const known = normalizedMaps.get(value);
  if (
    known?.live === live &&
    known.ref === ref &&
    known.schema === context.schema &&
    known.isStored === context.isStored
  )
    return known.normalized;
  const normalized = computeNormalized(value, live, ref, context);
  normalizedMaps.set(value, { ...context, live, ref, normalized });
  return normalized;
}

/** Two versions of a CRD's schema are compared at each level above a difference, and each time all of it is normalized. */
const normalizedMaps = new WeakMap<
  ValueMap,
  NormalizationContext & { readonly live: ValueMap; readonly ref: TypeRef; readonly normalized: Value }
>();
const minCachedMapSize = 16;

function computeNormalized(value: Value, live: Value | undefined, ref: TypeRef, context: NormalizationContext): Value {
  if (ref.named === quantityTypeName) return canonicalizeQuantity(value, live);
  const { schema } = context;
  const innerTypeName =
    value instanceof Map && ref.named !== undefined ? schemaUnionTypePattern.exec(ref.named)?.[1] : undefined;
  if (innerTypeName !== undefined)
    return normalizeValue(
      dropUnknownFields(value, live, { named: innerTypeName }, schema),
      live,
      { named: innerTypeName },
      context,
    );
  const atom = resolveTypeRef(schema, ref);
  // A type that also allows a scalar is raw content, which the server stores unchanged.
  if (atom === undefined || atom.scalar !== undefined) return value;
  if (value instanceof Map && atom.map !== undefined) {
    const fields = context.isStored ? dropUnusedAffinityConfig(value, ref) : value;
    return normalizeMap(syncServiceAccountName(dropLegacyAnnotations(fields, ref), ref), live, ref, atom.map, context);
  }
  const { list } = atom;
  if (!Array.isArray(value) || list === undefined) return value;
  if (list.element.inlined?.scalar !== undefined || hasOnlyValuesOf(live, value)) return value;
  const type = { schema, type: ref };
  const items = listValueChildren(value, type);
  // Pair each item with the live item that it merged with or replaces.
  const normalizedItems = items.map((item) =>
    normalizeValue(item.value, live && getChildValue(live, item.element, type), list.element, context),
  );
  return normalizedItems.every((item, index) => item === items[index]?.value) ? value : normalizedItems;
}

/** The union types of `items` and `additionalProperties` in a CRD: a nested schema, or an array or boolean. */
const schemaUnionTypePattern = /^(.*\.JSONSchemaProps)Or(?:Array|Bool)$/;

/** The server decodes nested schemas separately and silently drops their unknown fields. */
function dropUnknownFields(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema): Value {
  const { map, list, scalar } = resolveTypeRef(schema, ref) ?? {};
  if (isList(value) && list !== undefined)
    return mapItems(value, (item) => dropUnknownFields(item, undefined, list.element, schema));
  if (!isMap(value) || map === undefined || scalar !== undefined) return value;
  const liveMap = isMap(live) ? live : undefined;
  return mapValues(value, (child, key) => {
    const type = findValueTypeForKey(map, key);
    // A field in the live object is known to the server, even if this schema lacks it.
    if (type === undefined) return liveMap?.has(key) ? child : undefined;
    return dropUnknownFields(child, liveMap?.get(key), type, schema);
  });
}

/** Legacy annotations, since replaced by fields, that the server drops. Listed by the type that carries them. */
const droppedLegacyAnnotations: readonly { readonly types: RegExp; readonly keyPattern: RegExp }[] = [
  {
    types: /\.core\.v1\.(Pod|PodTemplateSpec)$/,
    keyPattern: /^pod\.(alpha|beta)\.kubernetes\.io\/init-container(s|-statuses)$/,
  },
  {
    types: /\.autoscaling\.v\d\.HorizontalPodAutoscaler$/,
    keyPattern: /^autoscaling\.alpha\.kubernetes\.io\/(behavior|conditions|current-metrics|metrics)$/,
  },
];

function dropLegacyAnnotations(object: ValueMap, { named = "" }: TypeRef): ValueMap {
  const metadata = object.get("metadata");
  const annotations = valueAt(object, "metadata", "annotations");
  if (!(metadata instanceof Map && annotations instanceof Map)) return object;
  const droppedKeyPattern = droppedLegacyAnnotations.find(({ types }) => types.test(named))?.keyPattern;
  const keptAnnotations = mapValues(annotations, (text, key) => (droppedKeyPattern?.test(key) ? undefined : text));
  return keptAnnotations === annotations
    ? object
    : withEntry(object, "metadata", withEntry(metadata, "annotations", keptAnnotations));
}

/** A Service keeps `sessionAffinityConfig` only while it has an affinity. Counterpart in Go: `SetDefaults_Service`. */
function dropUnusedAffinityConfig(spec: ValueMap, { named }: TypeRef): ValueMap {
  if (named !== "io.k8s.api.core.v1.ServiceSpec" || (spec.get("sessionAffinity") || "None") !== "None") return spec;
  return spec.has("sessionAffinityConfig") ? withEntry(spec, "sessionAffinityConfig", undefined) : spec;
}

/** `serviceAccountName` takes precedence over the deprecated `serviceAccount`. */
function syncServiceAccountName(podSpec: ValueMap, { named }: TypeRef): ValueMap {
  if (named !== "io.k8s.api.core.v1.PodSpec" || !podSpec.has("serviceAccount")) return podSpec;
  const account = podSpec.get("serviceAccountName");
  return account ? new Map(podSpec).set("serviceAccount", account) : podSpec;
}

/** Canonicalizes a quantity. If the canonical form is unknown, an equivalent live value is reused. */
function canonicalizeQuantity(value: Value, live: Value | undefined): Value {
  const text = typeof value === "number" || typeof value === "bigint" ? String(value) : value;
  if (typeof text !== "string") return value;
  return toCanonicalQuantity(text) ?? (typeof live === "string" && isSameQuantity(text, live) ? live : value);
}

/** Normalizes a base64 string or a map of them, omitting an empty field if the Go type does. */
function normalizeBase64Field(value: Value, field: GoFieldEncoding | undefined): Value | undefined {
  const isEmpty = value === "" || (value instanceof Map && value.size === 0);
  if (isEmpty && field !== undefined && field.valueIfUnset === undefined) return undefined;
  if (typeof value === "string") return value.replace(/[\r\n]/g, "");
  return value instanceof Map ? mapValues(value as ValueMap, (entry) => normalizeBase64Field(entry, undefined)) : value;
}

function normalizeMap(
  value: ValueMap,
  live: Value | undefined,
  ref: TypeRef,
  map: MapType,
  context: NormalizationContext,
): ValueMap {
  const liveMap = live instanceof Map ? (live as ValueMap) : undefined;
  const goFields = getGoSerializationRules(ref);
  return mapValues(value, (child, key) => {
    // The server has stored this very text, so it is normalized.
    if (typeof child === "string" && child !== "" && child === liveMap?.get(key)) return child;
    const type = findValueTypeForKey(map, key);
    if (type === undefined) return child;
    const field = map.fields.has(key) ? getGoFieldEncoding(goFields, key) : undefined;
    if (isBase64SchemaField(ref.named, key) && child !== null) return normalizeBase64Field(child, field);
    if (key === "openAPIV3Schema" && liveMap === undefined && child instanceof Map && field !== undefined)
      return normalizeNewSchema(child, type, context);
    const isRounded = context.isStored && isResourceList(ref, type);
    return normalizeMapEntry(isRounded ? roundResourceList(child) : child, liveMap?.get(key), type, context, field);
  });
}

/**
 * Normalizes the schema of a new CRD, with a cache: it can have a megabyte, and is normalized twice for each cluster
 * that gets it (as the deployer sends it, and as the server stores it).
 */
function normalizeNewSchema(value: ValueMap, ref: TypeRef, context: NormalizationContext): Value {
  const known = normalizedSchemas.get(value);
  if (known?.schema === context.schema) return known.normalized;
  const normalized = normalizeValue(value, undefined, ref, context);
  normalizedSchemas.set(value, { schema: context.schema, normalized });
  return normalized;
}

const normalizedSchemas = new WeakMap<ValueMap, { readonly schema: Schema; readonly normalized: Value }>();

/**
 * Whether a struct's field is a `ResourceList`. The schema has no name for that type, so every map of quantities in
 * core/v1 counts as one.
 */
function isResourceList(struct: TypeRef, field: TypeRef): boolean {
  return (
    field.inlined?.map?.element?.named === quantityTypeName && struct.named?.startsWith("io.k8s.api.core.v1.") === true
  );
}

function roundResourceList(list: Value): Value {
  if (!(list instanceof Map)) return list;
  return mapValues(list as ValueMap, (quantity) =>
    typeof quantity === "string" || typeof quantity === "number" ? roundUpToThousandths(String(quantity)) : quantity,
  );
}

/**
 * How Go serializes a struct field. `valueIfUnset` is the value written for an unset field, or undefined if the field
 * is omitted.
 */
interface GoFieldEncoding {
  readonly valueIfUnset: Value | undefined;
  readonly omitsZeroValue: boolean;
}

function getGoFieldEncoding(
  { zeroValuesByField, omitEmptyFields }: GoSerializationRules,
  name: string,
): GoFieldEncoding {
  return { valueIfUnset: zeroValuesByField.get(name), omitsZeroValue: omitEmptyFields.has(name) };
}

/** Normalizes a struct field or, without `field`, an entry of a free-form map. */
function normalizeMapEntry(
  child: Value,
  live: Value | undefined,
  type: TypeRef,
  context: NormalizationContext,
  field: GoFieldEncoding | undefined,
): Value | undefined {
  const atom = resolveTypeRef(context.schema, type);
  if (field === undefined)
    return child === null && atom?.scalar === "string" ? "" : normalizeValue(child, live, type, context);
  if (child === null) return field.valueIfUnset;
  const normalizedValue = normalizeValue(child, live, type, context);
  if (field.omitsZeroValue && isGoZeroValue(normalizedValue)) return undefined;
  return atom?.scalar === undefined && isEmptyCollection(normalizedValue, type, atom?.map)
    ? field.valueIfUnset
    : normalizedValue;
}

function isGoZeroValue(value: Value): boolean {
  return value === 0 || value === "" || value === false;
}

/** Whether the value is an empty list or map, which Go omits. Structs (named types) are kept, even without fields. */
function isEmptyCollection(value: Value, type: TypeRef, map: MapType | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value instanceof Map && value.size === 0 && map?.fields.size === 0 && type.named === undefined;
}

/**
 * Whether each value of a manifest is literally the live one, and so is normalized already. That is the usual case.
 * Unlike for `isSubsetOf`, an empty map must be empty in the live object too, since the server may drop it.
 */
export function hasOnlyValuesOf(live: Value | undefined, value: Value): boolean {
  if (value === live) return true;
  if (isMap(value)) {
    if (!isMap(live)) return false;
    for (const [key, child] of value) if (!hasOnlyValuesOf(live.get(key), child)) return false;
    return value.size > 0 || live.size === 0;
  }
  if (isList(value))
    return (
      isList(live) && live.length === value.length && value.every((item, index) => hasOnlyValuesOf(live[index], item))
    );
  return false;
}
