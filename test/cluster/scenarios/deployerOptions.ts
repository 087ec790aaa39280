/** Options of Flux that change what an apply does. */
import type { PlanAction } from "../../../server/model/plan.ts";
import type { ClusterObject } from "../connect.ts";

export interface Revision {
  readonly object: ClusterObject;
  /** The flags of Helm that stand for the HelmRelease's `spec`. */
  readonly flags?: readonly string[];
  /** Of the Kustomization or HelmRelease. */
  readonly spec?: object;
  /** It is applied by this kubectl command instead of the deployer. */
  readonly kubectl?: readonly string[];
}

export interface DeployerScenario {
  readonly tool: "Kustomization" | "HelmRelease";
  readonly title: string;
  /** Without it, the namespace does not exist either. */
  readonly first?: Revision;
  /** A manual edit between the two revisions. */
  readonly kubectl?: readonly string[];
  readonly next: Revision;
  readonly action: PlanAction;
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
const immutable = (a: string): ClusterObject => configMap({ a }, { immutable: true });
const patch = (data: object): readonly string[] => ["patch", "configmap", "web", "-p", JSON.stringify({ data })];

const plain = { object: configMap() };
const withOld = configMap({ old: "1" });
const byKubectl = { ...plain, kubectl: ["apply", "--server-side"] };
const deletesOld = { action: "update", finding: /will delete data.old/, data: base } as const;
const recreates = { action: "replace", finding: /^information: .*create it again/ } as const;
const helm3 = { ...plain, flags: ["--server-side=false"] };

type Scenarios = readonly Omit<DeployerScenario, "tool">[];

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
  ...kustomization.map((scenario) => ({ ...scenario, tool: "Kustomization" as const })),
  ...helmRelease.map((scenario) => ({ ...scenario, tool: "HelmRelease" as const })),
];
