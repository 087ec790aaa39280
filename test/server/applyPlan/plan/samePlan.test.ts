/** An apply has the same plan however it is named, and nothing unchecked passes as checked. */

import path from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { hidePlan } from "../../../../server/applyPlan/masking/public.ts";
import { buildJsonReport, type JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { createProgressLine } from "../../../../server/cli/terminal/progress.ts";
import { openSession } from "../../../../server/editor/session/openSession.ts";
import { migrateFilesRequest } from "../../../../shared/messages.ts";
import { type Settings, settings } from "../../../../shared/settings.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { startWorkspace } from "../../../support/workspace.ts";

beforeEach(() => void vi.stubEnv("PATH", pathWithHelm()));
afterEach(() => vi.unstubAllEnvs());

const configMap = (name: string, word: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  word: ${word}\n`;
const live = (name: string, manager: string, operation: string, namespace = "prod"): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name,
      namespace,
      labels: { "app.kubernetes.io/managed-by": "Helm" },
      annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": namespace },
      managedFields: [
        { manager, operation, apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:data": { "f:word": {} } } },
      ],
    },
    data: { word: "old" },
  });

const tree: Record<string, string> = {
  ".field-ownership.yaml":
    'paths:\n- {path: "**", manager: ci}\n- {path: chart/**, release: shop, namespace: prod, values: [chart/values.yaml]}\n',
  "live/a.json": live("a", "kubectl-edit", "Update"),
  "live/b.json": live("b", "ci", "Apply"),
  "live/c.json": live("c", "ci", "Apply"),
  "base/kustomization.yaml": "resources: [a.yaml, others.yaml]\n",
  "base/a.yaml": configMap("a", "new"),
  "base/others.yaml": [configMap("b", "new"), configMap("c", "old"), configMap("d", "new")].join("---\n"),
  "prod/kustomization.yaml": "resources: [../base]\nnamespace: prod\n",
  "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "chart/values.yaml": '{"dns": "Default",\n"word": "new"}\n',
  "chart/templates/a.yaml": configMap("a", "{{ .Values.word }}"),
  "chart/templates/b.yaml": configMap("b", "new"),
  "chart/templates/c.yaml": configMap("c", "old"),
  "chart/templates/d.yaml": configMap("d", "new"),
};

async function planByCommand(root: string, flags: string): Promise<Pick<JsonReport, "units" | "findings">> {
  const { units, findings } = JSON.parse((await cli(`check ${flags} --live live -o json`, { cwd: root })).stdout);
  return { units, findings };
}

async function planInEditor(root: string, file: string): Promise<Pick<JsonReport, "units" | "findings">> {
  const defaults = Object.fromEntries(
    Object.entries(settings).map(([name, setting]) => [name, setting.default]),
  ) as unknown as Settings;
  const disk = { roots: [root], liveGlobs: [] };
  const session = openSession({
    disk,
    settings: { ...defaults, "live.files": ["live/*"] },
    trusted: true,
    now: Date.now,
    debounceMs: 0,
  });
  onTestFinished(() => session.dispose());
  session.open({ uri: file, path: path.join(root, file), text: tree[file] ?? "", version: 1 });
  await session.waitForLiveReads(file);
  const plans = await session.getPlans(file);
  const { units, findings } = buildJsonReport({
    plans: plans.map((plan) => hidePlan(plan)),
    getFileName: (one) => path.relative(root, one),
    fileCount: 1,
    isComplete: true,
  });
  return { units, findings };
}

test.each([
  [
    "an overlay",
    "-k prod",
    ["-f prod", "-f prod -f base -R"],
    ["prod/kustomization.yaml", "base/a.yaml"],
    "base/a.yaml",
  ],
  [
    "a release",
    "--helm chart",
    ["-f chart -R", "-f chart/Chart.yaml"],
    ["chart/values.yaml", "chart/templates/c.yaml"],
    "chart/values.yaml",
  ],
])("%s has the same plan by its own flag, by -f and in the editor", async (_, flag, byFiles, opened, culprit) => {
  const { root } = folderWith(tree);
  const plan = await planByCommand(root, flag);
  expect(plan.units.map(({ objects }) => objects.map(({ action }) => action))).toEqual([
    ["fail", "update", "unchanged", "notChecked"],
  ]);
  expect(plan.findings.filter(({ severity }) => severity === "error")).toMatchObject([
    { code: "apply-conflict", file: path.normalize(culprit) },
  ]);
  for (const flags of byFiles) expect(await planByCommand(root, flags), flags).toEqual(plan);
  // The editor tries resolutions only when fixes are requested.
  const findings = plan.findings.map(({ changedBy, hunks, resolutions, ...finding }) => finding);
  for (const file of opened) expect(await planInEditor(root, file), file).toEqual({ ...plan, findings });
});

test("a single file of a base covers only its own objects", async () => {
  const { units } = await planByCommand(folderWith(tree).root, "-f base/others.yaml");
  expect(units.flatMap(({ objects }) => objects.map(({ object }) => object.name))).toEqual(["b", "c", "d"]);
});

describe.each([
  ["a kustomization with a plugin", { "other/kustomization.yaml": "generators: [plugin.yaml]\n" }],
  ["a chart without a release", { "other/Chart.yaml": "apiVersion: v2\nname: other\nversion: 1.0.0\n" }],
  [
    "a templated helmfile",
    { "other/helmfile.yaml": "releases:\n{{ range .Values.apps }}\n- name: {{ . }}\n{{ end }}\n" },
  ],
])("%s", (_, files) => {
  test("is not checked, with a reason and a next step, and fails --strict", async () => {
    const { root } = folderWith({ ...tree, ...files });
    const { units } = await planByCommand(root, "-f other -R");
    expect(units.flatMap(({ notChecked }) => notChecked)).toContainEqual(
      expect.objectContaining({ reason: expect.any(String), nextStep: expect.any(String) }),
    );
    const { code, stdout } = await cli("check -f other -R --live live --strict", { cwd: root });
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/^\? .*ot checked: .*\n {4}\w.*\n\n.*: 1 not checked\.\n$/),
    ]);
  });

  test("leaves the plan of another unit as it is", async () => {
    const alone = await planByCommand(folderWith(tree).root, "-f prod -R");
    const together = await planByCommand(folderWith({ ...tree, ...files }).root, "-f other -f prod -R");
    expect(together.findings).toEqual(alone.findings);
    expect(together.units).toContainEqual(alone.units[0]);
  });
});

test("a finding of a base is printed for each overlay that has it", async () => {
  const staging = {
    "staging/kustomization.yaml": "resources: [../base]\nnamespace: staging\n",
    "live/a.json": live("a", "ops", "Update"),
    "live/s.json": live("a", "ops", "Update", "staging"),
  };
  const { stdout } = await cli("check -f prod -f staging --live live", {
    cwd: folderWith({ ...tree, ...staging }).root,
  });
  expect(stdout.match(/✗ .*conflicts with "ops" +\S*a\.yaml:6/g)).toHaveLength(2);
  expect(stdout).toContain("ConfigMap staging/a\n");
  expect(stdout).toContain("will fail: 2 conflicts.");
});

test("the editor migrates a chart as the command line does", async () => {
  const files = {
    ...tree,
    ".field-ownership.yaml": "paths:\n- {path: chart/**, release: shop, namespace: prod}\n",
    ...Object.fromEntries(["a", "b", "c", "d"].map((name) => [`live/${name}.json`, live(name, "helm", "Update")])),
  };
  const { editor, uriOf } = await startWorkspace(files);
  const answer = await editor.connection.sendRequest(migrateFilesRequest, {
    uris: [uriOf("chart/Chart.yaml")],
    folder: uriOf(""),
  });
  const { stdout, stderr } = await cli("migrate -f chart -R --live live", { cwd: folderWith(files).root });
  const [summary] = stdout.split("\n");
  const gap = "values from the last release are not read, and may change what the chart renders";
  expect(stdout + stderr).toContain(gap);
  expect(summary).toContain("4 objects");
  expect(answer).toMatchObject({
    summary: `${summary}; ${path.join("chart", "Chart.yaml")} was not fully checked: ${gap}`,
  });
});

test.each([
  [true, ["\r\u001b[KChecked 1 of 3", "\r\u001b[K"]],
  [false, []],
])("progress is shown and erased only on a terminal: %s", (stderrTerminal, expected) => {
  const printed: string[] = [];
  const progress = createProgressLine({ stderr: (text) => printed.push(text), stderrTerminal, variables: {} });
  progress.show(1, 3);
  progress.clear();
  expect(printed).toEqual(expected);
});
