/** Flags that change no manifest, and can still make a plain "will succeed" false. */
import { expect, test } from "vitest";
import { loadChart } from "../../../server/desiredState/render/helm/chart.ts";
import { createChartReader } from "../../../server/desiredState/render/helm/chartFiles.ts";
import { LRUCache } from "../../../server/io/caching/lruCache.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

async function checkApply(flags: string): Promise<string> {
  const { root } = folderWith({ "a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\n" });
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const line = `check -o plan -- kubectl apply -f a.yaml ${flags}`;
  const { stdout, stderr } = await cli(line, { cwd: root, cluster: { state: "absent", source } });
  return (stdout + stderr).replace(/\s+/g, " ");
}

test.each([
  ["--wait -o name", "will succeed: 1 to create"],
  ["--match-server-version", "will succeed if kubectl has the server's version: 1 to create"],
  ["-o wide", "--output only with name, json, yaml, kyaml or a template"],
])("kubectl apply %s", async (flags, sentence) => {
  expect(await checkApply(flags)).toContain(sentence);
});

test("--dependency-update may replace a vendored dependency that has a range, if another one is missing", async () => {
  const describeChart = (name: string): string => `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`;
  const { root } = folderWith({
    "shop/Chart.yaml": `${describeChart("shop")}dependencies:
- {name: common, version: 1.0.0, repository: file://../common}
- {name: cache, version: ^1.0.0, repository: https://charts.example.test}
- {name: queue, version: 1.0.0, repository: https://charts.example.test}
`,
    "shop/charts/cache/Chart.yaml": describeChart("cache"),
    "shop/charts/queue/Chart.yaml": describeChart("queue"),
    "common/Chart.yaml": describeChart("common"),
  });
  async function listRemarks(updatesDependencies: boolean): Promise<readonly string[]> {
    const { notes, leftOut } = await loadChart(
      { chart: `${root}/shop`, values: [], flags: [], name: "shop", namespace: "shop", updatesDependencies },
      { top: root, isHelmCommand: true, fetchedChartCache: new LRUCache({ max: 1 }), reader: createChartReader() },
    );
    return [...notes, ...leftOut.map(({ message }) => message)];
  }
  expect(await listRemarks(false)).toEqual(['charts/ lacks common: run "helm dependency build" before the upgrade']);
  expect(await listRemarks(true)).toEqual([
    "--dependency-update may fetch a newer cache than the one that was checked",
  ]);
});
