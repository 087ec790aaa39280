/**
 * Counts the child processes of a check of a whole Flux repository, which decide much of its time.
 *
 * @module-tag kubectl
 */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { repositoryWith } from "../../../support/repository.ts";

const clusterNames = ["main", "test"];
const namespaces = ["media", "shop", "tools"];
const applications = ["api", "cache", "queue", "web"];
const sourceRef = "sourceRef: {kind: GitRepository, name: flux-system}";

const namespaceComponent = {
  "components/namespace/kustomization.yaml": `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [namespace.yaml]
`,
  "components/namespace/namespace.yaml": `apiVersion: v1
kind: Namespace
metadata:
  name: renamed
  labels:
    team: platform
`,
};

/** Its replacement makes each root need kustomize. */
const printNamespaceFolder = (namespace: string): string => `namespace: ${namespace}
components: [../../../components/namespace]
resources: [${applications.map((name) => `${name}.yaml`).join(", ")}]
replacements:
  - source: {kind: Namespace, fieldPath: metadata.name}
    targets:
      - {select: {kind: Kustomization}, fieldPaths: [spec.targetNamespace], options: {create: true}}
`;

/** A root for each cluster, with a Kustomization for each application in each namespace. */
function createFiles(applicationFields: (name: string) => string): Record<string, string> {
  const files: Record<string, string> = { ...namespaceComponent };
  for (const cluster of clusterNames) {
    const spec = [`path: ./apps/${cluster}`, "prune: true", sourceRef];
    files[`clusters/${cluster}/apps.yaml`] = deployerObject("Kustomization", `root-${cluster}`, ...spec);
    files[`apps/${cluster}/kustomization.yaml`] = `resources: [${namespaces.join(", ")}, probe.yaml]\n`;
    files[`apps/${cluster}/probe.yaml`] = configMap(`${cluster}, namespace: media`);
    for (const namespace of namespaces) {
      const folder = `apps/${cluster}/${namespace}`;
      files[`${folder}/kustomization.yaml`] = printNamespaceFolder(namespace);
      for (const application of applications) {
        const name = `${cluster}-${namespace}-${application}`;
        files[`${folder}/${application}.yaml`] = deployerObject(
          "Kustomization",
          name,
          `path: ./base/${name}`,
          sourceRef,
        );
        files[`base/${name}/kustomization.yaml`] = `resources: [settings.yaml]\n${applicationFields(name)}`;
        files[`base/${name}/settings.yaml`] = configMap(name);
      }
    }
  }
  return files;
}

/**
 * A cluster without Flux that has only the namespace `shop`, with these labels set by hand. A root then fails and needs
 * one of its own Namespaces, so it is planned twice.
 */
function createCluster(labels: Readonly<Record<string, string>>): Cluster {
  const { cluster } = createFakeCluster({ media: "missing", tools: "missing" });
  const ownedLabels = Object.fromEntries(Object.keys(labels).map((name) => [`f:${name}`, {}]));
  const entry = {
    manager: "kubectl-edit",
    operation: "Update",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:metadata": { "f:labels": ownedLabels } },
  };
  const metadata = { name: "shop", labels, managedFields: [entry] };
  const object = fromPlainJson({ apiVersion: "v1", kind: "Namespace", metadata, status: { phase: "Active" } });
  return {
    ...cluster,
    async get(target, key, signal) {
      const answer = await cluster.get(target, key, signal);
      if (key.kind === "Kustomization" && "source" in answer)
        return { state: "noSuchKind", source: answer.source, message: "unknown" };
      return answer.state === "live" && key.name === "shop" ? { ...answer, object } : answer;
    },
  };
}

interface CountedCheck {
  readonly report: JsonReport;
  readonly kustomizeRuns: number;
  /** The subcommands of all other processes, which are Git's. */
  readonly otherRuns: readonly string[];
}

async function checkRepository(files: Readonly<Record<string, string>>, client: Cluster): Promise<CountedCheck> {
  const { root, write, commit } = repositoryWith();
  for (const [name, text] of Object.entries(files)) write(name, text);
  commit();
  const children: ChildProcess[] = [];
  const record = (message: unknown): void => void children.push((message as { process: ChildProcess }).process);
  subscribe("child_process", record);
  const variables = { PATH: process.env.PATH ?? "" };
  const { stdout } = await cli("check -R -f . -o json", { cwd: root, client, variables }).finally(() =>
    unsubscribe("child_process", record),
  );
  const others = children.filter(({ spawnargs }) => !spawnargs.includes("kustomize"));
  return {
    report: JSON.parse(stdout),
    kustomizeRuns: children.length - others.length,
    otherRuns: others.flatMap(({ spawnargs }) => spawnargs.slice(1).find((word) => /^[a-z][a-z-]*$/.test(word)) ?? ""),
  };
}

test("a root with a contested field reuses the builds and the history of its first plan", async () => {
  const files = createFiles(() => "");
  const { report, kustomizeRuns, otherRuns } = await checkRepository(files, createCluster({ team: "sales" }));
  expect(report.findings.flatMap(({ resolutions = [] }) => resolutions)).toHaveLength(6);
  // Each root is built plain and traced: as it is, and for three trials. Only the trial that fails is built again for
  // the second plan, since an error is not shared.
  expect(kustomizeRuns).toBeLessThanOrEqual(20);
  // The branches are listed once for all units, and each root's commits at most once for both its plans.
  expect(otherRuns.filter((name) => name === "for-each-ref")).toHaveLength(1);
  expect(otherRuns.filter((name) => name === "rev-list").length).toBeLessThanOrEqual(2);
  // The search for renamed and deleted files takes three runs, which all units share.
  expect(otherRuns.filter((name) => name === "diff-index")).toHaveLength(1);
  expect(otherRuns.length).toBeLessThanOrEqual(12);
});

test("the few applications that need kustomize share its runs", async () => {
  const files = createFiles((name) =>
    name.endsWith("-web") ? "configMapGenerator: [{name: web, literals: [mode=fast]}]\n" : "",
  );
  const { report, kustomizeRuns, otherRuns } = await checkRepository(files, createCluster({ team: "platform" }));
  expect(report.summary).toMatchObject({ objects: 64 });
  // The roots take four runs. The six applications take one, or a few if they arrive far apart.
  expect(kustomizeRuns).toBeLessThanOrEqual(7);
  expect(otherRuns).toEqual(["ls-files"]);
});
