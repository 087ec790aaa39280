/**
 * A build is called failing only where the real kubectl or Helm fails.
 *
 * @module-tag nightly
 */
import { describe, expect, inject, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata: {a: b}\n`;

function createChart(helm: "helm3" | "helm4", files: Readonly<Record<string, string>>): HelmProject {
  const project = createHelmProject(sharedServer(), helm);
  const chart = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/templates/web.yaml": configMap("web"),
  };
  for (const [name, text] of Object.entries({ ...chart, "prod.yaml": "a: 1\n", ...files })) project.write(name, text);
  return project;
}

test.each([
  ["a stray values file", "resources: [a.yaml, values.yaml]", "app/values.yaml:1"],
  ["an object that is included twice", "namePrefix: x-\nresources: [a.yaml, copy.yaml]", "app/copy.yaml:4"],
  ["a patch without a target", "resources: [a.yaml]\npatches: [{path: b.yaml}]", "app/b.yaml:4"],
  [
    "a JSON patch beyond the object",
    'resources: [a.yaml]\npatches:\n- target: {name: a}\n  patch: \'[{"op": "remove", "path": "/data/z"}]\'',
    "app/kustomization.yaml:4",
  ],
  ["a generator without a base", "configMapGenerator:\n- {name: c, behavior: merge}", "app/kustomization.yaml:2"],
  ["replicas for no object", "resources: [a.yaml]\nreplicas:\n- {name: c, count: 1}", "app/kustomization.yaml:3"],
])("kustomize fails on %s", async (_, kustomization, location) => {
  const project = createHelmProject(sharedServer(), "helm4");
  const files = { a: configMap("a"), copy: configMap("a"), b: configMap("b"), values: "replicas: 3\n", kustomization };
  for (const [name, text] of Object.entries(files)) project.write(`app/${name}.yaml`, text);
  expect(
    (await programsIn(project.root, sharedServer(), inject("deployers")).run("kubectl", ["kustomize", "app"])).code,
  ).toBe(1);
  await project.kubectl(`create namespace ${project.namespace}`);
  expect(await project.check("-k app")).toMatchObject({
    code: 1,
    findings: [`${location} error build-fails`],
    gaps: [],
  });
});

describe.each(["helm3", "helm4"] as const)("%s", (helm) => {
  test("a chart's fail is reported at the value, for a configured and for a named release", async () => {
    const project = createHelmProject(sharedServer(), helm, "chart-guard");
    expect((await project.tryHelm("template ledger chart -f prod.yaml")).stderr).toContain("imageTag is now image.tag");
    const failure = {
      findings: ["prod.yaml:1 error build-fails"],
      gaps: [],
      stdout: expect.stringContaining("Upgrade of ledger will fail: imageTag is now image.tag."),
    };
    expect(await project.check("-R -f . -n books --live live.yaml")).toMatchObject({ code: 1, ...failure });
    expect(await project.check("--helm chart -n books --live live.yaml")).toMatchObject({ code: 2, ...failure });
  });

  test("values that do not parse are reported at their line", async () => {
    const project = createChart(helm, {
      "prod.yaml": "a: 1\nb: c: d\n",
      ".field-ownership.yaml": "paths: [{path: chart/**, release: shop, values: prod.yaml}]",
    });
    expect((await project.tryHelm("template shop chart -f prod.yaml")).code).toBe(1);
    const { findings } = await project.check("-f chart/Chart.yaml");
    expect(findings).toEqual(["prod.yaml:2 error build-fails"]);
  });

  test.each([
    ["required", '{{ required "set the host" .Values.host }}'],
    ["a missing map", "{{ .Values.ingress.host }}"],
    ["a function that this Helm lacks", "{{ functionOfTomorrow 1 }}"],
    ["a function's own error", "{{ div 1 0 }}"],
  ])("%s is reported at the template", async (_, template) => {
    const project = createChart(helm, { "chart/templates/guard.yaml": `# host\n# ${template}\n` });
    expect((await project.tryHelm("template shop chart -f prod.yaml")).code).toBe(1);
    expect((await project.check("--helm chart --release shop --values prod.yaml")).findings).toEqual([
      "chart/templates/guard.yaml:2 error build-fails",
    ]);
  });
});

test.each([
  ["a Secret that is looked up", '{{ (lookup "v1" "Secret" "a" "b").data.key.more }}', "--values prod.yaml"],
  [
    "the cluster's version",
    '{{ if semverCompare "<9" .Capabilities.KubeVersion.Version }}{{ fail "too old" }}{{ end }}',
    "--values prod.yaml",
  ],
  ["whether the release exists", '{{ if .Release.IsUpgrade }}{{ fail "install only" }}{{ end }}', "--values prod.yaml"],
  ["the stored values", '{{ required "set the host" .Values.host }}', "--strict"],
  ["a variable in the values", '{{ if ne .Values.a "one" }}{{ fail "a is wrong" }}{{ end }}', "--values variable.yaml"],
])("a failure that depends on %s is not checked", async (_, template, flags) => {
  const project = createChart("helm4", {
    "chart/templates/guard.yaml": `# ${template}\n`,
    "variable.yaml": "a: $" + "{A}\n",
    "live.yaml": configMap("other"),
  });
  const { findings, gaps } = await project.check(`--helm chart --release shop ${flags} --live live.yaml`);
  expect(findings).toEqual([]);
  expect(gaps).not.toEqual([]);
});
