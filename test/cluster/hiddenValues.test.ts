/** What reports hide of a real release's values, and what they show. */
import { expect, test } from "vitest";
import { commit, installPackedRelease } from "./packedRelease.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

const cache = `apiVersion: apps/v1
kind: Deployment
metadata: {name: cache}
spec:
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers:
        - name: cache
          image: registry.example.com/cache:1
          env: [{name: API_TOKEN, value: {{ .Values.word | default "none" }}}]
          {{- if .Values.auth.password }}
          readinessProbe:
            exec: {command: [redis-cli, -a, {{ .Values.auth.password | quote }}, ping]}
          {{- end }}
`;
const chart = { templates: { "cache.yaml": cache }, defaults: 'auth: {password: ""}\n' };
const inputs = "--helm queue-1.0.0.tgz --release queue";

test("a value with a secret's name is hidden wherever the chart renders it", async () => {
  const installedWith = "--set auth.password=made-up-Old-4711";
  const { run } = await installPackedRelease(cluster, "helm4", { ...chart, installedWith });
  const changed = `${inputs} --set auth.password=made-up-New-0815`;
  for (const line of [
    ...["plan", "json", "markdown"].map((format) => `check -o ${format} ${changed}`),
    `diff -o text ${changed}`,
    `check -o plan --read-release=false ${changed}`,
    `check -o plan ${inputs} --set word=none`,
    "blame deployment/cache",
  ]) {
    const { stdout, stderr } = await run(line);
    expect.soft(stdout, line).toContain("(hidden, 16 bytes");
    expect.soft(stdout + stderr, line).not.toContain("made-up");
  }
});

test("so is one of a values file, on both sides of a pull request", async () => {
  const values = "auth: {password: made-up-Old-4711}\n";
  const { run, write, shell } = await installPackedRelease(cluster, "helm4", { ...chart, values });
  write(".gitignore", "");
  await shell(commit);
  write("prod.yaml", "auth: {password: ''}\n");
  const { stdout } = await run(`check -o plan --base HEAD ${inputs} --values prod.yaml`);
  expect(stdout).toContain("(hidden, 16 bytes");
  expect(stdout).not.toContain("made-up");
});

test("--show-hidden shows a change in the cluster, and no stored value", async () => {
  const installedWith = "--set auth.password=made-up-Old-4711 --set word=swordfish";
  const { run, shell } = await installPackedRelease(cluster, "helm4", { ...chart, installedWith });
  const print = async (line: string) => (await run(`${line} --show-hidden`)).stdout;
  const blamed = await print("blame deployment/cache");
  const upgraded = await print(`check -o plan ${inputs} --set word=given-4711`);
  await shell("kubectl set env deployment/cache API_TOKEN=hotfix-4711");
  const reused = await print(`check -o plan --read-release ${inputs}`);
  expect(upgraded).toContain("given-4711");
  expect(reused).toContain("hotfix-4711");
  expect(blamed + upgraded + reused).not.toMatch(/made-up|swordfish/);
});

test("a code frame shows a setting, and no value that may end up in a Secret", async () => {
  const templates = {
    "secret.yaml":
      "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {a: {{ .Values.pin }}, b: {{ .Values.conn | sha256sum }}}\n",
    "config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\ndata:\n  level: {{ .Values.level }}\n",
  };
  const values = "pin: zq7\nlevel: info\nconn: correcthorse\n";
  const { run, write } = await installPackedRelease(cluster, "helm4", { templates, defaults: "", values });
  write("prod.yaml", values.replace("info", "80"));
  for (const flags of ["", " --show-hidden"]) {
    const { stdout } = await run(`check -o plan --verbose ${inputs} --values prod.yaml${flags}`);
    expect(stdout).toMatch(/pin: •{3}\n.*level: 80\n.*\n.*conn: •{12}\n/);
    expect(stdout).not.toMatch(/zq7|correcthorse/);
  }
});

test("a switch in a chart's configuration file is shown with its key", async () => {
  const config =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  config.yaml: |\n    {{- toYaml .Values.config | nindent 4 }}\n";
  const { runOnChart, write } = await installPackedRelease(cluster, "helm4", {
    templates: { "config.yaml": config },
    defaults: "config:\n  auth: {enabled: true}\n  limits: {rate: 8}\n",
  });
  write("prod.yaml", "config:\n  auth: {enabled: false}\n");
  const { stdout } = await runOnChart("check -o plan");
  expect(stdout).toContain("enabled: false");
  expect(stdout).not.toContain("hidden");
});
