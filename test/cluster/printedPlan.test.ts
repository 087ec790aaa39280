/** The rows of the plan for releases that are really installed. */

import { describe, expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const values = `mode: strict
reports: false
exporter: {repository: example.test/exporter, tag: "0.15"}
config:
  cache: {size: 64}
  limits: {burst: 20, rate: 8}
`;
const objects = `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  mode: {{ .Values.mode }}
  metadata: "on"
  config.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      enableServiceLinks: {{ .Values.reports }}
      containers:
      - name: web
        image: example.test/web:1.0
        args:
        - --port=8080
        - --enableAuditReportsForPolicies={{ .Values.reports }}
        env:
        - name: ADMIN_USER
          valueFrom: {secretKeyRef: {name: web, key: user}}
      - name: exporter
        image: {{ .Values.exporter.repository }}:{{ .Values.exporter.tag }}
`;

async function install(helm: "helm3" | "helm4", flags = ""): Promise<HelmProject> {
  const project = createHelmProject(cluster, helm);
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n");
  project.write("chart/values.yaml", values);
  project.write("chart/templates/all.yaml", objects);
  await project.helm(`install web ./chart --create-namespace ${flags}`.trim());
  return project;
}

const printPlan = async (project: HelmProject, flags = ""): Promise<string> =>
  (await project.printReport(`-- helm upgrade web ./chart ${flags}`.trim())).stdout;

function patchData(project: HelmProject, data: object): Promise<string> {
  project.write("patch.json", JSON.stringify({ data }));
  return project.kubectl("patch configmap web --type=merge --patch-file patch.json");
}

const configWithRate = (rate: number): string => `cache:\n  size: 64\nlimits:\n  burst: 20\n  rate: ${rate}\n`;

test("the user's settings, flags and images are whole, with their container", async () => {
  const project = await install("helm4");
  project.write("prod.yaml", "reports: true\nexporter: {tag: v2}\nconfig:\n  guests: {anonymous: true, role: Admin}\n");
  const plan = await printPlan(project, "-f prod.yaml");
  expect(plan).toContain("  ~ config.yaml\n    + guests:\n    +   anonymous: true\n    +   role: Admin\n");
  expect(plan).toContain(
    "  ~ [web] args\n    - --enableAuditReportsForPolicies=false\n    + --enableAuditReportsForPolicies=true\n",
  );
  expect(plan).not.toContain("--verbose");
  project.write("prod.yaml", "exporter: {tag: v2}\n");
  expect(await printPlan(project, "-f prod.yaml")).toContain("  ~ [exporter] image  0.15 → v2\n");
});

test("a conflict shows what force does to their line, apart from the user's change", async () => {
  const project = await install("helm4");
  await patchData(project, { "config.yaml": configWithRate(32), metadata: "off" });
  project.write("prod.yaml", "config:\n  cache: {size: 128}\n");
  const plan = await printPlan(project, "-f prod.yaml");
  expect(plan).toContain(
    "      limits:\n    -   rate: 32    theirs\n    +   rate: 8\n      cache:\n    -   size: 64\n    +   size: 128\n",
  );
  expect(plan).toMatch(/✗ metadata +off → on/);
});

test("a failing row that is no conflict says why", async () => {
  const project = await install("helm3");
  await project.kubectl("set env deployment/web -c web ADMIN_USER=ops");
  expect(await printPlan(project)).toContain("valueFrom can't be combined with");
  expect((await project.tryHelm("upgrade web ./chart")).stderr).toContain("may not be specified when `value`");
});

describe("a value from --set", () => {
  const flags = "--set mode=lenient,config.cache.size=65 --set config.limits.rate=9 --set-string exporter.tag=1.2";

  test("is placed at its flag, also as a part of a field", async () => {
    const project = await install("helm4", `${flags} --set reports=true`);
    await patchData(project, { mode: "strict", "config.yaml": configWithRate(32).replace("64", "65") });
    await project.kubectl("set image deployment/web exporter=example.test/exporter:1.27");
    await project.kubectl('patch deployment web -p {"spec":{"template":{"spec":{"enableServiceLinks":false}}}}');
    const changedFlags = `${flags.replace("65", "66")} --set reports=true`;
    const plan = await printPlan(project, changedFlags);
    expect(plan).toMatch(/✗ mode +strict → lenient .* --set mode\n/);
    expect(plan).toMatch(/✗ config\.yaml .* --set config\.limits\.rate\n/);
    expect(plan).toMatch(/✗ \[exporter\] image +1\.27 → 1\.2 .* --set-string exporter\.tag\n/);
    expect(plan).toMatch(/✗ enableServiceLinks +false → true .* --set reports\n/);
    expect(plan).not.toContain("values.yaml");
  });

  test("is not blamed for another part of its field", async () => {
    const project = await install("helm4", flags);
    await project.kubectl("set image deployment/web exporter=mirror.test/exporter:1.2");
    expect(await printPlan(project, flags)).toMatch(/✗ \[exporter\] image .* chart\/values\.yaml:3\n/);
  });
});

test("a new version of the chart folds its lines, but none if the user's values change too", async () => {
  const project = createHelmProject(cluster, "helm4");
  function writeChart(version: string, word: string): void {
    const lines = [...Array.from({ length: 9 }, (_, index) => `${word}${index} = on`), "target = {{ .Values.target }}"];
    project.write("chart/Chart.yaml", `apiVersion: v2\nname: web\nversion: ${version}\n`);
    project.write(
      "chart/templates/all.yaml",
      `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  conf: |\n    ${lines.join("\n    ")}\n`,
    );
  }
  writeChart("1.0.0", "input");
  project.write("prod.yaml", "target: north\n");
  await project.helm("install web ./chart --create-namespace -f prod.yaml");
  writeChart("1.1.0", "source");
  expect(await printPlan(project, "-f prod.yaml")).toContain("… 6 more lines");
  project.write("prod.yaml", "target: south\n");
  const plan = await printPlan(project, "-f prod.yaml");
  expect(plan).toContain("    + target = south\n");
  expect(plan).not.toContain("more lines");
});

test("the tool of the user's own command is not called an assumption", async () => {
  const project = await install("helm3");
  await patchData(project, { mode: "strict" });
  const plan = await printPlan(project, "--set mode=lenient");
  expect(plan).toContain("Helm 3, client-side");
  expect(plan).not.toContain("assumed");
});
