/**
 * What a Flux Kustomization or Argo CD Application applied last, as its status in the cluster lists it, beside what the files make now.
 * Invariant: an object is missing only where no object of the files can be it.
 */

import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { isPlaceholderName } from "../../shared/manifest/placeholders.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { RenderedObject } from "../render/model.ts";
import type { ControllerObject } from "./deployer.ts";
import { findDeployer } from "./registry.ts";

/** An object that the files make. */
export interface MadeObject extends ObjectKey {
  /** In which it begins. */
  readonly file: string | undefined;
}

export interface MissingObject {
  readonly key: ObjectKey;
  /** The new object that takes its place. */
  readonly successor: MadeObject | undefined;
}

export function madeObject({ value, sources }: RenderedObject): MadeObject {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(value, "metadata", key));
  return {
    apiVersion: stringAt(value, "apiVersion") ?? "",
    kind: stringAt(value, "kind") ?? "",
    namespace,
    name,
    file: sources.get("")?.file,
  };
}

export function inventoryOf(controller: ControllerObject, live: Value | undefined): readonly ObjectKey[] {
  return live === undefined ? [] : (findDeployer({ controller })?.inventory?.(live) ?? []);
}

/** Those whose loss costs most come first. */
const costly: readonly string[] = ["Namespace", "CustomResourceDefinition", "PersistentVolume", "PersistentVolumeClaim"];
/** Each is read from the cluster. */
const maxMissing = 50;

export function missingOf(applied: readonly ObjectKey[], made: readonly MadeObject[]): readonly MissingObject[] {
  const [before, now] = [indexOf(applied), indexOf(made)];
  const added = made.filter((one) => !before.has(one));
  // Nothing fits: the folder of this name is that of another repository.
  if (added.length === made.length && added.some((one) => !before.kinds.has(kindOf(one)))) return [];
  const unknown = new Set(made.filter(({ name }) => isPlaceholderName(name)).map(kindOf));
  const missing = applied.filter((key) => !now.has(key) && !unknown.has(kindOf(key)));
  const inOrder = missing.toSorted((a, b) => Number(costly.includes(b.kind)) - Number(costly.includes(a.kind)));
  return inOrder.slice(0, maxMissing).map((key) => {
    const alike = added.filter((one) => kindOf(one) === kindOf(key));
    return { key, successor: alike.find(({ name }) => name === key.name) ?? (alike.length === 1 ? alike[0] : undefined) };
  });
}

/** kustomize gives a namespace to custom kinds that have none, so where one side names none, any will do. */
function indexOf(keys: readonly ObjectKey[]): { readonly kinds: ReadonlySet<string>; has(key: ObjectKey): boolean } {
  const namespaceOf = ({ namespace = "" }: ObjectKey): string => (isPlaceholderName(namespace) ? "" : namespace);
  const namespaces = new Map<string, Set<string>>();
  for (const key of keys) namespaces.set(nameOf(key), (namespaces.get(nameOf(key)) ?? new Set<string>()).add(namespaceOf(key)));
  return {
    kinds: new Set(keys.map(kindOf)),
    has(key) {
      const found = namespaces.get(nameOf(key));
      return found !== undefined && (namespaceOf(key) === "" || found.has("") || found.has(namespaceOf(key)));
    },
  };
}

/** Another version is the same object. */
function kindOf({ apiVersion, kind }: ObjectKey): string {
  return `${apiVersion.slice(0, apiVersion.indexOf("/") + 1)}${kind}`;
}

/** What kustomize generates gets another hash with each change, and everybody expects the old one to go. */
function nameOf(key: ObjectKey): string {
  const isGenerated = key.kind === "ConfigMap" || key.kind === "Secret";
  return `${kindOf(key)} ${isGenerated ? key.name.replace(/-[24-9bcdfghkmt]{10}$/, "-") : key.name}`;
}
