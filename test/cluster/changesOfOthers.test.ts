/**
 * Changes that are less than a field, more than one, or without an owner: each is reported, and its resolution is
 * carried out with the real kubectl. This suite has a server of its own, because it installs a stand-in for KEDA's CRD.
 *
 * @module-tag nightly
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { repositoryWith } from "../support/repository.ts";
import { printOpenDefinition } from "../support/resolve.ts";
import { runProgram } from "./runProgram.ts";
import { startServer, type TestServer } from "./server.ts";

let cluster: TestServer;
beforeAll(async () => {
  cluster = await startServer(process.env.TEST_KUBERNETES_BIN);
  const definitions = `${printOpenDefinition("keda.sh", "ScaledObject")}---\n${printOpenDefinition("example.com", "Worker")}`;
  expect(await cluster.kubectl(["apply", "-f", "-"], definitions)).toMatchObject({ code: 0 });
  expect(await cluster.kubectl(["wait", "--for=condition=established", "-f", "-"], definitions)).toMatchObject({
    code: 0,
  });
});
afterAll(() => cluster.stop());

const file = "app/web.yaml";

/** Commits and applies the objects, in a namespace of their own. */
async function deploy(namespace: string, objects: readonly object[], applyFlags: string, otherFiles = {}) {
  const text = objects.map((object) => stringify({ ...object, metadata: { name: "web", namespace } })).join("---\n");
  const repository = repositoryWith({ [file]: text, ...otherFiles });
  const { root } = repository;
  const environment = {
    PATH: [path.dirname(cluster.kubectlPath), process.env.PATH].join(path.delimiter),
    HOME: cluster.folder,
    KUBECONFIG: cluster.kubeconfig,
  };
  async function runShell(line: string, input = ""): Promise<string> {
    const { code, stdout, stderr } = await runProgram("sh", ["-ec", line], { folder: root, environment, input });
    expect(code, `${line}: ${stderr}`).toBe(0);
    return stdout;
  }
  const kubectl = (line: string, input?: string) => runShell(`kubectl -n ${namespace} ${line}`, input);
  const apply = (flags = "") => kubectl(`apply ${applyFlags} ${flags} -f app`);
  const run = (line: string) =>
    cli(`${line} -f app --kubeconfig ${cluster.kubeconfig}`, { cwd: root, client: createCluster() });
  const read = (name = file): string => readFileSync(path.join(root, name), "utf8");
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await apply();
  return {
    ...{ apply, kubectl, run, runShell, read },
    runJson: async (line: string) => {
      const { stdout, stderr } = await run(`${line} -o json`);
      expect(stdout, stderr).not.toBe("");
      return JSON.parse(stdout);
    },
    get: async (kind: string) => JSON.parse(await kubectl(`get ${kind} web -o json`)),
    patch: (kind: string, type: string, patch: object, flags = "") =>
      kubectl(`patch ${kind} web --type=${type} ${flags} -p '${JSON.stringify(patch)}'`),
    edit: (from: string | RegExp, to: string) => repository.write(file, read().replace(from, to)),
    commit: repository.commit,
  };
}

const createDeployment = (container: object, podSpec = {}, spec = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  spec: {
    ...spec,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: { containers: [{ name: "app", image: "app:1", ...container }], ...podSpec },
    },
  },
});
const inPod = (podSpec: object) => ({ spec: { template: { spec: podSpec } } });
const inContainer = (container: object) => inPod({ containers: [{ name: "app", ...container }] });
const toResources = (request: string, limit: string) => ({
  resources: { requests: { memory: request }, limits: { memory: limit } },
});
const data = { name: "data", emptyDir: {} };
const logs = { name: "logs", emptyDir: {} };
const sidecar = { name: "shipper", image: "shipper:1", volumeMounts: [{ name: "logs", mountPath: "/logs" }] };

test.each([
  {
    name: "request-with-limit",
    object: createDeployment(toResources("64Mi", "128Mi")),
    patch: inContainer(toResources("256Mi", "512Mi")),
  },
  {
    name: "value-from",
    object: createDeployment({ env: [{ name: "REGION", value: "north" }] }),
    patch: inContainer({
      env: [{ name: "REGION", value: null, valueFrom: { configMapKeyRef: { name: "site", key: "region" } } }],
    }),
  },
  {
    name: "probe-type",
    object: createDeployment({ readinessProbe: { httpGet: { port: 80 } } }),
    patch: inContainer({ readinessProbe: { httpGet: null, tcpSocket: { port: 80 } } }),
  },
  {
    name: "volume-type",
    object: createDeployment({}, { volumes: [data] }),
    patch: inPod({ volumes: [{ name: "data", emptyDir: null, configMap: { name: "site" } }] }),
  },
  {
    name: "sidecar",
    object: createDeployment({}, { volumes: [data] }),
    patch: inPod({ containers: [{ name: "app", volumeMounts: sidecar.volumeMounts }, sidecar], volumes: [logs] }),
  },
  {
    name: "sidecar-in-atomic-lists",
    object: { apiVersion: "example.com/v1", kind: "Worker", spec: { containers: [{ name: "app" }], volumes: [data] } },
    patch: { spec: { containers: [{ name: "app" }, sidecar], volumes: [data, logs] } },
  },
])("one choice takes a whole change: $name", async ({ name, object, patch: change }) => {
  const { apply, get, patch, runJson } = await deploy(name, [object], "--server-side");
  await patch(object.kind, object.kind === "Worker" ? "merge" : "strategic", change);
  const { spec } = await get(object.kind);
  const { fields } = await runJson("resolve --server-side");
  const first = fields.find(({ path }: { path: string }) => !path.includes("limits"));
  const result = await runJson(`resolve --server-side --choose ${first.path}=take-theirs --write`);
  expect(result).toMatchObject({ resolved: true, open: 0 });
  await apply();
  expect((await get(object.kind)).spec).toEqual(spec);
  expect((await runJson("check --server-side")).findings).toEqual([]);
});

test("an edit of a list that ends in an empty map is predicted to conflict", async () => {
  const worker = { apiVersion: "example.com/v1", kind: "Worker", spec: { volumes: [data] } };
  const { patch, runJson } = await deploy("later-edit", [worker], "--server-side");
  await patch("Worker", "merge", { spec: { volumes: [data, logs] } }, "--field-manager=log-operator");
  const [{ resolutions }] = (await runJson("resolve --server-side")).fields;
  expect(resolutions).toContainEqual(expect.objectContaining({ intent: "take-theirs", laterEdit: "conflicts" }));
});

test("a text is merged by lines, after which only a force without a question is left", async () => {
  const base = "workers 2;\nlisten 8080;\nroot /srv;\ntimeout 30;\n";
  const configMap = { apiVersion: "v1", kind: "ConfigMap", data: { conf: base } };
  // A client-side apply leaves the annotation that proves the base, whenever the commit was made.
  const { apply, edit, get, patch, run, runJson } = await deploy("text", [configMap], "");
  await apply("--server-side");
  await patch("ConfigMap", "merge", { data: { conf: base.replace("2", "8") } });
  edit("timeout 30", "timeout 60");
  expect((await run("resolve --server-side")).stdout).toMatch(/\[take-theirs\].*\n +drops your edit/);
  expect(await runJson("resolve --server-side --yes --write")).toMatchObject({ fields: [{ chosen: "merge" }] });
  expect((await run("check --server-side --verbose")).stdout).toContain("the file has all of their changes");
  expect(await runJson("resolve --server-side")).toMatchObject({ resolved: true, fields: [{ chosen: "keep-mine" }] });
  await apply("--server-side --force-conflicts");
  expect((await get("ConfigMap")).data.conf).toBe(base.replace("2", "8").replace("30", "60"));
});

test("a conflict with our own older entry ends with one force", async () => {
  const configMap = { apiVersion: "v1", kind: "ConfigMap", data: { mode: "slow" } };
  const { apply, edit, get, runJson } = await deploy("own-entry", [configMap], "--field-manager=ci");
  edit("slow", "fast");
  const flags = "--server-side --field-manager=ci";
  expect(await runJson(`resolve ${flags}`)).toMatchObject({ resolved: true, fields: [{ chosen: "keep-mine" }] });
  await apply("--server-side --force-conflicts");
  expect((await get("ConfigMap")).data.mode).toBe("fast");
  expect((await runJson(`check ${flags}`)).findings).toEqual([]);
});

test("a route in a nested list is named, and take-theirs keeps it", async () => {
  const toRules = (...paths: string[]) => {
    const backend = { service: { name: "web", port: { number: 80 } } };
    return [
      { host: "shop.example.com", http: { paths: paths.map((path) => ({ path, pathType: "Prefix", backend })) } },
    ];
  };
  const ingress = { apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: { rules: toRules("/api") } };
  const { apply, get, patch, run } = await deploy("route", [ingress], "--server-side");
  await patch("Ingress", "merge", { spec: { rules: toRules("/api", "/webhooks") } });
  expect((await run("check --server-side --verbose")).stdout).toContain('which removes the path "/webhooks"');
  expect((await run("resolve --server-side --choose rules=take-theirs --write")).code).toBe(0);
  await apply();
  expect((await get("Ingress")).spec.rules).toEqual(toRules("/api", "/webhooks"));
});

test("a rule without a name is merged into one, without the revoked peer", async () => {
  const toRule = (apps: readonly string[], ports: readonly number[]) => ({
    from: apps.map((app) => ({ podSelector: { matchLabels: { app } } })),
    ports: ports.map((port) => ({ port, protocol: "TCP" })),
  });
  const spec = { podSelector: {}, ingress: [toRule(["web", "intern"], [5432])] };
  const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", spec };
  const { apply, edit, get, patch, run } = await deploy("peer", [policy], "");
  await patch("NetworkPolicy", "merge", { spec: { ingress: [toRule(["web", "intern"], [5432, 9187])] } });
  edit(/.*\n.*\n.*intern\n/, "");
  expect((await run("resolve --choose ingress=merge --write")).code).toBe(0);
  await apply();
  expect((await get("NetworkPolicy")).spec.ingress).toEqual([toRule(["web"], [5432, 9187])]);
});

test.each(["take-theirs", "leave"])("a key below a null survives the apply after %s", async (intent) => {
  const configMap = { apiVersion: "v1", kind: "ConfigMap", data: null };
  const { apply, get, patch, runJson, runShell } = await deploy(`null-${intent}`, [configMap], "");
  await patch("ConfigMap", "merge", { data: { size: "50m" } });
  const { steps, resolved } = await runJson(`resolve --choose data=${intent} --write`);
  expect(resolved).toBe(true);
  for (const { command } of steps) if (command !== undefined) await runShell(command);
  await apply();
  expect((await get("ConfigMap")).data).toEqual({ size: "50m" });
});

test("a removed variable that a copy of the whole object keeps is removed by the finding's command", async () => {
  const region = { name: "REGION", value: "north" };
  const object = createDeployment({ env: [region, { name: "SKIP_LOGIN", value: "always" }] });
  const flags = "--server-side --force-conflicts --field-manager=argocd-controller";
  const { apply, commit, edit, get, kubectl, runJson, runShell } = await deploy("copy", [object], flags);
  const { metadata, ...copy } = await get("Deployment");
  await kubectl(
    "apply --server-side --field-manager=kube-green -f -",
    JSON.stringify({ ...copy, metadata: { name: metadata.name } }),
  );
  edit(/.*SKIP_LOGIN\n.*\n/, "");
  commit();
  await apply();
  const { findings } = await runJson("check");
  expect(findings).toMatchObject([{ code: "left-behind", message: expect.stringMatching(/SKIP_LOGIN.*kube-green/) }]);
  await runShell(findings[0].command);
  await apply();
  expect((await get("Deployment")).spec.template.spec.containers[0].env).toEqual([region]);
});

test.each([
  ["changed-line", "skip=yes", "size=9"],
  ["uncommitted", "skip=all", "size=1"],
])("a removed text that a copy keeps is reported, although no commit has it: %s", async (name, ownLine, theirLine) => {
  const data = { a: "1", b: "2", c: "3", conf: "skip=yes\nsize=1\n" };
  const object = { apiVersion: "v1", kind: "ConfigMap", data };
  const { apply, commit, edit, get, kubectl, runJson } = await deploy(`copy-${name}`, [object], "--server-side");
  edit("skip=yes", ownLine);
  await apply();
  const conf = `${ownLine}\n${theirLine}\n`;
  await kubectl(
    "apply --server-side --force-conflicts --field-manager=kube-green -f -",
    JSON.stringify({ ...object, metadata: { name: "web" }, data: { ...data, conf } }),
  );
  edit(/ {2}conf:.*\n.*\n.*\n/, "");
  commit();
  await apply();
  expect((await get("ConfigMap")).data.conf).toBe(conf);
  expect((await runJson("check")).findings).toMatchObject([{ code: "left-behind", severity: "warning" }]);
});

test("a key that was removed from an atomic map is reported, and take-theirs keeps it out", async () => {
  const service = {
    apiVersion: "v1",
    kind: "Service",
    spec: { ports: [{ port: 80 }], selector: { app: "web", track: "stable" } },
  };
  const { apply, get, patch, runJson } = await deploy("selector", [service], "");
  await patch("Service", "merge", { spec: { selector: { track: null } } });
  expect(await runJson("resolve --choose selector=take-theirs --write")).toMatchObject({ resolved: true });
  await apply();
  expect((await get("Service")).spec.selector).toEqual({ app: "web" });
});

test("a removed variable that a former deployer and a controller share is said to stay", async () => {
  const region = { name: "REGION", value: "north" };
  const skipLogin = { name: "SKIP_LOGIN", value: "always" };
  const object = createDeployment({ env: [region, skipLogin] });
  const { apply, edit, get, kubectl, runJson } = await deploy(
    "shared",
    [object],
    "--server-side --field-manager=kustomize-controller",
  );
  const share = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    ...inContainer({ env: [skipLogin] }),
  };
  await kubectl("apply --server-side --field-manager=kyverno -f -", JSON.stringify(share));
  edit(/.*SKIP_LOGIN\n.*\n/, "");
  const flags = "--server-side --field-manager=ci";
  expect((await runJson(`check ${flags}`)).findings).toContainEqual(
    expect.objectContaining({ code: "keeps-field", path: expect.stringContaining("SKIP_LOGIN") }),
  );
  await apply("--field-manager=ci");
  expect((await get("Deployment")).spec.template.spec.containers[0].env).toEqual([region, skipLogin]);
});

test("a request that an operator raised above the user's new limit gets no recommendation", async () => {
  const object = createDeployment(toResources("64Mi", "128Mi"));
  const { edit, patch, runJson } = await deploy("edited-limit", [object], "--server-side");
  await patch("Deployment", "strategic", inContainer(toResources("256Mi", "512Mi")), "--field-manager=kyverno");
  edit("128Mi", "160Mi");
  const { fields } = await runJson("resolve --server-side");
  const resolutions = fields.flatMap((field: { resolutions: object[] }) => field.resolutions);
  expect(resolutions).toContainEqual(expect.objectContaining({ intent: "leave" }));
  expect(resolutions).not.toContainEqual(expect.objectContaining({ recommended: true }));
});

test("a scale to zero is reported before the deployer's first apply", async () => {
  const object = createDeployment({}, {}, { replicas: 3 });
  const { patch, runJson } = await deploy("zero-first", [object], "--server-side --field-manager=former");
  await patch("Deployment", "merge", { spec: { replicas: 0 } }, "--subresource=scale");
  expect((await runJson("check --server-side --field-manager=ci")).findings).toContainEqual(
    expect.objectContaining({ code: "takes-over", severity: "warning", path: ".spec.replicas" }),
  );
});

test("leaving one key to its owner still deletes a key that the user removed and the owner only shares", async () => {
  const configMap = { apiVersion: "v1", kind: "ConfigMap", data: { pool: "10", banner: "Welcome", mode: "fast" } };
  const { apply, edit, get, runJson, runShell } = await deploy("forget", [configMap], "");
  const share = { ...configMap, metadata: { name: "web" }, data: { pool: "20", banner: "Welcome" } };
  // kubectl would first move the client-side apply's fields to the new manager.
  await cluster.must({
    method: "PATCH",
    path: "/api/v1/namespaces/forget/configmaps/web",
    contentType: "application/apply-patch+yaml",
    manager: "kyverno",
    query: { force: "true" },
    body: share,
  });
  edit(/.*banner.*\n/, "");
  const { steps } = await runJson("resolve --choose data.pool=leave --write");
  for (const { command } of steps) if (command !== undefined) await runShell(command);
  await apply();
  expect((await get("ConfigMap")).data).toEqual({ pool: "20", mode: "fast" });
});

async function scaleToZero(namespace: string, otherFiles = {}) {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const scaler = { apiVersion: "keda.sh/v1", kind: "ScaledObject", spec: { scaleTargetRef, minReplicaCount: 0 } };
  const objects = [createDeployment({}, {}, { replicas: 1 }), scaler];
  const workspace = await deploy(namespace, objects, "--field-manager=argocd-controller", otherFiles);
  await workspace.patch("Deployment", "merge", { spec: { replicas: 0 } }, "--subresource=scale --field-manager=keda");
  return workspace;
}

test("a scale to zero is left to the ScaledObject by an ignore rule of the Application", async () => {
  const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  source: {repoURL: "https://example.test/shop", path: app}
  destination: {namespace: zero, server: "https://kubernetes.default.svc"}
`;
  const { read, run, runJson } = await scaleToZero("zero", { "application.yaml": application });
  expect((await run("resolve --yes")).stdout).not.toMatch(/^\+.*•/m);
  expect(await runJson("resolve --yes --write")).toMatchObject({ fields: [{ code: "takes-over", chosen: "leave" }] });
  expect(read("application.yaml")).toMatch(/\/spec\/replicas/);
  expect(read("application.yaml")).toContain("RespectIgnoreDifferences=true");
});

test("that rule is advised if the Application is in another repository", async () => {
  const { run, runJson } = await scaleToZero("zero-elsewhere");
  const advice = /add it to ignoreDifferences of the Application .* RespectIgnoreDifferences=true/;
  expect((await runJson("check")).findings).toMatchObject([
    { message: expect.stringContaining("until ScaledObject web lowers it"), advice: expect.stringMatching(advice) },
  ]);
  expect((await run("resolve")).stdout).toMatch(advice);
});

const replacedTypes = [
  [
    "probe",
    createDeployment({ livenessProbe: { httpGet: { path: "/health", port: 80 } } }),
    inContainer({ livenessProbe: { httpGet: null, tcpSocket: { port: 80 }, periodSeconds: 7 } }),
    inContainer({ livenessProbe: { httpGet: { path: "/health" }, periodSeconds: 7 } }),
  ],
  [
    "volume",
    createDeployment({}, { volumes: [{ name: "conf", configMap: { name: "conf" } }] }),
    inPod({ volumes: [{ name: "conf", configMap: null, secret: { secretName: "conf" } }] }),
    inPod({ volumes: [{ name: "conf", configMap: { name: "conf" } }] }),
  ],
] as const;

test.each(replacedTypes)("keep-mine restores the type of a %s in one rollout", async (name, object, edit, expected) => {
  const { apply, patch, get, runJson, runShell } = await deploy(`kept-${name}`, [object], "--server-side");
  await patch("deployment", "strategic", edit);
  const { metadata } = await get("deployment");
  const { steps, succeeds } = await runJson(`resolve --choose ${name === "probe" ? "httpGet" : "configMap"}=keep-mine`);
  expect({ steps, succeeds }).toMatchObject({ steps: [{ kind: "command" }], succeeds: true });
  await runShell(steps[0].command);
  await apply();
  await apply();
  expect(await get("deployment")).toMatchObject({ ...expected, metadata: { generation: metadata.generation + 1 } });
  expect((await runJson("check")).findings).not.toContainEqual(expect.objectContaining({ severity: "error" }));
});

test("force ends a conflict over a notation with an update, but not with a manager that applies again", async () => {
  const createQuota = (memory: string) => ({
    apiVersion: "v1",
    kind: "ResourceQuota",
    spec: { hard: { memory, pods: "9" } },
  });
  const { apply, patch, kubectl, runJson } = await deploy("notation", [createQuota("1024Mi")], "--server-side");
  for (const memory of ["2Gi", "1Gi"]) await patch("quota", "merge", { spec: { hard: { memory } } });
  expect((await runJson("resolve")).fields).toMatchObject([{ chosen: "keep-mine" }]);
  await apply("--force-conflicts");
  await patch("quota", "merge", { spec: { hard: { memory: "1Gi" } } });
  await apply();

  const theirs = stringify({ ...createQuota("1Gi"), metadata: { name: "web" } });
  const applyTheirs = () => kubectl("apply --server-side --field-manager tuner -f -", theirs);
  await applyTheirs();
  await apply("--force-conflicts");
  await applyTheirs();
  expect(await kubectl("apply --server-side -f app 2>&1 || true")).toContain('conflict with "tuner"');
  expect((await runJson("resolve --yes --write")).fields).toMatchObject([{ chosen: "take-theirs" }]);
  await applyTheirs();
  await apply();
});

test("base64 that differs only in line breaks is forced without a question", async () => {
  const secret = { apiVersion: "v1", kind: "Secret", data: { token: "YWJj\nZGVm\n" } };
  const { apply, runJson } = await deploy("wrapped", [secret], "");
  expect(await runJson("resolve --server-side")).toMatchObject({ fields: [{ chosen: "keep-mine" }], resolved: true });
  await apply("--server-side --force-conflicts");
});

test("a certificate that a Job may have patched in can be left to it", async () => {
  const clientConfig = { url: "https://hook.example.test", caBundle: btoa("a".repeat(60)) };
  const webhook = { name: "a.example.test", sideEffects: "None", admissionReviewVersions: ["v1"], clientConfig };
  const kind = "ValidatingWebhookConfiguration";
  const configuration = { apiVersion: "admissionregistration.k8s.io/v1", kind, webhooks: [webhook] };
  const { patch, runJson } = await deploy("hooked", [configuration], "--server-side");
  const value = btoa("b".repeat(60));
  await patch(kind, "json", [{ op: "replace", path: "/webhooks/0/clientConfig/caBundle", value }]);
  const [{ advice }] = (await runJson("check --server-side")).findings;
  expect(advice).toMatch(/To leave it to kubectl patch.* If a Job writes it/);
});

test("no ignore rule is written for a Flux that has none", async () => {
  const definition = printOpenDefinition("kustomize.toolkit.fluxcd.io", "Kustomization").replace(
    "x-kubernetes-preserve-unknown-fields: true",
    "properties: {spec: {type: object, properties: {path: {type: string}, prune: {type: boolean}}}}",
  );
  const kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: old-flux}
spec: {path: app, prune: true}
`;
  const objects = [createDeployment({}, { tolerations: [{ key: "a", operator: "Exists" }] })];
  const flags = "--server-side --field-manager=kustomize-controller";
  const { kubectl, patch, read, runJson } = await deploy("old-flux", objects, flags, { "flux.yaml": kustomization });
  await kubectl("apply -f -", definition);
  await kubectl("wait --for=condition=established -f -", definition);
  await kubectl("apply -f flux.yaml");
  const spec = { tolerations: [{ key: "b", operator: "Exists" }] };
  await patch("Deployment", "merge", { spec: { template: { spec } } }, "--field-manager=node-controller");

  const { fields } = await runJson("resolve --yes --write");
  expect(fields[0].resolutions.map(({ intent }: { intent: string }) => intent)).toEqual([
    "take-theirs",
    "leave",
    "keep-mine",
  ]);
  expect(fields[0].resolutions[1]).toMatchObject({
    recommended: false,
    title: expect.stringContaining("IfNotPresent"),
  });
  expect(read("flux.yaml")).toBe(kustomization);
});
