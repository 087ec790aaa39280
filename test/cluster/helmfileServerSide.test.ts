/**
 * helmfile's `serverSide`, beside Helm 4 with the flag that helmfile passes for it.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test.each([
  { wasServerSide: false, serverSide: true, force: false, action: "fail" },
  { wasServerSide: false, serverSide: true, force: true, action: "update" },
  { wasServerSide: true, serverSide: true, force: false, action: "fail" },
  { wasServerSide: true, serverSide: false, force: false, action: "update" },
  { wasServerSide: false, serverSide: false, force: false, action: "update" },
  { wasServerSide: true, serverSide: false, force: true, action: "notChecked" },
])(
  "an edited field of a release with server-side $wasServerSide, then $serverSide and force $force: $action",
  { timeout: 120_000 },
  async ({ wasServerSide, serverSide, force, action }) => {
    const project = createHelmProject(cluster, "helm4");
    const { write, namespace } = project;
    const writeSettings = (file: string, data: string) =>
      write(file, `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {${data}}\n`);
    write(".git/config", "");
    write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    writeSettings("chart/templates/settings.yaml", "color: red, size: small");
    await project.helm(`install shop chart --create-namespace --server-side=${wasServerSide}`);
    writeSettings("edit.yaml", "color: blue");
    await project.kubectl(`apply -n ${namespace} --server-side --force-conflicts --field-manager=editor -f edit.yaml`);
    writeSettings("chart/templates/settings.yaml", "color: red, size: large");
    write(
      "helmfile.yaml",
      `releases:\n- {name: shop, namespace: ${namespace}, chart: ./chart, serverSide: ${serverSide}, forceConflicts: ${force}}\n`,
    );

    expect((await project.check("--helmfile helmfile.yaml")).actions).toEqual({ "ConfigMap settings": action });
    const upgrade = await project.tryHelm(`upgrade shop chart --server-side=${serverSide} --force-conflicts=${force}`);
    expect(upgrade.code).toBe(action === "update" ? 0 : 1);
    if (action === "update")
      expect((await project.check("--helmfile helmfile.yaml")).actions).toEqual({ "ConfigMap settings": "unchanged" });
  },
);

async function setUpEditedRelease(helm: "helm3" | "helm4") {
  const project = createHelmProject(cluster, helm);
  const { write, namespace } = project;
  write(".git/config", "");
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write("chart/templates/a.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {color: red}\n");
  write("helmfile.yaml", `releases:\n- {name: shop, namespace: ${namespace}, chart: ./chart}\n`);
  await project.helm("install shop chart --create-namespace");
  await project.kubectl('patch configmap/a -p {"data":{"color":"blue"}}');
  return project;
}

test("the advice to force names helmfile's flags, for this release alone", { timeout: 120_000 }, async () => {
  const project = await setUpEditedRelease("helm4");
  const { stdout } = await project.printReport("--helmfile helmfile.yaml --verbose");
  expect(stdout).toContain("once with --selector=name=shop '--sync-args=--server-side=true --force-conflicts'");
});

test("an edit by hand is undone by helmfile sync, not by helmfile apply", { timeout: 120_000 }, async () => {
  const project = await setUpEditedRelease("helm3");
  const { stdout } = await project.printReport("--helmfile helmfile.yaml --verbose");
  expect(stdout).toContain("To undo that edit, use helmfile sync: helmfile apply skips a release");
});
