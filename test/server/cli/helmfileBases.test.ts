/** Which releases a helmfile deploys. The expected ones are those that helmfile 1.5 builds. */
import path from "node:path";
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

const release = (name: string, chart = "./chart"): string =>
  `releases:\n- {name: ${name}, namespace: shop, chart: ${chart}}\n`;

function createRepository(files: Readonly<Record<string, string>>): string {
  return folderWith({
    ".git/config": "",
    "shared/common.yaml": release("q"),
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Default"}',
    "chart/templates/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\n",
    ...files,
  }).root;
}

async function check(flags: string, cwd: string, stdin = "") {
  const world = { cwd, stdin, client: createFakeCluster().cluster, variables: { PATH: pathWithHelm() } };
  const { code, stdout } = await cli(`check ${flags} --strict -o json`, world);
  const { objects = [] }: Partial<JsonReport> = JSON.parse(stdout || "{}");
  return { code, names: objects.map(({ object }) => object.name).sort() };
}

const bases = "bases: [shared/common.yaml]\n";

test.each([
  ["a base adds to its document", `${bases}${release("r")}`, ["q", "r"]],
  ["only a base has releases", bases, ["q"]],
  ["a later document without releases keeps them", `${bases}---\nhelmDefaults: {wait: true}\n`, ["q"]],
  ["a later document replaces a base's releases", `${bases}---\n${release("r")}`, ["r"]],
  ["a later document replaces an earlier one's releases", `${release("r")}---\n${release("s")}`, ["s"]],
])("%s", async (_, helmfile, names) => {
  expect(await check("--helmfile helmfile.yaml", createRepository({ "helmfile.yaml": helmfile }))).toEqual({
    code: 0,
    names,
  });
});

test("a base is not checked as a helmfile of its own", async () => {
  const root = createRepository({ "helmfile.yaml": bases });
  expect(await check("-f helmfile.yaml -f shared", root)).toEqual({ code: 0, names: ["q"] });
});

test("a templated base is not passed over", async () => {
  const root = createRepository({ "helmfile.yaml": "bases: [a.yaml.gotmpl]\n", "a.yaml.gotmpl": "{{ readFile `b` }}" });
  expect((await check("--helmfile helmfile.yaml", root)).code).not.toBe(0);
});

test("output piped in a subfolder finds the charts of the repository", async () => {
  const root = createRepository({ "deploy/helmfile.yaml": release("r", "../chart") });
  const output = `---\n#  Source: ${path.join(root, "deploy/helmfile.yaml")}\n\nfilepath: helmfile.yaml\n${release("r", "../chart")}`;
  expect(await check("--helmfile -", path.join(root, "deploy"), output)).toEqual({ code: 0, names: ["r"] });
});
