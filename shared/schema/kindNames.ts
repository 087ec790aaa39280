/**
 * Resolves the names of a kind on a command line: `deployments`, `Deployment`, `deploy`, `widgets.shop.example.org`.
 * Counterpart in Go: client-go restmapper's `expandResourceShortcut`, apimachinery's `ParseResourceArg`.
 */
import { findBundledKind, listBundledKinds } from "./bundled.ts";

/** A kind, as far as its names are known. */
export interface NamedKind {
  readonly apiVersion: string;
  readonly kind: string;
  /** Path of the resource, for example "deployments"; undefined: the usual plural. */
  readonly resource?: string;
  readonly shortNames?: readonly string[];
}

/** Whether a name refers to this kind, in any letter case, with or without its group or its version and group. */
export function isCalled(name: string, { apiVersion, kind, resource = `${kind}s`, shortNames = [] }: NamedKind): boolean {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const [, plain = "", place = ""] = /^([^.]*)\.?(.*)$/s.exec(name.toLowerCase()) ?? [];
  const isHere = [group, `${version}.${group}`, version].includes(place) || place === "";
  return isHere && [kind, resource, ...shortNames].some((own) => own.toLowerCase() === plain);
}

/** The built-in kind of this name, at its newest stable version. */
export function findBundledKindByName(name: string): Pick<NamedKind, "apiVersion" | "kind"> | undefined {
  const called = listBundledKinds().filter(({ apiVersion, kind }) => {
    const resource = findBundledKind(apiVersion, kind)?.resource ?? "";
    return isCalled(name, { apiVersion, kind, resource, shortNames: shortNames.get(resource) ?? [] });
  });
  const stable = called.filter(({ apiVersion }) => /(?:^|\/)v\d+$/.test(apiVersion));
  // Events have two groups, of which kubectl takes the core one.
  return stable.find(({ apiVersion }) => !apiVersion.includes("/")) ?? stable.at(-1) ?? called[0];
}

const shortNames: ReadonlyMap<string, readonly string[]> = new Map([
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
