/**
 * The CRDs of a chart's crds/ folders in the plan, beside the real install.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { waitForCrd } from "./play.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const release = "--helm chart --release shop --reset-values --strict";

function define({ namespace }: HelmProject, kind: string, version = "v1"): string {
  const plural = `${kind.toLowerCase()}s`;
  const schema = "{openAPIV3Schema: {type: object, properties: {color: {type: string}}}}";
  return `\uFEFF---\n# Source: shop/templates/lamp.yaml\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition
metadata: {name: ${plural}.${namespace}.test}
spec: {group: ${namespace}.test, scope: Namespaced, names: {kind: ${kind}, plural: ${plural}},
  versions: [{name: ${version}, served: true, storage: true, schema: ${schema}}]}\n`;
}

async function createChart(helm: "helm3" | "helm4"): Promise<HelmProject> {
  const project = createHelmProject(cluster, helm);
  const { write, namespace } = project;
  write(
    "chart/Chart.yaml",
    "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: extra, version: 1.0.0, condition: more}]\n",
  );
  write("chart/values.yaml", "more: false\ncolor: red\n");
  write("chart/crds/lamps.yaml", define(project, "Lamp"));
  write("chart/crds/README.md", "Not a manifest");
  write("chart/charts/extra/Chart.yaml", "apiVersion: v2\nname: extra\nversion: 1.0.0\n");
  write("chart/charts/extra/crds/bulbs.yaml", define(project, "Bulb"));
  write(
    "chart/templates/lamp.yaml",
    `apiVersion: ${namespace}.test/v1\nkind: Lamp\nmetadata: {name: one}\ncolor: {{ .Values.color }}\n`,
  );
  await project.kubectl(`create namespace ${namespace}`);
  return project;
}

const nameCrd = ({ namespace }: HelmProject, plural: string): string =>
  `CustomResourceDefinition ${plural}.${namespace}.test`;

test.each(["helm3", "helm4"] as const)(
  "%s creates the missing CRDs on the first install only",
  { timeout: 120_000 },
  async (helm) => {
    const project = await createChart(helm);
    const created = { [nameCrd(project, "lamps")]: "create", "Lamp one": "create" };
    const first = await project.check(release);
    expect([first.code, first.actions]).toEqual([0, created]);
    expect((await project.check("--helm chart --release shop --verify")).code).toBe(0);
    expect((await project.check(`${release} --set more=true`)).actions).toEqual({
      ...created,
      [nameCrd(project, "bulbs")]: "create",
    });
    expect((await project.check(`${release} --set color=1`)).findings).toEqual([
      "chart/templates/lamp.yaml:4 error wrong-type",
    ]);

    await project.helm("install shop chart");
    await waitForCrd(cluster, `lamps.${project.namespace}.test`);
    const installed = await project.check(`${release} --set more=true`);
    expect(installed.findings).toEqual([expect.stringMatching(/bulbs\.yaml:\d+ warning skipped-crds/)]);
    expect(installed.actions).toEqual({ "Lamp one": "unchanged" });
    project.write(
      "chart/templates/new.yaml",
      `apiVersion: ${project.namespace}.test/v1\nkind: Lamp\nmetadata: {name: two}\ncolor: red\n`,
    );
    expect((await project.check(release)).actions).toEqual({ "Lamp one": "unchanged", "Lamp two": "create" });
    await project.helm("uninstall shop");
    expect((await project.check(release)).actions).toEqual({ "Lamp one": "create", "Lamp two": "create" });
  },
);

test.each([
  ["helm3", "helm3", "notChecked", "does not serve"],
  ["helm4", "server-side", "fail", "Install of shop will fail"],
] as const)(
  "%s: a different CRD in the cluster gives no all-clear",
  { timeout: 120_000 },
  async (helm, method, action, reason) => {
    const project = await createChart(helm);
    project.write("old.yaml", define(project, "Lamp", "v1beta1"));
    await project.kubectl("create -f old.yaml");
    await waitForCrd(cluster, `lamps.${project.namespace}.test`);
    const result = await project.check(`${release} --apply-with ${method}`);
    expect(result).toMatchObject({
      code: 1,
      actions: { [nameCrd(project, "lamps")]: action },
      stdout: expect.stringContaining(reason),
    });
    expect((await project.tryHelm("install shop chart")).code).toBe(1);
  },
);

test.each([
  ["{}", true],
  ["{crds: Skip}", false],
  ["{skipCRDs: true}", false],
])("Flux with install: %s", { timeout: 120_000 }, async (install, isCreated) => {
  const project = await createChart("helm3");
  project.write(".git/config", "");
  project.write(
    "release.yaml",
    `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop, namespace: ${project.namespace}}
spec: {interval: 1h, install: ${install}, chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system}}}}\n`,
  );
  const { actions } = await project.check("-f release.yaml");
  expect([actions[nameCrd(project, "lamps")], actions["Lamp one"]]).toEqual(
    isCreated ? ["create", "create"] : [undefined, "notChecked"],
  );
});

test("Flux's upgrade.crds decides about a new CRD and a new field", { timeout: 120_000 }, async () => {
  const project = await createChart("helm3");
  const { namespace, write } = project;
  await project.helm("install shop chart");
  await waitForCrd(cluster, `lamps.${namespace}.test`);
  write(".git/config", "");
  write("chart/crds/lamps.yaml", define(project, "Lamp").replace("color:", "shade: {type: string}, color:"));
  write(
    "chart/templates/lamp.yaml",
    `apiVersion: ${namespace}.test/v1\nkind: Lamp\nmetadata: {name: one}\nshade: dark\n`,
  );
  write("chart/crds/fans.yaml", define(project, "Fan"));
  write("chart/templates/fan.yaml", `apiVersion: ${namespace}.test/v1\nkind: Fan\nmetadata: {name: one}\ncolor: red\n`);
  async function plan(upgrade: string) {
    write(
      "release.yaml",
      `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop, namespace: ${namespace}}
spec: {interval: 1h, upgrade: {serverSideApply: enabled, ${upgrade}}, chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system}}}}\n`,
    );
    const { actions } = await project.check("-f release.yaml");
    return [actions[nameCrd(project, "fans")], actions["Fan one"], actions["Lamp one"]];
  }
  expect(await plan("crds: Skip")).toEqual([undefined, "fail", "fail"]);
  // The default is Create, which overwrites a CRD if the release is applied server-side.
  expect(await plan("")).toEqual(["create", "create", "update"]);
  expect(await plan("crds: CreateReplace")).toEqual(["create", "create", "update"]);
});

function writeHelmfile({ write, namespace }: HelmProject, defaults: string): void {
  write(".git/config", "");
  write(
    "helmfile.yaml",
    `helmDefaults: {${defaults}}\nreleases:\n- {name: shop, namespace: ${namespace}, chart: ./chart}\n`,
  );
}

test("helmfile's skipCRDs leaves the CRDs out of a first install", { timeout: 120_000 }, async () => {
  const project = await createChart("helm4");
  writeHelmfile(project, "");
  expect((await project.check("--helmfile helmfile.yaml")).actions).toEqual({
    [nameCrd(project, "lamps")]: "create",
    "Lamp one": "create",
  });
  writeHelmfile(project, "skipCRDs: true");
  expect((await project.check("--helmfile helmfile.yaml")).actions).toEqual({ "Lamp one": "notChecked" });
  expect((await project.tryHelm("upgrade --install shop chart --skip-crds")).code).toBe(1);
});

test("helmfile's forceConflicts gives no all-clear for a release of Helm 3", { timeout: 120_000 }, async () => {
  const project = createHelmProject(cluster, "helm4");
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  project.write(
    "chart/templates/settings.yaml",
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {a: b}\n",
  );
  await project.helm("install shop chart --create-namespace --server-side=false");
  expect((await project.tryHelm("upgrade shop chart --force-conflicts")).stderr).toMatch(
    /forceConflicts enabled when serverSideApply disabled/,
  );
  writeHelmfile(project, "forceConflicts: true");
  expect((await project.check("--helmfile helmfile.yaml")).actions).toEqual({ "ConfigMap settings": "notChecked" });
});
