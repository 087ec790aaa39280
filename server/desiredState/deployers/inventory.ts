import { hasKustomizeHash, withoutKustomizeHash } from "../../../shared/manifest/generatedNames.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

export interface RenderedObjectKey extends ObjectKey {
  /** The file in which the object begins. */
  readonly file: string | undefined;
}

export interface NoLongerRenderedObject {
  readonly key: ObjectKey;
  /** The newly rendered object that appears to replace the missing one. */
  readonly successor: RenderedObjectKey | undefined;
  /**
   * Set for a generated ConfigMap or Secret that is still rendered, with another hash. Its deletion is expected, and
   * gets no finding.
   */
  readonly isRehashed?: true;
}

interface InventoryDiff {
  /** `doubt` says why an object may be rendered after all. */
  readonly missing: readonly (NoLongerRenderedObject & { readonly doubt?: string })[];
  /** Set if some objects are in doubt or were left out, with the reason. */
  readonly incompleteReason?: string;
}

/** The number of missing objects is limited, because each one is read from the cluster. */
const maxMissingObjects = 5_000;

export function diffInventory(
  appliedKeys: readonly ObjectKey[],
  renderedKeys: readonly RenderedObjectKey[],
  sourceKind: "chart" | "folder" | "assumed folder",
): InventoryDiff {
  const getId = sourceKind === "chart" ? getGroupKindAndName : getIdentityWithoutHash;
  const appliedIndex = indexObjectKeys(appliedKeys, getId);
  const renderedIndex = indexObjectKeys(renderedKeys, getId);
  const addedKeys = renderedKeys.filter((candidate) => !appliedIndex.has(candidate));
  if (
    sourceKind === "assumed folder" &&
    addedKeys.length === renderedKeys.length &&
    addedKeys.some((candidate) => !appliedIndex.kinds.has(getGroupKind(candidate)))
  )
    return toDoubtful(appliedKeys, "it applied none of these objects, so its folder may be in another repository");
  const placeholderNamedKinds = new Set(
    renderedKeys.filter(({ name }) => nameContainsPlaceholder(name)).map(getGroupKind),
  );
  const unmatchedKeys = appliedKeys.filter((key) => !renderedIndex.has(key));
  const missingKeys = unmatchedKeys.filter((key) => !placeholderNamedKinds.has(getGroupKind(key)));
  const missingObjects = missingKeys.slice(0, maxMissingObjects).map((key) => {
    const addedKeysOfKind = addedKeys.filter(
      (candidate) => candidate.kind === key.kind && getGroupKind(candidate) === getGroupKind(key),
    );
    // An added object with a different name can be the successor only if it is not in a different namespace.
    const neighbours = addedKeysOfKind.filter(
      ({ namespace }) => !namespace || !key.namespace || namespace === key.namespace,
    );
    return {
      key,
      successor:
        addedKeysOfKind.find(({ name }) => name === key.name) ?? (neighbours.length === 1 ? neighbours[0] : undefined),
    };
  });
  const exactIndex = indexObjectKeys(renderedKeys);
  const rehashedObjects = appliedKeys
    .filter((key) => renderedIndex.has(key) && !exactIndex.has(key))
    .map((key) => ({ key, successor: undefined, isRehashed: true as const }));
  const missing = [...missingObjects, ...rehashedObjects].slice(0, maxMissingObjects);
  if (missingKeys.length > maxMissingObjects)
    return {
      missing,
      incompleteReason: `${missingKeys.length - maxMissingObjects} more objects are missing than are listed`,
    };
  const doubtfulKeys = unmatchedKeys.filter((key) => placeholderNamedKinds.has(getGroupKind(key)));
  if (doubtfulKeys.length === 0) return { missing };
  const doubtful = toDoubtful(doubtfulKeys, "some names are only known at apply time");
  return { ...doubtful, missing: [...missing, ...doubtful.missing] };
}

function toDoubtful(keys: readonly ObjectKey[], doubt: string): InventoryDiff {
  const missing = keys.slice(0, maxMissingObjects).map((key) => ({ key, successor: undefined, doubt }));
  return { missing, incompleteReason: doubt };
}

/**
 * Indexes object keys. A missing namespace matches any, because kustomize also sets one on cluster-scoped custom kinds.
 */
export function indexObjectKeys(
  keys: readonly ObjectKey[],
  getId: (key: ObjectKey) => string = getGroupKindAndName,
): { readonly kinds: ReadonlySet<string>; has(key: ObjectKey): boolean } {
  const getNamespace = ({ namespace = "" }: ObjectKey): string => (nameContainsPlaceholder(namespace) ? "" : namespace);
  const namespacesById = new Map<string, Set<string>>();
  for (const key of keys)
    namespacesById.set(getId(key), (namespacesById.get(getId(key)) ?? new Set<string>()).add(getNamespace(key)));
  return {
    kinds: new Set(keys.map(getGroupKind)),
    has(key) {
      const indexedNamespaces = namespacesById.get(getId(key));
      return (
        indexedNamespaces !== undefined &&
        (getNamespace(key) === "" || indexedNamespaces.has("") || indexedNamespaces.has(getNamespace(key)))
      );
    },
  };
}

/** Returns an object's identity without kustomize's content hash suffix, which changes with each edit. */
export function getIdentityWithoutHash(key: ObjectKey): string {
  const isGenerated = key.kind === "ConfigMap" || key.kind === "Secret";
  return `${getGroupKind(key)} ${isGenerated && hasKustomizeHash(key.name) ? `${withoutKustomizeHash(key.name)}-` : key.name}`;
}

function getGroupKindAndName(key: ObjectKey): string {
  return `${getGroupKind(key)} ${key.name}`;
}
