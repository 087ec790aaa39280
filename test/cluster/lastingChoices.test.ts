/** Choices that are carried out with the real tools, after which the apply succeeds without force. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { printDeployment } from "../support/replicatedChart.ts";
import { createHelmProject, findFinding, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const chartInputs = "--helm chart --release web --values prod.yaml";

function createProject(files: Record<string, string>, helm: "helm3" | "helm4" = "helm4"): HelmProject {
  const project = createHelmProject(cluster, helm);
  const chart = { ".git/config": "", "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" };
  for (const [name, text] of Object.entries({ ...chart, ...files })) project.write(name, text);
  return project;
}

/** Writes the choices and runs their commands. Returns the written files. */
async function resolve(project: HelmProject, line: string, helm = "helm4"): Promise<Record<string, string>> {
  const { root, namespace } = project;
  const { code, stdout, stderr } = await cli(
    `resolve ${line} --write -o json -n ${namespace} --kubeconfig ${cluster.kubeconfig}`,
    {
      cwd: root,
      client: createCluster(),
      variables: { KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), helm) },
    },
  );
  expect(code, stdout + stderr).toBe(0);
  const { steps, written } = JSON.parse(stdout);
  for (const step of steps) if (step.kind === "command") await project.runCommand(step.command);
  return Object.fromEntries(written.map((name: string) => [name, readFileSync(path.join(root, name), "utf8")]));
}

describe.each(["server-side", "client-side", "helm3", "helm4"])("a port whose number has changed, with %s", (tool) => {
  const file = tool.startsWith("helm") ? "chart/templates/web.yaml" : "web.yaml";
  const printService = (port: number) =>
    `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - name: http\n      port: ${port}\n      targetPort: 8080\n`;
  const helm = tool === "helm3" ? tool : "helm4";
  const inputs = tool === helm ? chartInputs : `-f ${file} --server-side=${tool === "server-side"}`;

  test.each([
    ["take-theirs", 80, 81],
    ["keep-mine", 80, 80],
    ["keep-mine", 82, 82],
  ])("%s with %i in the file ends at %i, and the next edit has a way too", async (intent, written, expected) => {
    const project = createProject({ [file]: printService(80), "prod.yaml": "stage: prod\n" }, helm);
    const deploy = () =>
      tool === helm ? project.helm("upgrade --install web chart -f prod.yaml") : project.kubectl(`apply ${inputs}`);
    const readPorts = () => project.kubectl("get service web -o jsonpath={.spec.ports[*].port}");
    await project.kubectl(`create namespace ${project.namespace}`);
    await deploy();
    await project.kubectl(
      'patch service web --field-manager=OpenAPI-Generator --type=json -p [{"op":"replace","path":"/spec/ports/0/port","value":81}]',
    );
    project.write(file, printService(written));
    await resolve(project, `${inputs} --choose-all OpenAPI-Generator=${intent}`, helm);
    await deploy();
    expect(await readPorts()).toBe(String(expected));

    project.write(file, printService(90));
    if (tool === "server-side" || tool === "helm4")
      await resolve(project, `${inputs} --choose ports[90/TCP]=keep-mine`, helm);
    await deploy();
    expect(await readPorts()).toBe("90");
  });
});

test("an item that was removed by hand leaves the user's values", async () => {
  const kept = "env:\n  # Where we run.\n  - name: REGION\n    value: south\n";
  const project = createProject({
    "chart/values.yaml": "env: []\n",
    "chart/templates/web.yaml": `${printDeployment("web")}            {{- toYaml .Values.env | nindent 12 }}\n`,
    "prod.yaml": `${kept}  - name: TRACE\n    value: all\n`,
  });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web TRACE-");
  expect(await resolve(project, `${chartInputs} --choose env[TRACE]=take-theirs`)).toEqual({ "prod.yaml": kept });
});

test("the narrower of two values takes a hotfix", async () => {
  const level = "{{ .Values.web.pool | default .Values.pool | quote }}";
  const project = createProject({
    "chart/values.yaml": "pool: small\nweb:\n  pool:\n",
    "chart/templates/web.yaml": printDeployment("web").replace('"10"', level),
    "chart/templates/worker.yaml": printDeployment("worker").replace('"10"', "{{ .Values.pool | quote }}"),
    "prod.yaml": "stage: prod\n",
  });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web POOL=large");
  expect(await resolve(project, `${chartInputs} --choose-all kubectl-set=take-theirs`)).toEqual({
    "prod.yaml": "stage: prod\nweb:\n  pool: large\n",
  });
  await project.helm("upgrade web chart -f prod.yaml");
});

test("the patch that removes a variable does not hold its value", async () => {
  const project = createProject({ "chart/templates/web.yaml": printDeployment("web"), "prod.yaml": "stage: prod\n" });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web DB_PASSWORD=planted-1");
  const command = findFinding(await project.check(chartInputs), "edited-by-hand")?.command;
  expect((await project.printReport(chartInputs)).stdout).not.toContain("planted-1");
  await project.runCommand(command);
  expect(await project.kubectl("get deploy web -o json")).not.toContain("DB_PASSWORD");
});
