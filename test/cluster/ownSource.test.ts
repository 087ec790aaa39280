/**
 * A kept change goes into the values or the team's own template, and holds at the next upgrade.
 *
 * @module-tag nightly
 */
import { describe, expect, test } from "vitest";
import { createChart, type Files, installProject, patchContainer } from "./chartProject.ts";

const takeTheirs = "resolve --choose-all kubectl-patch=take-theirs --write";

describe("the team's own template", () => {
  const resources = "          resources:\n            {{- toYaml .Values.resources | nindent 12 }}";
  const variables = `          env:
            - name: PORT
              value: "80"
            {{- if .Values.isVerbose }}
            - name: VERBOSE
              value: "1"
            {{- end }}
${resources}`;
  const chart = createChart("resources: {}\nisVerbose: false\n", { container: variables });

  test.each([
    ["a field", 'patch deploy/web -p {"spec":{"minReadySeconds":5}}', "minReadySeconds: 5\n"],
    ["a field of a container", patchContainer("add", "/workingDir", "/srv"), "workingDir: /srv\n"],
    [
      "an item",
      patchContainer("add", "/env/-", { name: "DEBUG", value: "on" }),
      'extraEnv:\n- name: DEBUG\n  value: "on"\n',
    ],
  ])("reads %s from a new value of this release", async (_, edit, values) => {
    const { kubectl, run, read, upgrade, namespace } = await installProject({ chart, isPacked: false });
    const readSpec = (name: string): Promise<string> => kubectl("get deploy/web -o jsonpath={.spec}", name);
    await kubectl(edit);
    const live = await readSpec(namespace);
    expect(await run(takeTheirs)).toMatchObject({ code: 0 });
    expect(read("prod.yaml")).toBe(`team: books\n${values}`);
    await upgrade([], "web", `${namespace}-new`);
    expect(await readSpec(`${namespace}-new`)).toBe(live);
  });

  test("loses and gains items of a list that has a condition", async () => {
    const printChart = (first: string, last: string): Files =>
      createChart("isVerbose: true\n", {
        container: `          args:\n${first}            {{- if .Values.isVerbose }}\n            - -v\n            {{- end }}\n${last}`,
      });
    const item = (text: string): string => `            - ${text}\n`;
    const chart = printChart(item("serve") + item("--fast"), item("--port=80"));
    const { kubectl, run, read } = await installProject({ chart, isPacked: false });
    await kubectl(patchContainer("replace", "/args", ["serve", "-v", "--port=81", "--trace"]));
    expect(await run(takeTheirs)).toMatchObject({ code: 0 });
    expect(read("web/templates/web.yaml")).toBe(
      printChart(item("serve"), item("--port=81") + item("--trace"))["templates/web.yaml"],
    );
  });

  const sources = `          envFrom:
            - configMapRef:
                name: {{ .Values.team }}
              prefix: {{ .Release.Name }}_
            - configMapRef:
                name: common
              {{- if .Values.prefix }}
              prefix: {{ .Values.prefix }}
              {{- end }}`;

  test.each([
    ["a changed item that has actions", patchContainer("replace", "/envFrom/0/prefix", "OTHER_")],
    [
      "a removed item with conditional lines",
      'patch deploy/web --type=json -p [{"op":"remove","path":"/spec/template/spec/containers/0/envFrom/1"}]',
    ],
  ])("keeps its lines for %s", async (_, edit) => {
    const chart = createChart("prefix: ''\n", { container: sources });
    const { kubectl, run, read } = await installProject({ chart, isPacked: false });
    await kubectl(edit);
    expect(await run(takeTheirs)).toMatchObject({ code: 1 });
    expect(read("web/templates/web.yaml")).toBe(chart["templates/web.yaml"]);
  });

  test.each([
    ["an item", "            - serve\n", "            - -v"],
    ["an action", "            - serve\n", "{{ toYaml .Values.extra | indent 12 }}"],
    ["an item as deep as the key", "          - serve\n", "          - -v"],
  ])("keeps the key of a list that goes on with %s behind a condition", async (_, first, later) => {
    const container = `          args:\n${first}          {{- if .Values.extra }}\n${later}\n          {{- end }}`;
    const chart = createChart("extra: []\n", { container });
    const { kubectl, run, write, upgrade, namespace } = await installProject({ chart, isPacked: false });
    await kubectl(patchContainer("remove", "/args", undefined));
    const { stderr } = await run("resolve --choose containers[app].args=take-theirs --write");
    expect(stderr).toContain("no value of the chart is known to remove it");
    write("prod.yaml", "extra: [-v]\n");
    await upgrade([], "web", `${namespace}-new`);
    expect(await kubectl("get deploy/web -o jsonpath={..args}", `${namespace}-new`)).toContain("-v");
  });

  test("reads a literal of a loop from the entry, and lets 0 through", async () => {
    const template = `{{- range .Values.queues }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .name }}
data:
  level: {{ .level }}
  retries: "1" # per message
{{- end }}
`;
    const printValues = (line: string): string =>
      `queues:\n  - name: mail\n    level: info\n  - name: print\n    level: warn\n${line}`;
    const { kubectl, run, read, write, upgrade } = await installProject({
      chart: { "templates/queues.yaml": template },
      values: printValues(""),
      isPacked: false,
    });
    const readRetries = (): Promise<string> => kubectl("get configmap mail print -o jsonpath={..data.retries}");
    await kubectl('patch configmap/print -p {"data":{"retries":"3"}}');
    expect(await run(takeTheirs)).toMatchObject({ code: 0 });
    expect(read("web/templates/queues.yaml")).toBe(template.replace('"1"', '{{ dig "retries" "1" . | quote }}'));
    expect(read("prod.yaml")).toBe(printValues('    retries: "3"\n'));
    write("prod.yaml", printValues("    retries: 0\n"));
    await upgrade(["--force-conflicts"]);
    expect(await readRetries()).toBe("1 0");
  });

  test("takes changed and new lines of a text beside its actions, in an object that a value switches on", async () => {
    const printTemplate = (lines: string): string =>
      `{{- if .Values.proxy.enabled -}}\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: proxy\ndata:\n  proxy.conf: |\n    owner {{ .Values.team }};\n${lines}  mode: plain\n{{- end }}\n`;
    const { kubectl, run, read } = await installProject({
      chart: {
        "values.yaml": "proxy:\n  enabled: true\n",
        "templates/proxy.yaml": printTemplate("    timeout 30s;\n"),
      },
      isPacked: false,
    });
    await kubectl(patchText("proxy", "proxy.conf", "owner books;\ntimeout 90s;\ngzip on;\n"));
    expect(await run(takeTheirs)).toMatchObject({ code: 0 });
    expect(read("web/templates/proxy.yaml")).toBe(printTemplate("    timeout 90s;\n    gzip on;\n"));
  });
});

/** The project's `kubectl` splits its line at spaces. */
function patchText(name: string, key: string, text: string): string {
  return `patch configmap/${name} -p ${JSON.stringify({ data: { [key]: text } }).replaceAll(" ", "\\u0020")}`;
}

describe("a text from structured values", () => {
  const printChart = (defaults: string, lines: string): Files => ({
    "values.yaml": defaults,
    "templates/app.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  app.conf: |\n${lines}\n`,
  });
  const asYaml = "    {{- toYaml .Values.config | nindent 4 }}";
  const asIni = `    {{- range $section, $entries := .Values.config }}
    [{{ $section }}]
    {{- range $key, $value := $entries }}
    {{ $key }} = {{ $value }}
    {{- end }}
    {{- end }}`;

  test.each([
    {
      name: "an item and a scalar",
      chart: printChart("config: {}\n", asYaml),
      values: "config:\n  timeout: 3s\n  routes:\n    - match: /api\n",
      live: "routes:\n- match: /slow\n- match: /api\ntimeout: 12s\n",
      edited: "config:\n  timeout: 12s\n  routes:\n    - match: /slow\n    - match: /api\n",
    },
    {
      name: "a removed default, and a key in another place than the chart prints it",
      chart: printChart("config:\n  cache: true\n  port: 80\n", asYaml),
      values: "team: books\n",
      live: "port: 80\nlimit: 5\n",
      edited: "team: books\nconfig:\n  cache: null\n  limit: 5\n",
      printed: "limit: 5\nport: 80\n",
    },
    {
      name: "a new section",
      chart: printChart("config:\n  database:\n    pool: 10\n", asIni),
      values: "team: books\n",
      live: "[database]\npool = 40\n[log.file]\nenabled = true\n",
      edited: "team: books\nconfig:\n  database:\n    pool: 40\n  log.file:\n    enabled: true\n",
    },
    {
      name: "parts from two values",
      chart: printChart(
        "limits:\n  rate: 1\npeers: [a]\n",
        "    limits:\n      {{- toYaml .Values.limits | nindent 6 }}\n    peers:\n    {{- toYaml .Values.peers | nindent 4 }}",
      ),
      values: "team: books\n",
      live: "limits:\n  burst: 9\n  rate: 1\npeers:\n- a\n- b\n",
      edited: "team: books\nlimits:\n  burst: 9\npeers:\n- a\n- b\n",
    },
    {
      name: "a table of TOML",
      chart: printChart("config:\n  server:\n    host: a\n", "    {{- toToml .Values.config | nindent 4 }}"),
      values: "team: books\n",
      live: '[server]\n  host = "a"\n  [server.tls]\n    mode = "strict"\n',
      edited: "team: books\nconfig:\n  server:\n    tls:\n      mode: strict\n",
    },
  ])("takes $name", async ({ chart, values, live, edited, printed = live }) => {
    const { kubectl, run, read, upgrade } = await installProject({ chart, values });
    await kubectl(patchText("app", "app.conf", live));
    const { code, stdout } = await run(takeTheirs);
    expect([code, read("prod.yaml")], stdout).toEqual([0, edited]);
    expect(stdout.includes("--force-conflicts")).toBe(printed !== live);
    await upgrade(printed === live ? [] : ["--force-conflicts"]);
    expect((await kubectl("get configmap/app -o jsonpath={.data.*}")).trim()).toBe(printed.trim());
  });
});

test.each([
  ["removed", ""],
  ["changed", "  retry off\n"],
  ["followed by a new one", "  retry on\n  gzip on\n"],
])("a line that a value repeats is %s at the right place", async (_, lines) => {
  const printOutputs = (second: string): string => `[kube]\n  retry on\n[host]\n${second}[end]\n`;
  const template =
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\ndata:\n  app.conf: |\n    [service]\n    {{- .Values.outputs | nindent 4 }}\n";
  const { kubectl, run, read } = await installProject({
    chart: {
      "values.yaml": `outputs: ${JSON.stringify(printOutputs("  retry on\n"))}\n`,
      "templates/app.yaml": template,
    },
  });
  await kubectl(patchText("app", "app.conf", `[service]\n${printOutputs(lines)}`));
  expect(await run(takeTheirs)).toMatchObject({ code: 0 });
  expect(read("prod.yaml")).toBe(`team: books\noutputs: |\n${printOutputs(lines).replace(/^(?=.)/gm, "  ")}`);
});

test("a vendor's post-renderer is in the menu only for want of a lighter choice", async () => {
  const chart = createChart("folder: /a\n", { container: "          workingDir: {{ .Values.folder }}" });
  const { kubectl, run } = await installProject({ chart });
  await kubectl(patchContainer("replace", "/workingDir", "/b"));
  const { stdout } = await run("resolve");
  expect(stdout).toContain("[take-theirs]");
  expect(stdout).not.toContain("post-renderer");
  expect((await run("resolve --choose workingDir=remove")).stdout).toContain("+++ web-prod-post-renderer/patches.yaml");
});
