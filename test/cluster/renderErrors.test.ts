/**
 * The errors of the real kubectl and Helm quote their input. We must pass on the cause, and no Secret value.
 *
 * @module-tag nightly
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";

const tools = folderWith().root;
symlinkSync(inject("clusterAddress").kubectlPath, path.join(tools, "kubectl"));
symlinkSync(path.join(inject("deployers"), "helm4"), path.join(tools, "helm"));

async function check(line: string, files: Readonly<Record<string, string>>): Promise<string> {
  const { root } = folderWith({
    "live.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: default}\n",
    ...files,
  });
  const { stdout, stderr } = await cli(`check ${line} --live live.yaml`, { cwd: root, variables: { PATH: tools } });
  return stdout + stderr;
}

const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {pw: canary1}\n";
const patching = (patch: string): string =>
  `resources: [secret.yaml]\npatches: [{target: {kind: Secret}, patch: '${patch}'}]\n`;

test.each([
  [
    "a literal without a key",
    "secretGenerator: [{name: db, literals: [pw=canary1, canary2]}]\n",
    "not of the form key=value",
  ],
  ["a repeated literal", "secretGenerator: [{name: db, literals: [pw=canary1, pw=canary2]}]\n", "repeats the key"],
  ["an inline patch without a kind", patching("stringData: {pw: canary2}"), "unable to parse SM or JSON patch"],
  [
    "a JSON patch beyond the object",
    patching('[{"op": "add", "path": "/a/b", "value": "canary2"}]'),
    "a patch changes /a/b",
  ],
  [
    "a generator without a base",
    "secretGenerator: [{name: db, behavior: merge, literals: [pw=canary1]}]\n",
    "no base has db",
  ],
  [
    "a list in place of a map",
    patching("{kind: Secret, metadata: {name: db}, stringData: [canary2]}"),
    "wrong node kind",
  ],
  [
    "an inline patch that is taken for a file",
    "resources: [secret.yaml]\npatchesStrategicMerge: ['data: {pw: canary2}']\n",
    "no such file",
  ],
  [
    "a replacement beyond a value",
    `resources: [secret.yaml]
replacements:
- source: {kind: Secret, fieldPath: stringData.pw, options: {delimiter: x, index: 4}}
  targets: [{select: {kind: Secret}, fieldPaths: [type]}]
`,
    "index 4 is out of bounds",
  ],
])("kustomize: %s", async (_, kustomization, cause) => {
  const output = await check("-k app", { "app/kustomization.yaml": kustomization, "app/secret.yaml": secret });
  expect(output).toContain(cause);
  expect(output).not.toContain("canary");
});

test.each([
  ["an alias", "{{ .Values.pw }}", "*canary", "unknown anchor"],
  ["a tag", "{{ .Values.pw }}", "!!int canary", "cannot decode"],
  ["a map as a key", "{{ .Values.pw }}", "{{canary}}", "invalid map key"],
  ["a template", "{{ tpl .Values.pw . }}", "a{{canary}}", "not defined"],
  [
    "quoted by the chart",
    '{{ fail (printf "%s is too short for %s" .Values.pw .Values.user) }}',
    "my-canary",
    "is too short for admin",
  ],
])("Helm: a password that is %s", async (_, template, password, cause) => {
  const files = {
    "chart/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
    "chart/templates/_helpers.tpl": `{{ define "value" }}${template}{{ end }}`,
    "chart/templates/secret.yaml": `apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n# {{ len .Values.pw }}\nstringData:\n  pw: {{ include "value" . }}\n`,
    "prod.yaml": JSON.stringify({ pw: password, user: "admin" }),
  };
  for (const values of ["--values prod.yaml", `--set user=admin --set-literal pw=${password.replace(" ", "\t")}`]) {
    const output = await check(`--helm chart --release db ${values}`, files);
    expect(output).toContain(cause);
    expect(output).not.toContain("canary");
  }
});

test.each([
  ["--set db.password=p@s$w0!d-9x", "(•••)"],
  ["--set db.password=p@s\\,w=!d-9x", "(•••)"],
  ["--set-literal db.password=aaaa,bbbb=cccc", "(•••)"],
  ['--set-json db={"password":"hunter2222"}', "(•••)"],
  ['--set-json {"db":{"password":"p@s\\u0024w0!d"}}', "(•••)"],
  ['--set-json db={"password":"p@s$w0!d"', "failed parsing --set-json data •••"],
])("Helm: the password of %s is masked whole", async (flag, maskedText) => {
  const output = await check(`--helm chart --release db ${flag}`, {
    "chart/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
    "chart/templates/check.yaml": '{{ fail (printf "too weak (%s)" .Values.db.password) }}',
  });
  expect(output).toContain(maskedText);
});

test.each<[string, string, Readonly<Record<string, string>>]>([
  ["kubectl", "will fail: ", { "app/kustomization.yaml": "secretGenerator: [{name: db, literals: [a=b, a=c]}]\n" }],
  [
    "helm",
    "not checked: ",
    {
      "app/kustomization.yaml": "helmGlobals: {chartHome: .}\nhelmCharts: [{name: chart, releaseName: db}]\n",
      "app/chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
      // Another version of Helm may have the function, so this is a gap and no error.
      "app/chart/templates/check.yaml": "{{ newFunction }}",
    },
  ],
])("the plan and JSON have the whole reason why %s fails", async (tool, verdict, files) => {
  expect(await check("-R -f app", files)).toContain(`${verdict}${tool} says: `);
  const json = await check("-R -f app -o json", files);
  expect(json).toContain(`${tool} says: `);
  expect(json).not.toContain(`${tool} fails`);
});

test("a word of a secret value stays where it is also a name or a part of a template", async () => {
  const kustomization = await check("-k app", {
    "app/kustomization.yaml": "resources: [secret.yaml]\npatches: [{path: patch.yaml}]\n",
    "app/secret.yaml": secret.replace("pw: canary1", "user: postgres"),
    "app/patch.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: postgres}\n",
  });
  expect(kustomization).toContain("a patch is for Deployment postgres");
  const chart = await check("--helm chart --release db --set auth.type=password,auth.user=redis", {
    "chart/Chart.yaml": "apiVersion: v2\nname: redis\nversion: 1.0.0\n",
    "chart/templates/check.yaml": '{{ fail "auth.password must be set" }}',
  });
  expect(chart).toMatch(/auth\.password must be set\n +chart\/templates\/check\.yaml/);
});

test("a linked overlay finds its base from where it really is, as kubectl does", async () => {
  const { root } = folderWith({
    "live.yaml": "",
    "apps/base/kustomization.yaml": "resources: [secret.yaml]\n",
    "apps/base/secret.yaml": secret,
    "apps/prod/kustomization.yaml": "namePrefix: prod-\nresources: [../base]\n",
  });
  symlinkSync("apps/prod", path.join(root, "current"));
  const { stdout } = await cli("check -k current --live live.yaml -o json", { cwd: root, variables: { PATH: tools } });
  expect(stdout).toContain('"prod-db"');
});
