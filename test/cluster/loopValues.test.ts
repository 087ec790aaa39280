/**
 * An item that a template prints in a loop is kept in the values, and no patch is written for what values feed.
 *
 * @module-tag nightly
 */
import { expect, test } from "vitest";
import { createChart, type Files, installProject, patchContainer } from "./chartProject.ts";

const ingress = {
  "values.yaml": "hosts: []\n",
  "templates/ingress.yaml": `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
spec:
  rules:
    {{- range .Values.hosts }}
    - host: {{ .name | quote }}
      http:
        paths:
          {{- range .routes }}
          - path: {{ .prefix }}
            pathType: {{ .pathType | default "Prefix" }}
            backend: {service: {name: web, port: {number: 80}}}
          {{- end }}
    {{- end }}
`,
};
const printHost = (name: string, ...prefixes: readonly string[]): string =>
  `  - name: ${name}.example.com\n    routes:\n${prefixes.map((prefix) => `      - prefix: ${prefix}\n`).join("")}`;
const hosts = `hosts:\n${printHost("shop", "/", "/cart")}${printHost("admin", "/", "/cart")}`;
const toPath = (path: string, pathType = "Prefix") => ({
  path,
  pathType,
  backend: { service: { name: "web", port: { number: 80 } } },
});
const patchIngress = (op: string, pointer: string, value?: unknown): string =>
  `patch ingress/web --type=json -p ${JSON.stringify([{ op, path: `/spec/rules/${pointer}`, value }])}`;

const printSettings = (defaults: string, text: string): Files => ({
  "values.yaml": defaults,
  "templates/settings.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  app.conf: |\n${text}\n`,
});
const patchSettings = (text: string): string =>
  `patch configmap/settings -p ${JSON.stringify({ data: { "app.conf": text } }).replaceAll(" ", "\\u0020")}`;
const peers = printSettings(
  "peers: []\n",
  "    mode fast\n    {{- range .Values.peers }}\n    peer {{ .host }}:{{ .port }};\n    {{- end }}",
);

const listeners = createChart("listeners: {}\n", {
  container: `          ports:
            - {name: own, containerPort: 70}
            {{- range $name, $listener := .Values.listeners }}
            - name: {{ $name }}
              containerPort: {{ $listener.number }}
            {{- end }}`,
});
const addListener = patchContainer("add", "/ports/-", { name: "stats", containerPort: 90 });

const variables = createChart("vars: []\n", {
  container: `          {{- with .Values.vars }}
          env:
            {{- range . }}
            - name: {{ .id }}
              value: {{ .text | quote }}
            {{- end }}
          {{- end }}`,
});

const switches = createChart("flags: {}\n", {
  container: `          env:
            {{- range $name, $value := .Values.flags }}
            {{- if $value }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
            {{- end }}`,
});

test.each([
  {
    name: "a path is added to the second host",
    chart: ingress,
    values: hosts,
    edit: patchIngress("add", "1/http/paths/-", toPath("/api")),
    kept: `${hosts}      - prefix: /api\n`,
  },
  {
    name: "a path is added with a field that its neighbours leave to the default",
    chart: ingress,
    values: hosts,
    edit: patchIngress("add", "1/http/paths/-", toPath("/api", "Exact")),
    kept: `${hosts}      - prefix: /api\n        pathType: Exact\n`,
  },
  {
    name: "a path is removed from the second host",
    chart: ingress,
    values: hosts,
    edit: patchIngress("remove", "1/http/paths/1"),
    kept: `hosts:\n${printHost("shop", "/", "/cart")}${printHost("admin", "/")}`,
  },
  {
    name: "a host is added",
    chart: ingress,
    values: hosts,
    edit: patchIngress("add", "-", { host: "docs.example.com", http: { paths: [toPath("/v2")] } }),
    kept: hosts + printHost("docs", "/v2"),
  },
  {
    name: "a line is added to a text",
    chart: peers,
    values: "peers:\n  - host: one\n    port: 80\n",
    edit: patchSettings("mode fast\npeer one:80;\npeer two:81;\n"),
    kept: "peers:\n  - host: one\n    port: 80\n  - host: two\n    port: 81\n",
  },
  {
    name: "a text loses one of two lines",
    chart: printSettings("peers: []\n", "    {{- range .Values.peers }}\n    {{ . }}\n    {{- end }}"),
    values: "peers:\n  - one\n  - two\n",
    edit: patchSettings("one\n"),
    kept: "peers:\n  - one\n",
  },
  {
    name: "an entry that the loop skips is switched on, in the user's own chart",
    chart: switches,
    isPacked: false,
    values: "flags:\n  DEBUG: false\n  MODE: fast\n",
    edit: "set env deploy/web DEBUG=true",
    kept: "flags:\n  DEBUG: true\n  MODE: fast\n",
  },
  {
    name: "an item is added to a map",
    chart: listeners,
    values: "listeners:\n  http:\n    number: 80\n",
    edit: addListener,
    kept: "listeners:\n  http:\n    number: 80\n  stats:\n    number: 90\n",
  },
  {
    name: "the first item is added to a map",
    chart: listeners,
    values: "team: books\n",
    edit: addListener,
    kept: "team: books\nlisteners:\n  stats:\n    number: 90\n",
  },
  {
    name: "the first item is added to a list",
    chart: variables,
    values: "team: books\n",
    edit: "set env deploy/web MODE=fast",
    kept: "team: books\nvars:\n- id: MODE\n  text: fast\n",
  },
  {
    name: "a variable is changed",
    chart: variables,
    values: "vars:\n  - {id: A, text: slow}\n  - {id: B, text: slow}\n",
    edit: "set env deploy/web B=fast",
    kept: "vars:\n  - {id: A, text: slow}\n  - {id: B, text: fast}\n",
  },
  {
    name: "a variable is removed",
    chart: variables,
    values: "vars:\n  - {id: A, text: slow}\n  - {id: B, text: slow}\n",
    edit: "set env deploy/web A-",
    kept: "vars:\n  - {id: B, text: slow}\n",
  },
])("$name", async ({ chart, values, isPacked = true, edit, kept }) => {
  const { kubectl, run, read, upgrade } = await installProject({ chart, values, isPacked });
  await kubectl(`${edit} --field-manager=kubectl-edit`);
  const [{ id }] = JSON.parse((await run("resolve --read-release -o json")).stdout).fields;
  const { stdout, stderr } = await run(`resolve --read-release --choose ${id.replaceAll('"', "")}=take-theirs --write`);
  expect(read("prod.yaml"), stdout + stderr).toBe(kept);
  await upgrade();
});

test.each([
  {
    name: "a text that a value feeds",
    chart: printSettings("workers: 2\n", "    workers {{ .Values.workers }}\n    retry 5"),
    edit: patchSettings("workers 2\nretry 50\n"),
    reason: "builds from workers",
  },
  {
    name: "a text with a loop that prints nothing today",
    chart: printSettings(
      "peers: []\n",
      "    retry 5\n    {{- range .Values.peers }}\n    peer {{ . }}\n    {{- end }}\n    end",
    ),
    edit: patchSettings("retry 50\nend\n"),
    reason: "builds from peers",
  },
  {
    name: "one word that a value is a part of",
    chart: createChart("host: db\n", {
      container: '          env:\n            - name: URL\n              value: "tcp://{{ .Values.host }}/?retry=5"',
    }),
    edit: patchContainer("replace", "/env/0/value", "tcp://db/?retry=50"),
    reason: "builds from host",
  },
  {
    name: "an item that a switch can move",
    chart: createChart("debug: false\n", {
      container: "          args:\n{{- if .Values.debug }}\n            - -v\n{{- end }}\n            - --retry=5",
    }),
    edit: patchContainer("replace", "/args/0", "--retry=50"),
    reason: "by position in args",
  },
])("no patch is written for $name, and a command restores it", async ({ chart, edit, reason }) => {
  const { kubectl, run } = await installProject({ chart });
  await kubectl(`${edit} --field-manager=kubectl-edit`);
  const { stdout } = await run("resolve");
  expect(stdout).toContain(reason);
  expect(stdout).toContain("so the next upgrade will conflict again");
  expect(stdout).not.toContain("Edit by hand");
  expect((await run("resolve --choose-all kubectl-edit=keep-mine")).stdout).toMatch(/^ +kubectl patch .*50/m);
});

test("a word that no value feeds is patched, although values print the keys beside it", async () => {
  const template =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  mode: slow\n  {{- toYaml .Values.more | nindent 2 }}\n";
  const { kubectl, run } = await installProject({
    chart: { "values.yaml": "more: {size: small}\n", "templates/settings.yaml": template },
  });
  await kubectl('patch configmap/settings -p {"data":{"mode":"fast"}}');
  const { stdout, stderr } = await run("resolve --choose mode=take-theirs");
  expect(stdout, stderr).toMatch(/^\+.*fast/m);
});

test("Remove keeps a value that no edit can, so it prints no command to restore it", async () => {
  const template = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  {{- with .Values.minAvailable }}
  minAvailable: {{ . }}
  {{- end }}
  selector: {matchLabels: {app: web}}
`;
  const { kubectl, run } = await installProject({
    chart: { "values.yaml": "minAvailable: 1\n", "templates/budget.yaml": template },
    isPacked: false,
  });
  await kubectl('patch pdb/web -p {"spec":{"minAvailable":0}}');
  const restoration = "If you want the live minAvailable back";
  expect((await run("resolve --choose minAvailable=keep-mine")).stdout).toContain(restoration);
  const { stdout } = await run("resolve --choose minAvailable=remove");
  expect(stdout).toContain("minAvailable: Remove");
  expect(stdout).not.toContain(restoration);
});
