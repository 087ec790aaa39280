/** Kubernetes objects as plain JSON that the generator edits in place. */
import { parseAllDocuments } from "yaml";

export type Json = Record<string, unknown>;

export interface Manifest extends Json {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string } & Json;
}

export const clusterWideKinds: ReadonlySet<string> = new Set(["Namespace", "ClusterRole", "CustomResourceDefinition"]);

export function parseManifests(text: string): readonly Manifest[] {
  return parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
}

export function isJson(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the value at a path such as "spec.ports.0.name". */
export function getAt(root: unknown, path: string): unknown {
  return path
    .split(".")
    .reduce((value, key) => (typeof value === "object" && value !== null ? (value as Json)[key] : undefined), root);
}

export function listAt(root: unknown, path: string): Json[] {
  const list = getAt(root, path);
  return Array.isArray(list) ? list : [];
}

/**
 * Applies a JSON merge patch in place. A missing target is left alone, since an earlier change of the commit may have
 * removed it.
 */
export function merge(target: unknown, patch: Json): void {
  if (!isJson(target)) return;
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete target[key];
    else if (!isJson(value)) target[key] = value;
    else {
      if (!isJson(target[key])) target[key] = {};
      merge(target[key], value);
    }
  }
}

/** Names an object regardless of its API version, such as "Deployment s1-shop/web". */
export function identify(
  kind: string,
  { namespace, name }: { readonly namespace?: string | undefined; readonly name: string },
): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}
