import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test("if two releases edit one values file, the first is written, and the other is open again", async () => {
  const { root, write, namespace, helm, kubectl, runResolve } = createHelmProject(cluster, "helm4");
  const printRelease = (name: string) =>
    `- {path: chart/**, release: ${name}, namespace: ${namespace}, values: prod.yaml}\n`;
  const printValues = (east: string, west: string) => `colors:\n  east: ${east}\n  north: red\n  west: ${west}\n`;
  write(".field-ownership.yaml", `paths:\n${printRelease("east")}${printRelease("west")}`);
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write(
    "chart/templates/settings.yaml",
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\ndata:\n  color: {{ get .Values.colors .Release.Name }}\n",
  );
  write("prod.yaml", printValues("red", "red"));
  for (const name of ["east", "west"]) {
    await helm(`install ${name} chart -f prod.yaml --create-namespace`);
    await kubectl(`patch configmap ${name} -p {"data":{"color":"blue"}}`);
  }
  const resolve = async () => {
    const { code, stdout } = await runResolve("-R -f . --choose-all kubectl-patch=take-theirs --write");
    return { code, stdout, values: readFileSync(path.join(root, "prod.yaml"), "utf8") };
  };
  expect(await resolve()).toEqual({
    code: 1,
    stdout: expect.stringMatching(/is left out, since the choices for\s+\S*east.*\s+edit\s+prod.yaml\s+too/s),
    values: printValues("blue", "red"),
  });
  expect(await resolve()).toMatchObject({ code: 0, values: printValues("blue", "blue") });
});
