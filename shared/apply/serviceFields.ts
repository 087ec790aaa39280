/**
 * The API server's own changes to an updated Service: it keeps allocated values that the write omits, and drops fields that the new type
 * does not use unless the write changes them.
 * Counterpart in Go: registry core/service, `patchAllocatedValues` and `dropTypeDependentFields`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value, type ValueMap } from "../fieldpath/value.ts";

/** The Service as it is stored. */
export function withServiceFields(object: ValueMap, live: ValueMap): ValueMap {
  const [spec, old] = [object.get("spec"), live.get("spec")];
  if (!isMap(spec) || !isMap(old) || spec === old) return object;
  const stored = new Map(spec);
  keepChosen(stored, old);
  dropUseless(stored, old);
  const written = new Map(object).set("spec", stored);
  const status = written.get("status");
  if (getServiceType(stored) !== "LoadBalancer" && isMap(status) && status.has("loadBalancer"))
    written.set("status", new Map(status).set("loadBalancer", new Map()));
  return written;
}

function keepChosen(spec: Map<string, Value>, old: ValueMap): void {
  const keep = (...names: readonly string[]): void => {
    for (const name of names) {
      const before = old.get(name);
      if (before !== undefined && isUnset(spec.get(name))) spec.set(name, before);
    }
  };
  if (hasAddress(old) && hasAddress(spec)) keep("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy");
  if (getsNodePorts(old) && getsNodePorts(spec)) keepNodePorts(spec, listPorts(old));
  if (isProbed(old) && isProbed(spec)) keep("healthCheckNodePort");
}

/** Keeps allocated node ports, matching ports by name. */
function keepNodePorts(spec: Map<string, Value>, before: readonly ValueMap[]): void {
  const ports = listPorts(spec);
  const used = new Set(ports.map(getNodePort));
  const byName = new Map(before.map((port) => [stringAt(port, "name") ?? "", getNodePort(port)]));
  const kept = ports.map((port) => {
    const nodePort = byName.get(stringAt(port, "name") ?? "");
    return nodePort === undefined || getNodePort(port) !== undefined || used.has(nodePort) ? port : new Map(port).set("nodePort", nodePort);
  });
  if (kept.some((port, at) => port !== ports[at])) spec.set("ports", kept);
}

function dropUseless(spec: Map<string, Value>, old: ValueMap): void {
  const drop = (...names: readonly string[]): void => {
    const isSame = names.every((name) => equalValues(spec.get(name) ?? null, old.get(name) ?? null));
    if (isSame) for (const name of names) spec.delete(name);
  };
  if (!hasAddress(spec)) spec.delete("internalTrafficPolicy");
  if (hasAddress(old) && !hasAddress(spec)) {
    drop("clusterIP", "clusterIPs");
    drop("ipFamilies");
    drop("ipFamilyPolicy");
  }
  if (isOnNodes(old) && !isOnNodes(spec)) {
    const before = new Set([undefined, ...listPorts(old).map(getNodePort)]);
    const ports = listPorts(spec);
    if (ports.length > 0 && ports.every((port) => before.has(getNodePort(port)))) spec.set("ports", ports.map(withoutNodePort));
  }
  if (isProbed(old) && !isProbed(spec)) drop("healthCheckNodePort");
  if (getServiceType(old) === "LoadBalancer" && getServiceType(spec) !== "LoadBalancer") {
    drop("allocateLoadBalancerNodePorts");
    drop("loadBalancerClass");
  }
  if (isReachedFromOutside(old) && !isReachedFromOutside(spec)) drop("externalTrafficPolicy");
}

function getServiceType(spec: ValueMap): Value {
  return spec.get("type") ?? "ClusterIP";
}

function hasAddress(spec: ValueMap): boolean {
  return getServiceType(spec) !== "ExternalName";
}

function isOnNodes(spec: ValueMap): boolean {
  return getServiceType(spec) === "NodePort" || getServiceType(spec) === "LoadBalancer";
}

function getsNodePorts(spec: ValueMap): boolean {
  return (
    getServiceType(spec) === "NodePort" || (getServiceType(spec) === "LoadBalancer" && spec.get("allocateLoadBalancerNodePorts") !== false)
  );
}

function isProbed(spec: ValueMap): boolean {
  return getServiceType(spec) === "LoadBalancer" && spec.get("externalTrafficPolicy") === "Local";
}

function isReachedFromOutside(spec: ValueMap): boolean {
  const addresses = spec.get("externalIPs");
  return isOnNodes(spec) || (hasAddress(spec) && isList(addresses) && addresses.length > 0);
}

function listPorts(spec: ValueMap): readonly ValueMap[] {
  const ports = spec.get("ports");
  return isList(ports) ? ports.filter(isMap) : [];
}

function getNodePort(port: ValueMap): Value | undefined {
  return port.get("nodePort") || undefined;
}

function withoutNodePort(port: ValueMap): ValueMap {
  return port.has("nodePort") ? new Map([...port].filter(([name]) => name !== "nodePort")) : port;
}

function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "" || (isList(value) && value.length === 0);
}
