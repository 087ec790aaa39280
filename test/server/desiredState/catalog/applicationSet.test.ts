import { expect, test } from "vitest";
import { renderGoTemplate } from "../../../../server/desiredState/deployers/argo/sets/goTemplate.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject, openCatalog } from "../../../support/catalog.ts";

const parameters = fromPlainJson({ name: "My_App", on: true, list: ["a", "b"], map: { b: 2, a: 1 } });
const render = (text: string, isPartial = false): string | undefined =>
  renderGoTemplate(text, { parameters, isPartial }, { remaining: 100_000 });

test.each([
  ["{{ .name | normalize }}-{{ index .list 1 }}", "my-app-b"],
  ['{{ default "x" .missing }} {{ dig "map" "a" 0 . }}', "x 1"],
  ['a\n{{- if not .on }}1{{ else if eq (lower .name) "my_app" -}}\n2{{ else }}3{{ end }}', "a2"],
  ["{{ range $key, $value := .map }}{{ $key }}={{ $value }};{{ end }}", "a=1;b=2;"],
  ["{{ with .map }}{{ .a }}{{ $.on }}{{ end }}", "1true"],
  ["values:{{ .map | toYaml | nindent 2 }}\n{{ toYaml .list | indent 1 }}", "values:\n  b: 2\n  a: 1\n - a\n - b"],
  ["{{ indent 999999 .name }}", undefined],
  ['{{ get .map "a" }}-{{ get . "missing" }}-{{ get . "missing" | default "HEAD" }}', "1--HEAD"],
  ["{{ .missing }}", undefined],
  ["{{ .name | sha256sum }}", undefined],
  ["{{ if .on }}", undefined],
  [`${"{{ range $.list }}".repeat(30)}${"{{ end }}".repeat(30)}`, undefined],
])("a Go template is rendered, or gives no result: %#", (text, expected) => {
  expect(render(text)).toBe(expected);
});

test("a parameter that an unknown generator may set takes no default", () => {
  expect(render('{{ default "x" .missing }}', true)).toBeUndefined();
  expect(render('{{ hasKey . "missing" }}', true)).toBeUndefined();
});

const list = "{list: {elements: [{app: a, stage: test}, {app: b, stage: test}]}}";

test.each([
  ["{git: {files: [{path: 'config/*.json'}]}}", ["a-prod", "b-test"]],
  [
    `{merge: {mergeKeys: [app], generators: [${list}, {list: {elements: [{app: b, stage: prod}]}}]}}`,
    ["a-test", "b-prod"],
  ],
  [`{selector: {matchLabels: {app: b}}, ${list.slice(1)}`, ["b-test"]],
  [
    "{matrix: {generators: [{list: {elements: [{region: eu}]}}, {git: {files: [{path: 'config/{{.region}}/*'}]}}]}}",
    ["a-prod", "b-test"],
  ],
  [`${list}, {scmProvider: {}}`, ["a-test", "b-test", "unavailable"]],
  ["{git: {repoURL: 'https://git.example.org/other', files: [{path: 'config/*.json'}]}}", ["unavailable"]],
])("generators give their Applications, or an unavailable source: %s", async (generators, expected) => {
  const template = "template: {metadata: {name: '{{.app}}-{{.stage}}'}, spec: {source: {path: 'apps/{{.app}}'}}}";
  const it = await openCatalog({
    "set.yaml": deployerObject("ApplicationSet", "all", "goTemplate: true", `generators: [${generators}]`, template),
    "config/eu/apps.json": '[{"app": "a", "stage": "prod"}, {"app": "b", "stage": "test"}]',
    "apps/a/map.yaml": configMap("a"),
  });
  expect(
    (await it.declaredIn("set.yaml")).map(({ name, source }) => (source.kind === "unavailable" ? source.kind : name)),
  ).toEqual(expected);
});
