/**
 * Resolves the names of a kind on a command line: `deployments`, `Deployment`, `deploy`, `widgets.shop.example.org`.
 * Counterpart in Go: client-go restmapper's `expandResourceShortcut`, apimachinery's `ParseResourceArg`.
 */
import { findBundledKind, listBundledKinds } from "./bundled.ts";

/** A kind with the names by which a command line can refer to it. */
export interface NamedKind {
  readonly apiVersion: string;
  readonly kind: string;
  /** The plural resource name, such as "deployments". Defaults to the kind plus "s". */
  readonly resource?: string;
  readonly shortNames?: readonly string[];
}

/** Whether a name refers to this kind, in any letter case, with or without its group or its version and group. */
export function isNameOfKind(
  name: string,
  { apiVersion, kind, resource = `${kind}s`, shortNames = [] }: NamedKind,
): boolean {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const [, baseName = "", groupSuffix = ""] = /^([^.]*)\.?(.*)$/s.exec(name.toLowerCase()) ?? [];
  const matchesGroup = [group, `${version}.${group}`, version].includes(groupSuffix) || groupSuffix === "";
  return matchesGroup && [kind, resource, ...shortNames].some((kindName) => kindName.toLowerCase() === baseName);
}

/** The built-in kind of this name, at its newest stable version. */
export function findBundledKindByName(name: string): Pick<NamedKind, "apiVersion" | "kind"> | undefined {
  const matchingKinds = listBundledKinds().filter(({ apiVersion, kind }) => {
    const resource = findBundledKind(apiVersion, kind)?.resource ?? "";
    return isNameOfKind(name, { apiVersion, kind, resource, shortNames: shortNamesByResource.get(resource) ?? [] });
  });
  const stableKinds = matchingKinds.filter(({ apiVersion }) => /(?:^|\/)v\d+$/.test(apiVersion));
  // The Event kind exists in two API groups; kubectl prefers the core group.
  return stableKinds.find(({ apiVersion }) => !apiVersion.includes("/")) ?? stableKinds.at(-1) ?? matchingKinds[0];
}

const shortNamesByResource: ReadonlyMap<string, readonly string[]> = new Map([
  ["certificatesigningrequests", ["csr"]],
  ["configmaps", ["cm"]],
  ["cronjobs", ["cj"]],
  ["customresourcedefinitions", ["crd", "crds"]],
  ["daemonsets", ["ds"]],
  ["deployments", ["deploy"]],
  ["endpoints", ["ep"]],
  ["events", ["ev"]],
  ["horizontalpodautoscalers", ["hpa"]],
  ["ingresses", ["ing"]],
  ["limitranges", ["limits"]],
  ["namespaces", ["ns"]],
  ["networkpolicies", ["netpol"]],
  ["nodes", ["no"]],
  ["persistentvolumeclaims", ["pvc"]],
  ["persistentvolumes", ["pv"]],
  ["poddisruptionbudgets", ["pdb"]],
  ["pods", ["po"]],
  ["priorityclasses", ["pc"]],
  ["replicasets", ["rs"]],
  ["replicationcontrollers", ["rc"]],
  ["resourcequotas", ["quota"]],
  ["serviceaccounts", ["sa"]],
  ["services", ["svc"]],
  ["statefulsets", ["sts"]],
  ["storageclasses", ["sc"]],
]);

/** Returns the API group of an apiVersion, or "" for the core group. */
export function getApiGroup(apiVersion: string): string {
  return apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
}

/** Returns `GROUP/KIND`, without the version, which is not part of an object's identity. */
export function getGroupKind({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): string {
  return `${apiVersion.slice(0, apiVersion.indexOf("/") + 1)}${kind}`;
}
