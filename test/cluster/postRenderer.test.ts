/**
 * @module-tag nightly
 */
import { existsSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { clean, commit, flags, folder, type HelmName, installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const timeout = 240_000;

const printHook = (name: string, event: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  annotations: {helm.sh/hook: ${event}}\ndata: {revision: "{{ .Release.Revision }}"}\n`;

const templates: Readonly<Record<string, string>> = {
  "secret.yaml":
    'apiVersion: v1\nkind: Secret\nmetadata:\n  name: serving\ndata:\n  server.crt: ""\n  server.key: ""\n',
  "settings.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  mode: fixed\n  level: info\n",
  "hook.yaml": printHook("migration", "pre-upgrade"),
  "worker.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 2
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      containers:
        - name: app
          image: example.test/queue:1.0
`,
};

const fillCertificate = `kubectl patch secret serving --field-manager queue -p '{"data":{"server.crt":"Y2VydA==","server.key":"a2V5"}}'`;
const editSetting = (key: string, value: string): string =>
  `kubectl patch configmap settings --field-manager kubectl-edit -p '{"data":{"${key}":"${value}"}}'`;
const readSetting = (key: string): string => `kubectl get configmap settings -o jsonpath={.data.${key}}`;

const installRelease = (helm: HelmName, extraTemplates: typeof templates = {}) =>
  installPackedRelease(cluster, helm, { templates: { ...templates, ...extraTemplates } });

test("the flags are given while another conflict is open, so forcing that keeps the keys", { timeout }, async () => {
  const { shell, upgrade, runOnChart, followSteps } = await installRelease("helm4");
  await shell(`${fillCertificate} && ${editSetting("mode", "edited")}`);
  const { code, stdout } = await runOnChart("resolve --choose-all queue=leave --write");
  expect(code, stdout).toBe(1);
  expect(stdout).toContain("1. Choose for 1 open field");
  await upgrade(`${await followSteps(stdout)} --force-conflicts`);
  expect(await shell("kubectl get secret serving -o jsonpath={.data}")).toContain("Y2VydA==");
});

test("another unit's force is not listed beside those flags", { timeout }, async () => {
  const { shell, write, run, namespace } = await installRelease("helm4");
  write(
    "store/Chart.yaml",
    "apiVersion: v2\nname: store\nversion: 1.0.0\ndependencies:\n- {name: queue, version: 1.0.0}\n",
  );
  await shell("mkdir store/charts && cp queue-1.0.0.tgz store/charts");
  write(
    ".field-ownership.yaml",
    `paths:\n- {path: store/**, values: [prod.yaml], release: queue, namespace: ${namespace}}\n`,
  );
  const printExtra = (size: string) =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: extra}\ndata: {size: ${size}}\n`;
  write("extra.yaml", printExtra("small"));
  await shell("kubectl apply --server-side -f extra.yaml");
  await shell(`kubectl patch configmap extra -p '{"data":{"size":"big"}}'`);
  await shell(`${fillCertificate} && ${editSetting("mode", "edited")}`);
  const line = "resolve -f store -f extra.yaml --server-side --choose-all queue=leave --choose size=keep-mine";
  const { stdout: blocked, stderr } = await run(line);
  expect(blocked, stderr).toMatch(/Apply \S+ with --post-renderer\S+ \S+ from now on\n/);
  expect(blocked.slice(blocked.indexOf("Next:"))).not.toContain("--force-conflicts");
  const decided = (await run(`${line} --choose mode=take-theirs`)).stdout;
  expect(decided).toMatch(/pply extra\.yaml once with --force-conflicts/);
  expect(decided).toMatch(/pply \S+ with --post-renderer/);
});

test("Helm 4 leaves a Secret's keys to its controller", { timeout }, async () => {
  const { shell, upgrade, runOnChart, followSteps, namespace } = await installRelease("helm4");
  await shell(fillCertificate);
  await expect(upgrade("")).rejects.toThrow("conflict");
  const { stdout: report } = await runOnChart("check");
  expect(report.match(/✗ /g)).toHaveLength(2);
  expect(report).toContain("✗ server.key");
  const { code, stdout } = await runOnChart("resolve --choose-all queue=leave --write");
  expect(code, stdout).toBe(0);
  expect(stdout).not.toContain("Y2VydA==");
  expect(await followSteps(stdout)).toBe(flags);
  // The plugin is installed by now, as it is for a second release.
  await followSteps(stdout);
  expect(await runOnChart(`check ${flags}`)).toMatchObject(clean);
  await upgrade(flags);
  const readCertificate = "kubectl get secret serving -o jsonpath={.data}";
  expect(await shell(readCertificate)).toContain("Y2VydA==");
  await shell(fillCertificate.replace("Y2VydA==", "bmV3"));
  await upgrade(flags);
  expect(await shell(readCertificate)).toContain("bmV3");
  expect(await runOnChart(`check ${flags}`)).toMatchObject(clean);
  expect(await shell("kubectl get configmap migration -o jsonpath={.data.revision}")).toBe("4");
  expect(await shell("helm get manifest queue")).toContain("# Source: queue/templates/secret.yaml");

  const withoutFlags = await runOnChart("check");
  expect(withoutFlags.code).toBe(1);
  expect(withoutFlags.stdout + withoutFlags.stderr).toContain(`Pass ${flags}`);
  await expect(upgrade("")).rejects.toThrow("conflict");

  await upgrade(`${flags} -n ${namespace}-new`);
  expect(await shell(`kubectl get secret/serving deploy/worker -n ${namespace}-new -o name`)).toContain("worker");
});

describe.each(["helm3", "helm4"] as const)("%s", (helm) => {
  test("keeps edits by hand, and later choices add patches", { timeout }, async () => {
    const { shell, upgrade, runOnChart, followSteps, read, namespace } = await installRelease(helm);
    await shell(`${editSetting("mode", "other")} && kubectl set image deploy/worker app=example.test/queue:1.1`);
    const first = await runOnChart("resolve --choose mode=take-theirs --choose image=take-theirs --write");
    expect(first.code, first.stdout + first.stderr).toBe(0);
    expect(first.stdout.includes("helm plugin install")).toBe(helm === "helm4");
    expect(await followSteps(first.stdout)).toBe(flags);
    await upgrade(flags);
    await shell(`${commit} && ${editSetting("level", "debug")}`);

    if (helm === "helm4") expect((await runOnChart(`check ${flags}`)).stdout).toMatch(/resolve .*--post-renderer sh/);
    const second = await runOnChart(`resolve --choose level=take-theirs --write ${flags}`);
    expect(second.stdout).toContain(`Changed ${folder}/patches.yaml\n`);
    expect(second.stdout).not.toContain("plugin");
    expect(
      read(`${folder}/patches.yaml`)
        .match(/kind: \w+/g)
        ?.sort(),
    ).toEqual(["kind: ConfigMap", "kind: ConfigMap", "kind: Deployment"]);
    expect((await runOnChart(`diff --base main ${flags}`)).stdout).toMatch(/^\+ +level: debug$/m);
    await upgrade(flags);
    expect(await shell(`${readSetting("mode")} && ${readSetting("level")}`)).toBe("otherdebug");
    expect(await shell("kubectl get deploy/worker -o jsonpath={..image}")).toBe("example.test/queue:1.1");
    expect(await runOnChart(`check ${flags}`)).toMatchObject(clean);

    await upgrade(`${flags} -n ${namespace}-new`);
    expect(await shell(`${readSetting("mode")} -n ${namespace}-new`)).toBe("other");
  });
});

test("Helm 3 deletes a field that a patch removes, which is refused or announced", { timeout }, async () => {
  const { shell, upgrade, runOnChart, followSteps } = await installRelease("helm3");
  await shell(fillCertificate);
  const refused = await runOnChart("resolve --choose server.key=leave");
  expect(refused.stderr).toContain("without it the next apply");

  const scale = (count: number): Promise<string> =>
    shell(
      `kubectl patch deploy worker --subresource scale --field-manager kube-controller-manager -p '{"spec":{"replicas":${count}}}'`,
    );
  const readReplicas = "kubectl get deploy worker -o jsonpath={.spec.replicas}";
  await scale(5);
  const { stdout } = await runOnChart("resolve --choose replicas=leave --write");
  expect(stdout).toMatch(/replicas.* 5 .* 1\b/);
  expect((await runOnChart(`diff --read-release ${flags}`)).stdout).toMatch(/^-.*replicas: 5.*\n\+.*replicas: 1/m);
  await upgrade(await followSteps(stdout));
  expect(await shell(readReplicas)).toBe("1");
  await scale(6);
  await upgrade(flags);
  expect(await shell(readReplicas)).toBe("6");
});

test("Helm 3 leaves a controller's request after one deletion, which is not recommended", { timeout }, async () => {
  const { shell, upgrade, runOnChart, followSteps } = await installRelease("helm3", {
    "worker.yaml": `${templates["worker.yaml"]}          resources: {requests: {cpu: 100m, memory: 1Gi}}\n`,
  });
  const resize = (cpu: string): Promise<string> =>
    shell(`kubectl set resources deploy/worker --requests=cpu=${cpu} --field-manager rightsizing-controller`);
  const readRequests = "kubectl get deploy worker -o jsonpath={..requests}";
  await resize("70m");
  const [field] = JSON.parse((await runOnChart("resolve -o json")).stdout).fields;
  expect(field.resolutions).toContainEqual(expect.objectContaining({ intent: "leave", recommended: false }));
  expect(JSON.stringify(field)).toContain("Helm 3 deletes it once, until its owner sets it again");
  const { stdout } = await runOnChart("resolve --choose cpu=leave --write");
  expect(stdout).toMatch(/- requests.cpu +70m/);
  await upgrade(await followSteps(stdout));
  expect(await shell(readRequests)).toBe('{"memory":"1Gi"}');
  await resize("80m");
  await upgrade(flags);
  expect(await shell(readRequests)).toBe('{"cpu":"80m","memory":"1Gi"}');
});

test("a patch names the line break that Helm 4 drops from a text", { timeout }, async () => {
  const printText = (name: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  text: |\n    one`;
  const texts = { "open.yaml": printText("open"), "closed.yaml": `${printText("closed")}\n` };
  const helm4 = await installRelease("helm4", texts);
  await helm4.shell(editSetting("mode", "other"));
  expect((await helm4.runOnChart("resolve")).stdout).toContain("line break of data.text of ConfigMap open");
  await helm4.upgrade(
    await helm4.followSteps((await helm4.runOnChart("resolve --choose mode=take-theirs --write")).stdout),
  );
  expect(await helm4.shell("kubectl get configmap open closed -o jsonpath={.items[*].data.text}")).toBe("one one\n");

  const { shell, upgrade, runOnChart, followSteps } = await installRelease("helm3", texts);
  await shell(editSetting("mode", "other"));
  await upgrade(await followSteps((await runOnChart("resolve --choose mode=take-theirs --write")).stdout));
  expect(await shell("kubectl get configmap open -o jsonpath={.data.text}")).toBe("one\n");
  expect((await runOnChart(`diff --read-release ${flags}`)).stdout).not.toContain("text:");
});

test("an edited script is not run, and leaves the release unchecked", { timeout }, async () => {
  const { root, shell, runOnChart, read, write } = await installRelease("helm4");
  await shell(editSetting("mode", "other"));
  await runOnChart("resolve --choose mode=take-theirs --write");
  write(`${folder}/post-render.sh`, `${read(`${folder}/post-render.sh`)}touch "${root}/ran"\n`);
  const { stdout, stderr } = await runOnChart(`check ${flags}`);
  expect(stdout + stderr).toMatch(/not checked.*post-render.sh is not the one that resolve writes/s);
  expect(existsSync(path.join(root, "ran"))).toBe(false);
  // The user's files are not overwritten.
  expect((await runOnChart("resolve --choose mode=take-theirs --write")).code).toBe(2);
});

test("no post-renderer is offered where kustomize would refuse the hooks", { timeout }, async () => {
  const { shell, runOnChart } = await installRelease("helm4", { "cleanup.yaml": printHook("migration", "pre-delete") });
  await shell(editSetting("mode", "other"));
  expect((await runOnChart("resolve --choose mode=take-theirs")).stderr).toContain(
    "a post-renderer fails: the chart renders ConfigMap migration twice",
  );
});

test("a patch does not hide what --set gives", { timeout }, async () => {
  const { shell, upgrade, runOnChart } = await installRelease("helm4", {
    "settings.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  mode: {{ .Values.mode }}x\n",
  });
  await upgrade("--set mode=first");
  await shell(editSetting("mode", "other"));
  expect((await runOnChart("resolve --choose mode=take-theirs --set mode=first")).stderr).toContain("your --set flags");
});

test("a helmfile gets the setting", { timeout }, async () => {
  const { shell, upgrade, run, followSteps, read, write, namespace } = await installRelease("helm4");
  const helmfile = `releases:\n  - name: queue\n    namespace: ${namespace}\n    chart: ./queue-1.0.0.tgz\n    values: [prod.yaml]\n`;
  write("helmfile.yaml", helmfile);
  await shell(`${commit} && ${fillCertificate}`);
  const { code, stdout } = await run("resolve --helmfile helmfile.yaml --choose-all queue=leave --write");
  expect(code, stdout).toBe(0);
  expect(await followSteps(stdout)).toBe("");
  expect(read("helmfile.yaml")).toBe(
    `${helmfile}    postRenderer: sh\n    postRendererArgs:\n      - ${folder}/post-render.sh\n`,
  );
  await upgrade(flags);
  await shell(commit);
  expect(await run("check -R -f .")).toMatchObject(clean);
  write(`${folder}/patches.yaml`, read(`${folder}/patches.yaml`).replace("/data/server.key", "/data/missing"));
  expect(await run("check --base main -R -f .")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("no longer finds its place"),
  });
});

test("the editor applies the post-renderer beside a release's values", { timeout }, async () => {
  const { root, shell, runOnChart, openInEditor } = await installRelease("helm4");
  async function listErrors(): Promise<readonly string[]> {
    const { findings } = await openInEditor("store/Chart.yaml");
    return findings.filter(({ severity }) => severity === "error").map(({ message }) => message);
  }
  await shell(editSetting("mode", "other"));
  const errors = await listErrors();
  expect(errors).toEqual([expect.stringContaining("set it with the post-renderer that resolve writes")]);
  await runOnChart("resolve --choose mode=take-theirs --write");
  expect(await listErrors()).toEqual([]);
  rmSync(path.join(root, folder), { recursive: true });
  expect(await listErrors()).toEqual(errors);
});

test("a terminal shows the progress of the search", { timeout }, async () => {
  const { root, shell, kubeconfig, variables } = await installRelease("helm4");
  await shell(fillCertificate);
  const line = `resolve --helm queue-1.0.0.tgz --release queue --values prod.yaml --kubeconfig ${kubeconfig}`;
  const options = { cwd: root, client: createCluster(), variables: { ...variables, TERM: "xterm" } };
  const { stderr } = await cli(line, { ...options, stderrTerminal: true });
  expect(stderr).toContain("Searching the chart for field 2 of 2\r\u001b[K");
});

test("leaving replicas is recommended although kustomize drops an empty annotations key", { timeout }, async () => {
  const { shell, runOnChart } = await installRelease("helm4", {
    "worker.yaml": templates["worker.yaml"]?.replace("  name: worker\n", "  name: worker\n  annotations:\n") ?? "",
  });
  await shell(
    `kubectl patch deploy/worker --subresource scale --type merge --field-manager kube-controller-manager -p '{"spec":{"replicas":5}}'`,
  );
  const { fields } = JSON.parse((await runOnChart("resolve -o json")).stdout);
  expect(fields[0].resolutions).toContainEqual(expect.objectContaining({ intent: "leave", recommended: true }));
});

test("advice names the post-renderer only for a field that resolve lists", { timeout }, async () => {
  const { runOnChart } = await installRelease("helm4", {
    "role.yaml": `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Namespace }}
aggregationRule:
  clusterRoleSelectors: [{matchLabels: {example.test/queue: "true"}}]
rules: []
`,
  });
  const { stdout } = await runOnChart("check --verbose");
  expect(stdout).toContain("[injected-placeholder]");
  expect(stdout).not.toContain("post-renderer");
  expect(JSON.parse((await runOnChart("resolve -o json")).stdout).fields).toEqual([]);
});
