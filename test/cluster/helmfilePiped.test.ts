import { execSync } from "node:child_process";
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test("a piped helmfile is not set aside for its own version on disk", async () => {
  const { root, write, namespace, helm, check } = createHelmProject(cluster, "helm4");
  const printHelmfile = (color: string) =>
    `releases:\n- {name: shop, namespace: ${namespace}, chart: ./chart, values: [{color: ${color}}]}\n`;
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write(
    "chart/templates/settings.yaml",
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  color: {{ .Values.color }}\n",
  );
  write("helmfile.yaml", printHelmfile("red"));
  execSync("git init --quiet", { cwd: root });
  await helm("install shop chart --create-namespace --set color=red");
  const built = `---\n#  Source: ${root}/helmfile.yaml\n\nfilepath: helmfile.yaml\n${printHelmfile("blue")}`;
  expect((await check("--helmfile -", built)).actions).toEqual({ "ConfigMap settings": "update" });
});
