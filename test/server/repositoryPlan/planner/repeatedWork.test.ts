/**
 * Counts of the work that a run must not repeat or do in vain. The benchmark has the times.
 *
 * @module-tag spies
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { maxBatchDocuments } from "../../../../server/applyPlan/openFiles/documentCache.ts";
import * as checks from "../../../../server/checks/resolutions/checkSnapshot.ts";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import * as unitTree from "../../../../server/repositoryPlan/selection/unitTree.ts";
import * as globs from "../../../../shared/manifest/glob.ts";
import * as kubectlValues from "../../../../shared/manifest/kubectlValues.ts";
import * as parsing from "../../../../shared/manifest/parseDocument.ts";
import { configMap, deployerObject, openCatalog } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithKubectl } from "../../../support/kubectl.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { overlayFiles } from "../../../support/workspace.ts";

afterEach(() => vi.restoreAllMocks());

/** A PATH with a shell script as this program, and the count of its runs. */
function createCountedProgram(name: string, script: string): { readonly PATH: string; countRuns(): number } {
  const { root, write } = folderWith();
  const log = write("runs", "");
  write(name, `#!/bin/sh\n[ "$1" = version ] || echo >>${log}\n${script}\n`, 0o755);
  return { PATH: root, countRuns: () => readFileSync(log, "utf8").length };
}

function createFiles(count: number, print: (name: string) => string): Record<string, string> {
  return Object.fromEntries(
    Array.from({ length: count }, (_, index) => [`app/item${index}.yaml`, print(`item${index}`)]),
  );
}

test("a finding at an object's kind needs no second run of kustomize", async () => {
  const { cluster } = createFakeCluster();
  const client: Cluster = {
    ...cluster,
    async get(target, key, signal) {
      const answer = await cluster.get(target, key, signal);
      return key.kind === "Gadget" && "source" in answer
        ? { state: "noSuchKind", source: answer.source, message: "unknown" }
        : answer;
    },
  };
  const { root } = folderWith({
    "app/kustomization.yaml": "resources: [gadget.yaml]\nnameSuffix: -a\nsortOptions: {order: fifo}\n",
    "app/gadget.yaml": "apiVersion: shop.example.org/v1\nmetadata: {name: gadget, namespace: shop}\nkind: Gadget\n",
  });
  const { PATH, countRuns } = createCountedProgram("kubectl", `exec ${path.join(pathWithKubectl(), "kubectl")}`);
  const { stdout } = await cli("check -k app -o json", { cwd: root, client, variables: { PATH } });
  const { findings }: JsonReport = JSON.parse(stdout);
  expect(findings).toMatchObject([
    { code: "unknown-kind", file: path.join("app", "gadget.yaml"), range: { start: { line: 3 } } },
  ]);
  expect(countRuns()).toBe(1);
});

const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  source: {repoURL: "https://git.example.org/ops/platform.git", path: web}
  destination: {namespace: shop}
`;
const chartOfApplications = {
  "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
  "apps/templates/web.yaml": application,
};
const printApplicationScript = 'echo ---; echo "# Source: apps/templates/web.yaml"; /bin/cat chart/templates/web.yaml';

test("a chart that does not apply itself is not traced", async () => {
  const { PATH, countRuns } = createCountedProgram("helm", printApplicationScript);
  await openCatalog({ ...chartOfApplications, "web/settings.yaml": configMap("settings") }, { env: { PATH } });
  expect(countRuns()).toBe(1);
});

test("the files of a namespace are analyzed once, after its policies have arrived", async () => {
  const printDeployment = (name: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: shop}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers: [{name: main, image: "main:1"}]
`;
  const checkSnapshot = vi.spyOn(checks, "checkSnapshot");
  const { root } = folderWith(createFiles(10, printDeployment));
  expect((await cli("check -f app", { cwd: root, client: createFakeCluster().cluster })).stdout).toContain(
    "10 to create",
  );
  // The first file is also analyzed to learn that it starts pods.
  expect(checkSnapshot.mock.calls.length).toBeLessThanOrEqual(11);
});

test("a run with more files than stay parsed analyzes each at its first parse", { timeout: 60_000 }, async () => {
  const count = maxBatchDocuments + 1;
  const printAccount = (name: string): string =>
    `apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: ${name}, namespace: shop}\n`;
  const { root } = folderWith({ ...overlayFiles, ...createFiles(count, printAccount) });
  const parseDocument = vi.spyOn(parsing, "parseDocument");
  expect((await cli("check -f app --live live", { cwd: root })).stdout).toContain(`${count} not checked`);
  expect(parseDocument.mock.calls.filter(([text]) => text.includes("name: item7,"))).toHaveLength(1);
});

test("such a run relates its objects without a second parse, and still locates a broken reference", {
  timeout: 60_000,
}, async () => {
  const printPod = (name: string, key = "mode"): string => `apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: shop}
spec:
  containers:
    - name: main
      image: main:1
      env:
        - name: MODE
          valueFrom:
            configMapKeyRef: {name: settings, key: ${key}}
`;
  const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: shop}\ndata: {mode: fast}\n";
  const pods = { ...createFiles(maxBatchDocuments, printPod), "app/added.yaml": printPod("added", "speed") };
  const { root } = folderWith({ ...overlayFiles, ...pods, "app/settings.yaml": settings });
  const parseDocument = vi.spyOn(parsing, "parseDocument");
  await cli("check -f app --live live", { cwd: root });
  expect(parseDocument.mock.calls.filter(([text]) => text.includes("name: item7,"))).toHaveLength(1);
  const { findings }: JsonReport = JSON.parse(
    (await cli("check -f app -o json", { cwd: root, client: createFakeCluster().cluster })).stdout,
  );
  expect(findings).toMatchObject([
    { code: "broken-reference", file: path.join("app", "added.yaml"), range: { start: { line: 11 } } },
  ]);
});

test("base and head share the parse of a kustomization that the change does not reach", async () => {
  const kustomization = "resources: [unreached-settings.yaml]\n";
  const { root, write } = repositoryWith({
    "other/kustomization.yaml": kustomization,
    "other/unreached-settings.yaml": configMap("other"),
    "app/settings.yaml": configMap("settings"),
  });
  write("app/settings.yaml", configMap("settings", "{mode: fast}"));
  const readDocuments = vi.spyOn(kubectlValues, "readDocumentsAsKubectl");
  const { stderr } = await cli("check -R -f . --changed-since HEAD", {
    cwd: root,
    client: createFakeCluster().cluster,
  });
  expect(stderr).toContain("affect 1 file");
  expect(readDocuments.mock.calls.filter(([text]) => text === kustomization)).toHaveLength(1);
});

test("base and head share the runs of Helm that discover the units of an unchanged chart", async () => {
  const { PATH, countRuns } = createCountedProgram("helm", printApplicationScript);
  const { root, write } = repositoryWith({ ...chartOfApplications, "web/settings.yaml": configMap("settings") });
  write("Makefile", "all:\n");
  const variables = { PATH: [PATH, process.env.PATH].join(path.delimiter) };
  const { stderr } = await cli("check -R -f web --changed-since HEAD", {
    cwd: root,
    client: createFakeCluster().cluster,
    variables,
  });
  expect(stderr).toContain("affect nothing");
  expect(countRuns()).toBe(1);
});

test("the globs of saved objects are not parsed again for each file", async () => {
  const { root } = folderWith({ ...overlayFiles, ...createFiles(50, (name) => configMap(name)) });
  const parseGlob = vi.spyOn(globs, "parseGlob");
  expect((await cli("check -f app --live live", { cwd: root })).stdout).toContain("50 not checked");
  expect(parseGlob.mock.calls.length).toBeLessThan(25);
});

test("the units below a root that applies itself are built only if the change reaches them", async () => {
  const source = (folder: string): string =>
    `source: {repoURL: "https://git.example.org/ops/platform.git", path: ${folder}}`;
  const printApplication = (name: string): string =>
    deployerObject("Application", name, source(name), "destination: {namespace: shop}");
  const { root, write } = repositoryWith({
    "apps/Chart.yaml": chartOfApplications["apps/Chart.yaml"],
    "apps/templates/web.yaml": ["apps", "web", "api"].map(printApplication).join(""),
    "web/settings.yaml": configMap("web"),
    "api/settings.yaml": configMap("api"),
  });
  write("web/settings.yaml", configMap("web", "{mode: fast}"));
  const variables = {
    PATH: [createCountedProgram("helm", printApplicationScript).PATH, process.env.PATH].join(path.delimiter),
  };
  const buildUnit = vi.spyOn(unitTree, "buildUnit");
  const { stderr } = await cli("check -R -f . --changed-since HEAD", {
    cwd: root,
    client: createFakeCluster().cluster,
    variables,
  });
  expect(stderr).toContain("affect 1 Application");
  expect(new Set(buildUnit.mock.calls.map(([, { unit }]) => unit.name))).toEqual(new Set(["apps", "web"]));
});
