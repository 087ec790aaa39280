import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const printValues = (east: string, west: string) => `colors:\n  east: ${east}\n  north: red\n  west: ${west}\n`;

/** Installs the releases east and west from one values file. `color` is the template's expression for their field. */
async function installReleases(color: string) {
  const project = createHelmProject(cluster, "helm4");
  const { root, write, namespace, helm, runResolve } = project;
  const printRelease = (name: string) =>
    `- {path: chart/**, release: ${name}, namespace: ${namespace}, values: prod.yaml}\n`;
  write(".field-ownership.yaml", `paths:\n${printRelease("east")}${printRelease("west")}`);
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write(
    "chart/templates/settings.yaml",
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\ndata:\n  color: {{ ${color} }}\n`,
  );
  write("prod.yaml", printValues("red", "red"));
  for (const name of ["east", "west"]) await helm(`install ${name} chart -f prod.yaml --create-namespace`);
  const hotfix = (name: string) => project.kubectl(`patch configmap ${name} -p {"data":{"color":"blue"}}`);
  const resolve = async () => {
    const { code, stdout } = await runResolve("-R -f . --choose-all kubectl-patch=take-theirs --write");
    return { code, stdout, values: readFileSync(path.join(root, "prod.yaml"), "utf8") };
  };
  return { ...project, hotfix, resolve };
}

test("if two releases edit one values file, the first is written, and the other is open again", async () => {
  const { hotfix, resolve } = await installReleases("get .Values.colors .Release.Name");
  await hotfix("east");
  await hotfix("west");
  expect(await resolve()).toEqual({
    code: 1,
    stdout: expect.stringMatching(/is left out, since the choices for\s+\S*east.*\s+edit\s+prod.yaml\s+too/s),
    values: printValues("blue", "red"),
  });
  expect(await resolve()).toMatchObject({ code: 0, values: printValues("blue", "blue") });
});

test("an edit that makes another release conflict promises no success", async () => {
  const { hotfix, resolve, runResolve, write, kubectl, helm } = await installReleases(".Values.colors.east");
  await hotfix("east");
  write("shared.txt", "{apiVersion: v1, kind: ConfigMap, metadata: {name: west}, data: {color: red}}");
  await kubectl("apply --server-side --field-manager painter -f shared.txt");
  const first = await resolve();
  expect(first).toMatchObject({ code: 1, values: printValues("blue", "red") });
  expect(first.stdout).toMatch(/Run resolve again before you apply, since the edits also change \S*west/);
  const { fields } = JSON.parse((await runResolve("-R -f . -o json")).stdout);
  expect(fields).toMatchObject([{ code: "apply-conflict", managers: [{ manager: "painter" }] }]);
  await expect(helm("upgrade west chart -f prod.yaml")).rejects.toThrow(/conflict/);
});

test("an edit that both releases need resolves both", async () => {
  const { hotfix, resolve } = await installReleases(".Values.colors.east");
  await hotfix("east");
  await hotfix("west");
  expect(await resolve()).toMatchObject({ code: 0, values: printValues("blue", "red") });
});
