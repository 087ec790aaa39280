/**
 * The schemas of Kubernetes' built-in kinds, for use without a cluster.
 * Invariant: loading this module only parses the JSON. A kind and the types that it references are decoded on first use.
 * No counterpart in Go: the API server has its types compiled in.
 */
import data from "./bundled.json" with { type: "json" };
import { decodeAtom, type EncodedTypeDefinition, type SchemaBundle } from "./bundleFormat.ts";
import { schemalessTypesByName } from "./deduced.ts";
import type { Atom, SchemaType, TypeRef } from "./model.ts";

export interface BundledKind {
  readonly type: SchemaType;
  readonly namespaced: boolean;
  /** The plural resource name used in API paths, such as "deployments". */
  readonly resource: string;
  readonly subresources: readonly string[];
}

const builtInSchemaBundle = data as unknown as SchemaBundle;

/** The Kubernetes version that the bundled schemas were taken from, such as "1.37". */
export const bundledKubernetesVersion: string = builtInSchemaBundle.version;

/** A built-in kind; undefined for all others and for versions that are no longer served. */
export function findBundledKind(apiVersion: string, kind: string): BundledKind | undefined {
  const cached = decodedKinds.get(apiVersion)?.get(kind);
  if (cached !== undefined) return cached;
  const entry = getOwnProperty(getOwnProperty(builtInSchemaBundle.kinds, apiVersion) ?? {}, kind);
  if (entry === undefined) return undefined;
  const [index, resource, namespaced, subresources] = entry;
  let type: SchemaType | undefined;
  const bundledKind = {
    // Most callers only ask whether the kind is built in, or namespaced.
    get type() {
      type ??= { schema: { types: decodedTypes }, type: decodeTypeWithReferences(index) };
      return type;
    },
    namespaced: namespaced === 1,
    resource,
    subresources,
  };
  decodedKinds.set(apiVersion, (decodedKinds.get(apiVersion) ?? new Map<string, BundledKind>()).set(kind, bundledKind));
  return bundledKind;
}

export function isBuiltInKind({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): boolean {
  return findBundledKind(apiVersion, kind) !== undefined;
}

/** A type that the bundled schemas define by this name. */
export function findBundledType(name: string): SchemaType | undefined {
  const index = getTypeIndexesByName().get(name);
  return index === undefined ? undefined : { schema: { types: decodedTypes }, type: decodeTypeWithReferences(index) };
}

/** Every built-in kind as apiVersion and kind. */
export function listBundledKinds(): readonly { readonly apiVersion: string; readonly kind: string }[] {
  return Object.entries(builtInSchemaBundle.kinds).flatMap(([apiVersion, kinds]) =>
    Object.keys(kinds).map((kind) => ({ apiVersion, kind })),
  );
}

/** Caches of the lazily decoded bundle. */
const decodedKinds = new Map<string, Map<string, BundledKind>>();
const decodedTypes = new Map<string, Atom>(schemalessTypesByName);

/** Decodes a type and everything that it refers to, each once. */
function decodeTypeWithReferences(index: number): TypeRef {
  const indexesByName = getTypeIndexesByName();
  const pendingIndexes = [index];
  for (let typeIndex = pendingIndexes.pop(); typeIndex !== undefined; typeIndex = pendingIndexes.pop()) {
    const name = builtInSchemaBundle.names[typeIndex] as string;
    if (decodedTypes.has(name)) continue;
    const atom = decodeAtom(builtInSchemaBundle.types[typeIndex] as EncodedTypeDefinition, builtInSchemaBundle.names);
    decodedTypes.set(name, atom);
    for (const referencedName of listTypeNamesUsedByAtom(atom))
      if (!decodedTypes.has(referencedName)) pendingIndexes.push(indexesByName.get(referencedName) as number);
  }
  return { named: builtInSchemaBundle.names[index] as string };
}

let cachedIndexesByName: ReadonlyMap<string, number> | undefined;

function getTypeIndexesByName(): ReadonlyMap<string, number> {
  cachedIndexesByName ??= new Map(builtInSchemaBundle.names.map((name, index) => [name, index]));
  return cachedIndexesByName;
}

function* listTypeNamesUsedByAtom({ list, map }: Atom): Generator<string, void, undefined> {
  if (list !== undefined) yield* listReferencedTypeNames(list.element);
  if (map?.element !== undefined) yield* listReferencedTypeNames(map.element);
  for (const { type } of map?.fields.values() ?? []) yield* listReferencedTypeNames(type);
}

function* listReferencedTypeNames(ref: TypeRef): Generator<string, void, undefined> {
  if (ref.named !== undefined) yield ref.named;
  else if (ref.inlined !== undefined) yield* listTypeNamesUsedByAtom(ref.inlined);
}

/** Looks up an own property, ignoring inherited ones. */
export function getOwnProperty<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
