/**
 * Choices for the fields in which an apply does more or less than the file says, carried out with the real tools.
 *
 * @module-tag nightly
 */
import { describe, expect, test } from "vitest";
import { printDeployment } from "../support/replicatedChart.ts";
import { chartInputs, createProject } from "./choosingProject.ts";

const withPodField = (line: string) => `${printDeployment("web")}      ${line}\n`;
const printService = (line: string) =>
  `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ${line}\n  ports: [{port: 80}]\n`;

describe.each(["kubectl", "helm3"])("a client-side apply by %s", (tool) => {
  const file = tool === "helm3" ? "chart/templates/web.yaml" : "web.yaml";
  const inputs = tool === "helm3" ? chartInputs : `-f ${file} --server-side=false`;

  async function install(text: string) {
    const project = createProject({ [file]: text }, "helm3");
    const deploy = () =>
      tool === "helm3" ? project.helm("upgrade --install web chart -f prod.yaml") : project.kubectl(`apply ${inputs}`);
    await project.kubectl(`create namespace ${project.namespace}`);
    await deploy();
    return {
      ...project,
      deploy,
      patchPods: (spec: object, manager = "kubectl-edit") =>
        project.kubectl(
          `patch deploy web --field-manager=${manager} -p ${JSON.stringify({ spec: { template: { spec } } })}`,
        ),
      readPodSpec: async () => JSON.parse(await project.kubectl("get deploy web -o jsonpath={.spec.template.spec}")),
    };
  }

  test.each([
    ["kubectl-edit", null],
    ["web-operator", "spot"],
  ])("ends with the file's nodeSelector after Keep mine against %s", async (manager, pool) => {
    const project = await install(withPodField("nodeSelector: {pool: main}"));
    await project.patchPods({ nodeSelector: { pool, zone: "east" } }, manager);
    const { fields } = await project.plan(inputs);
    expect(fields[0]?.resolutions.find(({ intent }) => intent === "keep-mine")).toMatchObject({
      recommended: false,
      title: expect.stringContaining("remove zone"),
    });
    await project.resolve(`${inputs} --choose nodeSelector=keep-mine`);
    await project.deploy();
    expect((await project.readPodSpec()).nodeSelector).toEqual({ pool: "main" });
    expect(await project.listManagers("deploy web")).toHaveLength(1);
    expect((await project.check(inputs)).findings).toEqual([]);

    project.write(file, withPodField("nodeSelector: {disk: fast}"));
    await project.deploy();
    expect((await project.readPodSpec()).nodeSelector).toEqual({ disk: "fast" });
  });

  test("keeps a nodeSelector that was written after Keep mine's command was printed", async () => {
    const project = await install(withPodField("nodeSelector: {pool: main}"));
    await project.patchPods({ nodeSelector: { pool: null, zone: "east" } });
    const { commands } = await project.plan(`${inputs} --choose nodeSelector=keep-mine --write`);
    await project.patchPods({ nodeSelector: { zone: "west" } });
    await expect(project.runCommand(commands.join())).rejects.toThrow("rejected");
    expect((await project.readPodSpec()).nodeSelector).toEqual({ zone: "west" });
  });

  test("keeps the hash of Argo Rollouts in a selector after Keep mine", async () => {
    const project = await install(printService("selector: {app: web}"));
    const patch = (manager: string, selector: object) =>
      project.kubectl(`patch service web --field-manager=${manager} -p ${JSON.stringify({ spec: { selector } })}`);
    const hash = { "rollouts-pod-template-hash": "6b7f" };
    await patch("rollouts-controller", hash);
    await patch("kubectl-edit", { app: "maintenance" });
    await project.resolve(`${inputs} --choose selector=keep-mine`);
    await project.deploy();
    const selector = await project.kubectl("get service web -o jsonpath={.spec.selector}");
    expect(JSON.parse(selector)).toEqual({ app: "web", ...hash });
  });

  test("gets no warning if an empty map removes only the user's key", async () => {
    const project = await install(withPodField("nodeSelector: {pool: main}"));
    await project.patchPods({ nodeSelector: { zone: "east" } }, "web-operator");
    project.write(file, withPodField("nodeSelector: {}"));
    expect((await project.check(inputs)).findings).toEqual([]);
    await project.deploy();
    expect((await project.readPodSpec()).nodeSelector).toEqual({ zone: "east" });
  });

  test("has Keep mine for a hotfix that goes with the Service's type", async () => {
    const project = await install(printService("type: LoadBalancer"));
    await project.kubectl('patch service web -p {"spec":{"externalTrafficPolicy":"Local"}}');
    project.write(file, printService("type: ClusterIP"));
    expect(await project.plan(`${inputs} --yes`)).toMatchObject({
      code: 1,
      fields: [{ resolutions: [{ intent: "keep-mine", recommended: false }] }],
    });
    expect(await project.resolve(`${inputs} --choose externalTrafficPolicy=keep-mine`)).toEqual({});
    await project.deploy();
    expect(await project.kubectl("get service web -o jsonpath={.spec.externalTrafficPolicy}")).toBe("");
  });

  const exchangedVolume = { volumes: [{ name: "conf", emptyDir: null, configMap: { name: "hotfix" } }] };
  const withVolume = (source: string) => withPodField(`volumes:\n        - name: conf\n          ${source}`);

  test.each(["emptyDir", "configMap.name"])("keeps a volume's other source by one choice for %s", async (name) => {
    const project = await install(withVolume("emptyDir: {}"));
    await project.patchPods(exchangedVolume);
    await project.resolve(`${inputs} --choose volumes[conf].${name}=take-theirs`);
    expect((await project.check(inputs)).findings).toEqual([]);
    await project.deploy();
    expect((await project.readPodSpec()).volumes).toMatchObject([{ configMap: { name: "hotfix" } }]);
  });

  test("says that taking a volume's live source drops the user's new one", async () => {
    const project = await install(withVolume("emptyDir: {}"));
    await project.patchPods(exchangedVolume);
    project.write(file, withVolume("secret: {secretName: mine}"));
    expect((await project.plan(inputs)).fields).toMatchObject([
      { resolutions: [{ intent: "take-theirs", dropsEdit: true }, { intent: "keep-mine" }] },
    ]);
  });
});
