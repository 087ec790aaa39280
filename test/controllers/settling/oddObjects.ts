/**
 * Objects with empty values, defaults and other spellings. Some stay OutOfSync under some of Argo CD's comparisons, and
 * most do not.
 */
import type { Json } from "../manifest.ts";

const labels = { app: "web" };

function createWorkload(
  kind: string,
  { container = {}, pod = {}, spec = {} }: Partial<Record<"container" | "pod" | "spec", Json>>,
): Json {
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "web", image: "web:1", ...container }], ...pod },
  };
  return { apiVersion: "apps/v1", kind, spec: { selector: { matchLabels: labels }, template, ...spec } };
}

const withContainer = (container: Json): Json => createWorkload("Deployment", { container });
const withPod = (pod: Json): Json => createWorkload("Deployment", { pod });
const createService = (spec: Json): Json => ({
  apiVersion: "v1",
  kind: "Service",
  spec: { ports: [{ port: 80 }], ...spec },
});
const createRoute = (spec: Json): Json => ({ apiVersion: "settling.example.test/v1", kind: "Route", spec });
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1024Mi" } } };
const withClaim = (template: Json): Json =>
  createWorkload("StatefulSet", {
    spec: { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim, ...template }] },
  });
const typeMeta = { apiVersion: "v1", kind: "PersistentVolumeClaim" };
const rbac = "rbac.authorization.k8s.io/v1";

/** By name. */
export const oddObjects: Readonly<Record<string, Json>> = {
  zeros: withPod({
    hostNetwork: false,
    nodeSelector: {},
    tolerations: [],
    priorityClassName: "",
    affinity: {},
    volumes: null,
  }),
  "empty-policy": withContainer({ imagePullPolicy: "", env: [{ name: "A", value: "" }], args: [], resources: null }),
  quantities: withContainer({ resources: { limits: { cpu: 1, memory: "1024Mi" }, requests: { cpu: "0.1m" } } }),
  references: withContainer({ env: [{ name: "A", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }] }),
  divisor: withContainer({ env: [{ name: "A", valueFrom: { resourceFieldRef: { resource: "limits.cpu" } } }] }),
  probe: withContainer({ livenessProbe: { httpGet: { port: 80 }, initialDelaySeconds: 0, timeoutSeconds: 0 } }),
  projected: withPod({
    volumes: [{ name: "a", projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }, { name: "b" }],
  }),
  ephemeral: withPod({ volumes: [{ name: "a", ephemeral: { volumeClaimTemplate: { spec: claim } } }] }),
  account: withPod({ serviceAccount: "web" }),
  "null-replicas": createWorkload("Deployment", { spec: { replicas: null, strategy: {}, paused: false } }),
  "claim-plain": withClaim({}),
  "claim-typed": withClaim(typeMeta),
  "claim-empties": withClaim({ ...typeMeta, metadata: { name: "data", annotations: {}, creationTimestamp: null } }),
  "claim-null-class": withClaim({ ...typeMeta, spec: { ...claim, storageClassName: null } }),
  "empty-address": createService({ clusterIP: "" }),
  "null-address": createService({ clusterIP: null, externalIPs: [], loadBalancerIP: "" }),
  "null-node-port": createService({ ports: [{ port: 80, nodePort: null }] }),
  "zero-node-port": createService({ type: "NodePort", ports: [{ port: 80, nodePort: 0 }] }),
  "unused-affinity": createService({ sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } }),
  "divisor-in-list": withPod({
    volumes: [
      {
        name: "a",
        downwardAPI: { items: [{ path: "a", resourceFieldRef: { containerName: "web", resource: "limits.cpu" } }] },
      },
    ],
  }),
  "zero-divisor": withContainer({
    env: [{ name: "A", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: 0 } } }],
  }),
  "empty-data": { apiVersion: "v1", kind: "ConfigMap", data: {}, metadata: { labels: {}, annotations: {} } },
  "null-entry": { apiVersion: "v1", kind: "ConfigMap", data: { a: null, b: "" } },
  "string-data": { apiVersion: "v1", kind: "Secret", stringData: { a: "x", b: "" }, data: { c: "eA==" } },
  "no-rules": { apiVersion: rbac, kind: "Role", rules: [] },
  subjects: {
    apiVersion: rbac,
    kind: "RoleBinding",
    roleRef: { kind: "Role", name: "a" },
    subjects: [{ kind: "User", name: "a" }],
  },
  "empty-ingress": {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    spec: { podSelector: {}, ingress: [], egress: [{ ports: [{ port: 53 }] }] },
  },
  limits: { apiVersion: "v1", kind: "LimitRange", spec: { limits: [{ type: "Container", max: { cpu: "2" } }] } },
  behavior: {
    ...{ apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler" },
    spec: {
      maxReplicas: 3,
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "a" },
      behavior: { scaleDown: { stabilizationWindowSeconds: 60 } },
    },
  },
  "list-defaults": createRoute({ rules: [{ backends: [{ name: "web" }] }] }),
  "keyed-defaults": createRoute({ listeners: [{ name: "web" }] }),
  "custom-empties": createRoute({ note: "", hosts: [], options: {} }),
  "preserved-null": createRoute({ options: { a: null, b: [{ c: null }] } }),
  "empty-labels": { ...createRoute({}), metadata: { labels: {}, annotations: {} } },
  "custom-status": { ...createRoute({}), metadata: { creationTimestamp: null } },
};

/** The server drops a field of these at their first update, so server-side diff sees a difference until then. */
export const changedByNextApply: Readonly<Record<string, Json>> = {
  "external-name": createService({
    type: "ExternalName",
    externalName: "example.test",
    internalTrafficPolicy: "Cluster",
  }),
};

/** The server refuses these in a server-side apply. */
export const clientSideOddObjects: Readonly<Record<string, Json>> = {
  "unknown-field": withContainer({ restart: true }),
  "wrong-case": withContainer({ imagepullPolicy: "Always" }),
  "custom-null": createRoute({ note: null, mode: null }),
  "null-in-list": createRoute({ rules: [{ note: null }] }),
  "pruned-in-list": createRoute({ rules: [{ timeout: 5 }] }),
};
