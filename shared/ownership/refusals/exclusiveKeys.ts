/**
 * Finds the values that only one object may use at a time: a Service's node port, an Ingress's host and path, and the
 * workload that an autoscaler scales.
 */
import { stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { listReferences, selectFields } from "./references.ts";

export interface ExclusiveKey {
  /** Such as "node port 30080". Two objects collide if this and `scope` are equal. */
  readonly description: string;
  /** The class of an Ingress, or the namespace of an autoscaler. */
  readonly scope: string | undefined;
  readonly pointer: string;
  /**
   * The admission webhook that refuses a second object with this key. Undefined if the API server itself refuses it.
   */
  readonly webhook?: "ingress-nginx" | "KEDA";
}

/** Maps each kind that has exclusive keys to the kinds of object that may already use the same key. */
export const holdersByKind: ReadonlyMap<
  string,
  readonly { readonly apiVersion: string; readonly kind: string; readonly plural: string }[]
> = new Map([
  ["Service", [{ apiVersion: "v1", kind: "Service", plural: "services" }]],
  ["Ingress", [{ apiVersion: "networking.k8s.io/v1", kind: "Ingress", plural: "ingresses" }]],
  [
    "ScaledObject",
    [
      { apiVersion: "keda.sh/v1alpha1", kind: "ScaledObject", plural: "scaledobjects" },
      { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", plural: "horizontalpodautoscalers" },
    ],
  ],
]);

export function listExclusiveKeys(object: Value, namespace: string | undefined): readonly ExclusiveKey[] {
  const readAnnotation = (name: string): string | undefined => stringAt(object, "metadata", "annotations", name);
  switch (stringAt(object, "kind")) {
    case "Service":
      return ["spec/ports/*/nodePort", "spec/healthCheckNodePort"]
        .flatMap((path) => selectFields(object, path))
        .filter(({ value }) => typeof value !== "string" && Number(value) > 0)
        .map(({ value, pointer }) => ({ description: `node port ${value}`, scope: undefined, pointer }));
    case "Ingress": {
      // The ingress-nginx webhook refuses two Ingresses with the same host and path if both are canaries, or if neither
      // has the canary annotation. Counterpart in Go: `checkOverlap`.
      const canary = readAnnotation("nginx.ingress.kubernetes.io/canary");
      if (canary !== undefined && canary !== "true") return [];
      const scope = readAnnotation("kubernetes.io/ingress.class") ?? stringAt(object, "spec", "ingressClassName");
      return selectFields(object, "spec/rules/*").flatMap(({ value: rule, pointer }) =>
        selectFields(rule, "http/paths/*", pointer)
          .filter((path) => valueAt(path.value, "backend", "service"))
          .map((path) => ({
            description: `${canary ? "the canary of " : ""}${stringAt(rule, "host") ?? "the path "}${stringAt(path.value, "path") || "/"}`,
            scope,
            pointer: stringAt(rule, "host") === undefined ? path.pointer : `${pointer}/host`,
            webhook: "ingress-nginx",
          })),
      );
    }
    case "HorizontalPodAutoscaler":
    case "ScaledObject":
      if (
        stringAt(object, "kind") !== "ScaledObject" &&
        readAnnotation("validations.keda.sh/hpa-ownership") === "false"
      )
        return [];
      return listReferences(object).map(({ kind, name, pointer }) => ({
        description: `${kind} ${name}`,
        scope: namespace,
        pointer,
        webhook: "KEDA",
      }));
    default:
      return [];
  }
}

/** Whether a ScaledObject asks KEDA to take over this HorizontalPodAutoscaler. */
export function takesOverAutoscaler(object: Value, autoscalerName: string): boolean {
  return (
    stringAt(object, "metadata", "annotations", "scaledobject.keda.sh/transfer-hpa-ownership") === "true" &&
    stringAt(object, "spec", "advanced", "horizontalPodAutoscalerConfig", "name") === autoscalerName
  );
}
