/** A chart is rendered as the real upgrade renders it, and nothing is claimed about what only that upgrade can know. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { type CheckResult, createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const release = "--helm chart --release shop";
const install = "install shop chart --create-namespace";
const configMap = (name: string, data: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  ${data}\n`;

describe.each(["helm3", "helm4"] as const)("%s", { timeout: 120_000 }, (helm) => {
  /** Helm 4 fails on the conflict, and Helm 3 overwrites the field. */
  async function expectScaleFinding(project: HelmProject, location: string, chart = "chart"): Promise<CheckResult> {
    await project.kubectl("scale deployment/web --replicas=4");
    const result = await project.check(`--helm ${chart} --release shop`);
    expect(result.findings).toEqual([
      expect.stringContaining(`${location} ${helm === "helm4" ? "error apply-conflict" : "information edited-by-hand"}`),
    ]);
    expect(result.code).toBe((await project.tryHelm(`upgrade shop ${chart}`)).code);
    return result;
  }

  test("the cluster's version and API versions", async () => {
    const project = createHelmProject(cluster, helm, "capabilities");
    project.write("chart/templates/version.yaml", configMap("version", "version: {{ .Capabilities.KubeVersion.Version }}"));
    project.write(
      "chart/templates/removed.yaml",
      `{{ if .Capabilities.APIVersions.Has "policy/v1beta1" }}\n${configMap("removed", "a: b")}{{ end }}`,
    );
    await project.helm(install);
    const { actions, gaps } = await expectScaleFinding(project, "chart/values.yaml:1");
    expect(actions).toEqual({
      "ConfigMap settings": "unchanged",
      "ConfigMap version": "unchanged",
      "Deployment web": helm === "helm4" ? "fail" : "update",
    });
    expect(gaps).toEqual([]);
  });

  test("a packed chart with a packed subchart", async () => {
    const project = createHelmProject(cluster, helm, "packed-subchart");
    await project.helm("package chart");
    await project.helm(install);
    await expectScaleFinding(project, "shop-1.0.0.tgz:1", "shop-1.0.0.tgz");
  });

  test("a file:// dependency under an alias needs no build", async () => {
    const project = createHelmProject(cluster, helm, "values-reused");
    const dependency = "{name: shop, alias: front, version: 1.0.0, repository: file://../chart}";
    for (const folder of ["built", "umbrella"]) {
      project.write(`${folder}/Chart.yaml`, `apiVersion: v2\nname: all\nversion: 1.0.0\ndependencies: [${dependency}]\n`);
      project.write(`${folder}/values.yaml`, "front:\n  replicas: 3\n");
    }
    await project.helm("install shop built --dependency-update --create-namespace");
    await project.kubectl("scale deployment/web --replicas=4");
    expect((await project.check("--helm umbrella --release shop")).findings).toEqual([expect.stringContaining("umbrella/values.yaml:2")]);
    expect(readdirSync(path.join(project.root, "umbrella"))).toEqual(["Chart.yaml", "values.yaml"]);
  });

  test("a demanded password leaves the Secret open and the rest certain", async () => {
    const project = createHelmProject(cluster, helm, "lookup-required");
    await project.helm(install);
    const { actions, gaps } = await expectScaleFinding(project, "chart/values.yaml:1");
    expect(actions["Secret login"]).toBe("notChecked");
    expect(gaps).toEqual([]);
  });

  test("a field that a lookup keeps is no error", async () => {
    const project = createHelmProject(cluster, helm, "values-reused");
    const old = '{{- $old := lookup "v1" "ConfigMap" .Release.Namespace "kept" }}\n';
    project.write("chart/templates/kept.yaml", old + configMap("kept", 'color: {{ dig "data" "color" "blue" $old }}'));
    await project.helm(install);
    await project.kubectl('patch configmap/kept -p {"data":{"color":"red"}}');
    expect(await project.check(release)).toMatchObject({
      code: 0,
      actions: { "ConfigMap kept": "notChecked", "Deployment web": "unchanged" },
    });
    await project.helm("upgrade shop chart");
  });

  test("an object that a lookup decides does not hide the deletion of others", async () => {
    const project = createHelmProject(cluster, helm, "values-reused");
    const condition = '{{ if or .Release.IsInstall (lookup "v1" "ConfigMap" .Release.Namespace "kept") }}';
    project.write("chart/templates/kept.yaml", `${condition}\n${configMap("kept", "a: b")}{{ end }}`);
    project.write("chart/templates/other.yaml", configMap("other", "a: b"));
    await project.helm(install);
    project.write("chart/templates/web.yaml", "");
    const { actions, gaps } = await project.check(release);
    expect(actions).toEqual({ "ConfigMap other": "unchanged", "Deployment web": "delete" });
    expect(gaps).toEqual([expect.stringContaining("kept.yaml")]);
    await project.helm("upgrade shop chart");
    expect(await project.kubectl("get configmaps,deployments -o name")).toBe("configmap/kept\nconfigmap/other\n");
  });

  test("values that the schema rejects fail at their line, and are not quoted", async () => {
    const project = createHelmProject(cluster, helm, "schema");
    project.write("chart/values.schema.json", '{"additionalProperties":false,"properties":{"replicas":{},"word":{"pattern":"^a"}}}');
    project.write("prod.yaml", "replicaz: 3\nword: hunter2\n");
    await project.helm(install);
    const { findings, code, stdout, stderr } = await project.check(`${release} --values prod.yaml`);
    expect(findings.toSorted()).toEqual(["prod.yaml:1 error invalid-values", "prod.yaml:2 error invalid-values"]);
    expect(stdout + stderr).not.toContain("hunter2");
    expect(code).toBe((await project.tryHelm("upgrade shop chart --values prod.yaml")).code);
  });

  test("stored values are named, and the advice checks with them", async () => {
    const project = createHelmProject(cluster, helm, "values-reused");
    await project.helm(`${install} --set replicas=3`);
    const { stderr } = await project.check(release);
    const [, advice = ""] = /"helm (get values [^"]*)"/.exec(stderr) ?? [];
    expect(await project.check(`${release} --values -`, await project.helm(advice))).toMatchObject({
      actions: { "Deployment web": "unchanged" },
    });
  });

  test("an upgrade neither changes nor adds what is in crds/", async () => {
    const project = createHelmProject(cluster, helm, "values-reused");
    const group = `${project.namespace}.example.org`;
    const define = (kind: string, field: string): void => {
      const plural = `${kind.toLowerCase()}s`;
      const version = `{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {${field}: {type: string}}}}}`;
      const spec = `  group: ${group}\n  scope: Namespaced\n  names:\n    kind: ${kind}\n    plural: ${plural}\n  versions: [${version}]\n`;
      project.write(
        `chart/crds/${plural}.yaml`,
        `apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: ${plural}.${group}}\nspec:\n${spec}`,
      );
      project.write(`chart/templates/${plural}.yaml`, `apiVersion: ${group}/v1\nkind: ${kind}\nmetadata: {name: one}\n${field}: a\n`);
    };
    define("Lamp", "color");
    await project.kubectl(`create namespace ${project.namespace}`);
    expect((await project.check(release)).findings).toEqual([]);
    await project.helm(install);
    for (const [kind, code] of [
      ["Lamp", "unknown-field"],
      ["Bulb", "unknown-kind"],
    ] as const) {
      define(kind, "shade");
      const result = await project.check(release);
      expect(JSON.parse(result.stdout).findings).toContainEqual(
        expect.objectContaining({ code, advice: expect.stringContaining("crds/") }),
      );
      expect(result.code).toBe((await project.tryHelm("upgrade shop chart")).code);
    }
  });
});

describe("with saved live objects", { timeout: 120_000 }, () => {
  const check = (fixture: string, flags = ""): Promise<CheckResult> =>
    createHelmProject(cluster, "helm4", fixture).check(`${release} -n c-${fixture} --live live.yaml${flags}`);

  test.each<[fixture: string, flags: string, expected: Partial<CheckResult>]>([
    ["packed-subchart", "", { code: 1, findings: ["chart/Chart.yaml:2 error apply-conflict"] }],
    ["loop-count", "", { code: 1, findings: ["chart/values.yaml:1 error apply-conflict"] }],
    ["capabilities", "", { code: 0, gaps: expect.arrayContaining([expect.stringContaining("objects may be left out")]) }],
    ["capabilities", " -a apps/v1/Deployment", { code: 1, findings: ["chart/values.yaml:1 error apply-conflict"] }],
    ["kube-version", "", { findings: [], actions: { "ConfigMap settings": "notChecked", "Deployment web": "unchanged" } }],
    ["kube-version", " --kube-version 1.34.3", { actions: { "ConfigMap settings": "unchanged" } }],
    ["lookup-false-change", "", { findings: [], actions: { "Deployment web": "notChecked" } }],
    ["lookup-required", "", { code: 0, findings: [], actions: { "Deployment web": "unchanged" } }],
    ["lookup-volume-helm3", " --released released.yaml", { code: 0, findings: [] }],
    ["schema", " --values prod.yaml", { code: 1, findings: ["prod.yaml:1 error invalid-values"] }],
    ["values-reused", "", { gaps: expect.arrayContaining([expect.stringContaining("reuses the stored ones")]) }],
  ])("%s%s", async (fixture, flags, expected) => {
    expect(await check(fixture, flags)).toMatchObject(expected);
  });

  test("a finding stands at the empty tag", async () => {
    const { findings } = await createHelmProject(cluster, "helm4", "helm-empty-tag").check("-f chart -R -n dev --live live.yaml");
    expect(findings).toEqual(["chart/values.yaml:3 error apply-conflict"]);
  });

  test.each(["kind: Capabilities\nkubeVersion: v1.34.3\n", "serverVersion:\n  gitVersion: v1.34.3\n"])("saved: %s", async (text) => {
    const project = createHelmProject(cluster, "helm4", "kube-version");
    project.write("version.yaml", text);
    expect((await project.check(`${release} -n c-kube-version --live .`)).actions["ConfigMap settings"]).toBe("unchanged");
  });
});
