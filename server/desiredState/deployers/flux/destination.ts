/** The cluster to which a Kustomization or HelmRelease deploys. */
import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Destination } from "../destination.ts";

/**
 * Undefined for the cluster in which Flux itself runs. The kubeconfig is never read, so the cluster has no known name
 * or address.
 */
export function readKubeConfigDestination(controller: Value): Destination | undefined {
  const kubeConfig = valueAt(controller, "spec", "kubeConfig");
  if (!isMap(kubeConfig)) return undefined;
  const name = stringAt(kubeConfig, "secretRef", "name") ?? stringAt(kubeConfig, "configMapRef", "name");
  const id = [stringAt(controller, "metadata", "namespace"), name, stringAt(kubeConfig, "secretRef", "key")].join("/");
  return { id, description: "deploys to the cluster of its spec.kubeConfig" };
}
