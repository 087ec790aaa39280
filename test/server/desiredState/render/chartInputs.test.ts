/** What is read for a chart, and how often Helm runs. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { type ChartOptions, createChartRenderer } from "../../../../server/desiredState/render/helm/renderer.ts";
import { findValueUsage } from "../../../../server/desiredState/render/helm/valueUsage.ts";
import type { Rendering } from "../../../../server/desiredState/render/model.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { folderWith } from "../../../support/folder.ts";
import { helmText, pathWithHelm } from "../../../support/helm.ts";

const metadata = "apiVersion: v2\nname: shop\nversion: 1.0.0\n";

function createChart(
  files: Readonly<Record<string, string>> = {},
  flags: readonly string[] = [],
): {
  root: string;
  countRuns(): number;
  render(options?: Partial<ChartOptions>): Promise<Rendering>;
} {
  const { root } = folderWith({
    "Chart.yaml": metadata,
    "values.yaml": '{"dns": "Default"}',
    "templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  dns: {{ .Values.dns }}\n",
    ...files,
  });
  const log = folderWith().write("runs", "");
  const env = {
    PATH: pathWithHelm(
      `if (process.argv.includes("template")) require("node:fs").appendFileSync(${JSON.stringify(log)}, "x");\n${helmText}`,
    ),
  };
  const renderer = createChartRenderer();
  const release = { chart: root, values: [], flags, name: "shop", namespace: "shop" };
  return {
    root,
    countRuns: () => readFileSync(log).length,
    render: (options) =>
      renderer.render(release, { top: root, roots: [], trusted: true, env, trace: "objects", ...options }),
  };
}

test("locating the objects takes one Helm run and no cluster request, and is cached", async () => {
  const { render, countRuns, root } = createChart();
  const { objects } = await render({ capabilities: () => Promise.reject(new Error("asked")) });
  await render();
  expect(objects.map(({ sources }) => sources.get("")?.file)).toEqual([path.join(root, "templates/web.yaml")]);
  expect(countRuns()).toBe(1);
});

test("a trial shares the real rendering if Helm gets the same files, and never displaces it", async () => {
  const { render, countRuns, root } = createChart();
  const tryEdit = (name: string) =>
    render({ isTrial: true, open: new Map([[path.join(root, name), '{"dns": "None"}']]) });
  await render();
  await tryEdit("../unrelated.yaml");
  expect(countRuns()).toBe(1);
  expect(stringAt((await tryEdit("values.yaml")).objects[0]?.value, "data", "dns")).toBe("None");
  expect(stringAt((await render()).objects[0]?.value, "data", "dns")).toBe("Default");
  await tryEdit("values.yaml");
  expect(countRuns()).toBe(2);
});

test("a flag costs a traced run only if its value is in the text to trace", async () => {
  const { render, countRuns } = createChart({}, ["--set=owner=books"]);
  const countTracedRuns = async (tracedText: string): Promise<number> => {
    const before = countRuns();
    await render({ trace: "fields", tracedText });
    return countRuns() - before;
  };
  await render();
  expect(await countTracedRuns("books")).toBe((await countTracedRuns("films")) + 1);
});

test("a file that changes on disk is rendered again", async () => {
  const { render, root } = createChart();
  await render();
  writeFileSync(path.join(root, "values.yaml"), '{"dns": "None"}   ');
  expect(stringAt((await render()).objects[0]?.value, "data", "dns")).toBe("None");
});

test("the run that misses no lookup is the chart's only one", async () => {
  const { render, countRuns } = createChart({ "templates/old.yaml": '# {{ lookup "v1" "ConfigMap" "shop" "old" }}' });
  const { objects, leftOut } = await render({ readLookup: () => expect.unreachable() });
  expect([objects.length, leftOut, countRuns()]).toEqual([1, undefined, 1]);
});

test("a draft is rendered once, and has CRDs only if they are wanted or define templates", async () => {
  const printCrd = (name: string): string => `kind: CustomResourceDefinition\nmetadata: {name: ${name}}\n`;
  const { render, countRuns } = createChart({
    "templates/crd.yaml": printCrd("plain"),
    "templates/helper.yaml": `${printCrd("helper")}# {{ define "name" }}{{ end }}\n`,
  });
  const listNames = async (dns: string, kind: string) =>
    (await (await render()).renderDraft?.(new Map([["dns", dns]]), kind))?.map((value) =>
      stringAt(value, "metadata", "name"),
    );
  for (const _ of ["first", "again"]) {
    expect(await listNames("None", "ConfigMap")).toEqual(["helper", "web"]);
    expect(await listNames("None", "CustomResourceDefinition")).toEqual(["plain", "helper", "web"]);
    expect(await listNames("refused", "ConfigMap")).toBeUndefined();
  }
  expect(countRuns()).toBe(4);
});

test("an aborted render runs nothing and does not affect the next", async () => {
  const { render, countRuns } = createChart();
  expect((await render({ signal: AbortSignal.abort() })).objects).toEqual([]);
  expect(countRuns()).toBe(0);
  expect((await render()).objects).toHaveLength(1);
});

test.each([
  ["file://..", "lies outside of the repository"],
  ["file://.", "circular dependencies"],
  ["file://none", "none is not there"],
])("a dependency at %s is refused at its line", async (repository, reason) => {
  const { render, root } = createChart({
    "Chart.yaml": `${metadata}dependencies:\n- {name: a, repository: "${repository}"}\n`,
  });
  expect((await render()).refusal).toMatchObject({
    message: expect.stringContaining(reason),
    file: path.join(root, "Chart.yaml"),
  });
});

test("a damaged subchart is named", async () => {
  const { render, root } = createChart({ "charts/part.tgz": "" });
  writeFileSync(path.join(root, "charts/part.tgz"), gzipSync("not a tar file"));
  expect((await render()).refusal?.message).toContain("part.tgz is not a valid .tgz archive");
});

test.each([
  "{{ range until (int .Values.nodes) }}{{ end }}",
  "{{ $n := int .Values.nodes }}{{ $m := add $n 1 }}{{ range untilStep 0 $m 1 }}{{ end }}",
  "{{ with .Values.nodes }}{{ seq (int .) }}{{ end }}",
  '{{ define "peers" }}{{ range until .count }}{{ end }}{{ end }}{{ include "peers" (dict "count" .Values.nodes) }}',
  '{{ define "size" }}{{ .Values.nodes }}{{ end }}{{ range until (include "size" $ | int) }}{{ end }}',
])("a loop count gets no sentinel: %s", (text) => {
  const templates = [text, "port: {{ .Values.port }}"].map(
    (one) => [one, { file: "", content: Buffer.from(one) }] as const,
  );
  const { loopCountKeys } = findValueUsage(new Map(templates));
  expect(["nodes", "port"].filter((name) => loopCountKeys.has(name))).toEqual(["nodes"]);
});
