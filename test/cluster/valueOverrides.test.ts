/**
 * What becomes of a value that Take theirs has written over the default of the user's own chart, at the next edit of
 * that default.
 *
 * @module-tag nightly
 */

import path from "node:path";
import { expect, inject, test } from "vitest";
import type { JsonFinding } from "../../server/cli/reports/jsonReport.ts";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { createChart, installProject, type ProjectOptions, patchContainer, readPod } from "./chartProject.ts";
import { openInSession } from "./editorSession.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const chart = createChart(
  'image:\n  tag: ""\nresources:\n  limits:\n    memory: 64Mi\n    cpu: 100m\nargs:\n  - --fast\n',
  {
    image: "example.test/app:{{ .Values.image.tag | default .Chart.AppVersion }}",
    container: "          args: {{ toJson .Values.args }}\n          resources: {{ toJson .Values.resources }}",
  },
);
const tagHelper = '{{- define "tag" }}{{ .Values.tag | default .Chart.Version }}{{ end }}\n';
const setMemory = "set resources deploy/web --limits=memory=1Gi";
const setImage = "set image deploy/web app=example.test/app:1.0.1";
const addArgument = patchContainer("add", "/args/-", "--trace");

async function keepHotfix(hotfix: string, options: Partial<ProjectOptions> = {}) {
  const project = await installProject({ chart, isPacked: false, ...options });
  await project.kubectl(`${hotfix} --field-manager=kubectl-edit`);
  await project.run("resolve --choose-all kubectl-edit=take-theirs --write");
  await project.upgrade(["--force-conflicts"]);
  const config = `paths:\n- {path: web/**, release: web, namespace: ${project.namespace}, values: prod.yaml}\n`;
  const root = path.dirname(project.write(".field-ownership.yaml", config));
  async function listWarnings(): Promise<readonly string[]> {
    const { findings } = JSON.parse((await project.run("check -o json")).stdout);
    return findings.flatMap(({ code, file, range, message }: JsonFinding) =>
      code === "stale-patch" ? `${file}:${range.start.line}: ${message.split(". ")[0]}` : [],
    );
  }
  return {
    ...project,
    listWarnings,
    edit: (name: string, from: string, to: string) => project.write(name, project.read(name).replace(from, to)),
    async fix(name: string, id: string): Promise<void> {
      const variables = createSourceEnvironment(path.join(inject("deployers"), "helm4"));
      const { fixes } = await openInSession(root, name, cluster.kubeconfig, variables);
      const [file] = fixes.find((fix) => fix.id === id)?.files ?? expect.unreachable(`no ${id}`);
      expect(file?.path).toBe(path.join(root, "prod.yaml"));
      project.write("prod.yaml", applyEdits(project.read("prod.yaml"), file?.edits ?? []));
    },
  };
}

test.each([
  ["a limit", setMemory, "web/values.yaml:5", "resources.limits.memory", ["64Mi", "128Mi", "256Mi"]],
  ["a list", addArgument, "web/values.yaml:7", "args", ["--fast", "--faster", "--fastest"]],
  ["a tag", setImage, "web/Chart.yaml:4", "image.tag", ['"1.0"', '"1.1"', '"1.2"']],
])("%s warns at the edit that it hides, until it is kept or dropped", async (_, hotfix, place, name, versions) => {
  const [first = "", second = "", third = ""] = versions;
  const [file = ""] = place.split(":");
  const project = await keepHotfix(hotfix);
  project.edit("web/values.yaml", "100m", "200m");
  expect(await project.listWarnings()).toEqual([]);
  project.edit(file, first, second);
  expect(await project.listWarnings()).toEqual([`${place}: This edit won't reach web, which pins ${name}`]);
  await project.fix(file, "keep-patch");
  expect(await project.listWarnings()).toEqual([]);
  project.edit(file, second, third);
  await project.fix(file, "drop-patch");
  expect(project.read("prod.yaml")).toBe("team: books\n");
  await project.upgrade(["--force-conflicts"]);
  expect(await project.kubectl(readPod)).toContain(third.replaceAll('"', ""));
});

test("a value that takes the place of another one warns at the edit of that one", async () => {
  const container =
    "          livenessProbe:\n            tcpSocket:\n              port: {{ default .Values.service.port .Values.port }}";
  const service =
    "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - port: {{ .Values.service.port }}\n";
  const files = {
    ...createChart("port: 0\nservice:\n  port: 4141\n", { container }),
    "templates/service.yaml": service,
  };
  const project = await keepHotfix(patchContainer("replace", "/livenessProbe/tcpSocket/port", 4142), { chart: files });
  expect(project.read("prod.yaml")).toContain("port: 4142 # Keeps a live change. Digest of .Values.service.port");
  project.edit("web/values.yaml", "4141", "4143");
  expect(await project.listWarnings()).toEqual(["web/values.yaml:3: This edit won't reach web, which pins port"]);
  await project.fix("web/values.yaml", "drop-patch");
  expect(project.read("prod.yaml")).toBe("team: books\n");
});

test.each([".Values.tag | default .Chart.Version", 'include "tag" . | default .Chart.AppVersion'])(
  "a tag that takes the place of the chart's version in %s warns at the next version",
  async (action) => {
    const files = {
      ...createChart('tag: ""\n', { image: `example.test/app:{{ ${action} }}` }),
      "templates/_helpers.tpl": tagHelper,
    };
    const project = await keepHotfix("set image deploy/web app=example.test/app:hotfix", { chart: files });
    project.edit("web/Chart.yaml", "\nversion: 1", "\nversion: 2");
    expect(await project.listWarnings()).toEqual(["web/Chart.yaml:3: This edit won't reach web, which pins tag"]);
  },
);

test.each([
  ["the version", ".Values.tag | default .Chart.Version", ["version"]],
  ["appVersion", ".Values.tag | default .Chart.AppVersion", ["appVersion"]],
  ["a helper", 'include "tag" .', ["version", "appVersion"]],
  ["a helper with a fallback", 'include "tag" . | default .Chart.AppVersion', ["version", "appVersion"]],
])("of two equal versions, a tag from %s watches each that it may show", async (_, action, watched) => {
  const metadata = "apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: 1.0.0\n";
  const files = {
    ...createChart('tag: ""\n', { image: `example.test/app:{{ ${action} }}` }),
    "Chart.yaml": metadata,
    "templates/_helpers.tpl": tagHelper,
  };
  const project = await keepHotfix("set image deploy/web app=example.test/app:hotfix", { chart: files });
  expect(await project.listWarnings()).toEqual([]);
  for (const [index, name] of ["version", "appVersion"].entries()) {
    project.write("web/Chart.yaml", metadata.replace(`\n${name}: 1`, `\n${name}: 2`));
    const warning = `web/Chart.yaml:${index + 3}: This edit won't reach web, which pins tag`;
    expect(await project.listWarnings()).toEqual(watched.includes(name) ? [warning] : []);
  }
  project.write("web/Chart.yaml", metadata.replaceAll("1.0.0", "3.0.0"));
  expect(await project.listWarnings()).toHaveLength(1);
  await project.fix("web/Chart.yaml", "keep-patch");
  expect(await project.listWarnings()).toEqual([]);
});

test("a value in place of a null is watched", async () => {
  const project = await keepHotfix(setMemory, { values: "resources:\n  limits:\n    memory: null\n" });
  project.edit("web/values.yaml", "64Mi", "128Mi");
  expect(await project.listWarnings()).toEqual([expect.stringContaining("pins resources.limits.memory")]);
});

test.each([
  ["false", "/securityContext/runAsNonRoot", false],
  ["0", "/securityContext/runAsGroup", 0],
])("%s goes into the release's values, and leaves the default to other releases", async (_, pointer, value) => {
  const defaults = "security:\n  runAsNonRoot: true\n  runAsGroup: 1000\n";
  const container = "          securityContext:\n            {{- toYaml .Values.security | nindent 12 }}";
  const files = createChart(defaults, { container });
  const project = await keepHotfix(patchContainer("replace", pointer, value), { chart: files });
  expect(project.read("web/values.yaml")).toBe(defaults);
  expect(project.read("prod.yaml")).toContain(`${pointer.split("/").at(-1)}: ${value} #`);
});

test("a default that catches up with the hotfix needs no warning", async () => {
  const project = await keepHotfix(setMemory);
  project.edit("web/values.yaml", "64Mi", "1Gi");
  expect(await project.listWarnings()).toEqual([]);
});

test("a removed default is reported at the value", async () => {
  const project = await keepHotfix(setMemory);
  project.edit("web/values.yaml", "    memory: 64Mi\n", "");
  expect(await project.listWarnings()).toEqual([
    "prod.yaml:4: The removal of the default won't reach web, which pins resources.limits.memory",
  ]);
});

test.each([
  ["that the user had set", { values: "resources:\n  limits:\n    memory: 96Mi\n" }],
  ["over a vendor's default", { isPacked: true }],
  ["in JSON", { values: '{\n  "team": "books"\n}\n' }],
])("a value %s gets no comment", async (_, options) => {
  const values = (await keepHotfix(setMemory, options)).read("prod.yaml");
  expect(values).toContain("1Gi");
  expect(values).not.toContain("#");
});
