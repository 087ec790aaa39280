/**
 * Each kind of guess at a chart's values has a chart here, named after the function that makes the guess. A case fails
 * without its function.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { createChart, installProject, patchContainer, printDeployment } from "./chartProject.ts";

const printVariable = (value: string): string =>
  `          env:\n            - name: LOG\n              value: "${value}"`;
const printArguments = (...lines: readonly string[]): string =>
  ["          args:", ...lines.map((line) => (line.startsWith("{{") ? line : `            - ${line}`))].join("\n");
const printSettings = (text: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  app.conf: |\n${text}\n`;
const patchSettings = (text: string): string =>
  `patch configmap/settings -p ${JSON.stringify({ data: { "app.conf": text } })}`;
const overridableLevel = printVariable("{{ .Values.web.level | default .Values.level }}");

test.each([
  {
    guess: "guessImageParts",
    chart: createChart('image:\n  repository: example.test/app\n  tag: "1.0"\n', {
      image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}",
    }),
    edit: "set image deploy/web app=example.test/fork:v2",
    values: "image:\n  repository: example.test/fork\n  tag: v2\n",
  },
  {
    guess: "guessTracedScalar",
    chart: createChart("patience: 5\n", {
      container:
        "          livenessProbe:\n            tcpSocket: {port: 80}\n            timeoutSeconds: {{ add1 .Values.patience }}",
    }),
    edit: patchContainer("replace", "/livenessProbe/timeoutSeconds", 9),
    values: "patience: 8\n",
  },
  {
    guess: "guessDeeperOverride",
    chart: {
      ...createChart('level: info\nweb:\n  level: ""\n', { container: overridableLevel }),
      "templates/worker.yaml": printDeployment({ name: "worker", container: printVariable("{{ .Values.level }}") }),
    },
    edit: "set env deploy/web LOG=debug",
    values: "web:\n  level: debug\n",
  },
  {
    guess: "guessTracedItems",
    chart: createChart("grace: 30\n", {
      container:
        "      tolerations:\n        - key: busy\n          operator: Exists\n          effect: NoExecute\n          tolerationSeconds: {{ add1 .Values.grace }}",
    }),
    edit: 'patch deploy/web --type=json -p [{"op":"replace","path":"/spec/template/spec/tolerations/0/tolerationSeconds","value":61}]',
    values: "grace: 60\n",
  },
  {
    guess: "guessCloserNamesake",
    chart: createChart('podAnnotations: {}\nmetrics:\n  podAnnotations: {scrape: "true"}\n', {
      podMetadata: `      annotations:
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- toYaml .Values.metrics.podAnnotations | nindent 8 }}`,
    }),
    edit: 'patch deploy/web -p {"spec":{"template":{"metadata":{"annotations":{"note":"hot"}}}}}',
    values: "podAnnotations:\n  note: hot\n",
  },
  {
    guess: "guessDifferingEntries",
    chart: createChart("placement: {}\n", { container: "      nodeSelector: {{ toJson .Values.placement }}" }),
    given: "placement:\n  disk: ssd\n  zone: north\n",
    edit: `patch deploy/web -p ${JSON.stringify({ spec: { template: { spec: { nodeSelector: { disk: null, rack: "b" } } } } })}`,
    values: "placement:\n  zone: north\n  rack: b\n",
  },
  {
    guess: "guessNulledDefaults",
    chart: createChart("health:\n  httpGet:\n    path: /up\n    port: 80\n", {
      container: "          livenessProbe: {{ toJson .Values.health }}",
    }),
    edit: patchContainer("replace", "/livenessProbe", { tcpSocket: { port: 81 } }),
    values: "health:\n  httpGet: null\n  tcpSocket:\n    port: 81\n",
  },
  {
    guess: "guessFilledLists",
    chart: createChart("tuning: [--fast]\n", {
      container: printArguments("--port=80", "{{- toYaml .Values.tuning | nindent 12 }}"),
    }),
    edit: patchContainer("add", "/args/-", "--verbose"),
    values: "tuning:\n- --fast\n- --verbose\n",
  },
  {
    guess: "guessEqualTexts",
    chart: {
      "values.yaml": "main: |\n  a=1\n  b=2\n",
      "templates/_helpers.tpl": '{{ define "text" }}{{ tpl .Values.main . | trim }}{{ end }}',
      "templates/settings.yaml": printSettings('    {{- include "text" . | nindent 4 }}'),
    },
    edit: patchSettings("[first]\nx=7\n[second]\ny=8\n"),
    values: "main: |\n  [first]\n  x=7\n  [second]\n  y=8\n",
  },
  {
    guess: "guessWritesIntoText",
    chart: {
      "values.yaml": "workers: 4\n",
      "templates/settings.yaml": printSettings("    mode=fast\n    threads={{ .Values.workers }}"),
    },
    edit: patchSettings("mode=fast\nthreads=8\n"),
    values: "workers: 8\n",
  },
  {
    guess: "listImageSlots",
    chart: createChart("main:\n  image:\n    # tag: v0\n    pull: never\n", {
      image: "example.test/app:{{ $image := .Values.main.image }}{{ $image.tag | default .Chart.AppVersion }}",
    }),
    edit: "set image deploy/web app=example.test/app:v2",
    values: "main:\n  image:\n    tag: v2\n",
  },
  {
    guess: "listTextSlots",
    chart: {
      "values.yaml": 'content: ""\n',
      "templates/settings.yaml": printSettings(
        "{{- if .Values.content }}{{ .Values.content | trim | nindent 4 }}{{ else }}\n    a=1\n    b=2\n{{- end }}",
      ),
    },
    edit: patchSettings("a=1\nb=2\nc=3\n"),
    values: "content: |\n  a=1\n  b=2\n  c=3\n",
  },
  {
    guess: "listSlotsByName",
    chart: createChart("extraFlags: []\n", {
      container: printArguments("--port=80", "{{- with .Values.extraFlags }}{{ toYaml . | nindent 12 }}{{ end }}"),
    }),
    edit: patchContainer("add", "/args/-", "--verbose"),
    values: "extraFlags:\n- --verbose\n",
  },
  {
    guess: "listItemSlots",
    chart: createChart('zone: ""\n', {
      container: printArguments("--port=80", "{{- with .Values.zone }}", "--cloud-zone={{ . }}", "{{- end }}"),
    }),
    edit: patchContainer("add", "/args/-", "--cloud-zone=north"),
    values: "zone: north\n",
  },
  {
    guess: "withPublicKeysFirst",
    chart: createChart('_defaults:\n  image:\n    tag: "1.0"\n', {
      image: "example.test/app:{{ (mustMergeOverwrite (deepCopy .Values._defaults) .Values).image.tag }}",
    }),
    edit: "set image deploy/web app=example.test/app:v2",
    values: "image:\n  tag: v2\n",
  },
])("$guess", async ({ chart, given = "", edit, values }) => {
  const { kubectl, run, read } = await installProject({ chart, values: `team: books\n${given}` });
  await kubectl(`${edit} --field-manager=kubectl-edit`);
  const { code, stdout, stderr } = await run("resolve --choose-all kubectl-edit=take-theirs --write");
  expect(read("prod.yaml"), stdout + stderr).toBe(`team: books\n${values}`);
  expect(code).toBe(0);
});
