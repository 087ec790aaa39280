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
  readonly doubt?: string;
}

/** Each missing object is read from the cluster. */
const maxMissing = 5_000;

export function diffInventory(applied: readonly ObjectKey[], rendered: readonly RenderedKey[], source: "chart" | "folder"): InventoryDiff {
  const identify = source === "chart" ? nameOf : stripHashSuffix;
  const [before, now] = [indexOf(applied, identify), indexOf(rendered, identify)];
  const added = rendered.filter((one) => !before.has(one));
  if (source === "folder" && added.length === rendered.length && added.some((one) => !before.kinds.has(getGroupKind(one))))
    return { missing: [], doubt: "it applied none of these objects, so its folder may be in another repository" };
  const unnamedKinds = new Set(rendered.filter(({ name }) => isPlaceholderName(name)).map(getGroupKind));
  const unmatched = applied.filter((key) => !now.has(key));
  const keys = unmatched.filter((key) => !unnamedKinds.has(getGroupKind(key)));
  const missing = keys.slice(0, maxMissing).map((key) => {
    const alike = added.filter((one) => one.kind === key.kind && getGroupKind(one) === getGroupKind(key));
    return { key, successor: alike.find(({ name }) => name === key.name) ?? (alike.length === 1 ? alike[0] : undefined) };
  });
  if (keys.length > maxMissing) return { missing, doubt: `${keys.length - maxMissing} more objects are missing than are listed` };
  return keys.length < unmatched.length ? { missing, doubt: "some names are only known at apply time" } : { missing };
}

/** kustomize gives a namespace to custom kinds that have none, so where one side names none, any will do. */
function indexOf(
  keys: readonly ObjectKey[],
  identify: (key: ObjectKey) => string,
): { readonly kinds: ReadonlySet<string>; has(key: ObjectKey): boolean } {
  const namespaceOf = ({ namespace = "" }: ObjectKey): string => (isPlaceholderName(namespace) ? "" : namespace);
  const namespaces = new Map<string, Set<string>>();
  for (const key of keys) namespaces.set(identify(key), (namespaces.get(identify(key)) ?? new Set<string>()).add(namespaceOf(key)));
  return {
    kinds: new Set(keys.map(getGroupKind)),
    has(key) {
      const found = namespaces.get(identify(key));
      return found !== undefined && (namespaceOf(key) === "" || found.has("") || found.has(namespaceOf(key)));
    },
  };
}

/** Another version is the same object. */
function getGroupKind({ apiVersion, kind }: ObjectKey): string {
  return `${apiVersion.slice(0, apiVersion.indexOf("/") + 1)}${kind}`;
}

/** What kustomize generates gets another hash with each change, and everybody expects the old one to go. */
function stripHashSuffix(key: ObjectKey): string {
  const isGenerated = key.kind === "ConfigMap" || key.kind === "Secret";
  return `${getGroupKind(key)} ${isGenerated ? key.name.replace(/-[24-9bcdfghkmt]{10}$/, "-") : key.name}`;
}

function nameOf(key: ObjectKey): string {
  return `${getGroupKind(key)} ${key.name}`;
}
