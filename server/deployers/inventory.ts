import { isPlaceholderName } from "../../shared/manifest/placeholders.ts";
import type { ObjectKey } from "../cluster/ports.ts";

export interface RenderedKey extends ObjectKey {
  /** The file in which the object begins. */
  readonly file: string | undefined;
}

export interface MissingObject {
  readonly key: ObjectKey;
  /** The new object that takes its place. */
  readonly successor: RenderedKey | undefined;
}

export interface InventoryDiff {
  readonly missing: readonly MissingObject[];
  /** Why more objects may be missing. */
  readonly incompleteReason?: string;
}

/** The number of missing objects is limited, because each one is read from the cluster. */
const maxMissing = 5_000;

export function diffInventory(applied: readonly ObjectKey[], rendered: readonly RenderedKey[], source: "chart" | "folder"): InventoryDiff {
  const identify = source === "chart" ? getIdentity : stripHashSuffix;
  const [previous, current] = [indexKeys(applied, identify), indexKeys(rendered, identify)];
  const added = rendered.filter((candidate) => !previous.has(candidate));
  if (source === "folder" && added.length === rendered.length && added.some((candidate) => !previous.kinds.has(getGroupKind(candidate))))
    return { missing: [], incompleteReason: "it applied none of these objects, so its folder may be in another repository" };
  const unnamedKinds = new Set(rendered.filter(({ name }) => isPlaceholderName(name)).map(getGroupKind));
  const unmatched = applied.filter((key) => !current.has(key));
  const keys = unmatched.filter((key) => !unnamedKinds.has(getGroupKind(key)));
  const missing = keys.slice(0, maxMissing).map((key) => {
    const sameKind = added.filter((candidate) => candidate.kind === key.kind && getGroupKind(candidate) === getGroupKind(key));
    return { key, successor: sameKind.find(({ name }) => name === key.name) ?? (sameKind.length === 1 ? sameKind[0] : undefined) };
  });
  if (keys.length > maxMissing)
    return { missing, incompleteReason: `${keys.length - maxMissing} more objects are missing than are listed` };
  return keys.length < unmatched.length ? { missing, incompleteReason: "some names are only known at apply time" } : { missing };
}

/** Indexes object keys. A missing namespace matches any, because kustomize also sets one on cluster-scoped custom kinds. */
export function indexKeys(
  keys: readonly ObjectKey[],
  identify: (key: ObjectKey) => string = getIdentity,
): { readonly kinds: ReadonlySet<string>; has(key: ObjectKey): boolean } {
  const getNamespace = ({ namespace = "" }: ObjectKey): string => (isPlaceholderName(namespace) ? "" : namespace);
  const namespaces = new Map<string, Set<string>>();
  for (const key of keys) namespaces.set(identify(key), (namespaces.get(identify(key)) ?? new Set<string>()).add(getNamespace(key)));
  return {
    kinds: new Set(keys.map(getGroupKind)),
    has(key) {
      const indexed = namespaces.get(identify(key));
      return indexed !== undefined && (getNamespace(key) === "" || indexed.has("") || indexed.has(getNamespace(key)));
    },
  };
}

/** Omits the version, because it is not part of an object's identity. */
export function getGroupKind({ apiVersion, kind }: ObjectKey): string {
  return `${apiVersion.slice(0, apiVersion.indexOf("/") + 1)}${kind}`;
}

/** An identity without kustomize's content hash, which changes with each edit. Deleting the old object is expected and not reported. */
function stripHashSuffix(key: ObjectKey): string {
  const isGenerated = key.kind === "ConfigMap" || key.kind === "Secret";
  return `${getGroupKind(key)} ${isGenerated ? key.name.replace(/-[24-9bcdfghkmt]{10}$/, "-") : key.name}`;
}

function getIdentity(key: ObjectKey): string {
  return `${getGroupKind(key)} ${key.name}`;
}
