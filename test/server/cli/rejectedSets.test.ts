/** An ApplicationSet that its controller rejects is an error at the cause. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const list = (...elements: readonly string[]): string => `{list: {elements: [${elements.join(", ")}]}}`;
const folders = "{git: {directories: [{path: 'apps/*'}]}}";
const go = "goTemplate: true";
const strictGo = "goTemplate: true\n  goTemplateOptions: [missingkey=error]";

/** Returns the text at which each error is reported. */
async function listErrors(options: string, generator: string, name: string): Promise<readonly string[]> {
  const text = `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: set, namespace: argocd}
spec:
  ${options}
  generators: [${generator}]
  template:
    metadata: {name: '${name}'}
    spec:
      source: {path: apps/a}
      destination: {server: https://kubernetes.default.svc, namespace: shop}
`;
  const { root } = folderWith({ ".git/HEAD": "", "set.yaml": text, "apps/a/a.yaml": "", "apps/b/b.yaml": "" });
  const { findings }: JsonReport = JSON.parse(
    (await cli("check -f set.yaml -o json", { cwd: root, cluster: {} })).stdout,
  );
  return findings
    .filter(({ severity }) => severity === "error")
    .map(
      ({ range: { start, end } }) => text.split("\n")[start.line - 1]?.slice(start.column - 1, end.column - 1) ?? "",
    );
}

test.each([
  ["a missing key", strictGo, list("{app: a, suffix: x}", "{app: b}"), '{{ .app }}{{ .suffix | default "" }}', "name"],
  ["a number in a list", "", list("{app: a, replicas: 3}"), "{{app}}", "replicas"],
  [
    "a nested merge key",
    go,
    `{merge: {mergeKeys: [path.basename], generators: [${folders}, ${list()}]}}`,
    "{{ .path.basename }}",
    "mergeKeys",
  ],
  ["the old syntax with goTemplate", go, "{clusters: {}}", "{{ name }}", "name"],
  ["Go's syntax without goTemplate", "", list("{app: a}"), "{{ .app }}", "name"],
  ["one name twice", "", folders, "web", "name"],
  ["an invalid name", "", list("{app: My_App}"), "{{app}}", "name"],
  [
    "three generators in a matrix",
    go,
    `{matrix: {generators: [${folders}, ${folders}, ${folders}]}}`,
    "web",
    "generators",
  ],
  [
    "a matrix that sets a key twice",
    "",
    `{matrix: {generators: [${list("{app: a}")}, ${list("{app: b}")}]}}`,
    "{{app}}",
    "generators",
  ],
])("%s is an error", async (_, options, generator, name, cause) => {
  expect(await listErrors(options, generator, name)).toEqual([cause]);
});

test.each([
  ["a missing key without the option", go, list("{app: a}"), '{{ .app }}{{ .suffix | default "" }}'],
  ["a key that hasKey guards", strictGo, list("{app: a}"), '{{ .app }}{{ if and (hasKey . "on") .on }}x{{ end }}'],
  ["the advised dig", strictGo, list("{app: a}"), '{{ .app }}{{ dig "suffix" "" . }}'],
  ["a key that a cluster may have", strictGo, "{clusters: {}}", "{{ .name }}"],
  [
    "a null that a matrix passes on",
    strictGo,
    `{matrix: {generators: [${list("{x: null}")}, ${list("{app: a}")}]}}`,
    '{{ .x | default "a" }}',
  ],
  ["a number with goTemplate", go, list("{app: a, replicas: 3}"), "{{ .app }}"],
  ["braces in a string", go, list("{app: a}"), '{{ .app }}{{ if eq .app "}} {{ app }}" }}x{{ end }}'],
])("%s is no error", async (_, options, generator, name) => {
  expect(await listErrors(options, generator, name)).toEqual([]);
});
