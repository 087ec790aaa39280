/** What a chart cannot know before its upgrade stays in its field, and the plan says what the real Helm then does. */
import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import { createHelmProject, findFinding, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const upgrade = "upgrade app ./chart";
const chartYaml = "apiVersion: v2\nname: app\nversion: 1.0.0\n";

async function install(fixture: string | undefined, files: Record<string, string> = {}): Promise<HelmProject> {
  const project = createHelmProject(sharedServer(), "helm4", fixture);
  if (fixture === undefined) project.write("chart/Chart.yaml", chartYaml);
  for (const [name, text] of Object.entries(files)) project.write(`chart/${name}`, text);
  await project.helm("install app ./chart --create-namespace");
  return project;
}

const printPlan = async (project: HelmProject, flags = ""): Promise<string> =>
  (await project.printReport(`--read-release -o plan -- helm ${upgrade}${flags}`)).stdout;

const configMap = (metadata: string, data = "{a: b}"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\n${metadata}data: ${data}\n`;
const withYear = (section: string): string => configMap(`  ${section}:\n    year: "{{ now | date "2006" }}"\n`);

test.concurrent("a time that no field prints leaves the object unchanged", async () => {
  expect(await printPlan(await install("clock-in-condition"))).toMatch(/^Nothing changes: 1 object/);
});

test.concurrent("a time in an annotation leaves the verdict known, until another manager owns it", async () => {
  const project = await install(undefined, { "templates/app.yaml": withYear("annotations") });
  expect(await printPlan(project)).toMatch(/\? ConfigMap app: not checked.*will succeed: 1 not checked/s);
  const year = await project.kubectl("get configmap app -o jsonpath={.metadata.annotations.year}");
  project.write("shared.yaml", configMap(`  annotations: {year: "${year}"}\n`, "{}"));
  await project.kubectl("apply --server-side --field-manager calendar -f shared.yaml");
  expect(await printPlan(project)).toContain("Not known whether the upgrade");
});

test.concurrent("a time in a label may make the object invalid", async () => {
  const project = await install(undefined, { "templates/app.yaml": withYear("labels") });
  expect(await printPlan(project)).toContain("Not known whether the upgrade");
});

test.concurrent("a value that is generated only without an unanswered lookup is no certain change", async () => {
  const project = await install("kept-secret-called-random");
  const before = await project.kubectl("get secret app-ca -o jsonpath={.data}");
  expect(await project.check(`--helm chart --release app`)).toMatchObject({
    findings: [],
    actions: { "Secret app-ca": "notChecked" },
  });
  await project.helm(upgrade);
  expect(await project.kubectl("get secret app-ca -o jsonpath={.data}")).toBe(before);
});

test.concurrent.each([
  ["a list", undefined],
  ["a field that no stub has", '{{ (lookup "v1" "Secret" "kube-system" "").metadata.a.b.c | default "" }}'],
])("a template that fails for want of %s from a lookup is not blamed", async (_, action) => {
  const project = await install("lookup-list-fails");
  if (action !== undefined) project.write("chart/templates/extra.yaml", `# ${action}\n`);
  const result = await project.check("--helm chart --release app");
  expect(result).toMatchObject({ code: 0, findings: [] });
  expect(result.gaps).toContainEqual(expect.stringContaining("needs the answer to a lookup"));
});

test.concurrent("a default that --reuse-values lacks fails for certain, and the advised flag cures it", async () => {
  const project = await install(undefined, { "values.yaml": "a: b\n", "templates/app.yaml": withYear("annotations") });
  project.write("chart/values.yaml", "a: b\nproxy: {enabled: false}\n");
  project.write("chart/templates/app.yaml", `${withYear("annotations")}# {{ .Values.proxy.enabled }}\n`);
  const result = await project.check("--helm chart --release app --read-release --reuse-values");
  expect(findFinding(result, "build-fails")).toMatchObject({
    severity: "error",
    advice: expect.stringContaining("--reset-then-reuse-values"),
  });
  expect((await project.tryHelm(`${upgrade} --reuse-values`)).stderr).toContain("nil pointer");
  await project.helm(`${upgrade} --reset-then-reuse-values`);
});

test.concurrent("a name with the revision gets the next number", async () => {
  const project = await install("revision-job");
  const { actions } = await project.check("--helm chart --release app --set tag=1.28");
  expect(actions).toEqual({ "Job migrate-1": "delete", "Job migrate-2": "create" });
  await project.helm(`${upgrade} --set tag=1.28`);
  expect(await project.kubectl("get job migrate-2 -o name")).toContain("migrate-2");
});

test.concurrent("a conflict does not keep Helm from applying the other objects", async () => {
  const project = await install("failed-upgrade-is-half-applied");
  await project.kubectl('patch configmap app -p {"data":{"debug":"true"}}');
  expect(await printPlan(project, " -f prod.yaml")).toContain("1 conflict. Helm still applies the other object.");
  expect((await project.tryHelm(`${upgrade} -f prod.yaml`)).stderr).toContain("conflict");
  expect(await project.kubectl("get deployment app -o jsonpath={..image}")).toBe("example.com/app:2");
});

test.concurrent("a CRD's conflicts keep their values, and --skip-crds names the CRD that it leaves out", async () => {
  const project = createHelmProject(sharedServer(), "helm4");
  const group = `g${randomUUID().slice(0, 8)}.example.test`;
  const define = (kind: string, channel: string): string => {
    const plural = `${kind.toLowerCase()}s`;
    const schema = `{openAPIV3Schema: {type: object, description: ${channel}}}`;
    return `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${plural}.${group}, annotations: {channel: ${channel}}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: ${kind}, plural: ${plural}}
  versions: [{name: v1, served: true, storage: true, schema: ${schema}}]
`;
  };
  project.write("standard.yaml", define("Route", "standard"));
  project.write("chart/Chart.yaml", chartYaml);
  project.write("chart/templates/app.yaml", configMap(""));
  project.write("chart/crds/routes.yaml", define("Route", "experimental"));
  project.write("chart/crds/rules.yaml", define("Rule", "experimental"));
  await project.kubectl("apply -f standard.yaml");
  const flags = " --install --create-namespace";
  const plan = (await printPlan(project, flags)).replace(/\s+/g, " ");
  expect(plan).toContain(`CRD routes.${group} ✗ annotations.channel standard → experimental`);
  expect(plan).toContain("✗ versions conflicts with kubectl apply");
  expect(plan).toContain(`which leaves rules.${group} uninstalled`);
  expect(await printPlan(project, `${flags} --skip-crds`)).toContain(`--skip-crds leaves rules.${group} uninstalled`);
  await project.helm(`${upgrade}${flags} --skip-crds`);
  expect(await project.kubectl(`get crd rules.${group} --ignore-not-found`)).toBe("");
});
