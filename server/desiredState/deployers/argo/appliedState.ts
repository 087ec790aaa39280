/** What Argo CD records when it has synced an Application. */
import { fromPlainJson, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import type { ControllerObject } from "../deployer.ts";

export function listArgoTrackingAnnotations(
  { value, name }: ControllerObject,
  key: ObjectKey,
): Readonly<Record<string, string>> {
  if (key.kind === "CustomResourceDefinition") return {};
  const [, group = ""] = key.apiVersion.split("/").reverse();
  const namespace = key.namespace ?? stringAt(value, "spec", "destination", "namespace") ?? "";
  return { "argocd.argoproj.io/tracking-id": `${name}:${group}/${key.kind}:${namespace}/${key.name}` };
}

/**
 * Creates the status of an Application that has synced the objects in `keys`. For an ApplicationSet, `keys` are its
 * Applications.
 */
export function createArgoStatus({ value }: Pick<ControllerObject, "value">, keys: readonly ObjectKey[]): Value {
  const resources = keys.map(({ apiVersion, kind, namespace = "", name }) => {
    const [version = "", group = ""] = apiVersion.split("/").reverse();
    return { group, version, kind, namespace, name, status: "Synced" };
  });
  const syncResult = new Map([
    ["managedNamespaceMetadata", valueAt(value, "spec", "syncPolicy", "managedNamespaceMetadata") ?? null],
  ]);
  return new Map<string, Value>([
    ["resources", fromPlainJson(resources)],
    ["sync", fromPlainJson({ status: "Synced" })],
    ["operationState", new Map<string, Value>().set("phase", "Succeeded").set("syncResult", syncResult)],
  ]);
}
