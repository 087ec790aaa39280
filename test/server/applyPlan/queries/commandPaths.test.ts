import path from "node:path";
import { expect, test } from "vitest";
import { toChartPath, toCommandPath } from "../../../../server/applyPlan/queries/resolutions/commandPaths.ts";

const folder = path.resolve("/work/shop");

test.each([
  ["deploy/web", "deploy/web", "./deploy/web"],
  ["-web", "./-web", "./-web"],
  [".charts/web", ".charts/web", "./.charts/web"],
  ["", ".", "."],
])("%j is the path %s, and the chart %s", (name, commandPath, chartPath) => {
  expect(toCommandPath(path.join(folder, name), folder)).toBe(commandPath);
  expect(toChartPath(path.join(folder, name), folder)).toBe(chartPath);
});

test("a path stays absolute outside the folder, and without one", () => {
  const chart = path.resolve("/work/charts/web");
  expect([toChartPath(chart, folder), toCommandPath(chart, undefined)]).toEqual([chart, chart]);
});
