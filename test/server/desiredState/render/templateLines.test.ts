/** Which lines of a template get a sentinel, shown as `#`. */
import { expect, test } from "vitest";
import { createLineSentinels } from "../../../../server/desiredState/render/helm/templateLines.ts";
import { editTemplate } from "../../../../server/desiredState/render/helm/templateSyntax.ts";

const templates: Readonly<Record<string, string>> = {
  "keys and items, but not lines that only print": `
metadata: #
  name: {{ include "shop.name" . }} #
  labels: #
    {{- include "shop.labels" . | nindent 4 }}
spec: #
  {{- if .Values.replicas }}
  replicas: {{ .Values.replicas }} #
  {{- end }}
  args: #
    - --port #
    - {{ .Values.port | quote }} #
`,
  "keys that are printed": `
{{- range $key, $value := .Values.settings }}
  {{ $key }}: {{ $value | quote }} #
{{- end }}
"helm.sh/hook": pre-install #
`,
  "a block below a key starts after the sentinel": `
tolerations: #{{- toYaml . | nindent 8 }}
name: {{ .Values.a | indent 2 }} #
`,
  "braces in texts and comments": `
{{/* a: b }} c: d */}}
a: {{ printf "}}: %s" .Values.a }} #
b: {{ \`}}
c: d\` }} #
`,
  "none where a comment would become a part of the value": `
a: {{ .Values.a -}}
  b
description: a text that
  goes on here
c: |- #
  text
`,
  "none in JSON": `
{
  "a": 1,
  "b": {
    "c": 2
  }
}
`,
  "carriage returns": "a: 1 #\r\nb: 2 #\r\n",
};

test.each(Object.entries(templates))("%s", (_, marked) => {
  const text = marked.replaceAll(/ #(?=\r?$|\{\{)/gm, (mark, at: number) =>
    marked[at + mark.length] === "{" ? " " : "",
  );
  expect(
    editTemplate(text, createLineSentinels().createSentinelEdits({ file: "a.yaml", content: Buffer.from(text) }))
      .replaceAll(/#ownline\d+;/g, "#")
      .replaceAll("  #{{", " #{{"),
  ).toBe(marked);
});

test("a sentinel gives the locations of key and value", () => {
  const text = "  - name: {{ .Values.name }}\n";
  const lines = createLineSentinels();
  const found = lines.findLineBySentinel(
    editTemplate(text, lines.createSentinelEdits({ file: "/chart/templates/a.yaml", content: Buffer.from(text) })),
  );
  expect(found?.file).toBe("/chart/templates/a.yaml");
  expect(text.slice(found?.key.start, found?.key.end)).toBe("name");
  expect(text.slice(found?.value.start, found?.value.end)).toBe("{{ .Values.name }}");
});
