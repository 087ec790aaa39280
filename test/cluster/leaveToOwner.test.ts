/**
 * "Leave it to its owner" in each setup, with the real tools: after the first fix, applies succeed and keep what the
 * owner wrote, and the same sources install in an empty namespace. The quick fix and `fix --unowned` make the same
 * edit.
 *
 * @module-tag nightly
 */

import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, inject, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { readSettings } from "../../server/editor/lsp/editorSettings.ts";
import { openSession } from "../../server/editor/session/openSession.ts";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { listResolutions, type MenuEntry } from "../support/menu.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { checkingAddedEntries } from "./addedEntries.ts";
import { applyAsArgo } from "./repositories/deployers.ts";
import { type Programs, programsIn } from "./repositories/programs.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const programs = (root: string): Programs => programsIn(root, cluster, inject("deployers"));
const kubectl = (line: string): Promise<string> => programs(cluster.folder).must("kubectl", line.split(" "));

type Files = Readonly<Record<string, string>>;
type Deploy = (programs: Programs, namespace: string, root: string) => Promise<unknown>;

/** A field, and the controller that keeps writing it. */
interface Owner {
  readonly write: (namespace: string, round: number) => Promise<unknown>;
  readonly read: (namespace: string) => Promise<string>;
  readonly getValue: (round: number) => string;
}

const autoscaler: Owner = {
  getValue: (round) => String(5 + round),
  write: (namespace, round) =>
    kubectl(
      `patch deploy/web -n ${namespace} --subresource=scale --type=merge -p {"spec":{"replicas":${5 + round}}} --field-manager=kube-controller-manager`,
    ),
  read: (namespace) => kubectl(`get deploy/web -n ${namespace} -o jsonpath={.spec.replicas}`),
};

function createWebhookOwner(manager: string, keys: readonly string[], getValue: Owner["getValue"]): Owner {
  const resource = (namespace: string): string => `mutatingwebhookconfiguration/${namespace}`;
  const patch = (round: number): string =>
    JSON.stringify([{ op: "add", path: `/webhooks/0/${keys.join("/")}`, value: getValue(round) }]);
  return {
    getValue,
    write: (namespace, round) =>
      kubectl(`patch ${resource(namespace)} --type=json -p ${patch(round)} --field-manager=${manager}`),
    read: (namespace) => kubectl(`get ${resource(namespace)} -o jsonpath={.webhooks[0].${keys.join(".")}}`),
  };
}
const injector = createWebhookOwner("cert-manager-cainjector", ["clientConfig", "caBundle"], (round) =>
  btoa(`authority ${round}`),
);
const istio = createWebhookOwner("pilot-discovery", ["failurePolicy"], () => "Fail");

const deployment = (replicasLines: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
${replicasLines}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers: [{name: app, image: "example.test/app:1"}]
`;
// The webhook has no rules, so it is never called.
const webhook = (name: string): string => `apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: ${name}
webhooks:
  - name: web.example.test
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    clientConfig:
      caBundle: Cg==
      service: {name: web, namespace: default}
`;

const replicasLine = "  replicas: {{ .Values.replicaCount }}";
const guardedDeployment = deployment(`  {{- if not .Values.autoscaling.enabled }}\n${replicasLine}\n  {{- end }}`);
const chart = (template: string, more: Files = {}): Files => ({
  "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "web/values.yaml": "replicaCount: 2\nautoscaling:\n  enabled: false\n",
  "web/templates/web.yaml": template,
  ...more,
});
/** What the switch of a chart from `helm create` also does: it renders a further object. */
const furtherObject = {
  "web/templates/hpa.yaml":
    "{{- if .Values.autoscaling.enabled }}\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: hpa}\n{{- end }}\n",
};
const secondAutoscaler = {
  "web/templates/hpa.yaml":
    "{{- if .Values.autoscaling.enabled }}\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: hpa}\nspec: {maxReplicas: 3, scaleTargetRef: {kind: Deployment, name: web}}\n{{- end }}\n",
};
const randomSecret = {
  "web/templates/key.yaml":
    "apiVersion: v1\nkind: Secret\nmetadata: {name: key}\nstringData:\n  key: {{ randAlphaNum 9 }}\n",
};
const release = (chartPath: string, values = ""): Files => ({
  ".field-ownership.yaml": `paths:\n- {path: "${chartPath}", release: web, namespace: NAMESPACE${values && `, values: ${values}`}}\n`,
  ...(values && { [values]: "replicaCount: 3\n" }),
});
const overlays = (base: string, prod = ""): Files => ({
  "base/kustomization.yaml": "resources: [web.yaml]\n",
  "base/web.yaml": base,
  "dev/kustomization.yaml": "resources: [../base]\nnamePrefix: dev-\n",
  "prod/kustomization.yaml": `resources:\n  - ../base\n${prod}`,
});
const replicasEntry = "replicas:\n  - name: web\n    count: 3\n";
const helmRelease = (options: string): string => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: NAMESPACE}
spec:
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: flux-system}}}
${options}  values:
    replicaCount: 3
`;
const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  source: {repoURL: "https://example.test/shop", path: prod}
  destination: {namespace: NAMESPACE, server: "https://kubernetes.default.svc"}
  syncPolicy: {syncOptions: [ServerSideApply=true]}
`;
const fluxKustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec: {path: ./prod, targetNamespace: NAMESPACE, sourceRef: {kind: GitRepository, name: flux-system}}
`;

const byKubectl =
  (flags: string): Deploy =>
  ({ must }, namespace) =>
    must("kubectl", ["apply", ...flags.split(" "), "-n", namespace]);
const byHelm =
  (args: string): Deploy =>
  ({ must }, namespace) =>
    must("helm4", ["upgrade", "-i", "web", ...args.split(" "), "-n", namespace]);
const byFlux: Deploy = async ({ must }, namespace, root) => {
  const input = await must("fluxBuild", [root], {
    input: JSON.stringify({ spec: { path: "./prod", targetNamespace: namespace } }),
  });
  return must("flux", ["web", "flux-system"], { input });
};
const byArgo: Deploy = async (programs, namespace) =>
  applyAsArgo(programs, await programs.must("kubectl", ["kustomize", "prod"]), {
    name: "web",
    namespace,
    serverSide: true,
  });

/** Helm and kustomize stand in for helm-controller, which links both. */
const byHelmRelease: Deploy = async ({ must }, namespace, root) => {
  const { values, postRenderers = [] } = parse(readFileSync(`${root}/app.yaml`, "utf8")).spec;
  const output = folderWith({
    "rendered.yaml": await must("helm4", ["template", "web", "web", "-n", namespace, "-f", "-"], {
      input: stringify(values),
    }),
    "kustomization.yaml": stringify({ resources: ["rendered.yaml"], ...postRenderers[0]?.kustomize }),
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  });
  output.write("chart/templates/all.yaml", await must("kubectl", ["kustomize", output.root]));
  return must("helm4", ["upgrade", "-i", "web", `${output.root}/chart`, "-n", namespace]);
};

interface Setup {
  readonly name: string;
  /** `NAMESPACE` stands for the test's namespace. */
  readonly files: Files;
  readonly opened: string;
  readonly deploy: Deploy;
  /** The inputs of the command line. */
  readonly inputs: string;
  /** The files that the fix edits, each with a part of its new text. */
  readonly edited: Files;
  readonly owner?: Owner;
  /** Set if nothing shows that the owner fills the field. Leave then works, but is neither first nor made unasked. */
  readonly lacksEvidence?: true;
  /** A command whose output the fix must not change. */
  readonly unaffected?: readonly ["kubectl" | "helm4", string];
}

const overlay = {
  opened: "prod/kustomization.yaml",
  inputs: "-k prod",
  unaffected: ["kubectl", "kustomize dev"],
} as const;
const inHelmRelease = { opened: "app.yaml", deploy: byHelmRelease, inputs: "-f app.yaml --field-manager helm" };
const driftDetection = "  driftDetection:\n    mode: enabled\n";
const ignoreRule = "    ignore:\n    - paths:\n      - /spec/replicas\n";

const setups: readonly Setup[] = [
  {
    name: "plain",
    files: { "web.yaml": deployment("  replicas: 2") },
    ...{ opened: "web.yaml", deploy: byKubectl("-f web.yaml"), inputs: "-f web.yaml" },
    edited: { "web.yaml": "spec:\n  selector:" },
  },
  {
    name: "plain-webhook",
    files: { "web.yaml": webhook("NAMESPACE") },
    ...{ opened: "web.yaml", deploy: byKubectl("-f web.yaml"), inputs: "-f web.yaml", owner: injector },
    edited: { "web.yaml": "clientConfig:\n      service:" },
  },
  {
    name: "overlay",
    files: overlays(deployment("  replicas: 1"), replicasEntry),
    ...{ ...overlay, deploy: byKubectl("--server-side -k prod") },
    edited: { "prod/kustomization.yaml": "  - ../base\npatches:" },
  },
  {
    name: "overlay-client-side",
    files: overlays(deployment("  replicas: 1"), replicasEntry),
    ...{ ...overlay, deploy: byKubectl("-k prod") },
    edited: { "prod/kustomization.yaml": "replicas: null" },
  },
  {
    name: "overlay-webhook",
    files: overlays(webhook("NAMESPACE")),
    ...{ ...overlay, opened: "base/web.yaml", deploy: byKubectl("--server-side -k prod"), owner: istio },
    edited: { "prod/kustomization.yaml": "failurePolicy: null" },
    lacksEvidence: true,
  },
  {
    name: "chart-value",
    files: { ...chart(guardedDeployment, randomSecret), ...release("web/**") },
    ...{ opened: "web/templates/web.yaml", deploy: byHelm("web"), inputs: "--helm web --release web" },
    edited: { "web/values.yaml": "enabled: true" },
  },
  {
    name: "chart-template",
    files: { ...chart(guardedDeployment, furtherObject), ...release("web/**") },
    ...{ opened: "web/values.yaml", deploy: byHelm("web"), inputs: "--helm web --release web" },
    edited: { "web/templates/web.yaml": "spec:\n  selector:", "web/values.yaml": "autoscaling:" },
  },
  {
    name: "chart-two-files",
    files: { ...chart(deployment(replicasLine)), ...release("web/**", "prod.yaml") },
    ...{
      opened: "prod.yaml",
      deploy: byHelm("web -f prod.yaml"),
      inputs: "--helm web --release web --values prod.yaml",
    },
    edited: {
      "prod.yaml": "omitReplicas: true",
      "web/templates/web.yaml": `{{- if not $.Values.omitReplicas }}\n${replicasLine}`,
    },
    unaffected: ["helm4", "template web web"],
  },
  {
    name: "release-value",
    files: { ...chart(guardedDeployment), "app.yaml": helmRelease(driftDetection) },
    ...inHelmRelease,
    edited: { "app.yaml": ignoreRule },
  },
  {
    name: "release-post-renderer",
    files: { ...chart(guardedDeployment, furtherObject), "app.yaml": helmRelease("") },
    ...inHelmRelease,
    edited: { "app.yaml": "postRenderers:" },
  },
  {
    name: "flux",
    files: { ...overlays(deployment("  replicas: 1"), replicasEntry), "app.yaml": fluxKustomization },
    ...{ ...overlay, deploy: byFlux, inputs: "-f app.yaml" },
    edited: { "prod/kustomization.yaml": "replicas: null" },
  },
  {
    name: "argo",
    files: { ...overlays(deployment("  replicas: 1"), replicasEntry), "app.yaml": application },
    ...{ ...overlay, deploy: byArgo, inputs: "-f app.yaml" },
    edited: { "prod/kustomization.yaml": "replicas: null" },
  },
];

const createEnvironment = (): NodeJS.ProcessEnv => ({
  ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
  KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath,
});
const withNamespace = (files: Files, namespace: string): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [name, text.replaceAll("NAMESPACE", namespace)]));
const readFiles = (root: string, files: Files): Files =>
  Object.fromEntries(Object.keys(files).map((name) => [name, readFileSync(path.join(root, name), "utf8")]));
const runCommand = (line: string, root: string, namespace: string) =>
  cli(`${line} -n ${namespace} --kubeconfig ${cluster.kubeconfig}`, {
    cwd: root,
    client: createCluster(),
    variables: createEnvironment() as Files,
  });

/** Opens a file, and lists the resolutions of its contested field. */
async function listMenuOf(root: string, name: string, namespace: string, apply = {}): Promise<readonly MenuEntry[]> {
  const session = openSession({
    settings: readSettings({ apply, cluster: { connect: "auto", kubeconfig: cluster.kubeconfig, namespace } }),
    disk: { roots: [root], liveGlobs: [] },
    catalog: { env: createEnvironment() },
    cluster: async () => createCluster(),
    ...{ trusted: true, readsReleases: true, now: Date.now, debounceMs: 0, diskTimeoutMs: 60_000 },
  });
  onTestFinished(() => session.dispose());
  const file = path.join(root, name);
  session.open({ uri: file, path: file, text: readFileSync(file, "utf8"), version: 1 });
  session.setVisible([file]);
  await session.getDiagnostics(file);
  await session.waitForLiveReads(file);
  const finding = (await session.getDiagnostics(file)).find(
    ({ code }) => code === "apply-conflict" || code === "takes-over",
  );
  return listResolutions(session, file, finding ?? expect.unreachable());
}

function writeFix({ files }: MenuEntry): void {
  for (const file of files) writeFileSync(file.path, applyEdits(readFileSync(file.path, "utf8"), file.edits));
}

test.each(setups)(
  "$name",
  { timeout: 180_000 },
  async ({ name, opened, deploy, inputs, edited, owner = autoscaler, unaffected, ...setup }) => {
    const namespace = `leave-${name}`;
    const emptyNamespace = `leave-${name}-new`;
    await Promise.all([namespace, emptyNamespace].map((created) => kubectl(`create namespace ${created}`)));
    const files = withNamespace(setup.files, namespace);
    const { root } = folderWith(files);
    const renderUnaffected = async (): Promise<unknown> =>
      unaffected && programs(root).must(unaffected[0], unaffected[1].split(" "));
    const unaffectedBefore = await renderUnaffected();
    await deploy(programs(root), namespace, root);
    await owner.write(namespace, 0);

    const menu = await listMenuOf(
      root,
      opened,
      namespace,
      deploy === byHelmRelease ? { manager: "helm", with: "server-side" } : {},
    );
    const fix = menu.find(({ id }) => id === "leave") ?? expect.unreachable();
    expect(fix === menu[0]).toBe(
      fix.resolution?.isRecommended === true || menu.every(({ id }) => id !== "take-theirs"),
    );
    if (setup.lacksEvidence) expect(fix.resolution?.isRecommended).toBe(false);
    await checkingAddedEntries(root, "web", async () => writeFix(fix));
    const fixedFiles = readFiles(root, files);
    expect(
      Object.keys(files)
        .filter((file) => fixedFiles[file] !== files[file])
        .sort(),
    ).toEqual(Object.keys(edited).sort());
    for (const [file, text] of Object.entries(edited)) expect(fixedFiles[file]).toContain(text);
    expect(await renderUnaffected()).toBe(unaffectedBefore);

    const copy = folderWith(files);
    const { code, stderr } = await runCommand(`fix --unowned --write ${inputs}`, copy.root, namespace);
    // `fix` has written the files, so a command that reads them replaces the pipeline.
    const isPipeline = fix.copies?.startsWith("kubectl apply view-last-applied ");
    expect({ code, stderr, files: readFiles(copy.root, files) }).toEqual({
      code: 0,
      stderr: isPipeline
        ? expect.stringMatching(/run this: (?:kubectl kustomize \S+ \| )?kubectl apply set-last-applied -f /)
        : expect.stringContaining(fix.copies ?? ""),
      files: setup.lacksEvidence ? files : fixedFiles,
    });

    if (fix.copies !== undefined) {
      const environment = {
        PATH: `${path.dirname(cluster.kubectlPath)}${path.delimiter}${process.env.PATH}`,
        HOME: cluster.folder,
      };
      expect(await runProgram("sh", ["-c", fix.copies], { environment })).toMatchObject({ code: 0 });
    }
    for (const round of [0, 1]) {
      await owner.write(namespace, round);
      await deploy(programs(root), namespace, root);
      expect(await owner.read(namespace)).toBe(owner.getValue(round));
    }

    const fresh = folderWith(
      Object.fromEntries(
        Object.entries(fixedFiles).map(([file, text]) => [file, text.replaceAll(namespace, emptyNamespace)]),
      ),
    );
    await deploy(programs(fresh.root), emptyNamespace, fresh.root);
    expect(await owner.read(emptyNamespace)).toBe(owner === autoscaler ? "1" : owner === istio ? "Fail" : "");
  },
);

test.each([
  ["helm4", "web-server"],
  ["helm3", "pilot-discovery"],
] as const)(
  "%s: a failurePolicy that %s sets is rendered on install only",
  { timeout: 180_000 },
  async (helm, manager) => {
    const namespace = `leave-policy-${helm}`;
    await kubectl(`create namespace ${namespace}`);
    const template = webhook("{{ .Release.Namespace }}");
    const { root } = folderWith(withNamespace({ ...chart(template), ...release("web/**") }, namespace));
    const server = createWebhookOwner(manager, ["failurePolicy"], () => "Fail");
    const deploy = async (target: string): Promise<string> => {
      await programs(root).must(helm, ["upgrade", "-i", "web", "web", "-n", target, "--create-namespace"]);
      return server.read(target);
    };
    await deploy(namespace);
    await server.write(namespace, 0);
    expect((await runCommand("check --verbose --helm web --release web", root, namespace)).stdout).toContain(
      "inside {{- if .Release.IsInstall }}",
    );
    const menu = await listMenuOf(root, "web/templates/web.yaml", namespace);
    const fix = menu.find(({ id }) => id === "leave") ?? expect.unreachable();
    expect(fix.resolution?.editTexts).toEqual([expect.stringContaining("inside {{- if .Release.IsInstall }}")]);
    await checkingAddedEntries(root, "web", async () => writeFix(fix));
    expect([await deploy(namespace), await deploy(namespace), await deploy(`${namespace}-new`)]).toEqual([
      "Fail",
      "Fail",
      "Ignore",
    ]);
  },
);

/** Installs a packed chart with the values of prod.yaml, and lets the owner write. */
async function installPackedChart(namespace: string, chartFiles: Files, owner: Owner) {
  await kubectl(`create namespace ${namespace}`);
  const { root } = folderWith({ "prod.yaml": "team: books\n" });
  await programs(root).must("helm4", ["package", `${folderWith(chartFiles).root}/web`]);
  const upgrade = (flags = ""): Promise<unknown> =>
    byHelm(`web-1.0.0.tgz -f prod.yaml${flags}`)(programs(root), namespace, root);
  await upgrade();
  await owner.write(namespace, 0);
  await expect(upgrade()).rejects.toThrow("conflict");
  const run = (command: string) =>
    runCommand(`${command} --helm web-1.0.0.tgz --release web --values prod.yaml`, root, namespace);
  return { root, upgrade, run };
}

test("a packed chart gets the value that switches the field off", { timeout: 180_000 }, async () => {
  const namespace = "leave-packed";
  const template = deployment(
    `  {{- with .Values.autoscaling }}\n  {{- if not .enabled }}\n  replicas: 2\n  {{- end }}\n  {{- end }}`,
  );
  const { root, upgrade, run } = await installPackedChart(namespace, chart(template), autoscaler);
  expect((await run("check --verbose")).stdout).toContain(
    "To leave it to the HPA, set autoscaling.enabled: true in prod.yaml",
  );
  await run("fix --unowned --write");
  expect(readFileSync(`${root}/prod.yaml`, "utf8")).toBe("team: books\nautoscaling:\n  enabled: true\n");
  await autoscaler.write(namespace, 1);
  await upgrade();
  expect(await autoscaler.read(namespace)).toBe(autoscaler.getValue(1));
  await byHelm("web-1.0.0.tgz -f prod.yaml --create-namespace")(programs(root), `${namespace}-new`, root);
  expect(await autoscaler.read(`${namespace}-new`)).toBe("1");
});

test.each([
  [
    "no-value",
    chart(webhook("{{ .Release.Namespace }}")),
    injector,
    "no value of the chart is known to remove it",
    "Cg==",
  ],
  [
    "side-effect",
    chart(guardedDeployment, secondAutoscaler),
    autoscaler,
    "true removes it, but would also add HorizontalPodAutoscaler hpa",
    "2",
  ],
])(
  "fix leaves a packed chart as it is, and force resets the field: %s",
  { timeout: 180_000 },
  async (name, chartFiles, owner, reason, resetValue) => {
    const namespace = `leave-${name}`;
    const { root, upgrade, run } = await installPackedChart(namespace, chartFiles, owner);
    const flags = "--server-side=true --force-conflicts";
    expect((await run("check --verbose")).stdout).toContain(
      "remove it with a patch in web-prod-post-renderer/patches.yaml",
    );
    const [{ resolutions }] = JSON.parse((await run("check -o json")).stdout).findings;
    const force = resolutions.find(({ intent }: { intent: string }) => intent === "keep-mine");
    expect(force.recommended).toBe(false);
    expect(force.consequences.map(({ after }: { after: unknown }) => String(after))).toContain(resetValue);
    expect((await run("fix --unowned --write")).stderr).toContain(reason);
    expect(readFileSync(`${root}/prod.yaml`, "utf8")).toBe("team: books\n");
    await upgrade(` ${flags}`);
    expect(await owner.read(namespace)).toBe(resetValue);
  },
);
