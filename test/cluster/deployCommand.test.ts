/** The user's own command is checked, and the one that `resolve` ends with is run by the real Helm and kubectl. */
import { copyFileSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { startChartRepository } from "../support/remoteSources.ts";
import { clean, installPackedRelease, type PackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";
import { chart, hotfix, readImage } from "./workerChart.ts";

const cluster = sharedServer();
const upgrade = "helm upgrade queue queue-1.0.0.tgz";
const readLastLine = (text: string): string => text.trimEnd().split("\n").at(-1)?.trim() ?? "";

test("resolve changes a --set flag in its place, and hides the secret one", async () => {
  const flags = "--set tag=1.0,token=planted-4711 --set level=debug --timeout 2m";
  const release = await installPackedRelease(cluster, "helm4", { ...chart, installedWith: flags });
  await release.shell(hotfix);
  const { code, stdout, stderr } = await release.run(`resolve --choose image=take-theirs -- ${upgrade} ${flags}`);
  expect(code).toBe(0);
  expect(stdout + stderr).not.toContain("planted");
  const line = readLastLine(stdout);
  expect(line).toContain(`${upgrade} --set tag=1.1,token=(hidden, 12 bytes) --set level=debug --timeout 2m`);
  await expect(release.shell(line)).rejects.toThrow(/syntax error/i);
  await release.shell(line.replace("(hidden, 12 bytes)", "planted-4711"));
  expect(await release.shell(readImage)).toBe("example.test/queue:1.1");
});

test.each(["helm3", "helm4"] as const)("the command that resolve prints keeps %s's stored values", async (helm) => {
  const release = await installPackedRelease(cluster, helm, { ...chart, installedWith: "--set persist=true" });
  await release.shell(hotfix);
  await release.shell(
    readLastLine((await release.run(`resolve --read-release --choose image=take-theirs -- ${upgrade}`)).stdout),
  );
  expect(await release.shell(readImage)).toBe("example.test/queue:1.1");
  expect(await release.shell("kubectl get pvc/data -o jsonpath={.metadata.deletionTimestamp}")).toBe("");
});

test.each([
  ["helm install queue queue-1.0.0.tgz -f prod.yaml", "exists already"],
  ["helm upgrade other queue-1.0.0.tgz -f prod.yaml", "is not installed"],
])("%s fails, as with the real Helm", async (command, detail) => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  expect(await release.run(`check -- ${command}`)).toMatchObject({ code: 1, stdout: expect.stringContaining(detail) });
  await expect(release.shell(command)).rejects.toThrow(/still in use|no deployed releases/);
});

test("on a terminal, the stored values are used without a question", async () => {
  const release = await installPackedRelease(cluster, "helm4", { ...chart, installedWith: "--set level=debug" });
  const check = (flags: string) =>
    cli(`check ${flags}--kubeconfig ${release.kubeconfig} -- ${upgrade}`, {
      cwd: release.root,
      client: createCluster(),
      variables: release.variables,
      ask: (question) => expect.unreachable(question),
    });
  expect(await check("")).toMatchObject({ ...clean, stdout: expect.stringContaining("with the stored values") });
  expect((await check("--read-release=false ")).stdout).toContain("Add --read-release");
});

test("a first install asks nothing", async () => {
  const { root, kubeconfig, variables, shell } = await installPackedRelease(cluster, "helm4", chart);
  await shell("helm uninstall queue");
  const ask = (question: string): never => expect.unreachable(question);
  const line = `check --kubeconfig ${kubeconfig} -- ${upgrade} --install`;
  expect(await cli(line, { cwd: root, client: createCluster(), variables, ask })).toMatchObject(clean);
});

test("the address of a chart's archive is downloaded unasked", async () => {
  const release = await installPackedRelease(cluster, "helm4", chart);
  const repository = await startChartRepository();
  repository.publish("queue", "1.0.0", readFileSync(path.join(release.root, "queue-1.0.0.tgz")));
  const repositories = JSON.stringify({ repositories: [{ name: "added", url: repository.url }] });
  const command = `helm upgrade queue ${repository.url}/queue-1.0.0.tgz -f prod.yaml --set tag=2.0`;
  const { stdout } = await cli(`diff --kubeconfig ${release.kubeconfig} -- ${command}`, {
    cwd: release.root,
    client: createCluster(),
    variables: { ...release.variables, HELM_REPOSITORY_CONFIG: folderWith().write("repositories.yaml", repositories) },
  });
  expect(stdout.match(/^\+ .*queue:2\.0/gm)).toHaveLength(1);
  expect(repository.requests).not.toContain("/index.yaml");
});

async function applySettings(): Promise<PackedRelease> {
  const release = await installPackedRelease(cluster, "helm4", chart);
  release.write("settings.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: fast}\n");
  await release.shell("kubectl apply --server-side -f settings.yaml");
  await release.shell(`kubectl patch configmap settings -p '{"data":{"mode":"slow"}}'`);
  return release;
}

test("kubectl's method is the command's, and not the one that the object shows", async () => {
  const { run, shell } = await applySettings();
  const command = "kubectl apply --server-side -f settings.yaml";
  expect(await run("check -- kubectl apply -f settings.yaml")).toMatchObject({ code: 0 });
  expect(await run(`check -- ${command}`)).toMatchObject({ code: 1 });
  await expect(shell(command)).rejects.toThrow(/conflict/);
  await shell(readLastLine((await run(`resolve --choose mode=keep-mine -- ${command}`)).stdout));
  expect(await shell("kubectl get configmap settings -o jsonpath={.data.mode}")).toBe("fast");
});

test("a chart outside the repository gets the repository's post-renderer", async () => {
  const templates = {
    "settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: slow\n",
  };
  const release = await installPackedRelease(cluster, "helm4", { templates });
  const archive = path.join(folderWith().root, "queue-1.0.0.tgz");
  copyFileSync(path.join(release.root, "queue-1.0.0.tgz"), archive);
  await release.shell(`kubectl patch configmap web -p '{"data":{"mode":"fast"}}'`);
  const command = `helm upgrade queue ${archive} -f prod.yaml`;
  const { stdout } = await release.run(`resolve --choose mode=take-theirs --write -- ${command}`);
  await release.followSteps(stdout);
  await release.shell(readLastLine(stdout));
  expect(await release.shell("kubectl get configmap web -o jsonpath={.data.mode}")).toBe("fast");
  expect(await release.run(`check -- ${readLastLine(stdout)}`)).toMatchObject(clean);
});

test("the namespace of a kuberc moves an overlay, and no release", async () => {
  const { root, write, kubeconfig, variables, shell } = await installPackedRelease(cluster, "helm4", chart);
  write("app/kustomization.yaml", "configMapGenerator: [{name: moved, literals: [a=b]}]\n");
  const options = [{ name: "namespace", default: "default" }];
  const preference = { apiVersion: "kubectl.config.k8s.io/v1beta1", kind: "Preference" };
  write("kuberc", JSON.stringify({ ...preference, defaults: [{ command: "apply", options }] }));
  await shell("KUBERC=kuberc kubectl apply -k app");
  const world = { cwd: root, client: createCluster(), variables: { ...variables, KUBERC: path.join(root, "kuberc") } };
  for (const input of ["-k app", "-- kubectl apply -k app", `-- ${upgrade} -f prod.yaml`])
    expect(await cli(`diff --kubeconfig ${kubeconfig} ${input}`, world), input).toMatchObject({ code: 0, stdout: "" });
});
