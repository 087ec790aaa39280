/**
 * The schemas of Kubernetes' built-in kinds, for use without a cluster.
 * Invariant: loading this module only parses the JSON. A kind and the types that it references are decoded on first
 * use.
 * No counterpart in Go: the API server has its types compiled in.
 */
import data from "./bundled.json" with { type: "json" };
import { decodeAtom, type EncodedTypeDefinition, type SchemaBundle } from "./bundleFormat.ts";
import { schemalessTypesByName } from "./deduced.ts";
import type { Atom, SchemaType } from "./model.ts";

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
    // The type is decoded lazily, because most callers only ask whether the kind is built in or namespaced.
    get type() {
      type ??= decodeTypeWithReferences(index);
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
  const index = builtInSchemaBundle.names.indexOf(name);
  return index < 0 ? undefined : decodeTypeWithReferences(index);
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
function decodeTypeWithReferences(index: number): SchemaType {
  const { names, types } = builtInSchemaBundle;
  const reachedIndexes = new Set<number>();
  const reach = (typeIndex: number): string => {
    reachedIndexes.add(typeIndex);
    return names[typeIndex] as string;
  };
  const type = { named: reach(index) };
  for (const typeIndex of reachedIndexes) {
    const name = names[typeIndex] as string;
    if (!decodedTypes.has(name)) decodedTypes.set(name, decodeAtom(types[typeIndex] as EncodedTypeDefinition, reach));
  }
  return { schema: { types: decodedTypes }, type };
}

/** Looks up an own property, ignoring inherited ones. */
export function getOwnProperty<T>(record: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(record, key) ? record[key] : undefined;
}
