import { expect, test } from "vitest";
import { readStoredChart } from "../../../../server/io/files/storedChart.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";

function unpack(chart: object, release: object = {}) {
  const templates = [{ name: "templates/a.yaml", data: btoa("kind: A") }];
  const record = { version: 1, chart: { metadata: { name: "web" }, templates, ...chart }, ...release };
  return readStoredChart(parseJson(JSON.stringify(record)).value).unpack?.();
}

test("a first revision holds the chart as it was published", () => {
  const files = unpack({ values: { a: 1 }, schema: btoa("{}") }, { config: { a: 2 } })?.files ?? [];
  expect(Object.fromEntries([...files].map(([name, content]) => [name, String(content)]))).toEqual({
    "Chart.yaml": '{"name":"web"}',
    "values.yaml": '{"a":1}',
    "values.schema.json": "{}",
    "templates/a.yaml": "kind: A",
  });
});

test("a secret that --reuse-values has left among the defaults is not unpacked", () => {
  const chart = unpack(
    { values: { db: { login: "former", port: 5 } } },
    { version: 2, config: { db: { login: "new" } } },
  );
  expect(String(chart?.files.get("values.yaml"))).toBe('{"db":{"login":"","port":5}}');
  expect(chart?.unknownDefaults).toEqual([["db", "login"]]);
});

test.each([
  ["a dependency", { metadata: { dependencies: [{ name: "db" }] } }, {}],
  ["a disabled dependency", { lock: { dependencies: [{ name: "db" }] } }, {}],
  ["an undeclared subchart", {}, { manifest: "---\n# Source: web/charts/db/templates/a.yaml\n" }],
  ["a file outside the chart", { files: [{ name: "../a" }] }, {}],
  ["no templates", { templates: null }, {}],
])("a copy with %s is not used", (_, chart, release) => expect(unpack(chart, release)).toBeUndefined());
