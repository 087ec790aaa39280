/**
 * `fix --keep-live --write` in each setup, with the real tools: the next two applies keep what was edited by hand.
 *
 * @module-tag nightly
 */

import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { takeTheirs } from "../support/intentLabels.ts";
import { listMenu } from "../support/menu.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { repositoryIn } from "../support/repository.ts";
import { applyAsArgo } from "./repositories/deployers.ts";
import { type Programs, programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const programs = (root: string): Programs => programsIn(root, cluster, inject("deployers"));
const createEnvironment = (helm = "helm4"): Record<string, string> => ({
  ...createSourceEnvironment(path.join(inject("deployers"), helm)),
  KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
});

type Files = Readonly<Record<string, string>>;
type Deploy = (programs: Programs, namespace: string, root: string) => Promise<unknown>;

const deployment = (replicas = "2", tag = "1.9", annotations = "", env = ""): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
${annotations}spec:
  replicas: ${replicas}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: app
          image: "example.test/app:${tag}"
          env:
            - name: MODE
              value: fast
${env}`;
const overlays: Files = {
  "base/kustomization.yaml": "resources: [web.yaml]\n",
  "base/web.yaml": deployment(),
  "dev/kustomization.yaml": "resources: [../base]\nnamePrefix: dev-\n",
  "prod/kustomization.yaml": "resources:\n  - ../base\n",
};
const envFromList = "{{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{- end }}\n";
const envFromMap =
  "{{- range $name, $value := .Values.extraEnv }}\n            - {name: {{ $name }}, value: {{ quote $value }}}\n{{- end }}\n";
const chart = (env = envFromList, defaultEnv = "[]"): Files => ({
  "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "web/values.yaml": `replicaCount: 2\nimage:\n  tag: "1.9"\nannotations: {}\nenvironment: prod\nextraEnv: ${defaultEnv}\n`,
  "web/templates/web.yaml": deployment(
    "{{ .Values.replicaCount }}",
    "{{ .Values.image.tag }}",
    "  {{- with .Values.annotations }}\n  annotations: {{ toJson . }}\n  {{- end }}\n",
    env,
  ),
  "web/templates/key.yaml":
    "apiVersion: v1\nkind: Secret\nmetadata: {name: key}\nstringData:\n  key: {{ randAlphaNum 9 }}\n",
});
const values: Files = { "prod.yaml": "replicaCount: 3\npassword: planted\n" };
const source = "sourceRef: {kind: GitRepository, name: flux-system}";
const helmRelease = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: NAMESPACE}
spec:
  chart: {spec: {chart: ./web, ${source}}}
  values:
    replicaCount: 3
`;
const fluxKustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec: {path: ./prod, targetNamespace: NAMESPACE, ${source}}
`;
const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  source: {repoURL: "https://example.test/shop", path: prod}
  destination: {namespace: NAMESPACE, server: "https://kubernetes.default.svc"}
  syncPolicy: {syncOptions: [ServerSideApply=true]}
`;

const byKubectl =
  (flags: string): Deploy =>
  ({ must }, namespace) =>
    must("kubectl", ["apply", ...flags.split(" "), "-n", namespace]);
const byHelm =
  (helm: "helm3" | "helm4"): Deploy =>
  ({ must }, namespace) =>
    must(helm, ["upgrade", "-i", "web", "web", "-f", "prod.yaml", "-n", namespace]);
const byFlux: Deploy = async ({ must }, namespace, root) => {
  const input = await must("fluxBuild", [root], {
    input: JSON.stringify({ spec: { path: "./prod", targetNamespace: namespace } }),
  });
  return must("flux", ["web", "flux-system"], { input });
};
const byArgo: Deploy = async (tools, namespace) =>
  applyAsArgo(tools, await tools.must("kubectl", ["kustomize", "prod"]), { name: "web", namespace, serverSide: true });
/** Helm stands in for helm-controller, which links it. */
const byHelmRelease: Deploy = ({ must }, namespace, root) => {
  // Kubernetes reads YAML 1.1, in which a plain `on` is a boolean.
  const input = JSON.stringify(parse(readFileSync(`${root}/app.yaml`, "utf8"), { version: "1.1" }).spec.values);
  return must("helm4", ["upgrade", "-i", "web", "web", "-n", namespace, "-f", "-"], { input });
};

async function setUp(name: string, givenFiles: Files, deployWith: Deploy) {
  const namespace = `keep-${name}`;
  const files = Object.fromEntries(
    Object.entries(givenFiles).map(([file, text]) => [file, text.replaceAll("NAMESPACE", namespace)]),
  );
  const folder = repositoryIn(folderWith(files), "2020-01-01T00:00:00Z");
  const { root } = folder;
  const kubectl = (line: string): Promise<string> =>
    programs(root).must("kubectl", [...line.split(" "), "-n", namespace]);
  const deploy = (): Promise<unknown> => deployWith(programs(root), namespace, root);
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await deploy();
  const read = (file: string): string => readFileSync(path.join(root, file), "utf8");
  return {
    ...{ folder, namespace, kubectl, deploy, read },
    listEditedFiles: (): readonly string[] => Object.keys(files).filter((file) => read(file) !== files[file]),
    fix: (flags: string) =>
      cli(`fix ${flags} -n ${namespace} --kubeconfig ${cluster.kubeconfig}`, {
        cwd: root,
        client: createCluster(),
        variables: createEnvironment(name === "helm3" ? name : undefined),
      }),
  };
}

const inChart = { inputs: "--helm web --release web --values prod.yaml", edited: "prod.yaml" };
const inOverlay = { inputs: "-k prod", edited: "prod/kustomization.yaml" };
const inFile = { files: { "web.yaml": deployment() }, inputs: "-f web.yaml", edited: "web.yaml" };

test.each([
  { name: "client-side", ...inFile, deploy: byKubectl("-f web.yaml") },
  { name: "server-side", ...inFile, deploy: byKubectl("--server-side -f web.yaml") },
  { name: "overlay", ...inOverlay, files: overlays, deploy: byKubectl("--server-side -k prod") },
  {
    name: "flux",
    ...inOverlay,
    files: { ...overlays, "app.yaml": fluxKustomization },
    inputs: "-f app.yaml",
    deploy: byFlux,
  },
  {
    name: "argo",
    ...inOverlay,
    files: { ...overlays, "app.yaml": application },
    inputs: "-f app.yaml",
    deploy: byArgo,
  },
  { name: "helm3", ...inChart, files: { ...chart(envFromMap, "{}"), ...values }, deploy: byHelm("helm3") },
  { name: "helm4", ...inChart, files: { ...chart(), ...values }, deploy: byHelm("helm4") },
  {
    name: "helm-release",
    ...{
      files: { ...chart(), "app.yaml": helmRelease },
      inputs: "-f app.yaml --field-manager helm",
      edited: "app.yaml",
    },
    deploy: byHelmRelease,
  },
])("$name", async ({ name, files, inputs, edited, deploy: deployWith }) => {
  const { kubectl, deploy, fix, listEditedFiles } = await setUp(name, files, deployWith);
  await kubectl("set image deploy/web app=example.test/app:1.10");
  await kubectl("set env deploy/web DEBUG=1 TRACE=on");
  await kubectl("annotate deploy/web ticket=OPS-1");
  await kubectl("scale deploy/web --replicas=4");
  // kustomize puts a patch's variables before those of the base.
  const movesVariables = edited === inOverlay.edited;
  async function readState(): Promise<unknown> {
    const { metadata, spec } = JSON.parse(await kubectl("get deploy/web -o json"));
    const variables: { name: string }[] = spec.template.spec.containers[0].env;
    if (movesVariables) variables.sort((a, b) => a.name.localeCompare(b.name));
    return { spec, ticket: metadata.annotations.ticket };
  }
  const state = await readState();

  const preview = await fix(`${inputs} --keep-live`);
  expect(preview, preview.stderr).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\+.*1\.10/m) });
  expect(preview.stderr.match(/^keep /gm)).toHaveLength(5);
  expect(preview.stdout + preview.stderr).not.toContain("planted");
  const restart = "warning: the edit also changes the order of containers[app].env, which restarts the pods";
  expect(preview.stderr.match(/warning.*/g) ?? []).toEqual(
    movesVariables ? expect.arrayContaining([restart, expect.stringContaining("the base's value stops counting")]) : [],
  );
  expect(listEditedFiles()).toEqual([]);
  expect(await fix(`${inputs} --keep-live --write`)).toMatchObject({ code: 0, stdout: preview.stdout });
  expect(listEditedFiles()).toEqual([edited]);

  for (const _ of [1, 2]) {
    await deploy();
    expect(await readState()).toEqual(state);
  }
  await kubectl("delete deploy/web");
  await deploy();
  expect(await readState()).toEqual(state);
});

test("an uncommitted edit of the same field in an overlay is kept, unless the field is named", async () => {
  const withTag = (tag: string): string =>
    `resources: [../base]\nimages:\n- {name: example.test/app, newTag: "${tag}"}\n`;
  const files = { ...overlays, "prod/kustomization.yaml": withTag("2.0") };
  const { folder, kubectl, fix, read } = await setUp("own-edit", files, byKubectl("--server-side -k prod"));
  folder.write("prod/kustomization.yaml", withTag("3.0"));
  await kubectl("set image deploy/web app=example.test/app:2.1");
  expect(await fix("-k prod --keep-live --write")).toMatchObject({
    code: 1,
    stdout: "",
    stderr: expect.stringContaining("undo your own edit"),
  });
  expect(await fix("-k prod --keep-live image --write")).toMatchObject({ code: 0 });
  expect(read("prod/kustomization.yaml")).toBe(withTag("2.1"));
});

test("scaling to zero leaves no owner, so it is mentioned, and kept if named", async () => {
  const { kubectl, fix, deploy } = await setUp("zero", { ...chart(), ...values }, byHelm("helm4"));
  await kubectl("scale deploy/web --replicas=0");
  expect((await fix(`${inChart.inputs} --keep-live`)).stderr).toMatch(/left out replicas .*: nothing records who set/);
  expect(await fix(`${inChart.inputs} --keep-live replicas --write`)).toMatchObject({ code: 0 });
  await deploy();
  expect(await kubectl("get deploy/web -o jsonpath={.spec.replicas}")).toBe("0");
});

test("an env item that no value of your own chart takes is kept by an edit of its template", async () => {
  const { kubectl, fix, deploy } = await setUp("no-value", { ...chart(""), ...values }, byHelm("helm4"));
  await kubectl("set env deploy/web DEBUG=1");
  expect(await fix(`${inChart.inputs} --keep-live --write`)).toMatchObject({ code: 0 });
  await kubectl("set env deploy/web DEBUG-");
  await deploy();
  expect(await kubectl("get deploy/web -o jsonpath={.spec.template.spec.containers[0].env[*].value}")).toBe("fast 1");
});

test("the editor adds an env item that was set by hand to the chart's values", async () => {
  const config = {
    ".field-ownership.yaml": "paths:\n- {path: web/**, release: web, namespace: NAMESPACE, values: prod.yaml}\n",
  };
  const { folder, namespace, kubectl, read } = await setUp(
    "editor",
    { ...chart(), ...values, ...config },
    byHelm("helm4"),
  );
  await kubectl("set env deploy/web DEBUG=1");
  const session = openSession({
    settings: readSettings({ cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, namespace } }),
    disk: { roots: [folder.root], liveGlobs: [] },
    catalog: { env: createEnvironment() },
    cluster: async () => createCluster(),
    ...{ trusted: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  const file = path.join(folder.root, "web/templates/web.yaml");
  session.open({ uri: file, path: file, text: readFileSync(file, "utf8"), version: 1 });
  session.setVisible([file]);
  await session.getDiagnostics(file);
  await session.waitForLiveReads(file);
  const { range } =
    (await session.getDiagnostics(file)).find(({ code }) => code === "edited-by-hand") ?? expect.unreachable();
  const [{ title, files } = expect.unreachable()] = await listMenu(session, file, range);
  expect(title).toBe(`${takeTheirs}: add env[DEBUG] to the file`);
  for (const edited of files) writeFileSync(edited.path, applyEdits(edited.text, edited.edits));
  expect(parse(read("prod.yaml")).extraEnv).toEqual([{ name: "DEBUG", value: "1" }]);
});
