import { expect, test } from "vitest";
import { withServerSetFields } from "../../../shared/apply/serverFields.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";

const address = {
  clusterIP: "10.0.0.1",
  clusterIPs: ["10.0.0.1"],
  ipFamilies: ["IPv4"],
  ipFamilyPolicy: "SingleStack",
};
const http = { name: "http", port: 80 };
const onNode = { ...http, nodePort: 30080 };

/** The live value, the written value, and what the server stores. */
test.each<[string, string, object, object, object]>([
  [
    "keeps its cluster IP",
    "Service",
    { type: "ClusterIP", ...address },
    { type: "ClusterIP" },
    { type: "ClusterIP", ...address },
  ],
  [
    "becomes ExternalName",
    "Service",
    { type: "ClusterIP", ...address },
    { type: "ExternalName", ...address },
    { type: "ExternalName" },
  ],
  [
    "keeps its node port",
    "Service",
    { type: "NodePort", ports: [onNode] },
    { type: "NodePort", ports: [{ ...http, port: 81 }] },
    { type: "NodePort", ports: [{ ...onNode, port: 81 }] },
  ],
  [
    "changes from NodePort to ClusterIP",
    "Service",
    { type: "NodePort", externalTrafficPolicy: "Cluster", ports: [onNode] },
    { type: "ClusterIP", externalTrafficPolicy: "Cluster", ports: [onNode] },
    { type: "ClusterIP", ports: [http] },
  ],
  [
    "changes to ClusterIP with another node port, which is rejected later",
    "Service",
    { type: "NodePort", ports: [onNode] },
    { type: "ClusterIP", ports: [{ ...onNode, nodePort: 30081 }] },
    { type: "ClusterIP", ports: [{ ...onNode, nodePort: 30081 }] },
  ],
  [
    "has no load balancer any more",
    "Service",
    {
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 31000,
      allocateLoadBalancerNodePorts: true,
    },
    {
      type: "NodePort",
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 31000,
      allocateLoadBalancerNodePorts: true,
    },
    { type: "NodePort", externalTrafficPolicy: "Local" },
  ],
  [
    "keeps podCIDRs",
    "Node",
    { podCIDR: "10.1.0.0/24", podCIDRs: ["10.1.0.0/24"] },
    { podCIDR: "10.1.0.0/24" },
    { podCIDR: "10.1.0.0/24", podCIDRs: ["10.1.0.0/24"] },
  ],
  [
    "keeps both dataSource and dataSourceRef",
    "PersistentVolumeClaim",
    { dataSource: {}, dataSourceRef: {} },
    { dataSourceRef: {} },
    { dataSource: {}, dataSourceRef: {} },
  ],
  ["is of an unaffected kind", "Pod", { type: "ClusterIP", ...address }, { type: "ClusterIP" }, { type: "ClusterIP" }],
])("an object that %s: %s", (_, kind, before, written, stored) => {
  const object = (spec: object) => fromPlainJson({ apiVersion: "v1", kind, spec });
  expect(withServerSetFields(object(written), object(before))).toEqual(object(stored));
});

test("a DaemonSet's template generation annotation is preserved", () => {
  const daemonSet = (annotations: object) =>
    fromPlainJson({ apiVersion: "apps/v1", kind: "DaemonSet", metadata: { annotations } });
  const count = { "deprecated.daemonset.template.generation": "2" };
  expect(withServerSetFields(daemonSet({ a: "b" }), daemonSet(count))).toEqual(daemonSet({ a: "b", ...count }));
});
