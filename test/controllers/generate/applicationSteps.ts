/**
 * The steps that every tool shares: which objects the application has, what others do to them, and how a commit edits
 * them.
 */
import type { ClusterClient } from "../../cluster/connect.ts";
import { getAt, type Json, listAt, type Manifest, merge } from "../manifest.ts";
import {
  type Draft,
  defineChange,
  defineDisturbance,
  defineSetup,
  findContainer,
  findObject,
  type Step,
  takeObject,
} from "./draft.ts";
import * as make from "./objects.ts";

function addObject(name: string, weight: number, create: (id: string) => Manifest): Step {
  return defineSetup(name, weight, (draft) => void draft.objects.push(create(draft.id)));
}

const setups: readonly Step[] = [
  addObject("service", 60, make.createService),
  addObject("config", 50, () => make.createConfigMap("settings", { level: "__level__", theme: "dark" })),
  addObject("secret", 15, () => make.createManifest("v1", "Secret", "login", { data: { user: btoa("shop") } })),
  addObject("stateful-set", 15, make.createStatefulSet),
  addObject("job", 10, make.createJob),
  addObject("ingress", 15, make.createIngress),
  addObject("cluster-role", 10, make.createClusterRole),
  addObject("own-definition", 5, (id) => make.createDefinition(id, "Gadget")),
  defineSetup("claim", 60, (draft) => {
    draft.objects.push(make.createClaim());
    // The test cluster has no volumes, and only a bound claim can be resized.
    const status = { phase: "Bound", accessModes: ["ReadWriteOnce"], capacity: { storage: "5Gi" } };
    const path = `/api/v1/namespaces/${draft.namespace}/persistentvolumeclaims/data/status`;
    draft.disturbances.push((cluster) => patchAs(cluster, "kube-controller-manager", path, { status }));
  }),
  defineSetup("widget", 8, (draft) => {
    draft.definitions.push(make.createDefinition(draft.id, "Widget"));
    draft.objects.push(make.createCustomResource(draft.id, "Widget"));
  }),
];

export async function patchAs(
  cluster: ClusterClient,
  manager: string,
  path: string,
  body: Json,
  type = "merge",
): Promise<void> {
  await cluster.must({ method: "PATCH", path, body, manager, contentType: `application/${type}-patch+json` });
}

const toCorePath = ({ namespace }: Draft, rest: string): string => `/api/v1/namespaces/${namespace}/${rest}`;
const toDeploymentPath = ({ namespace }: Draft): string => `/apis/apps/v1/namespaces/${namespace}/deployments/web`;

function editPodTemplate(name: string, manager: string, template: Json): Step {
  return defineDisturbance(name, {}, (cluster, draft) =>
    patchAs(cluster, manager, toDeploymentPath(draft), { spec: { template } }, "strategic-merge"),
  );
}

function editContainer(name: string, manager: string, container: Json): Step {
  return editPodTemplate(name, manager, { spec: { containers: [{ name: "web", ...container }] } });
}

const disturbances: readonly Step[] = [
  defineDisturbance("autoscaled", { weight: 2 }, (cluster, draft) =>
    patchAs(cluster, "kube-controller-manager", `${toDeploymentPath(draft)}/scale`, { spec: { replicas: 5 } }),
  ),
  editContainer("image-set-by-hand", "kubectl-set", { image: "registry.example.test/web:hotfix" }),
  editContainer("env-added-by-hand", "kubectl-edit", { env: [{ name: "DEBUG", value: "1" }] }),
  editContainer("env-edited-by-hand", "kubectl-edit", { env: [{ name: "REGION", value: "south" }] }),
  editContainer("resized-by-operator", "rightsizer", { resources: { requests: { cpu: "250m" } } }),
  editPodTemplate("restarted", "kubectl-rollout", {
    metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "2026-01-05T08:00:00Z" } },
  }),
  editPodTemplate("sidecar-injected", "injector", {
    spec: { containers: [{ name: "proxy", image: "registry.example.test/proxy:1" }] },
  }),
  defineDisturbance("port-edited-by-hand", { needs: ["service"] }, (cluster, draft) =>
    patchAs(cluster, "kubectl-edit", toCorePath(draft, "services/web"), {
      spec: { ports: [{ name: "http", port: 81, targetPort: "http" }] },
    }),
  ),
  defineDisturbance("config-patched", { needs: ["config"] }, (cluster, draft) =>
    patchAs(cluster, "kubectl-patch", toCorePath(draft, "configmaps/settings"), {
      data: { theme: "light", added: "by hand" },
    }),
  ),
  defineDisturbance("claim-grown-by-hand", { needs: ["claim"] }, (cluster, draft) =>
    patchAs(cluster, "kubectl-patch", toCorePath(draft, "persistentvolumeclaims/data"), {
      spec: { resources: { requests: { storage: "8Gi" } } },
    }),
  ),
  defineDisturbance("widget-edited", { needs: ["widget"] }, (cluster, { id, namespace }) =>
    patchAs(cluster, "kubectl-edit", `/apis/${id}.example.test/v1/namespaces/${namespace}/widgets/first`, {
      spec: { size: 7, note: "by hand" },
    }),
  ),
  defineDisturbance("created-by-hand", { weight: 0 }, (cluster, { namespace }) =>
    cluster.create(
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "manual", namespace }, data: { old: "1" } },
      "kubectl-create",
    ),
  ),
  defineDisturbance("service-deleted-by-hand", { needs: ["service"] }, async (cluster, draft) => {
    await cluster.must({ method: "DELETE", path: toCorePath(draft, "services/web") });
  }),
];

function editObject(name: string, kind: string, needs: string | undefined, ...patches: readonly Json[]): Step {
  return defineChange(name, { needs: needs === undefined ? [] : [needs] }, (draft, random) =>
    merge(findObject(draft, kind), structuredClone(random.pick(patches))),
  );
}

function changeContainer(name: string, ...patches: readonly Json[]): Step {
  return defineChange(name, {}, (draft, random) => merge(findContainer(draft), structuredClone(random.pick(patches))));
}

function setValue(name: string, weight: number, needs: readonly string[], ...patches: readonly Json[]): Step {
  return defineChange(name, { weight, needs }, (draft, random) => merge(draft.overrides, random.pick(patches)));
}

const logLevel = { name: "LOG_LEVEL", value: "__level__" };

const edits: readonly Step[] = [
  defineChange("nothing", {}, () => undefined),
  setValue("bump-image", 4, [], { tag: "1.1.0" }, { tag: "2.0.0-rc.1" }),
  setValue("set-value", 2, [], { replicas: 3 }, { level: "debug" }, { tag: null }),
  setValue("grow-claim", 1, ["claim"], { size: "10Gi" }),
  setValue("shrink-claim", 1, ["claim"], { size: "2Gi" }),
  changeContainer(
    "edit-env",
    { env: [logLevel] },
    { env: [logLevel, { name: "REGION", value: "west" }, { name: "CACHE", value: "on" }] },
  ),
  changeContainer("env-from-field", {
    env: [logLevel, { name: "REGION", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
  }),
  changeContainer(
    "edit-resources",
    { resources: null },
    { resources: { requests: { cpu: 0.5 }, limits: { memory: "1024Mi" } } },
  ),
  changeContainer("add-probe", { readinessProbe: { httpGet: { path: "/ready", port: "http" } } }),
  changeContainer("rename-container", { name: "server" }),
  editObject("drop-replicas", "Deployment", undefined, { spec: { replicas: null } }),
  editObject("recreate-strategy", "Deployment", undefined, { spec: { strategy: { type: "Recreate" } } }),
  editObject("change-selector", "Deployment", undefined, {
    spec: { selector: { matchLabels: { tier: "front" } }, template: { metadata: { labels: { tier: "front" } } } },
  }),
  editObject("change-port", "Service", "service", {
    spec: { ports: [{ name: "http", port: 8080, targetPort: "http" }] },
  }),
  editObject(
    "change-service",
    "Service",
    "service",
    { spec: { clusterIP: "None" } },
    { spec: { sessionAffinity: "ClientIP" } },
  ),
  editObject(
    "edit-config",
    "ConfigMap",
    "config",
    { data: { theme: null } },
    { data: { theme: "blue", locale: "en" } },
    { immutable: true },
  ),
  editObject(
    "edit-secret",
    "Secret",
    "secret",
    { data: { user: btoa("store") } },
    { type: "kubernetes.io/basic-auth", data: { username: btoa("a") } },
  ),
  editObject(
    "change-claim",
    "PersistentVolumeClaim",
    "claim",
    { spec: { storageClassName: "slow" } },
    { spec: { accessModes: ["ReadWriteMany"] } },
  ),
  editObject("edit-widget", "Widget", "widget", { spec: { size: 2 } }, { spec: { shape: null } }),
  editObject("edit-role", "ClusterRole", "cluster-role", {
    rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get", "list"] }],
  }),
  editObject("drop-short-names", "CustomResourceDefinition", "own-definition", {
    spec: { names: { shortNames: null } },
  }),
  defineChange("bump-job", { needs: ["job"] }, (draft) =>
    merge(findContainer(draft, "Job"), { image: "registry.example.test/migrate:2" }),
  ),
  defineChange("edit-stateful-set", { needs: ["stateful-set"] }, (draft, random) => {
    if (random.below(2) === 0) merge(findContainer(draft, "StatefulSet"), { image: "registry.example.test/db:17" });
    else
      merge(getAt(findObject(draft, "StatefulSet"), "spec.volumeClaimTemplates.0.spec.resources.requests"), {
        storage: "2Gi",
      });
  }),
  defineChange("label-all", {}, (draft, random) => {
    const labels = random.pick([{ team: "checkout" }, { "app.kubernetes.io/part-of": "store" }]);
    for (const object of draft.objects) merge(object, { metadata: { labels } });
  }),
  defineChange("add-field-with-definition", { needs: ["widget"] }, (draft) => {
    merge(getAt(draft.definitions[0], make.definedFieldsPath), { colour: { type: "string" } });
    merge(findObject(draft, "Widget"), { spec: { colour: "red" } });
  }),
  defineChange("extend-definition", { needs: ["widget"] }, (draft) =>
    merge(getAt(draft.definitions[0], make.definedFieldsPath), { weight: { type: "integer" } }),
  ),
];

const additionsAndRemovals: readonly Step[] = [
  defineChange("add-object", { weight: 2 }, (draft, random) => {
    draft.objects.push(random.pick([make.createConfigMap("added"), make.createClaim("cache", "1Gi")]));
  }),
  defineChange(
    "add-existing-object",
    { needs: ["created-by-hand"] },
    (draft) => void draft.objects.push(make.createConfigMap("manual")),
  ),
  defineChange("add-kind-with-definition", {}, (draft) => {
    draft.definitions.push(make.createDefinition(draft.id, "Sprocket"));
    draft.objects.push(make.createCustomResource(draft.id, "Sprocket"));
  }),
  defineChange(
    "remove-object",
    { weight: 2, needs: ["service"] },
    (draft, random) => void takeObject(draft, random.pick(draft.objects).kind),
  ),
  defineChange(
    "remove-claim",
    { weight: 2, needs: ["claim"] },
    (draft) => void takeObject(draft, "PersistentVolumeClaim"),
  ),
  defineChange(
    "remove-definition",
    { needs: ["own-definition"] },
    (draft) => void takeObject(draft, "CustomResourceDefinition"),
  ),
  defineChange("rename-object", { weight: 2 }, (draft, random) => {
    const object = random.pick(draft.objects.filter(({ kind }) => kind !== "CustomResourceDefinition"));
    merge(object, { metadata: { name: `${getAt(object, "metadata.name")}-v2` } });
  }),
  defineChange("rename-role", { needs: ["cluster-role"] }, (draft) =>
    merge(findObject(draft, "ClusterRole"), { metadata: { name: `${draft.id}-viewer` } }),
  ),
  editObject("rename-claim", "PersistentVolumeClaim", "claim", { metadata: { name: "storage" } }),
];

const typingErrors: readonly Step[] = [
  changeContainer("misspell-field", { env: null, envs: [logLevel] }, { imagePullPolicey: "Always" }),
  changeContainer(
    "wrong-type",
    { env: [{ name: "PORT", value: 8080 }] },
    { ports: [{ name: "http", containerPort: "http" }] },
  ),
  changeContainer(
    "invalid-value",
    { resources: { requests: { memory: "512Mi" } } },
    { imagePullPolicy: "always" },
    { image: null },
  ),
  editObject("invalid-label", "PersistentVolumeClaim", "claim", { metadata: { labels: { owner: "team a" } } }),
  editObject("misspell-widget", "Widget", "widget", { spec: { sise: 3 } }, { spec: { size: "large" } }),
  editObject("wrong-api-version", "Ingress", "ingress", { apiVersion: "networking.k8s.io/v1beta1" }),
  defineChange("repeat-port", { needs: ["service"] }, (draft) => {
    listAt(findObject(draft, "Service"), "spec.ports").push({ name: "http", port: 443, targetPort: "http" });
  }),
];

export const applicationSteps: readonly Step[] = [
  ...setups,
  ...disturbances,
  ...edits,
  ...additionsAndRemovals,
  ...typingErrors,
];
