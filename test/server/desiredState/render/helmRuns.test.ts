/** How many runs of Helm a chart takes, and which of them overlap. */
import path from "node:path";
import { expect, test, vi } from "vitest";
import { listChartFilesInFolder, loadChart } from "../../../../server/desiredState/render/helm/chart.ts";
import { createChartReader } from "../../../../server/desiredState/render/helm/chartFiles.ts";
import { renderManifest } from "../../../../server/desiredState/render/helm/manifest.ts";
import type { HelmResult, HelmRunChanges } from "../../../../server/desiredState/render/helm/model.ts";
import { LRUCache } from "../../../../server/io/caching/lruCache.ts";
import { folderWith } from "../../../support/folder.ts";

const configMap = (value: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  key: ${value}\n`;
const print = (value: string): HelmResult => ({ output: `---\n# Source: shop/templates/a.yaml\n${configMap(value)}` });

/** Starts rendering a chart with one value. Each run of Helm waits for its `finish`. */
async function startRendering(value: string) {
  const { root } = folderWith({
    "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "templates/a.yaml": configMap(value),
  });
  const release = { chart: path.resolve(root), values: [], flags: [], name: "store", namespace: "shop" };
  const chart = await loadChart(release, {
    top: root,
    fetchedChartCache: new LRUCache({ max: 1 }),
    reader: createChartReader(),
  });
  const runs: { changes: HelmRunChanges; finish: (result: HelmResult) => void }[] = [];
  const inputs = {
    release,
    chart,
    templates: listChartFilesInFolder(chart, "templates/"),
    layers: [],
    capabilities: {},
  };
  return {
    runs,
    manifest: renderManifest(inputs, (changes) => new Promise((finish) => runs.push({ changes, finish }))),
  };
}

test("an ordinary chart takes one run", async () => {
  const { runs, manifest } = await startRendering("fixed");
  runs[0]?.finish(print("fixed"));
  expect((await manifest).objects).toHaveLength(1);
  expect(runs).toHaveLength(1);
});

test("the run that finds random values starts before the first has ended, and does not print crds/", async () => {
  const { runs, manifest } = await startRendering("{{ randAlpha 3 }}");
  await vi.waitFor(() => expect(runs.map(({ changes }) => changes.listsExtras)).toEqual([true, undefined]));
  runs[1]?.finish(print("xyz"));
  runs[0]?.finish(print("abc"));
  expect((await manifest).objects[0]?.unknownInputs).toEqual([
    { name: "a random value", fields: ["/data/key"], incomplete: [], isNew: true },
  ]);
  expect(runs).toHaveLength(2);
});
