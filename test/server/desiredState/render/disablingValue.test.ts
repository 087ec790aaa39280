import path from "node:path";
import { expect, test } from "vitest";
import { createDisablingValueFinder } from "../../../../server/desiredState/render/helm/disablingValue.ts";

const chart = path.resolve("chart");
const claim = (condition: string, name = "data"): string =>
  `{{- ${condition} }}\nkind: Claim\nmetadata:\n  name: ${name}\n{{- end }}\n`;
const usual = claim("if and .Values.disk.enabled (not .Values.disk.existing)");

test.each([
  ["a flag that is off", usual, "disk: {enabled: false}", "prod.yaml enabled"],
  ["a negated value that is set", usual, "disk: {enabled: true, existing: x}", "prod.yaml existing"],
  ["a default of the chart", claim("if .Values.cache"), "", "values.yaml cache"],
  ["a comparison", claim('if eq .Values.mode "single"'), "mode: cluster", "prod.yaml mode"],
  ["an else branch", `{{ if .Values.external }}\n${claim("else")}`, "external: true", "prod.yaml external"],
  [
    "the template with the object's name",
    claim("if .Values.a", "logs") + claim("if .Values.b"),
    "{a: false, b: false}",
    "prod.yaml b",
  ],
  [
    "the template with the name's rarest word",
    claim("if .Values.a", "shop-redis") +
      claim("if .Values.b") +
      claim("if true", "shop-redis-x") +
      claim("if true", "shop-redis-y"),
    "{a: false, b: false}",
    "prod.yaml b",
  ],
  ["a subchart's condition", "", "redis: {install: false}", "prod.yaml install"],
  [
    "nothing where two are equally likely",
    claim("if .Values.a") + claim("if .Values.b"),
    "{a: false, b: false}",
    undefined,
  ],
  ["nothing where all conditions hold", usual, "", undefined],
  ["nothing for a block that has ended", "{{ if .Values.cache }}{{ end }}\nkind: Claim\n", "", undefined],
  ["nothing in values that do not parse", usual, "disk: [", undefined],
])("finds %s", (_, template, values, expected) => {
  const texts = {
    "Chart.yaml": "dependencies: [{name: redis, condition: redis.install}]",
    "values.yaml": '{disk: {enabled: true, existing: ""}, cache: false}',
    "templates/claim.yaml": template,
    "prod.yaml": values,
  };
  const files = new Map(Object.entries(texts).map(([name, text]) => [path.join(chart, name), text]));
  const find = createDisablingValueFinder({ chart, values: [path.join(chart, "prod.yaml")], flags: [] }, files);
  const found = find({ kind: "Claim", name: "shop-redis-data" });
  expect(
    found && `${path.basename(found.file)} ${files.get(found.file)?.slice(found.range.start, found.range.end)}`,
  ).toBe(expected);
});

test.each([
  ["if not .Values.password", "password: canary"],
  ["if not .Values.password", "password:\n  canary"],
  ["if not .Values.password", "password: 'false'"],
  ["if .Values.enabled", "enabled: false"],
  ["range .Values.disks", "disks: []"],
])("under %s, %j is the cause, and only its place is recorded", (condition, values) => {
  const files = new Map([
    [path.join(chart, "templates/claim.yaml"), claim(condition)],
    [path.join(chart, "prod.yaml"), values],
  ]);
  const find = createDisablingValueFinder({ chart, values: [path.join(chart, "prod.yaml")], flags: [] }, files);
  expect(find({ kind: "Claim", name: "data" })).toEqual({
    file: path.join(chart, "prod.yaml"),
    range: { start: 0, end: values.indexOf(":") },
    isAtChartValue: true,
  });
});
