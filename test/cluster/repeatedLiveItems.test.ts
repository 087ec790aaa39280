/** An update may give two items of a list one key. The server then owns the copies as one, and force keeps only the file's. */

import { randomUUID } from "node:crypto";
import { expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { repositoryIn } from "../support/repository.ts";
import { patchContainer, printDeployment } from "./chartProject.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const manifest = printDeployment({
  container: `          ports:
            - {containerPort: 8080, name: http}
            - {containerPort: 8081, name: telemetry}
          env:
            - {name: LEVEL, value: info}`,
});

async function disturb(hotfix: string) {
  const namespace = `copies-${randomUUID().slice(0, 8)}`;
  const { root, write } = folderWith({ "web.yaml": manifest });
  // Only a commit from before the apply shows that a port was removed in the cluster.
  repositoryIn({ root, write }, "2020-01-01T00:00:00Z");
  const { must } = programsIn(root, cluster, inject("deployers"));
  const kubectl = (line: string): Promise<string> => must("kubectl", [...line.split(" "), "-n", namespace]);
  await kubectl(`create namespace ${namespace}`);
  await kubectl("apply --server-side -f web.yaml");
  await kubectl(`${hotfix} --field-manager=kubectl-edit`);
  const inputs = `-f web.yaml --server-side -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  return {
    async run(line: string): Promise<string> {
      const { stdout, stderr } = await cli(`${line} ${inputs}`, { cwd: root, client: createCluster() });
      expect(stdout, stderr).not.toBe("");
      return stdout;
    },
    async forceAndRead(list: string): Promise<unknown> {
      await kubectl("apply --server-side --force-conflicts -f web.yaml");
      return JSON.parse(await kubectl(`get deploy/web -o jsonpath={.spec.template.spec.containers[0].${list}}`));
    },
  };
}

test.each([
  ["before", "/env/0"],
  ["after", "/env/-"],
])("a copy %s the file's item is shown as lost, and force is not called harmless", async (_, pointer) => {
  const { run, forceAndRead } = await disturb(patchContainer("add", pointer, { name: "LEVEL", value: "debug" }));
  const rows = (await run("check")).split("\n").filter((line) => line.includes("env[LEVEL]"));
  expect(rows).toEqual([expect.stringMatching(/debug.* → \(none\) +conflicts with kubectl edit/)]);
  const menu = await run("resolve --yes");
  expect(menu).toContain("their changes to the list are lost");
  expect(menu).toContain("Choose for 1 open field");
  const { consequences } = JSON.parse(await run("resolve --choose env[LEVEL]=keep-mine -o json"));
  expect(consequences).toContainEqual(
    expect.objectContaining({ text: "deletes a duplicate of env[LEVEL]", before: { name: "LEVEL", value: "debug" } }),
  );
  expect(await run("resolve --force-conflicts")).toContain("Not possible: take-theirs");
  expect(await forceAndRead("env")).toEqual([{ name: "LEVEL", value: "info" }]);
});

test("the result of two choices lists the port that they delete together", async () => {
  const { run, forceAndRead } = await disturb(patchContainer("replace", "/ports/0/containerPort", 8081));
  const choices = "--choose ports[8080/TCP]=take-theirs --choose ports[8081/TCP]=keep-mine";
  const { consequences, steps } = JSON.parse(await run(`resolve ${choices} --write -o json`));
  expect(consequences.filter(({ category }: { category: string }) => category !== "restart")).toMatchObject([
    { text: "deletes a duplicate of ports[8081/TCP]", before: { name: "http" } },
  ]);
  expect(JSON.stringify(steps)).not.toContain("kubectl patch");
  expect(await forceAndRead("ports")).toMatchObject([{ name: "telemetry" }]);
});
