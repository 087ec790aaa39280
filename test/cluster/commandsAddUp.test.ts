/**
 * The commands of several runs of `resolve`, and those of one run in every order.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { printDeployment } from "../support/replicatedChart.ts";
import { createProject } from "./choosingProject.ts";

const configMap = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  a: "1"\n  b: "1"\n  c: "1"\n';
const inputs = "--server-side -f web.yaml";

async function setUp(...hotfixes: readonly string[]) {
  const project = createProject({ "web.yaml": `${printDeployment("web")}---\n${configMap}` });
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl(`apply ${inputs}`);
  for (const hotfix of hotfixes) await project.kubectl(hotfix);
  async function applyAndEdit(): Promise<void> {
    await project.kubectl(`apply ${inputs}`);
    project.write("web.yaml", project.read("web.yaml").replaceAll("7", "8"));
    await project.kubectl(`apply ${inputs}`);
  }
  return { ...project, applyAndEdit };
}

test.each(["as printed", "in reverse"])("the commands of one run work %s", async (order) => {
  const project = await setUp(
    "set image deploy/web app=example.org/app:7",
    "set env deploy/web DEBUG=1",
    'patch configmap/web -p {"data":{"a":"7","debug":"yes"}}',
  );
  const keepMine = "--choose env[DEBUG]=keep-mine --choose debug=keep-mine";
  const { commands } = await project.plan(
    `${inputs} --choose image=take-theirs --choose a=take-theirs ${keepMine} --write`,
  );
  expect(commands).toHaveLength(2);
  for (const command of order === "in reverse" ? commands.toReversed() : commands) await project.runCommand(command);
  await project.applyAndEdit();
  const live = await project.kubectl("get deploy/web configmap/web -o jsonpath={..image}{..env}{..data}");
  expect(live).toMatch(/app:8.*"a":"8"/);
  expect(live).not.toMatch(/debug/i);
});

test("the last run frees what earlier runs and an edit by hand have kept, and an earlier command gives nothing back", async () => {
  const project = await setUp(
    "set image deploy/web app=example.org/app:7",
    "set env deploy/web POOL=7",
    "scale deploy/web --replicas=7",
    'patch configmap/web -p {"data":{"a":"7"}}',
  );
  const first = await project.plan(`${inputs} --choose image=take-theirs --write`);
  await project.plan(`${inputs} --choose env[POOL].value=take-theirs --choose replicas=take-theirs --write`);
  project.write("web.yaml", project.read("web.yaml").replace('a: "1"', 'a: "7"'));
  for (const command of (await project.plan(inputs)).commands) await project.runCommand(command);
  await expect(project.runCommand(first.commands[0])).rejects.toThrow();
  expect((await project.plan(inputs)).commands).toEqual([]);
  await project.applyAndEdit();
});
