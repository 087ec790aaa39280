/** Which line of an umbrella chart or a kustomization a deleted object is traced to. */
import { expect, test } from "vitest";
import { findChartOfLiveObject, type IncludedChart } from "../../../../server/applyPlan/analysis/chartLines.ts";
import { mapRangeThroughEdit } from "../../../../server/desiredState/render/typing.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";

const chart = (name: string, releaseName?: string): IncludedChart => ({
  ...{ file: "kustomization.yaml", range: { start: 0, end: 0 } },
  ...{ name, releaseName, isOnlyObjectSource: false },
});
const charts = [chart("web"), chart("web-cache"), chart("db", "orders"), chart("db", "users")];

test.each([
  [{ "helm.sh/chart": "web-1.0.0" }, 0],
  [{ "helm.sh/chart": "web-cache-v2.0.0" }, 1],
  [{ chart: "web-1.0.0" }, 0],
  [{ "app.kubernetes.io/name": "web" }, 0],
  [{ "helm.sh/chart": "shop-1.0.0", "app.kubernetes.io/name": "web" }, -1],
  [{ "helm.sh/chart": "db-1.0.0", "app.kubernetes.io/instance": "users" }, 3],
  [{ "helm.sh/chart": "db-1.0.0" }, -1],
  [{}, -1],
])("a live object's labels identify its chart, or none: %j", (labels, index) => {
  expect(findChartOfLiveObject(charts, fromPlainJson({ metadata: { labels } }))).toBe(charts[index]);
});

test("the only source of objects needs no label", () => {
  const only = { ...chart("web"), isOnlyObjectSource: true };
  expect(findChartOfLiveObject([only], fromPlainJson({}))).toBe(only);
});

test.each([
  ["# new\nchart: a\nversion: 1\n", "version"],
  ["chart: a\nversion: 22\n", "version"],
  ["chart", ""],
])("the range of the version key follows an edit to %j", (after, marked) => {
  const { start, end } = mapRangeThroughEdit({ start: 9, end: 16 }, "chart: a\nversion: 1\n", after);
  expect(after.slice(start, end)).toBe(marked);
});
