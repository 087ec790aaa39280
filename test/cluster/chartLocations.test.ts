/** Where the editor shows the findings of a fetched chart that is really installed. */

import { readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, inject, onTestFinished, test } from "vitest";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { folderWith } from "../support/folder.ts";
import { editsOf, listMenu } from "../support/menu.ts";
import { createLoopbackResolver, createSourceEnvironment, startChartRepository } from "../support/remoteSources.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const namespace = "chart-locations";
const run = (program: "kubectl" | "helm4", line: string): Promise<string> =>
  programsIn(cluster.folder, cluster, inject("deployers")).must(program, [...line.split(" "), "-n", namespace]);

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicaCount }}
  minReadySeconds: {{ .Values.ready }}
  selector:
    matchLabels:
      tier: {{ .Values.tier }}
  template:
    metadata:
      labels:
        tier: {{ .Values.tier }}
    spec:
      containers: [{name: app, image: example.test/app}]
`;
const configMap = `apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
`;
let url = "";

/** Version 2 changes the selector and drops the ConfigMap. */
beforeAll(async () => {
  await run("kubectl", `create namespace ${namespace}`);
  const repository = await startChartRepository();
  const chart = (tier: string) => ({
    "values.yaml": `replicaCount: 1\nready: 1\ntier: ${tier}\n`,
    "templates/web.yaml": deployment,
  });
  repository.publish("web", "1.0.0", { ...chart("a"), "templates/map.yaml": configMap });
  repository.publish("web", "2.0.0", chart("b"));
  repository.publish("web-cache", "1.0.0", { "values.yaml": "{}\n" });
  url = repository.url;
});

const install = (release: string): Promise<string> => run("helm4", `install ${release} ${url}/web-1.0.0.tgz`);

function startEditor(tree: Readonly<Record<string, string>>, apply = {}) {
  const { root } = folderWith(tree);
  const env = {
    ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
  };
  const session = openSession({
    settings: readSettings({ apply, cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, namespace } }),
    disk: { roots: [root], liveGlobs: [] },
    catalog: { env, sources: createLoopbackResolver(env) },
    cluster: async () => createCluster(),
    ...{ trusted: true, readsReleases: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  async function getFindings(name: string) {
    await session.getDiagnostics(name);
    await session.waitForLiveReads(name);
    return (await session.getDiagnostics(name)).filter(
      ({ severity }) => severity === "error" || severity === "warning",
    );
  }
  return {
    session,
    getFindings,
    open: (name: string) =>
      session.open({
        uri: name,
        path: path.join(root, name),
        text: readFileSync(path.join(root, name), "utf8"),
        version: 1,
      }),
    /** Each finding as its code and the line that it stands at. */
    listLines: async (name: string, text = tree[name] ?? "") =>
      (await getFindings(name))
        .map(
          ({ code, range }) =>
            `${code} at ${text.split("\n")[text.slice(0, range.start).split("\n").length - 1]?.trim()}`,
        )
        .sort(),
  };
}

const declareRelease = (name: string, version: string, more = ""): string => `apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: ${namespace}}
spec: {url: "${url}"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  chart:
    spec:
      chart: web
      version: ${version}
      sourceRef: {kind: HelmRepository, name: charts}
${more}`;
/** Helm stands in for the controller. */
const asHelm = { manager: "helm", with: "server-side", force: "off" };

test.each([
  ["plain", "example"],
  ["substituted", "$" + "{DOMAIN}"],
])(
  "a %s values file of a generated ConfigMap has findings, hovers and fixes at its values",
  async (release, host) => {
    await install(release);
    await run("kubectl", `scale deployment/${release} --replicas=5`);
    const name = "app/values.yaml";
    const text = `host: ${host}\nready: 1\nreplicaCount: 2\n`;
    const { session, open, listLines } = startEditor(
      {
        "sync.yaml": `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: app, namespace: ${namespace}}
spec:
  path: ./app
  targetNamespace: ${namespace}
  sourceRef: {kind: GitRepository, name: flux-system}
  postBuild: {substitute: {DOMAIN: a-much-longer-name.example.test}}
`,
        "app/kustomization.yaml":
          "resources: [release.yaml]\nconfigMapGenerator: [{name: given, files: [values.yaml], options: {disableNameSuffixHash: true}}]\n",
        "app/release.yaml": declareRelease(release, "1.0.0", "  valuesFrom: [{kind: ConfigMap, name: given}]\n"),
        [name]: text,
      },
      asHelm,
    );
    open(name);
    expect(await listLines(name)).toEqual(["apply-conflict at replicaCount: 2"]);
    const start = text.indexOf("replicaCount");
    expect((await session.hoverAt(name, start))?.markdown).toContain("by scaling");
    expect((await session.hoverAt(name, text.indexOf("ready")))?.range).toEqual({
      start: text.indexOf("ready"),
      end: text.indexOf(": 1"),
    });
    const fix = (await listMenu(session, name, { start, end: start })).find(({ id }) => id === "take-theirs");
    const fixed = applyEdits(text, editsOf(fix));
    expect(fixed).toBe(text.replace("Count: 2", "Count: 5"));
    session.change(name, fixed, 2);
    expect(await listLines(name, fixed)).toEqual([]);
  },
  120_000,
);

test("a new version in .field-ownership.yaml is reported there, or else in the values file", async () => {
  await install("lone");
  const config = ".field-ownership.yaml";
  const text = `paths:\n- path: given.yaml\n  release: lone\n  namespace: ${namespace}\n  chart: ${url}/web\n  version: 2.0.0\n`;
  const { session, open, listLines, getFindings } = startEditor({
    [config]: text,
    "given.yaml": "# Production\nready: 1\n",
  });
  const at = (line: string): readonly string[] => [`immutable-field at ${line}`, `removes-object at ${line}`];

  open(config);
  expect(await listLines(config)).toEqual(at("version: 2.0.0"));
  open("given.yaml");
  expect([await listLines("given.yaml"), await listLines(config)]).toEqual([[], at("version: 2.0.0")]);
  expect((await session.hoverAt(config, text.indexOf("version")))?.markdown).toContain("Apply will fail");

  const edited = `# Releases\n${text}`;
  session.change(config, edited, 2);
  expect(await listLines(config, edited)).toEqual(at("version: 2.0.0"));

  session.close(config);
  expect(await listLines("given.yaml")).toEqual(at("ready: 1"));
  const note = { uri: expect.stringContaining(config), range: { start: text.indexOf("version") } };
  expect((await getFindings("given.yaml")).map(({ related }) => related[0])).toMatchObject([note, note]);
}, 120_000);

test("a deletion stands at the version of a HelmRelease below another document", async () => {
  await install("flux");
  const text = declareRelease("flux", "2.0.0", "  values: {tier: a}\n");
  const { session, open, listLines } = startEditor({ "app.yaml": text }, asHelm);
  open("app.yaml");
  expect((await listLines("app.yaml")).filter((line) => line.startsWith("removes"))).toEqual([
    "removes-object at version: 2.0.0",
  ]);
  expect((await session.hoverAt("app.yaml", text.indexOf("2.0.0")))?.markdown).toContain("Flux deletes it");
}, 120_000);

test("a deletion stands at the dependency of an umbrella chart", async () => {
  await install("umbrella");
  const dependency = (name: string, version: string): string =>
    `- name: ${name}\n  version: ${version}\n  repository: ${url}\n`;
  const { open, listLines } = startEditor({
    ".field-ownership.yaml": `paths:\n- {path: shop/**, release: umbrella, namespace: ${namespace}}\n`,
    "shop/Chart.yaml": `apiVersion: v2\nname: shop\nversion: 0.1.0\ndependencies:\n${dependency("web-cache", "1.0.0")}${dependency("web", "2.0.0")}`,
    "shop/values.yaml": "web: {tier: a}\n",
  });
  open("shop/Chart.yaml");
  expect(await listLines("shop/Chart.yaml")).toEqual(["removes-object at version: 2.0.0"]);
}, 120_000);
