/**
 * A field that a remote chart's template sets: what its version line shows, and that the advice works with the real
 * Helm and kustomize.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, inject, onTestFinished, test } from "vitest";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { folderWith } from "../support/folder.ts";
import { createLoopbackResolver, createSourceEnvironment, startChartRepository } from "../support/remoteSources.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const namespace = "hard-coded";
const timeout = 120_000;
const programs = (root: string) => programsIn(root, cluster, inject("deployers"));
const kubectl = (line: string): Promise<string> =>
  programs(cluster.folder).must("kubectl", [...line.split(" "), "-n", namespace]);
const editMode = (name: string, manager = "kubectl-edit"): Promise<string> =>
  kubectl(`patch configmap/${name} -p {"data":{"mode":"other"}} --field-manager=${manager}`);
const readMode = (name: string): Promise<string> => kubectl(`get configmap/${name} -o jsonpath={.data.mode}`);

beforeAll(() => kubectl(`create namespace ${namespace}`).then(() => undefined));

const template =
  "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\ndata:\n  size: {{ .Values.size }}\n  mode: fixed\n";
const chart = {
  "Chart.yaml": "apiVersion: v2\nname: cache\nversion: 1.0.0\n",
  "values.yaml": "size: small\n",
  "templates/a.yaml": template,
};
const formatPatches = (operation: object): string =>
  JSON.stringify([{ target: { kind: "ConfigMap" }, patch: JSON.stringify([operation]) }]);
const keepingPatches = formatPatches({ op: "replace", path: "/data/mode", value: "other" });

async function publishChart(): Promise<string> {
  const repository = await startChartRepository();
  onTestFinished(() => repository.close());
  repository.publish("cache", "1.0.0", chart);
  return repository.url;
}

/** Returns what the editor shows in a file, with the hover at the chart's version. */
async function inspect(root: string, name: string, apply = {}) {
  const env = {
    ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
  };
  const session = openSession({
    settings: readSettings({ apply, cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, namespace } }),
    disk: { roots: [root], liveGlobs: [] },
    catalog: { env, sources: createLoopbackResolver(env) },
    cluster: async () => createCluster(),
    ...{ trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  const file = path.join(root, name);
  const text = readFileSync(file, "utf8");
  session.open({ uri: file, path: file, text, version: 1 });
  session.setVisible([file]);
  await session.getDiagnostics(file);
  await session.waitForLiveReads(file);
  const findings = (await session.getDiagnostics(file)).filter(
    ({ managers, severity }) => managers.length > 0 && severity !== "hint",
  );
  return {
    messages: findings.map(({ message }) => message),
    related: findings.flatMap(({ related }) => related.map(({ message }) => message)),
    hover: (await session.hoverAt(file, text.indexOf("1.0.0")))?.markdown,
    notes: (await session.ownersIn(file, { start: 0, end: text.length })).flatMap(({ note }) => note ?? []),
    lenses: (await session.getLenses(file)).map(({ title }) => title),
  };
}

test("a dependency is forced, or changed in a local copy", { timeout }, async () => {
  const url = await publishChart();
  const formatParent = (repository: string): string =>
    `apiVersion: v2\nname: store\nversion: 2.0.0\ndependencies:\n- name: cache\n  repository: ${repository}\n  version: 1.0.0\n`;
  const { root, write } = folderWith({
    "store/Chart.yaml": formatParent(url),
    ".field-ownership.yaml": `paths:\n- {path: store/**, release: store, namespace: ${namespace}}\n`,
  });
  const helm = (line: string): Promise<string> => programs(root).must("helm4", [...line.split(" "), "-n", namespace]);
  await helm("dependency update store");
  await helm("install store store");
  await editMode("store");
  expect(await inspect(root, "store/Chart.yaml")).toMatchObject({
    messages: [
      "Upgrade will fail: kubectl edit changed data.mode of ConfigMap store to other. To keep it, set it with the post-renderer that resolve writes. To undo that edit, apply once with --server-side=true --force-conflicts",
    ],
    notes: [],
  });
  await expect(helm("upgrade store store --set cache.mode=other")).rejects.toThrow("conflict");
  await helm("upgrade store store --reset-values --server-side=true --force-conflicts");
  expect(await readMode("store")).toBe("fixed");

  await editMode("store");
  await helm(`pull cache --repo ${url} --untar`);
  write("cache/templates/a.yaml", template.replace("fixed", "other"));
  write("store/Chart.yaml", formatParent("file://../cache"));
  await helm("dependency update store");
  expect((await inspect(root, "store/Chart.yaml")).messages).toEqual([]);
  await helm("upgrade store store");
  expect(await readMode("store")).toBe("other");
});

test("a HelmRelease is patched in its postRenderers", { timeout }, async () => {
  const url = await publishChart();
  const formatRelease = (options = ""): string => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: sessions, namespace: ${namespace}}
spec:
  chart: {spec: {chart: cache, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  ${options}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: ${namespace}}
spec: {url: "${url}"}
`;
  const { root, write } = folderWith({ "app.yaml": formatRelease() });
  const inspectRelease = () => inspect(root, "app.yaml", { manager: "helm-controller", with: "server-side" });
  await programs(root).must("helm4", ["install", "sessions", folderWith(chart).root, "-n", namespace]);
  await editMode("sessions");
  expect(await inspectRelease()).toMatchObject({
    messages: [
      "Apply will undo kubectl edit: data.mode of ConfigMap sessions other → fixed. To keep the live value, set it with a patch in postRenderers of the HelmRelease",
    ],
    related: ["the template sets it here"],
    hover: expect.stringMatching(/^ConfigMap sessions: \*\*Apply would change/),
  });
  write("app.yaml", formatRelease(`postRenderers: [{kustomize: {patches: ${keepingPatches}}}]`));
  expect((await inspectRelease()).messages).toEqual([]);
});

test.each([
  {
    release: "search",
    manager: "kubectl-edit",
    advice:
      "To keep it, set it with a patch in the kustomization. To undo that edit, apply once with --force-conflicts",
    patches: keepingPatches,
  },
  {
    release: "queue",
    manager: "kube-controller-manager",
    advice:
      "To keep the live value, set it with a patch in the kustomization. To leave it to a Kubernetes controller, remove the field with a patch in the kustomization",
    patches: formatPatches({ op: "remove", path: "/data/mode" }),
  },
])(
  "an entry of helmCharts is patched after a write by $manager",
  { timeout },
  async ({ release, manager, advice, patches }) => {
    const kustomization = `helmCharts:\n- name: cache\n  repo: ${await publishChart()}\n  version: 1.0.0\n  releaseName: ${release}\n`;
    const { root, write } = folderWith({ "app/kustomization.yaml": kustomization });
    const build = ["kustomize", "--enable-helm", `--helm-command=${path.join(inject("deployers"), "helm3")}`, "app"];
    const apply = async (): Promise<string> =>
      kubectl(`apply --server-side -f ${write("built.txt", await programs(root).must("kubectl", build))}`);
    const inspectOverlay = () =>
      inspect(root, "app/kustomization.yaml", { manager: "kubectl", with: "server-side", force: "off" });
    await apply();
    await editMode(release, manager);
    await expect(apply()).rejects.toThrow("conflict");
    expect(await inspectOverlay()).toMatchObject({
      messages: [expect.stringContaining(`data.mode of ConfigMap ${release} to other. ${advice}`)],
      related: ["the template sets it here"],
      notes: [],
      lenses: ["Preview app: 1 apply conflict"],
    });
    write("app/kustomization.yaml", `${kustomization}patches: ${patches}\n`);
    expect((await inspectOverlay()).messages).toEqual([]);
    await apply();
    expect(await readMode(release)).toBe("other");
  },
);
