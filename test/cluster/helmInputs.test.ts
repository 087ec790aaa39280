/** Helm gets the bytes that the real command gets, and its failures are reported whatever their length. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

function createProject(helm: "helm3" | "helm4", value: string) {
  const project = createHelmProject(cluster, helm);
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  project.write("chart/templates/_helpers.tpl", '{{- define "web.name" -}}\n{{ include "web.name" . }}\n{{- end -}}\n');
  project.write(
    "chart/templates/config.yaml",
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  level: ${value}\n`,
  );
  return { ...project, check: (flags = "") => project.check(`--helm chart --release web --create-namespace${flags}`) };
}

test.each(["helm3", "helm4"] as const)("a values file in UTF-16 fails only where %s refuses it", async (helm) => {
  const { root, check, tryHelm } = createProject(helm, "{{ .Values.level }}");
  writeFileSync(path.join(root, "prod.yaml"), Buffer.from("\ufefflevel: debug\r\n", "utf16le"));
  const real = await tryHelm("template web chart -f prod.yaml");
  expect((await check(" --values prod.yaml")).findings).toEqual(
    real.code === 0 ? [] : ["prod.yaml:1 error build-fails"],
  );
});

test("a template that includes itself fails at its line, with the end of Helm's long error", async () => {
  const { findings, stdout } = await createProject("helm4", '{{ include "web.name" . }}').check();
  expect(findings).toEqual(["chart/templates/config.yaml:5 error build-fails"]);
  expect(stdout).toContain("nested reference name: web.name");
});

test.runIf(process.platform === "linux")(
  "a chart that needs too much memory is stopped, and the limit is named",
  async () => {
    const { findings, gaps } = await createProject("helm4", '{{ repeat 4000000000 "x" }}').check();
    expect({ findings, gaps }).toEqual({
      findings: [],
      gaps: ["helm was stopped at this check's limit of 3 GiB of memory"],
    });
  },
);
