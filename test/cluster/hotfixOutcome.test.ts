/**
 * What `blame` and the hover say of a hotfix, beside what the deployer's next run does with it.
 *
 * @module-tag nightly
 */
import path from "node:path";
import { expect, test, vi } from "vitest";
import { askSession } from "./ask.ts";
import { createHelmProject } from "./helmProject.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cli = path.join(import.meta.dirname, "../../dist/cli.cjs");
const manifest = "chart/templates/web.yaml";

test.each([
  ["kubectl", `apply -f ${manifest}`, "undoes"],
  ["helm3", "upgrade --install shop chart", "undoes"],
  ["helm4", "upgrade --install shop chart", "conflicts with"],
  ["helm4", "upgrade --install shop chart --server-side=false", "undoes"],
] as const)("%s %s %s a hotfix of a field that it sends, and leaves another", async (tool, line, verb) => {
  const cluster = sharedServer();
  const project = createHelmProject(cluster, tool === "helm3" ? "helm3" : "helm4");
  const deploy = (): Promise<string> => (tool === "kubectl" ? project.kubectl(line) : project.helm(line));
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write(manifest, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  sent: file\n");
  await project.kubectl(`create namespace ${project.namespace}`);
  await deploy();
  await project.kubectl('patch configmap/web -p {"data":{"sent":"hotfix","extra":"hotfix"}}');

  const { stdout } = await runProgram(process.execPath, [cli, "blame", "configmap/web", "-n", project.namespace], {
    folder: project.root,
    environment: { HOME: cluster.folder, KUBECONFIG: cluster.kubeconfig },
  });
  const nextRun = tool === "kubectl" ? "The next apply" : "The next upgrade";
  const effect = verb === "undoes" ? "puts back" : "conflicts with this: it sets";
  expect(stdout).toMatch(new RegExp(`sent: .*${nextRun}${tool === "kubectl" ? "" : " of shop"} ${effect} "file"`));
  expect(stdout).toMatch(new RegExp(`extra: .* does not set it\\. ${nextRun} leaves it`));

  if (verb === "undoes") await deploy();
  else await expect(deploy()).rejects.toThrow(/conflict with "kubectl-patch".*\.data\.sent/);
  expect(JSON.parse(await project.kubectl("get configmap/web -o jsonpath={.data}"))).toEqual({
    sent: verb === "undoes" ? "file" : "hotfix",
    extra: "hotfix",
  });
});

test.each(["helm3", "helm4"] as const)("the hover names the last run of %s", async (tool) => {
  const cluster = sharedServer();
  const project = createHelmProject(cluster, tool);
  project.write(manifest, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  sent: file\n");
  await project.kubectl(`create namespace ${project.namespace}`);
  async function expectRun(line: string): Promise<void> {
    const exported = await project.kubectl("get configmap/web -o yaml");
    await askSession(cluster.kubeconfig, exported, {}, (session, uri) =>
      // A hover does not wait for a slow read of the release.
      vi.waitFor(
        async () => expect((await session.hoverAt(uri, exported.indexOf("sent:")))?.markdown).toContain(line),
        { timeout: 30_000 },
      ),
    );
  }
  for (const [version, line] of [
    ["1.0.0", "Last install: revision 1, chart 1.0.0"],
    ["1.1.0", "Last upgrade: revision 2, chart 1.1.0"],
  ] as const) {
    project.write("chart/Chart.yaml", `apiVersion: v2\nname: shop\nversion: ${version}\n`);
    await project.helm("upgrade --install shop chart");
    await expectRun(line);
  }
  await project.helm("rollback shop 1");
  await expectRun("Last rollback: revision 3, chart 1.0.0");
});
