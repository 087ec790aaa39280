/** Options of Argo CD and Flux that change what an apply does. */
import type { PlanAction } from "../../../server/model/plan.ts";
import type { ClusterObject } from "../connect.ts";

export interface Revision {
  readonly object: ClusterObject;
  /** The Application's sync options, or the flags of Helm that stand for the HelmRelease's `spec`. */
  readonly flags?: readonly string[];
  /** Of the Application. */
  readonly annotations?: object;
  /** Of the Kustomization or HelmRelease. */
  readonly spec?: object;
  /** It is applied by this kubectl command instead of the deployer. */
  readonly kubectl?: readonly string[];
}

export interface DeployerScenario {
  readonly tool: "Application" | "Kustomization" | "HelmRelease";
  readonly title: string;
  /** Without it, the namespace does not exist either. */
  readonly first?: Revision;
  /** A manual edit between the two revisions. */
  readonly kubectl?: readonly string[];
  readonly next: Revision;
  readonly action: PlanAction;
  /** Where the action depends on the deployer's version. */
  readonly planned?: "notChecked";
  readonly finding?: RegExp;
  /** Of the ConfigMap afterwards. */
  readonly data?: object;
}

const base = { a: "1", b: "1", c: "1" };
const configMap = (data: object = {}, more: object = {}): ClusterObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "web" },
  data: { ...base, ...data },
  ...more,
});
const annotated = (key: string, value: string): object => ({ metadata: { name: "web", annotations: { [key]: value } } });
const options = (value: string): object => annotated("argocd.argoproj.io/sync-options", value);
const immutable = (a: string, more: object = {}): ClusterObject => configMap({ a }, { immutable: true, ...more });
const binding = (name: string): ClusterObject => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "RoleBinding",
  metadata: { name: "web" },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
});
const patch = (data: object): readonly string[] => ["patch", "configmap", "web", "-p", JSON.stringify({ data })];

const plain = { object: configMap() };
const serverSide = { ...plain, flags: ["ServerSideApply=true"] };
const withOld = configMap({ old: "1" });
const byKubectl = { ...plain, kubectl: ["apply", "--server-side"] };
const byOldTool = { object: withOld, kubectl: ["create", "--field-manager=old-tool"] };
const migrating = { ...serverSide, annotations: { "argocd.argoproj.io/client-side-apply-migration-manager": "old-tool" } };
const unknownField = configMap({ a: "2" }, { colour: "blue" });
const deletesOld = { action: "update", finding: /will delete data.old/, data: base } as const;
const recreates = { action: "replace", finding: /^information: .*create it again/ } as const;
const helm3 = { ...plain, flags: ["--server-side=false"] };

type Scenarios = readonly Omit<DeployerScenario, "tool">[];

const argo: Scenarios = [
  { title: "creates its namespace", next: { ...plain, flags: ["CreateNamespace=true"] }, action: "create" },
  { title: "lacks its namespace", next: plain, action: "fail", finding: /^error: .*CreateNamespace=true/ },
  { title: "starts to track an object", first: byKubectl, next: plain, action: "update" },
  {
    title: "follows kubectl",
    first: byKubectl,
    kubectl: patch({ a: "2" }),
    next: plain,
    action: "update",
    finding: /will undo/,
    data: base,
  },
  { title: "drops an unknown field", first: plain, next: { object: unknownField }, action: "update", finding: /^warning: .*colour/ },
  {
    title: "rejects an unknown field server-side",
    first: serverSide,
    next: { object: unknownField, flags: ["ServerSideApply=true", "Validate=false"] },
    action: "fail",
    finding: /^error: .*colour/,
  },
  { title: "recreates a binding", first: { object: binding("view") }, next: { object: binding("edit") }, ...recreates },
  { title: "turns server-side apply on", first: plain, next: serverSide, action: "unchanged" },
  {
    title: "turns server-side apply off",
    first: { ...serverSide, object: withOld },
    next: plain,
    action: "unchanged",
    finding: /won't delete data.old/,
  },
  { title: "migrates a custom manager", first: byOldTool, next: migrating, ...deletesOld },
  {
    title: "does not migrate",
    first: byOldTool,
    next: { ...migrating, flags: ["ServerSideApply=true", "ClientSideApplyMigration=false"] },
    action: "update",
    data: { ...base, old: "1" },
  },
  { title: "replaces", first: plain, kubectl: patch({ old: "1" }), next: { ...plain, flags: ["Replace=true"] }, ...deletesOld },
  {
    title: "forces an immutable change",
    first: { object: immutable("1") },
    next: { object: immutable("2", options("Force=true")) },
    ...recreates,
  },
  {
    title: "recreates at each sync",
    first: { object: configMap({}, options("Force=true,Replace=true")) },
    next: { object: configMap({}, options("Force=true,Replace=true")) },
    action: "replace",
    finding: /^warning: .*create it again/,
  },
  {
    title: "rejects Force server-side",
    first: serverSide,
    next: { ...serverSide, object: configMap({}, options("Force=true")) },
    action: "fail",
    planned: "notChecked",
    finding: /^warning: .*reject Force=true/,
  },
];

const kustomization: Scenarios = [
  { title: "follows kubectl", first: { ...byKubectl, object: withOld }, next: plain, ...deletesOld },
  {
    title: "cannot ignore an immutable field",
    first: { object: immutable("1") },
    next: { object: immutable("2"), spec: { ignore: [{ paths: ["/data/a"] }] } },
    action: "fail",
    finding: /^error: /,
  },
  {
    title: "recreates for an ignored immutable field",
    first: { object: immutable("1") },
    next: { object: immutable("2"), spec: { force: true, ignore: [{ paths: ["/data/a"] }] } },
    ...recreates,
  },
];

const helmRelease: Scenarios = [
  {
    title: "creates its namespace",
    next: { ...plain, spec: { install: { createNamespace: true } }, flags: ["--create-namespace"] },
    action: "create",
  },
  {
    title: "replaces by force",
    first: helm3,
    kubectl: patch({ old: "1" }),
    next: { ...plain, spec: { upgrade: { force: true } }, flags: ["--force-replace"] },
    ...deletesOld,
  },
  {
    title: "turns server-side apply on",
    first: helm3,
    kubectl: patch({ a: "2" }),
    next: { ...plain, spec: { upgrade: { serverSideApply: "enabled" } }, flags: ["--server-side=true", "--force-conflicts"] },
    action: "update",
    finding: /will undo/,
    data: base,
  },
];

export const deployerScenarios: readonly DeployerScenario[] = [
  ...argo.map((scenario) => ({ ...scenario, tool: "Application" as const })),
  ...kustomization.map((scenario) => ({ ...scenario, tool: "Kustomization" as const })),
  ...helmRelease.map((scenario) => ({ ...scenario, tool: "HelmRelease" as const })),
];
