/**
 * Edits that `resolve` makes in a template, which must hold for other fields and for other values than today's.
 *
 * @module-tag nightly
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { checkingAddedEntries } from "./addedEntries.ts";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test("one switch guards every line of that name, and none is deleted", { timeout: 120_000 }, async () => {
  const project = createHelmProject(cluster, "helm4");
  const { root, write, namespace } = project;
  const printSettings = (name: string) =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  size: small\n  color: {{ print "${name}" }}\n`;
  write(".git/config", "");
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write("chart/templates/settings.yaml", `${printSettings("a")}---\n${printSettings("b")}`);
  write("prod.yaml", "stage: prod\n");
  await project.helm("install shop chart --create-namespace -f prod.yaml");
  await project.kubectl('patch configmap a b --field-manager=paint-controller -p {"data":{"color":"blue"}}');

  const inputs = `--helm chart --release shop --values prod.yaml -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  const { code, stderr } = await checkingAddedEntries(root, "chart", () =>
    cli(`resolve ${inputs} --choose-all paint-controller=leave --write`, {
      cwd: root,
      client: createCluster(),
      variables: { KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), "helm4") },
    }),
  );
  expect(code, stderr).toBe(0);
  const template = readFileSync(path.join(root, "chart/templates/settings.yaml"), "utf8");
  expect(template.match(/if not \$\.Values\.omitColor }}\n {2}color:/g)).toHaveLength(2);
  await project.helm("upgrade shop chart -f prod.yaml");
});

test("Helm 3 keeps a certificate of a Job by lookup, and the lenient policy until then", {
  timeout: 120_000,
}, async () => {
  const project = createHelmProject(cluster, "helm3");
  const { root, write, namespace } = project;
  write(".git/config", "");
  write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  write(
    "chart/templates/webhook.yaml",
    `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ .Release.Namespace }}
webhooks:
  - name: a.example.test
    clientConfig:
      url: https://hook.example.test
      caBundle: Cg==
    failurePolicy: Ignore
    sideEffects: None
    admissionReviewVersions: [v1]
`,
  );
  await project.helm("install shop chart --create-namespace");
  const caBundle = btoa("b".repeat(60));
  const patch = { webhooks: [{ name: "a.example.test", failurePolicy: "Fail", clientConfig: { caBundle } }] };
  const resource = `validatingwebhookconfiguration/${namespace}`;
  await project.kubectl(`patch ${resource} --field-manager=kube-webhook-certgen -p ${JSON.stringify(patch)}`);

  const inputs = `--helm chart --release shop -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  const { stdout } = await checkingAddedEntries(root, "chart", () =>
    cli(`resolve ${inputs} --yes --write -o json`, {
      cwd: root,
      client: createCluster(),
      variables: { KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), "helm3") },
    }),
  );
  expect(JSON.parse(stdout)).toMatchObject({ open: 1 });
  await project.helm("upgrade shop chart");
  const { webhooks } = JSON.parse(await project.kubectl(`get ${resource} -o json`));
  expect(webhooks).toMatchObject([{ failurePolicy: "Ignore", clientConfig: { caBundle } }]);
});

const printDeployment = (variables: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  selector:
    matchLabels: {app: app}
  template:
    metadata:
      labels: {app: app}
    spec:
      containers:
        - name: app
          image: registry.example.com/app:1.0
          env:
            - name: PORT
              value: "80"
${variables}
`;
const loopOverVariables = `            {{- range $name, $value := .Values.env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}`;

async function install(files: Readonly<Record<string, string>>) {
  const project = createHelmProject(cluster, "helm4");
  const { root, write, namespace } = project;
  const chart = { ".git/config": "", "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n" };
  for (const [name, text] of Object.entries({ ...chart, "prod.yaml": "stage: prod\n", ...files })) write(name, text);
  await project.helm("install shop chart --create-namespace -f prod.yaml");
  const inputs = `--helm chart --release shop --values prod.yaml -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  const variables = { KUBECTL_OWNERSHIP_HELM: path.join(inject("deployers"), "helm4") };
  return {
    ...project,
    read: (file: string) => readFileSync(path.join(root, file), "utf8"),
    run: (line: string) =>
      checkingAddedEntries(root, "chart", () =>
        cli(`${line} ${inputs}`, { cwd: root, client: createCluster(), variables }),
      ),
  };
}

describe("a line that may be printed more than once", { timeout: 120_000 }, () => {
  const template = "chart/templates/web.yaml";
  const inLoop = { [template]: printDeployment(loopOverVariables), "chart/values.yaml": "env:\n  LOG_LEVEL: info\n" };

  test("the oracle finds a switch in a loop over one variable", async () => {
    const { root, write } = await install(inLoop);
    const line = "              value: {{ $value | quote }}";
    const addSwitch = async () => {
      write(template, inLoop[template].replace(line, `{{- if not $.Values.omitValue }}\n${line}\n{{- end }}`));
      write("prod.yaml", "omitValue: true\n");
    };
    await expect(checkingAddedEntries(root, "chart", addSwitch)).rejects.toThrow("to deeply equal");
  });

  test("a loop's variable goes from the values, and stays in the cluster", async () => {
    const values = "stage: prod\n";
    const files = { ...inLoop, "chart/values.yaml": "env: {}\n", "prod.yaml": `${values}env:\n  LOG_LEVEL: info\n` };
    const { kubectl, helm, run, read } = await install(files);
    await kubectl("set env deployment/app LOG_LEVEL=debug");
    const { stdout } = await run("resolve --choose-all kubectl-set=leave --write");
    expect([read(template), read("prod.yaml")]).toEqual([inLoop[template], values]);
    await kubectl(`patch deployment/app --type=json --patch-file ${/--patch-file (\S+)/.exec(stdout)?.[1]}`);
    await helm("upgrade shop chart -f prod.yaml");
    expect(await kubectl("set env deployment/app --list")).toContain("LOG_LEVEL=debug");
  });

  const printSettings = (name: string, lines: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  size: small\n${lines}\n`;
  const mode = "  mode: passive";
  const helper = { "chart/templates/_helpers.tpl": `{{- define "mode" }}\n${mode}\n{{- end }}\n` };
  const call = '{{- include "mode" . }}';
  const loop = (text: string): string => `{{- range .Values.tenants }}\n---\n${text}{{- end }}\n`;
  const tenants = { "chart/values.yaml": "tenants: [red]\n" };
  const setMode = 'patch configmap/red --field-manager=manager -p {"data":{"mode":"active"}}';

  test.each([
    ["a loop over one object", { [template]: loop(printSettings("{{ . }}", mode)) }],
    ["a named template that a loop calls", { ...helper, [template]: loop(printSettings("{{ . }}", call)) }],
    [
      "a named template whose other caller is switched off",
      {
        ...helper,
        [template]: `${printSettings("red", call)}{{- if .Values.blue }}\n---\n${printSettings("blue", call)}{{- end }}\n`,
      },
    ],
  ])("no choice edits %s", async (_, templates) => {
    const { kubectl, run, read } = await install({ ...templates, ...tenants });
    await kubectl(setMode);
    const { stderr } = await run("fix --keep-live mode --write");
    expect(stderr).toMatch(/an edit there would reach (?:other items|its other uses) too/);
    const { stdout } = await run("resolve");
    expect(stdout).toContain("Edit by hand: start at chart/templates/");
    expect(stdout).not.toMatch(/\[(?:take-theirs|remove|leave)\]/);
    for (const [name, text] of Object.entries(templates)) expect(read(name)).toBe(text);
  });

  test("a named template with one caller is edited", async () => {
    const { kubectl, run, read } = await install({ ...helper, ...tenants, [template]: printSettings("red", call) });
    await kubectl(setMode);
    expect(await run("resolve --choose mode=take-theirs --write")).toMatchObject({ code: 0 });
    expect(read("chart/templates/_helpers.tpl")).toContain("mode: active");
  });

  const ownVariable = JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "app" },
    spec: { template: { spec: { containers: [{ name: "app", env: [{ name: "LOG_LEVEL", value: "debug" }] }] } } },
  });
  const literal = "            - name: LOG_LEVEL\n              value: info";

  test.each([
    [
      "the user's values",
      { ...inLoop, "chart/values.yaml": "env: {}\n", "prod.yaml": "env:\n  A: b\n  LOG_LEVEL: info\n" },
    ],
    ["the chart's defaults", inLoop],
    [
      "lines before a loop",
      { [template]: printDeployment(`${literal}\n${loopOverVariables}`), "chart/values.yaml": "env: {A: b}\n" },
    ],
  ])("a variable from %s goes whole if the server keeps it", async (_, files) => {
    const { kubectl, helm, write, run } = await install(files);
    write("theirs.json", ownVariable);
    await kubectl("apply --server-side --force-conflicts --field-manager=tuner -f theirs.json");
    expect(await run("resolve --choose-all tuner=leave --write")).toMatchObject({ code: 0 });
    expect(await helm("template shop chart -f prod.yaml")).not.toContain("LOG_LEVEL");
    await helm("upgrade shop chart -f prod.yaml");
    expect(await kubectl("set env deployment/app --list")).toContain("LOG_LEVEL=debug");
  });
});
