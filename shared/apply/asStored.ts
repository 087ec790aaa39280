/**
 * Normalizes a merged built-in object as a round trip through the API server's Go type does.
 * Invariant: null, empty lists and maps, and zero non-pointer scalars are written or omitted as in Go; null in a string map becomes "".
 * Quantities are canonicalized and base64 loses its line breaks. No defaults are added. Parts shared with `live` are already normalized.
 * Counterpart in Go: runtime `DefaultUnstructuredConverter` and the `json` tags of k8s.io/api.
 */
import { type Value, type ValueList, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { isBase64 } from "../schema/base64Fields.ts";
import { type GoFields, getGoFields } from "../schema/goFields.ts";
import type { MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { keyType, resolveRef } from "../schema/resolve.ts";
import { listParts, valueBelow } from "../typed/atPath.ts";
import { isSameQuantity, toCanonicalQuantity } from "./quantity.ts";

/** The object as the server stores it. */
export function normalizeAsStored(object: Value, live: Value, { schema, type }: SchemaType): Value {
  return store(object, live, type, schema);
}

/** Normalizes a custom resource. Only its metadata and that of embedded resources pass through Go types. */
export function normalizeStoredMetadata(object: Value, live: Value, { schema, type }: SchemaType): Value {
  return storeMetadata(object, live, type, schema);
}

function storeMetadata(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema): Value {
  if (value === live) return value;
  if (ref.named === "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta") return store(value, live, ref, schema);
  const atom = resolveRef(schema, ref);
  if (value instanceof Map && atom?.map !== undefined) {
    const { map } = atom;
    const before = live instanceof Map ? (live as ValueMap) : undefined;
    return mapValues(value, (child, key) => {
      const type = keyType(map, key);
      return type === undefined ? child : storeMetadata(child, before?.get(key), type, schema);
    });
  }
  if (!Array.isArray(value) || atom?.list === undefined) return value;
  const { element } = atom.list;
  const items = (value as ValueList).map((item) => storeMetadata(item, undefined, element, schema));
  return items.every((item, at) => item === (value as ValueList)[at]) ? value : items;
}

/** Maps the values through `edit`, dropping undefined results. Returns the same map if nothing changes. */
function mapValues(value: ValueMap, edit: (child: Value, key: string) => Value | undefined): ValueMap {
  let after: Map<string, Value> | undefined;
  for (const [key, child] of value) {
    const stored = edit(child, key);
    if (stored === child) continue;
    after ??= new Map(value);
    if (stored === undefined) after.delete(key);
    else after.set(key, stored);
  }
  return after ?? value;
}

function store(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema): Value {
  if (value === live) return value;
  if (ref.named === "io.k8s.apimachinery.pkg.api.resource.Quantity") return canonicalizeQuantity(value, live);
  const inner = value instanceof Map && ref.named !== undefined ? innerSchema.exec(ref.named)?.[1] : undefined;
  if (inner !== undefined) return store(withoutUnknown(value, live, { named: inner }, schema), live, { named: inner }, schema);
  const atom = resolveRef(schema, ref);
  // A type with alternatives is raw content, which is stored unchanged.
  if (atom === undefined || atom.scalar !== undefined) return value;
  if (value instanceof Map && atom.map !== undefined)
    return storeMap(syncServiceAccountName(withoutDropped(value, ref), ref), live, ref, atom.map, schema);
  const { list } = atom;
  if (!Array.isArray(value) || list === undefined) return value;
  const type = { schema, type: ref };
  const parts = listParts(value, type);
  // Pair each item with the live item that it merged with or replaces.
  const stored = parts.map((part) => store(part.value, live && valueBelow(live, part.element, type), list.element, schema));
  return stored.every((item, at) => item === parts[at]?.value) ? value : stored;
}

/** The union types of `items` and `additionalProperties` in a CRD: a nested schema, or an array or boolean. */
const innerSchema = /^(.*\.JSONSchemaProps)Or(?:Array|Bool)$/;

/** The server decodes nested schemas separately and silently drops their unknown fields. */
function withoutUnknown(value: Value, live: Value | undefined, ref: TypeRef, schema: Schema): Value {
  const atom = resolveRef(schema, ref);
  if (Array.isArray(value) && atom?.list !== undefined) {
    const { element } = atom.list;
    return value.map((item: Value) => withoutUnknown(item, undefined, element, schema));
  }
  if (!(value instanceof Map) || atom?.map === undefined || atom.scalar !== undefined) return value;
  const { map } = atom;
  const before = live instanceof Map ? (live as ValueMap) : undefined;
  return mapValues(value, (child, key) => {
    const type = keyType(map, key);
    // A field in the live object is known to the server, even if this schema lacks it.
    if (type === undefined) return before?.has(key) ? child : undefined;
    return withoutUnknown(child, before?.get(key), type, schema);
  });
}

/** Legacy annotations, since replaced by fields, that the server drops. Listed by the type that carries them. */
const droppedAnnotations: readonly { readonly types: RegExp; readonly keys: RegExp }[] = [
  { types: /\.core\.v1\.(Pod|PodTemplateSpec)$/, keys: /^pod\.(alpha|beta)\.kubernetes\.io\/init-container(s|-statuses)$/ },
  {
    types: /\.autoscaling\.v\d\.HorizontalPodAutoscaler$/,
    keys: /^autoscaling\.alpha\.kubernetes\.io\/(behavior|conditions|current-metrics|metrics)$/,
  },
];

function withoutDropped(object: ValueMap, { named = "" }: TypeRef): ValueMap {
  const [metadata, annotations] = [object.get("metadata"), valueAt(object, "metadata", "annotations")];
  if (!(metadata instanceof Map && annotations instanceof Map)) return object;
  const keys = droppedAnnotations.find(({ types }) => types.test(named))?.keys;
  const kept = [...annotations].filter(([key]) => keys?.test(key) !== true);
  return kept.length === annotations.size ? object : new Map(object).set("metadata", new Map(metadata).set("annotations", new Map(kept)));
}

/** `serviceAccountName` takes precedence over the deprecated `serviceAccount`. */
function syncServiceAccountName(pod: ValueMap, { named }: TypeRef): ValueMap {
  if (named !== "io.k8s.api.core.v1.PodSpec" || !pod.has("serviceAccount")) return pod;
  const account = pod.get("serviceAccountName");
  return account ? new Map(pod).set("serviceAccount", account) : pod;
}

/** Canonicalizes a quantity. If the canonical form is unknown, an equivalent live value is reused. */
function canonicalizeQuantity(value: Value, live: Value | undefined): Value {
  const text = typeof value === "number" || typeof value === "bigint" ? String(value) : value;
  if (typeof text !== "string") return value;
  return toCanonicalQuantity(text) ?? (typeof live === "string" && isSameQuantity(text, live) ? live : value);
}

/** Normalizes a base64 string or a map of them, omitting an empty field if the Go type does. */
function normalizeBytes(value: Value, field: Field | undefined): Value | undefined {
  const isEmpty = value === "" || (value instanceof Map && value.size === 0);
  if (isEmpty && field !== undefined && field.empty === undefined) return undefined;
  if (typeof value === "string") return value.replace(/[\r\n]/g, "");
  return value instanceof Map ? mapValues(value as ValueMap, (entry) => normalizeBytes(entry, undefined)) : value;
}

function storeMap(value: ValueMap, live: Value | undefined, ref: TypeRef, map: MapType, schema: Schema): ValueMap {
  const before = live instanceof Map ? (live as ValueMap) : undefined;
  const go = getGoFields(ref);
  return mapValues(value, (child, key) => {
    const type = keyType(map, key);
    if (type === undefined) return child;
    const field = map.fields.has(key) ? getGoField(go, key) : undefined;
    if (isBase64(ref.named, key) && child !== null) return normalizeBytes(child, field);
    return storeEntry(child, before?.get(key), type, schema, field);
  });
}

/** How Go serializes a struct field. `empty`: the value written if the field is unset, or undefined if it is omitted. */
interface Field {
  readonly empty: Value | undefined;
  readonly omitsZero: boolean;
}

function getGoField({ written, omitted }: GoFields, name: string): Field {
  return { empty: written.get(name), omitsZero: omitted.has(name) };
}

/** Normalizes a struct field or, without `field`, an entry of a free-form map. */
function storeEntry(child: Value, live: Value | undefined, type: TypeRef, schema: Schema, field: Field | undefined): Value | undefined {
  const atom = resolveRef(schema, type);
  if (field === undefined) return child === null && atom?.scalar === "string" ? "" : store(child, live, type, schema);
  if (child === null) return field.empty;
  const stored = store(child, live, type, schema);
  if (field.omitsZero && isZero(stored)) return undefined;
  return atom?.scalar === undefined && isEmptyCollection(stored, type, atom?.map) ? field.empty : stored;
}

function isZero(value: Value): boolean {
  return value === 0 || value === "" || value === false;
}

/** Whether the value is an empty list or map, which Go omits. Structs (named types) are kept, even without fields. */
function isEmptyCollection(value: Value, type: TypeRef, map: MapType | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value instanceof Map && value.size === 0 && map?.fields.size === 0 && type.named === undefined;
}
