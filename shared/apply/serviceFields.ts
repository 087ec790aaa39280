/**
 * The API server's own changes to an updated Service: it keeps allocated values that the write omits, and drops fields
 * that the new type does not use unless the write changes them.
 * Counterpart in Go: registry core/service, `patchAllocatedValues` and `dropTypeDependentFields`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { isBlank, isMap, listAt, stringAt, type Value, type ValueMap } from "../fieldpath/value.ts";

/** Returns the Service as the API server would store it when `object` replaces `live`. */
export function withServerSetServiceFields(object: ValueMap, live: ValueMap): ValueMap {
  const spec = object.get("spec");
  const oldSpec = live.get("spec");
  if (!isMap(spec) || !isMap(oldSpec) || spec === oldSpec) return object;
  const storedSpec = new Map(spec);
  patchAllocatedValues(storedSpec, oldSpec);
  dropTypeDependentFields(storedSpec, oldSpec);
  const storedService = new Map(object).set("spec", storedSpec);
  const status = storedService.get("status");
  if (getServiceType(storedSpec) !== "LoadBalancer" && isMap(status) && status.has("loadBalancer"))
    storedService.set("status", new Map(status).set("loadBalancer", new Map()));
  return storedService;
}

function patchAllocatedValues(spec: Map<string, Value>, oldSpec: ValueMap): void {
  const keepOldIfUnset = (...names: readonly string[]): void => {
    for (const name of names) {
      const oldValue = oldSpec.get(name);
      if (oldValue !== undefined && isBlank(spec.get(name))) spec.set(name, oldValue);
    }
  };
  if (needsClusterIp(oldSpec) && needsClusterIp(spec))
    keepOldIfUnset("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy");
  if (allocatesNodePorts(oldSpec) && allocatesNodePorts(spec)) keepAllocatedNodePorts(spec, listPorts(oldSpec));
  if (needsHealthCheckNodePort(oldSpec) && needsHealthCheckNodePort(spec)) keepOldIfUnset("healthCheckNodePort");
}

/** Keeps allocated node ports, matching ports by name. */
function keepAllocatedNodePorts(spec: Map<string, Value>, oldPorts: readonly ValueMap[]): void {
  const ports = listPorts(spec);
  const usedNodePorts = new Set(ports.map(getNodePort));
  const oldNodePortsByName = new Map(oldPorts.map((port) => [stringAt(port, "name") ?? "", getNodePort(port)]));
  const updatedPorts = ports.map((port) => {
    const nodePort = oldNodePortsByName.get(stringAt(port, "name") ?? "");
    return nodePort === undefined || getNodePort(port) !== undefined || usedNodePorts.has(nodePort)
      ? port
      : new Map(port).set("nodePort", nodePort);
  });
  if (updatedPorts.some((port, index) => port !== ports[index])) spec.set("ports", updatedPorts);
}

function dropTypeDependentFields(spec: Map<string, Value>, oldSpec: ValueMap): void {
  const dropIfUnchanged = (...names: readonly string[]): void => {
    const isUnchanged = names.every((name) => equalValues(spec.get(name) ?? null, oldSpec.get(name) ?? null));
    if (isUnchanged) for (const name of names) spec.delete(name);
  };
  if (!needsClusterIp(spec)) spec.delete("internalTrafficPolicy");
  if (needsClusterIp(oldSpec) && !needsClusterIp(spec)) {
    dropIfUnchanged("clusterIP", "clusterIPs");
    dropIfUnchanged("ipFamilies");
    dropIfUnchanged("ipFamilyPolicy");
  }
  if (supportsNodePorts(oldSpec) && !supportsNodePorts(spec)) {
    const oldNodePorts = new Set([undefined, ...listPorts(oldSpec).map(getNodePort)]);
    const ports = listPorts(spec);
    if (ports.length > 0 && ports.every((port) => oldNodePorts.has(getNodePort(port))))
      spec.set("ports", ports.map(withoutNodePort));
  }
  if (needsHealthCheckNodePort(oldSpec) && !needsHealthCheckNodePort(spec)) dropIfUnchanged("healthCheckNodePort");
  if (getServiceType(oldSpec) === "LoadBalancer" && getServiceType(spec) !== "LoadBalancer") {
    dropIfUnchanged("allocateLoadBalancerNodePorts");
    dropIfUnchanged("loadBalancerClass");
  }
  if (isExternallyAccessible(oldSpec) && !isExternallyAccessible(spec)) dropIfUnchanged("externalTrafficPolicy");
}

function getServiceType(spec: ValueMap): Value {
  return spec.get("type") ?? "ClusterIP";
}

function needsClusterIp(spec: ValueMap): boolean {
  return getServiceType(spec) !== "ExternalName";
}

function supportsNodePorts(spec: ValueMap): boolean {
  return getServiceType(spec) === "NodePort" || getServiceType(spec) === "LoadBalancer";
}

function allocatesNodePorts(spec: ValueMap): boolean {
  return (
    getServiceType(spec) === "NodePort" ||
    (getServiceType(spec) === "LoadBalancer" && spec.get("allocateLoadBalancerNodePorts") !== false)
  );
}

function needsHealthCheckNodePort(spec: ValueMap): boolean {
  return getServiceType(spec) === "LoadBalancer" && spec.get("externalTrafficPolicy") === "Local";
}

function isExternallyAccessible(spec: ValueMap): boolean {
  return supportsNodePorts(spec) || (needsClusterIp(spec) && listAt(spec, "externalIPs").length > 0);
}

function listPorts(spec: ValueMap): readonly ValueMap[] {
  return listAt(spec, "ports").filter(isMap);
}

function getNodePort(port: ValueMap): Value | undefined {
  return port.get("nodePort") || undefined;
}

function withoutNodePort(port: ValueMap): ValueMap {
  return port.has("nodePort") ? new Map([...port].filter(([name]) => name !== "nodePort")) : port;
}
